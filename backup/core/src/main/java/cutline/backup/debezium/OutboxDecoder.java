package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds one table's inserts among the messages of {@code pgoutput}, version 1. PostgreSQL's manual
 * describes them under "Logical Replication Message Formats".
 */
public final class OutboxDecoder {

  /**
   * {@code transaction} is the low half of the top-level id. {@code row} has each column's text.
   */
  public record Insert(int transaction, Map<String, @Nullable String> row) {}

  private final String table;
  private final List<String> oids;
  private final Map<Integer, List<String>> columns = new HashMap<>();
  private int transaction;

  /** {@code oids} finds the events that were logged under an earlier name, or a partition's. */
  public OutboxDecoder(String table, List<String> oids) {
    this.oids = oids;
    this.table = table;
  }

  /** Returns {@code null} for all other messages. */
  public @Nullable Insert decode(byte[] bytes) {
    ByteBuffer message = ByteBuffer.wrap(bytes);
    switch (message.get()) {
      case 'B' ->
          transaction = skip(message, 2 * Long.BYTES).getInt(); // After a position and a time.
      case 'R' -> readRelation(message);
      case 'I' -> {
        List<String> names = columns.get(message.getInt());
        return names == null ? null : readInsert(message, names);
      }
      default -> {} // Debezium's outbox router ignores updates and deletes.
    }
    return null;
  }

  private void readRelation(ByteBuffer message) {
    int id = message.getInt();
    columns.remove(id);
    if (table.equals(name(message) + "." + name(message))
        || oids.contains(Integer.toUnsignedString(id))) {
      List<String> names = new ArrayList<>();
      for (int left = skip(message, 1).getShort(); left > 0; left--) {
        names.add(name(skip(message, 1))); // After its flags.
        skip(message, 2 * Integer.BYTES); // Its type.
      }
      columns.put(id, names);
    }
  }

  private Insert readInsert(ByteBuffer message, List<String> names) {
    skip(message, 1 + Short.BYTES); // A tag, and the number of columns.
    Map<String, @Nullable String> row = new LinkedHashMap<>();
    for (String name : names) {
      row.put(name, message.get() == 'n' ? null : text(message));
    }
    return new Insert(transaction, row);
  }

  private static String name(ByteBuffer message) {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    for (byte next = message.get(); next != 0; next = message.get()) {
      name.write(next);
    }
    return name.toString(UTF_8);
  }

  private static String text(ByteBuffer message) {
    byte[] text = new byte[message.getInt()];
    message.get(text);
    return new String(text, UTF_8);
  }

  private static ByteBuffer skip(ByteBuffer message, int bytes) {
    return message.position(message.position() + bytes);
  }
}

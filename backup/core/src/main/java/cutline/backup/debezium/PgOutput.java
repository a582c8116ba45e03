package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import cutline.backup.model.SavedConnector.Table;
import cutline.backup.postgres.Sql;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code pgoutput}, version 1. PostgreSQL's manual describes it under "Logical Replication
 * Message Formats".
 */
final class PgOutput implements WalDecoder {

  static final String PLUGIN = "pgoutput";

  private static final String QUERY =
      """
      SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes(%s, %s, NULL,
        'proto_version', '1', 'messages', 'true', 'publication_names', quote_ident(%s))
      """;

  private record Relation(Table table, List<String> columns) {}

  private final String publication;
  private final Map<Integer, Relation> relations = new HashMap<>();

  PgOutput(String publication) {
    this.publication = publication;
  }

  @Override
  public String plugin() {
    return PLUGIN;
  }

  @Override
  public String query(String slot, String lsn) {
    return QUERY.formatted(Sql.literal(slot), Sql.literal(lsn), Sql.literal(publication));
  }

  @Override
  public Change decode(byte[] bytes) {
    ByteBuffer message = ByteBuffer.wrap(bytes);
    return switch (message.get()) {
      case 'B' -> {
        skip(message, 2 * Long.BYTES); // A position and a time.
        yield new Begin(message.getInt());
      }
      case 'M' -> {
        skip(message, 1 + Long.BYTES); // Flags and a position.
        yield new LogicalMessage(name(message));
      }
      case 'R' -> {
        relations.put(message.getInt(), relation(message));
        yield new Ignored();
      }
      case 'I' -> insert(message);
      default -> new Ignored();
    };
  }

  private static Relation relation(ByteBuffer message) {
    Table table = new Table(name(message), name(message));
    skip(message, 1); // The replica identity.
    List<String> columns = new ArrayList<>();
    for (int left = message.getShort(); left > 0; left--) {
      skip(message, 1); // Flags.
      columns.add(name(message));
      skip(message, 2 * Integer.BYTES); // The type.
    }
    return new Relation(table, columns);
  }

  private Event insert(ByteBuffer message) {
    Relation relation = requireNonNull(relations.get(message.getInt()));
    skip(message, 1 + Short.BYTES); // A tag, and the number of columns.
    Map<String, @Nullable String> row = new LinkedHashMap<>();
    for (String column : relation.columns()) {
      row.put(column, message.get() == 'n' ? null : text(message));
    }
    return new Event(relation.table(), row);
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

  private static void skip(ByteBuffer message, int bytes) {
    message.position(message.position() + bytes);
  }
}

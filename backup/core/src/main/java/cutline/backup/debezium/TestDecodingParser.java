package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.SavedConnector.Table;
import cutline.backup.postgres.Sql;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code test_decoding}, which comes with PostgreSQL. An insert looks like this:
 *
 * <pre>table public."Outbox": INSERT: id[integer]:7 payload[text]:'it''s' trace[text]:null</pre>
 *
 * <p>The copy of a {@code decoderbufs} slot uses this plug-in. Its own output lacks the columns'
 * exact text, and {@code pgoutput} would need a publication that is older than the slot's position.
 */
final class TestDecodingParser implements WalDecoder {

  /** Leaves out logical messages, which may not be text, and which {@code decoderbufs} ignores. */
  private static final String QUERY =
      """
      SELECT encode(convert(data, getdatabaseencoding(), 'UTF8'), 'hex')
      FROM pg_logical_slot_peek_binary_changes(%s, %s, NULL, 'skip-empty-xacts', 'on')
      WHERE substr(data, 1, 6) IN ('BEGIN ', 'table ')
      """;

  private String text = "";
  private int position;

  @Override
  public String plugin() {
    return "test_decoding";
  }

  @Override
  public String query(String slot, String lsn) {
    return QUERY.formatted(Sql.literal(slot), Sql.literal(lsn));
  }

  @Override
  public Change decode(byte[] message) {
    text = new String(message, UTF_8);
    position = 0;
    if (readUntil(" ").equals("BEGIN")) {
      return new Begin(Integer.parseUnsignedInt(readUntil(" ")));
    }
    Table table = new Table(unquoted(readUntil(".")), unquoted(readUntil(": ")));
    if (!readUntil(": ").equals("INSERT")) {
      return new Ignored();
    }
    Map<String, @Nullable String> row = new LinkedHashMap<>();
    while (position < text.length()) {
      String column = unquoted(readUntil("["));
      readUntil("]:"); // The type.
      row.put(column, value(readUntil(" ")));
    }
    return new Event(table, row);
  }

  /** Reads up to the first delimiter outside quotes, or to the end, and skips the delimiter. */
  private String readUntil(String delimiter) {
    int start = position;
    int end = start;
    while (end < text.length() && !text.startsWith(delimiter, end)) {
      char next = text.charAt(end);
      int closing = next == '"' || next == '\'' ? text.indexOf(next, end + 1) : end;
      end = closing < 0 ? text.length() : closing + 1;
    }
    position = Math.min(text.length(), end + delimiter.length());
    return text.substring(start, end);
  }

  private static @Nullable String value(String token) {
    if (token.equals("null")) {
      return null;
    }
    boolean isBitString = token.startsWith("B'");
    return unquoted(isBitString ? token.substring(1) : token);
  }

  private static String unquoted(String token) {
    if (!token.startsWith("\"") && !token.startsWith("'")) {
      return token;
    }
    String quote = token.substring(0, 1);
    return token.substring(1, token.length() - 1).replace(quote + quote, quote);
  }
}

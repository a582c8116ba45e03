package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Learns which characters a database's encoding can store, by trying them. Thread-safe. */
final class Encoding {

  /** How the SQLSTATEs of errors in the data begin. */
  private static final String INVALID_DATA = "22";

  private static final int MAX_ASCII = 127;

  /** Which characters outside ASCII the database can store. */
  private final Map<Integer, Boolean> storable = new ConcurrentHashMap<>();

  private volatile boolean isUtf8;

  /** Returns whether {@link #storable} would have to ask the database. */
  boolean hasNewCharacters(@Nullable String text) {
    return text != null && !isAscii(text) && text.codePoints().anyMatch(this::isNew);
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > MAX_ASCII) {
        return false;
      }
    }
    return true;
  }

  private boolean isNew(int character) {
    return character > MAX_ASCII && !isUtf8 && !storable.containsKey(character);
  }

  /** Replaces the characters that the database can't store. */
  String storable(Connection connection, String text) throws SQLException {
    if (isAscii(text)) {
      return text.replace('\0', '?');
    } else if (hasNewCharacters(text)) {
      isUtf8 = Sql.one(connection, row -> row.getString(1), "SHOW server_encoding").equals("UTF8");
    }
    StringBuilder stored = new StringBuilder();
    for (int character : text.codePoints().toArray()) {
      if (isNew(character)) {
        storable.put(character, accepts(connection, Character.toString(character)));
      }
      stored.appendCodePoint(storable.getOrDefault(character, character != 0) ? character : '?');
    }
    return stored.toString();
  }

  /** Uses a savepoint, because an error would end the transaction. */
  private static boolean accepts(Connection connection, String text) throws SQLException {
    Savepoint before = connection.setSavepoint();
    try {
      Sql.query(connection, row -> true, "SELECT ?::text", text);
      connection.releaseSavepoint(before);
      return true;
    } catch (SQLException e) {
      if (("" + e.getSQLState()).startsWith(INVALID_DATA)) {
        connection.rollback(before);
        return false;
      }
      throw e;
    }
  }
}

package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The table {@code cutline.set_aside}, which contains the messages that could not be handled, and
 * later messages with the same key. The table {@code cutline.hanging} names messages that will be
 * set aside when they arrive again.
 */
final class SetAside {

  static final String COMMITTED = "its handler committed some of its changes, then failed: ";

  private SetAside() {}

  static int addHanging(Connection connection, ChannelName origin, long number)
      throws SQLException {
    String sql = "INSERT INTO cutline.hanging VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
    return Sql.update(connection, sql, origin.peer(), origin.partition(), number);
  }

  static void put(
      Database database,
      Connection connection,
      ChannelName origin,
      long number,
      Message message,
      String reason)
      throws SQLException {
    String[] headers = StoredMessage.headers(message);
    for (int i = 0; i < headers.length; i++) {
      headers[i] = database.encoding().storable(connection, headers[i]);
    }
    Sql.update(
        connection,
        """
        INSERT INTO cutline.set_aside (sender, %s, reason) VALUES (?, ?, ?, ?::text[], ?, ?);
        DELETE FROM cutline.hanging WHERE sender = ? AND partition = ? AND number = ?
        """
            .formatted(StoredMessage.COLUMNS),
        origin.peer(),
        message.key() == null ? null : database.encoding().storable(connection, message.key()),
        database.encoding().storable(connection, message.type()),
        headers,
        message.payload(),
        database.encoding().storable(connection, reason),
        origin.peer(),
        origin.partition(),
        number);
  }

  /** Replaces a message's reason, but keeps a {@link #COMMITTED} prefix. */
  static int setReason(Connection connection, long id, String reason) throws SQLException {
    String sql =
        "UPDATE cutline.set_aside SET reason = CASE WHEN starts_with(reason, ?) THEN ? ELSE ? END WHERE id = ?";
    return Sql.update(connection, sql, COMMITTED, COMMITTED + reason, reason, id);
  }

  /**
   * Inserts a row again if it was deleted. Its id keeps it ahead of later messages with the same
   * key.
   */
  static int putBack(Connection connection, long id, String sender, Message message)
      throws SQLException {
    return Sql.update(
        connection,
        "INSERT INTO cutline.set_aside (id, sender, %s, reason) OVERRIDING SYSTEM VALUE VALUES (?, ?, ?, ?, ?::text[], ?, ?) ON CONFLICT DO NOTHING"
            .formatted(StoredMessage.COLUMNS),
        id,
        sender,
        message.key(),
        message.type(),
        StoredMessage.headers(message),
        message.payload(),
        COMMITTED);
  }
}

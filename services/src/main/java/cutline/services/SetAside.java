package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The table {@code cutline.set_aside}, which contains the messages that could not be handled, and
 * later messages with the same key. The table {@code cutline.hanging} names messages that will be
 * set aside when they arrive again.
 */
final class SetAside {

  /**
   * An SQL expression for the reason why a message must be set aside, if any. Its parameters are
   * the sender, partition and number, and again the sender and the key.
   *
   * <p>While {@link SetAsideRetry} is handling the last message with a key, this waits for the lock
   * on that message. Otherwise, the next message would be set aside although nothing precedes it
   * any longer. The other lock marks the transaction for {@link FrozenSessions}.
   */
  static final String REASON =
      """
      CASE
        WHEN EXISTS (SELECT FROM cutline.hanging WHERE sender = ? AND partition = ? AND number = ? FOR KEY SHARE)
          THEN 'its handler did not return'
        WHEN EXISTS (SELECT FROM cutline.set_aside WHERE sender = ? AND key = ? FOR KEY SHARE)
          THEN 'an earlier message with the same key was set aside' END\
      """;

  private SetAside() {}

  static int addHanging(Connection connection, ChannelName origin, long number)
      throws SQLException {
    String sql = "INSERT INTO cutline.hanging VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
    return Database.update(connection, sql, origin.peer(), origin.partition(), number);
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
      headers[i] = database.storable(connection, headers[i]);
    }
    Database.update(
        connection,
        """
        INSERT INTO cutline.set_aside (sender, %s, reason) VALUES (?, ?, ?, ?::text[], ?, ?);
        DELETE FROM cutline.hanging WHERE sender = ? AND partition = ? AND number = ?
        """
            .formatted(StoredMessage.COLUMNS),
        origin.peer(),
        message.key() == null ? null : database.storable(connection, message.key()),
        database.storable(connection, message.type()),
        headers,
        message.payload(),
        database.storable(connection, reason),
        origin.peer(),
        origin.partition(),
        number);
  }
}

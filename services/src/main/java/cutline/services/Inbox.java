package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/**
 * The table {@code cutline.inbox}, in which messages wait for a service that doesn't use this
 * library. Such a service takes them with the SQL function {@code cutline.receive}.
 *
 * @param waiting number of messages in the table
 * @param oldest how long the oldest message has been waiting; zero if there is none
 */
public record Inbox(long waiting, Duration oldest) {

  /** A {@link MessageHandler} that adds the message to the table, and wakes up the service. */
  public static void add(Connection connection, String sender, Message message)
      throws SQLException {
    Sql.query(
        connection,
        row -> row,
        """
        WITH added AS (INSERT INTO cutline.inbox (sender, %s) VALUES (?, ?, ?, ?::text[], ?))
        SELECT pg_notify('cutline_inbox', '')
        """
            .formatted(StoredMessage.COLUMNS),
        sender,
        message.key(),
        message.type(),
        StoredMessage.headers(message),
        message.payload());
  }

  /** Returns the current state of a service's inbox. */
  public static Inbox of(DataSource database) throws Exception {
    return new Database(database).transaction(Inbox::read);
  }

  /**
   * Ends the transactions that have taken a message, and have been transmitting a statement other
   * than {@code COPY} for more than 10 seconds. Call this every few seconds, or a frozen instance
   * can hold up its message's key forever.
   *
   * @return how many transactions were ended
   */
  public static long endFrozen(DataSource database) throws Exception {
    return new Database(database).transaction(FrozenSessions::endInInbox);
  }

  static Inbox read(Connection connection) throws SQLException {
    return Sql.one(
        connection,
        row -> new Inbox(row.getLong(1), Duration.ofMillis(row.getLong(2))),
        """
        SELECT count(*), (SELECT (extract(epoch FROM clock_timestamp() - at) * 1000)::bigint
          FROM cutline.inbox ORDER BY id LIMIT 1) FROM cutline.inbox
        """);
  }
}

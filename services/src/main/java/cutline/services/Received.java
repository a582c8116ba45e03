package cutline.services;

import cutline.services.Envelope.Numbered;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The table {@code cutline.received}, which contains the positions of the incoming channels. */
final class Received {

  /** An incoming channel. {@code partition} belongs to this service's topic. */
  record Origin(String sender, int partition) {}

  /** The last message handled in a channel. */
  record Position(long number, long sentAt) {

    /** The position of a channel in which no message has been handled. */
    static final Position NONE = new Position(0, 0);
  }

  /**
   * What the database knows when a message arrives.
   *
   * @param isNext whether the channel has been moved to this message
   * @param reason why the message must be set aside; {@code null} if it can be handled
   */
  record Arrival(ServiceRow.State state, boolean isNext, @Nullable String reason) {}

  static final String SHORT_LOCK_TIMEOUT = "SET LOCAL lock_timeout = '100ms'";

  /**
   * Moves the channel to the message if it is the next one. Another instance may still be handling
   * the channel's messages, so don't wait long for the lock.
   */
  private static final String ARRIVE =
      """
      %s;
      WITH moved AS (
        UPDATE cutline.received SET number = number + 1, sent_at = ?
        WHERE sender = ? AND partition = ? AND number = ? AND number > 0 AND sent_at = ?
        RETURNING number)
      %s;
      SET LOCAL lock_timeout = '10s'
      """
          .formatted(
              SHORT_LOCK_TIMEOUT,
              ServiceRow.State.and(
                  "EXISTS (SELECT FROM moved) AS is_next, %s AS reason"
                      .formatted(SetAside.REASON)));

  private Received() {}

  /** Begins the transaction that handles a message. */
  static Arrival arrive(
      Database database,
      Connection connection,
      Origin origin,
      Numbered numbered,
      @Nullable String key)
      throws Exception {
    return database
        .begin(
            connection,
            row ->
                new Arrival(
                    ServiceRow.State.of(row), row.getBoolean("is_next"), row.getString("reason")),
            ARRIVE,
            numbered.sentAt(),
            origin.sender(),
            origin.partition(),
            numbered.number() - 1,
            numbered.previous(),
            origin.sender(),
            origin.partition(),
            numbered.number(),
            origin.sender(),
            key == null ? null : database.storable(connection, key))
        .getFirst();
  }

  /** Returns the number of the last message handled in a channel, or 0 if there is none. */
  static long last(Connection connection, Origin origin) throws SQLException {
    return Database.query(
            connection,
            row -> row.getLong(1),
            "SELECT coalesce(max(number), 0) FROM cutline.received"
                + " WHERE sender = ? AND partition = ?",
            origin.sender(),
            origin.partition())
        .getFirst();
  }

  /** Returns whether a transaction has locked the channel's row. */
  static boolean isLocked(Connection connection, Origin origin) throws SQLException {
    return Database.query(
            connection,
            row -> true,
            """
            SELECT FROM cutline.received WHERE sender = ? AND partition = ? AND number > 0
            FOR UPDATE SKIP LOCKED
            """,
            origin.sender(),
            origin.partition())
        .isEmpty();
  }

  /**
   * Ends the transactions of handlers that froze while they were sending a batch of statements, and
   * returns how many there were. None of PostgreSQL's timeouts before version 17 covers this case.
   */
  static int endFrozen(Connection connection) throws SQLException {
    return Database.query(
            connection,
            row -> true,
            """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE datname = current_database() AND usename = current_user AND state = 'active'
              AND wait_event = 'ClientRead' AND state_change < now() - interval '3 s'
              AND pid IN (SELECT pid FROM pg_locks WHERE relation = 'cutline.received'::regclass)
            """)
        .size();
  }

  /** Starts a channel with its first message. Fails if another instance was faster. */
  static void start(Connection connection, Origin origin, Numbered first) throws SQLException {
    Database.update(
        connection,
        "INSERT INTO cutline.received (sender, partition, number, sent_at)"
            + " SELECT ?, ?, n, n * ? FROM unnest(ARRAY[0, 1]) n",
        origin.sender(),
        origin.partition(),
        first.sentAt());
  }

  /** Returns the positions of those channels in which a message has been handled. */
  static Map<Origin, Position> positions(Connection connection, Collection<Origin> origins)
      throws SQLException {
    List<Origin> all = List.copyOf(origins);
    return positions(
        connection,
        """
        SELECT r.* FROM unnest(?::text[], ?::bigint[]) AS o (sender, partition) CROSS JOIN LATERAL (
          SELECT * FROM cutline.received
          WHERE sender = o.sender AND partition = o.partition ORDER BY number DESC LIMIT 1) r
        """,
        Database.texts(connection, all.stream().map(Origin::sender).toList()),
        Database.numbers(connection, all.stream().map(Origin::partition).toList()));
  }

  /** Returns the positions of all channels in which a message has been handled. */
  static Map<Origin, Position> positions(Connection connection) throws SQLException {
    return positions(connection, "SELECT * FROM cutline.received WHERE number > 0");
  }

  private static Map<Origin, Position> positions(
      Connection connection, String sql, Object... arguments) throws SQLException {
    Map<Origin, Position> positions = new HashMap<>();
    Database.query(
        connection,
        row ->
            positions.put(
                    new Origin(row.getString("sender"), row.getInt("partition")),
                    new Position(row.getLong("number"), row.getLong("sent_at")))
                == null,
        sql,
        arguments);
    return positions;
  }

  /** Continues a channel after a message that will never arrive. */
  static int continueAfter(Connection connection, Origin origin, Position position)
      throws SQLException {
    Database.update(
        connection,
        "DELETE FROM cutline.received WHERE sender = ? AND partition = ?",
        origin.sender(),
        origin.partition());
    return Database.update(
        connection,
        """
        INSERT INTO cutline.received (sender, partition, number, sent_at)
        VALUES (?, ?, 0, 0), (?, ?, ?, ?)
        """,
        origin.sender(),
        origin.partition(),
        origin.sender(),
        origin.partition(),
        position.number(),
        position.sentAt());
  }
}

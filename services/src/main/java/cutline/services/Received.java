package cutline.services;

import cutline.services.Envelope.Numbered;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The table {@code cutline.received}, which contains the positions of the incoming channels. */
final class Received {

  /**
   * The messages handled in a channel. If a sender's database has lost its last commits, it reuses
   * their numbers for other messages. So two positions match only if their checksums do, too.
   *
   * @param number the last message's number
   * @param checksum a checksum of the order and the fingerprints of all these messages; never
   *     negative
   */
  record Position(long number, long checksum) {

    /** 2^64 divided by the golden ratio. Multiplying by it scatters numbers that are close. */
    private static final long SCATTER = 0x9E3779B97F4A7C15L;

    /** The position of a channel in which no message has been handled. */
    static final Position NONE = new Position(0, 0);

    /**
     * Identifies a message, whichever number it has. Neither value would be enough: two messages
     * can be written in the same microsecond, and outbox ids can be reused after a failover.
     */
    static long fingerprint(long id, long sentAt) {
      return id * SCATTER + sentAt;
    }

    /** Returns the position after the next message. */
    Position next(long fingerprint) {
      long hash = (checksum + fingerprint) * SCATTER;
      return new Position(number + 1, (hash ^ (hash >>> Integer.SIZE)) & Long.MAX_VALUE);
    }

    private static Position of(ResultSet row) throws SQLException {
      return new Position(row.getLong("number"), row.getLong("checksum"));
    }
  }

  /**
   * What the database knows when a message arrives.
   *
   * @param isNext whether the channel has been moved to this message
   * @param reason why the message must be set aside; {@code null} if it can be handled
   * @param transaction PostgreSQL's id of the transaction that handles the message
   */
  record Arrival(
      ServiceRow.State state, boolean isNext, @Nullable String reason, long transaction) {

    static Arrival of(ResultSet row) throws SQLException {
      return of(row, ServiceRow.State.of(row));
    }

    private static Arrival of(ResultSet row, ServiceRow.State state) throws SQLException {
      return new Arrival(
          state, row.getBoolean("is_next"), row.getString("reason"), row.getLong("xid"));
    }
  }

  static final String SHORT_LOCK_TIMEOUT = "SET LOCAL lock_timeout = '100ms'";

  private static final String COLUMNS =
      "cutline.move(?, ?, ?, ?, ?, ?) AS is_next, cutline.reason(?, ?, ?, ?) AS reason,"
          + " pg_current_xact_id() AS xid";

  private static final String ARRIVE = ServiceRow.State.and(COLUMNS);

  private Received() {}

  /**
   * Begins the transaction that handles a message. Stores the new position now, before the handler
   * can change the connection's settings.
   */
  static Arrival arrive(Database database, Connection connection, Incoming incoming)
      throws SQLException {
    return database
        .begin(connection, Arrival::of, ARRIVE, arguments(database, connection, incoming))
        .getFirst();
  }

  /** Like {@link #arrive}, but first commits the previous message, and keeps its {@code state}. */
  static Arrival commitAndArrive(
      Database database, Connection connection, Incoming incoming, ServiceRow.State state)
      throws SQLException {
    return database.commitAndBegin(
        connection,
        row -> Arrival.of(row, state),
        COLUMNS,
        arguments(database, connection, incoming));
  }

  private static @Nullable Object[] arguments(
      Database database, Connection connection, Incoming incoming) throws SQLException {
    ChannelName origin = incoming.origin();
    Numbered numbered = incoming.numbered();
    String key = incoming.record().key();
    return new @Nullable Object[] {
      origin.peer(),
      origin.partition(),
      numbered.number() - 1,
      numbered.previous(),
      numbered.number(),
      numbered.position().checksum(),
      origin.peer(),
      origin.partition(),
      numbered.number(),
      key == null ? null : database.encoding().storable(connection, key)
    };
  }

  /** Returns the number of the last message handled in a channel, or 0 if there is none. */
  static long last(Connection connection, ChannelName origin) throws SQLException {
    return positions(connection, List.of(origin)).getOrDefault(origin, Position.NONE).number();
  }

  /** Returns whether a channel is at a message because {@code transaction} has moved it there. */
  static boolean isMovedBy(Connection connection, ChannelName origin, long number, long transaction)
      throws SQLException {
    String sql =
        "SELECT count(*) FROM cutline.received WHERE (sender, partition, number) = (?, ?, ?) AND xmin = ?::text::xid8::xid";
    return Sql.number(connection, sql, origin.peer(), origin.partition(), number, transaction) > 0;
  }

  /** Like {@link #last}, but keeps the channel at that message until the transaction ends. */
  static long lock(Connection connection, ChannelName origin) throws SQLException {
    String sql =
        "SELECT max(number) FROM (SELECT * FROM cutline.received WHERE sender = ? AND partition = ? FOR UPDATE) r";
    return Sql.number(connection, sql, origin.peer(), origin.partition());
  }

  /** Starts a channel at a message. Fails if another instance was faster. */
  static int start(Connection connection, ChannelName origin, Position at) throws SQLException {
    String sql =
        "INSERT INTO cutline.received SELECT ?, ?, n * ?, n * ? FROM unnest(ARRAY[0, 1]) n";
    return Sql.update(
        connection, sql, origin.peer(), origin.partition(), at.number(), at.checksum());
  }

  /** Returns the positions of those channels in which a message has been handled. */
  static Map<ChannelName, Position> positions(
      Connection connection, Collection<ChannelName> origins) throws SQLException {
    return Sql.map(
        connection,
        ChannelName::of,
        Position::of,
        """
        SELECT r.* FROM unnest(?::text[], ?::bigint[]) AS o (sender, partition) CROSS JOIN LATERAL (
          SELECT * FROM cutline.received
          WHERE sender = o.sender AND partition = o.partition ORDER BY number DESC LIMIT 1) r
        """,
        ChannelName.peers(origins),
        ChannelName.partitions(origins));
  }

  /** Returns the positions of all channels in which a message has been handled. */
  static Map<ChannelName, Position> positions(Connection connection) throws SQLException {
    String sql = "SELECT * FROM cutline.received WHERE number > 0";
    return Sql.map(connection, ChannelName::of, Position::of, sql);
  }

  /** Continues a channel after a message that will never arrive, unless it is past that message. */
  static int skipTo(Connection connection, ChannelName origin, Position position)
      throws SQLException {
    if (last(connection, origin) >= position.number()) {
      return 0;
    }
    String sql = "DELETE FROM cutline.received WHERE sender = ? AND partition = ?";
    Sql.update(connection, sql, origin.peer(), origin.partition());
    return start(connection, origin, position);
  }
}

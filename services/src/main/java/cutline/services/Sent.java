package cutline.services;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;

/** The table {@code cutline.sent}, which contains the positions of the outgoing channels. */
final class Sent {

  /**
   * The position of an outgoing channel.
   *
   * @param number the last assigned number
   * @param checksum a checksum of all messages up to that number, as in {@link Received.Position}
   * @param deleted the number up to which confirmed messages have been deleted from the outbox
   */
  record Position(long number, long checksum, long deleted) {

    static final Position NONE = new Position(0, 0, 0);

    private static Position of(ResultSet row) throws SQLException {
      return new Position(row.getLong("number"), row.getLong("checksum"), row.getLong("deleted"));
    }
  }

  private Sent() {}

  static Map<ChannelName, Position> all(Connection connection) throws SQLException {
    return Sql.map(connection, ChannelName::of, Position::of, "SELECT * FROM cutline.sent");
  }

  /** Returns the positions of those channels in which the service has sent something. */
  static Map<ChannelName, Position> of(
      Connection connection, Collection<ChannelName> channels, boolean isLocked)
      throws SQLException {
    return Sql.map(
        connection,
        ChannelName::of,
        Position::of,
        """
        SELECT s.* FROM unnest(?::text[], ?::bigint[]) AS c (receiver, partition) CROSS JOIN LATERAL (
          SELECT * FROM cutline.sent WHERE receiver = c.receiver AND partition = c.partition
          ORDER BY number DESC LIMIT 1 %s) s
        """
            .formatted(isLocked ? "FOR UPDATE" : ""),
        ChannelName.peers(channels),
        ChannelName.partitions(channels));
  }

  /**
   * Moves channels forward.
   *
   * @param before each channel's position until now, with the number 0 if the channel is new
   * @param after each channel's new position. A lower {@code deleted} is ignored
   * @throws IllegalStateException if the stored numbers are different from {@code before}
   */
  static void advance(
      Connection connection, Map<ChannelName, Position> before, Map<ChannelName, Position> after)
      throws SQLException {
    for (Map.Entry<ChannelName, Position> each : before.entrySet()) {
      if (each.getValue().number() == 0) {
        add(connection, each.getKey(), Position.NONE);
      }
    }
    int changed =
        Sql.update(
            connection,
            """
            UPDATE cutline.sent s
            SET number = n.number, checksum = n.checksum, deleted = greatest(s.deleted, n.deleted)
            FROM unnest(?::text[], ?::bigint[], ?::bigint[], ?::bigint[], ?::bigint[], ?::bigint[])
              AS n (receiver, partition, before, number, checksum, deleted)
            WHERE s.receiver = ANY (ARRAY[n.receiver]) AND s.partition = n.partition AND s.number = n.before
            """,
            ChannelName.peers(after.keySet()),
            ChannelName.partitions(after.keySet()),
            Sql.column(after.keySet(), name -> before.getOrDefault(name, Position.NONE).number()),
            Sql.column(after.values(), Position::number),
            Sql.column(after.values(), Position::checksum),
            Sql.column(after.values(), Position::deleted));
    if (changed < after.size()) {
      throw new IllegalStateException("the database has lost committed data");
    }
  }

  /** Continues a channel after a message that the receiver has handled. */
  static void continueAfter(Connection connection, ChannelName channel, Received.Position handled)
      throws SQLException {
    String sql = "DELETE FROM cutline.sent WHERE receiver = ? AND partition = ?";
    Sql.update(connection, sql, channel.peer(), channel.partition());
    add(connection, channel, new Position(handled.number(), handled.checksum(), handled.number()));
  }

  private static void add(Connection connection, ChannelName name, Position at)
      throws SQLException {
    String sql = "INSERT INTO cutline.sent VALUES (?, ?, ?, ?, ?)";
    Sql.update(
        connection, sql, name.peer(), name.partition(), at.number(), at.checksum(), at.deleted());
  }
}

package cutline.services;

import cutline.services.Received.Position;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The table {@code cutline.outbox}, which contains the messages that are not confirmed yet. */
final class Outbox {

  static final int MAX_ROWS = 1_000;
  static final int MAX_BYTES = 1 << 20; // A batch must arrive before the right to relay expires.

  /** {@link Horizon} relies on the transaction getting its id before the row does. */
  private static final String INSERT =
      "INSERT INTO cutline.outbox (receiver, type, key, payload, headers)"
          + " SELECT ?, ?, ?, ?::bytea, ?::text[] WHERE pg_current_xact_id() IS NOT NULL";

  private static final String SENT_AT = "(extract(epoch FROM at) * 1000000)::bigint";

  /**
   * A message's size, computed without reading its values. A query sizes up to 1,000 messages, but
   * may return only two.
   */
  private static final String SIZE =
      "octet_length(payload) + octet_length(type) + coalesce(octet_length(key), 0) + pg_column_size(headers) + 200 AS size";

  private static final String COLUMNS =
      "receiver, partition, id, number, "
          + SENT_AT
          + " AS sent_at, previous, "
          + StoredMessage.COLUMNS
          + ", "
          + SIZE;

  /** Identifies the table and its server. If either of them changes, old ids may be reused. */
  private static final String PLACE =
      "concat(pg_postmaster_start_time(), 'cutline.outbox'::regclass::oid)";

  /** Matches messages without numbers. The parameters are the horizon's place and id. */
  private static final String NEW =
      "number IS NULL AND id > CASE WHEN " + PLACE + " = ? THEN ? ELSE 0 END";

  /**
   * A message in the outbox.
   *
   * @param channel has no valid partition until the message gets a number
   * @param sentAt when the message was written, in microseconds since 1970
   * @param previous the checksum of the earlier messages in the channel
   * @param bytes roughly how large the message is in Kafka, with its envelope
   */
  record Row(
      long id,
      ChannelName channel,
      long number,
      long sentAt,
      long previous,
      Message message,
      long bytes) {

    long fingerprint() {
      return Position.fingerprint(id, sentAt);
    }

    Row numbered(ChannelName channel, long number, long previous) {
      return new Row(id, channel, number, sentAt, previous, message, bytes);
    }

    private static Row of(ResultSet row) throws SQLException {
      return new Row(
          row.getLong(3),
          ChannelName.of(row),
          row.getLong(4),
          row.getLong(5),
          row.getLong(6),
          StoredMessage.read(row, 7),
          row.getLong("size"));
    }
  }

  /** What identifies a message, whichever number it has. */
  record Content(long id, long sentAt, String type, @Nullable String key, String sha256) {}

  /** A message in the outbox, without its payload. {@code number} is 0 if it has none. */
  record Summary(long number, Content content) {}

  private Outbox() {}

  /** Skips the checks in {@code cutline.send} if it can: they cost half as much as the insert. */
  static void add(Connection connection, String to, Message message) throws SQLException {
    String[] headers = StoredMessage.headers(message);
    @Nullable Object[] values = {to, message.type(), message.key(), message.payload(), headers};
    if (isClearlyValid(to, message, headers)) {
      Sql.update(connection, INSERT, values);
    } else {
      Sql.one(connection, row -> row, "SELECT cutline.send(?, ?, ?, ?::bytea, ?::text[])", values);
    }
  }

  /** Even a {@code null} must fail in SQL, so that the caller can't commit without the message. */
  private static boolean isClearlyValid(String to, Message message, String[] headers) {
    // A char takes up to 3 bytes. The separators cover the 5 extra bytes for each name and value.
    long text = 3L * (message.type() + message.key() + Arrays.toString(headers)).length();
    return to != null
        && Service.NAME.matcher(to).matches()
        && message.payload() != null
        && message.payload().length + text <= Service.MAX_BYTES
        && !Arrays.asList(headers).contains(null);
  }

  private static List<Row> rows(
      Connection connection, String condition, String order, Object... arguments)
      throws SQLException {
    return Sql.query(
        connection,
        Row::of,
        """
        SELECT * FROM (
          SELECT *, sum(size) OVER (ORDER BY %2$s) AS bytes
          FROM (SELECT %3$s FROM cutline.outbox WHERE %1$s ORDER BY %2$s LIMIT %4$s) o) b
        WHERE bytes - size < %5$s ORDER BY %2$s
        """
            .formatted(condition, order, COLUMNS, MAX_ROWS, MAX_BYTES),
        arguments);
  }

  /** Returns the oldest messages without numbers, which must get their numbers now. */
  static List<Row> unnumbered(Connection connection, Horizon horizon, long now)
      throws SQLException {
    if (horizon.isDue(now)) {
      Sql.query(
          connection,
          row -> horizon.look(row.getString(1), row.getLong(2), row.getLong(3)),
          "SELECT %s, pg_snapshot_xmin(s)::text::bigint, pg_snapshot_xmax(s)::text::bigint"
                  .formatted(PLACE)
              + " FROM pg_current_snapshot() s");
    }
    List<Row> found = rows(connection, NEW, "id", horizon.place(), horizon.id());
    horizon.found(found.stream().map(Row::id).toList());
    return found;
  }

  /**
   * Stores the channels, numbers and predecessors of messages that had none.
   *
   * @throws IllegalStateException if a message had a number already, and would take effect twice
   */
  static void number(Connection connection, List<Row> rows) throws SQLException {
    long numbered =
        Sql.number(
            connection,
            """
            WITH changed AS (
              UPDATE cutline.outbox o
              SET partition = n.partition, number = coalesce(o.number, n.number), previous = n.previous
              FROM unnest(?::bigint[], ?::bigint[], ?::bigint[], ?::bigint[]) AS n (id, partition, number, previous)
              WHERE o.id = ANY (ARRAY[n.id])
              RETURNING o.number = n.number AS is_new)
            SELECT count(*) FROM changed WHERE is_new
            """,
            Sql.column(rows, Row::id),
            Sql.column(rows, row -> row.channel().partition()),
            Sql.column(rows, Row::number),
            Sql.column(rows, Row::previous));
    if (numbered < rows.size()) {
      throw new IllegalStateException(
          "outdated rows were read from cutline.outbox: if this continues, check that no proxy sends queries to a standby");
    }
  }

  /** Returns a channel's messages with numbers above {@code after}, up to {@code last}. */
  static List<Row> numbered(Connection connection, ChannelName channel, long after, long last)
      throws SQLException {
    String condition = "receiver = ? AND partition = ? AND number > ? AND number <= ?";
    return rows(connection, condition, "number", channel.peer(), channel.partition(), after, last);
  }

  /**
   * Returns each channel's position after the message with the given number, if the outbox still
   * contains it.
   */
  static Map<ChannelName, Position> positions(
      Connection connection, Map<ChannelName, Position> messages) throws SQLException {
    return Sql.map(
        connection,
        ChannelName::of,
        row ->
            new Position(row.getLong(3) - 1, row.getLong(4))
                .next(Position.fingerprint(row.getLong(5), row.getLong(6))),
        """
        SELECT o.* FROM unnest(?::text[], ?::bigint[], ?::bigint[]) AS m (r, p, n) CROSS JOIN LATERAL (
          SELECT receiver, partition, number, previous, id, %s FROM cutline.outbox
          WHERE receiver = r AND partition = p AND number = n LIMIT 1) o
        """
            .formatted(SENT_AT),
        ChannelName.peers(messages.keySet()),
        ChannelName.partitions(messages.keySet()),
        Sql.column(messages.values(), Position::number));
  }

  /** Deletes the messages confirmed between two positions of the same, sorted channels. */
  static void delete(
      Connection connection,
      Map<ChannelName, Sent.Position> before,
      Map<ChannelName, Sent.Position> after)
      throws SQLException {
    Sql.update(
        connection,
        """
        DELETE FROM cutline.outbox WHERE id = ANY (ARRAY(
          SELECT unnest(ARRAY(SELECT id FROM cutline.outbox
            WHERE receiver = r AND partition = p AND number > after AND number <= last))
          FROM unnest(?::text[], ?::bigint[], ?::bigint[], ?::bigint[]) AS m (r, p, after, last)))
        """,
        ChannelName.peers(before.keySet()),
        ChannelName.partitions(before.keySet()),
        Sql.column(before.values(), Sent.Position::deleted),
        Sql.column(after.values(), Sent.Position::deleted));
  }

  /**
   * Returns a channel's messages, oldest first, that have a number up to {@code last} or were
   * written at one of the given times.
   */
  static List<Summary> find(Connection connection, ChannelName channel, long last, long[] times)
      throws SQLException {
    return Sql.query(
        connection,
        row ->
            new Summary(
                row.getLong(2),
                new Content(
                    row.getLong(1),
                    row.getLong(3),
                    row.getString(4),
                    row.getString(5),
                    row.getString(6))),
        """
        SELECT id, number, %1$s, type, key, encode(sha256(payload), 'hex') FROM cutline.outbox
        WHERE receiver = ? AND (partition = ? OR partition IS NULL)
          AND (number <= ? OR %1$s IN (SELECT unnest(?::bigint[])))
        ORDER BY id
        """
            .formatted(SENT_AT),
        channel.peer(),
        channel.partition(),
        last,
        times);
  }

  /**
   * Deletes some of a channel's messages, and takes the numbers away from the others, so that they
   * get new ones.
   */
  static void renumber(Connection connection, ChannelName channel, List<Summary> deleted)
      throws SQLException {
    Sql.update(
        connection,
        """
        DELETE FROM cutline.outbox WHERE id = ANY (?::bigint[]);
        UPDATE cutline.outbox SET partition = NULL, number = NULL, previous = NULL
        WHERE receiver = ? AND partition = ?
        """,
        Sql.column(deleted, message -> message.content().id()),
        channel.peer(),
        channel.partition());
  }
}

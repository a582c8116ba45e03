package cutline.services;

import cutline.services.Envelope.Numbered;
import cutline.services.Received.Position;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Messages that share a transaction. A batch is only a shortcut: if anything unusual happens, it is
 * rolled back, and the {@link Receiver} handles its messages one at a time.
 */
final class Batch {

  /** Larger batches would save little more, and would wait for each other's locks more often. */
  private static final int MAX_MESSAGES = 32;

  /** After this time, a batch commits the messages that it has handled so far. */
  static final Duration COMMIT_DELAY = Duration.ofMillis(50);

  /** After this time, a batch is rolled back, because it holds the locks of other messages. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** After this time, the receiver stops waiting for a handler whose batch was rolled back. */
  static final Duration HANDLER_TIMEOUT = Duration.ofSeconds(5);

  private static final String MOVE =
      """
      SELECT bool_and(cutline.move(sender, partition, old_number, old_checksum, number, checksum))
      FROM unnest(?::text[], ?::integer[], ?::bigint[], ?::bigint[], ?::bigint[], ?::bigint[])
        AS m (sender, partition, old_number, old_checksum, number, checksum)
      """;

  /**
   * The short lock timeout also applies to the handlers. So in a deadlock, the batch gives up
   * before PostgreSQL would abort one of the application's transactions.
   */
  private static final String ARRIVE =
      Received.SHORT_LOCK_TIMEOUT
          + "; "
          + ServiceRow.State.and(
              """
              (%s) AS is_next,
              (SELECT max(cutline.reason(s, p, n, k))
                FROM unnest(?::text[], ?::integer[], ?::bigint[], ?::text[]) AS m (s, p, n, k)) AS reason,
              pg_current_xact_id() AS xid
              """
                  .formatted(MOVE));

  /** A handler that allows batches. */
  record Handler(MessageHandler delegate) implements MessageHandler {
    @Override
    public void handle(Connection connection, String sender, Message message) throws Exception {
      delegate.handle(connection, sender, message);
    }
  }

  private final List<Incoming> entries = new ArrayList<>();
  private final Map<ChannelName, Position> before = new TreeMap<>();
  private final Map<ChannelName, Position> after = new TreeMap<>();

  /**
   * Collects the first records, as long as they are messages that follow each other in their
   * channels, and were not sent after a snapshot newer than {@code snapshot}.
   */
  Batch(Iterable<ConsumerRecord<String, byte[]>> records, long snapshot) {
    for (ConsumerRecord<String, byte[]> record : records) {
      if (entries.size() == MAX_MESSAGES
          || !(Envelope.of(record) instanceof Numbered numbered)
          || numbered.snapshot() > snapshot
          || numbered.number() == 1
          || numbered.number() <= numbered.deleted()) {
        break;
      }
      ChannelName origin = new ChannelName(numbered.sender(), record.partition());
      Position previous = new Position(numbered.number() - 1, numbered.previous());
      if (!after.getOrDefault(origin, previous).equals(previous)) {
        break;
      }
      before.putIfAbsent(origin, previous);
      after.put(origin, numbered.position());
      entries.add(new Incoming(record, numbered));
    }
  }

  List<Incoming> entries() {
    return entries;
  }

  /**
   * Begins the transaction, and moves the channels past all messages. {@code isNext} is true only
   * if each message is the next in its channel.
   */
  Received.Arrival arrive(Database database, Connection connection) throws SQLException {
    List<@Nullable String> keys = new ArrayList<>();
    for (Incoming entry : entries) {
      String key = entry.record().key();
      keys.add(key == null ? null : database.encoding().storable(connection, key));
    }
    List<ChannelName> origins = entries.stream().map(Incoming::origin).toList();
    List<Object> arguments = new ArrayList<>(move(before, after));
    arguments.add(ChannelName.peers(origins));
    arguments.add(ChannelName.partitions(origins));
    arguments.add(Sql.column(entries, each -> each.numbered().number()));
    arguments.add(keys.toArray(String[]::new));
    return database.begin(connection, Received.Arrival::of, ARRIVE, arguments.toArray()).getFirst();
  }

  /** Moves the channels back, so that only the first {@code count} messages count as handled. */
  void keepFirst(Connection connection, int count) throws SQLException {
    if (count == entries.size()) {
      return;
    }
    entries.subList(count, entries.size()).clear();
    Map<ChannelName, Position> reached = new TreeMap<>(before);
    entries.forEach(each -> reached.put(each.origin(), each.numbered().position()));
    if (!Sql.one(connection, row -> row.getBoolean(1), MOVE, move(after, reached).toArray())) {
      throw new IllegalStateException("a message handler has changed cutline.received");
    }
  }

  private static List<Object> move(Map<ChannelName, Position> from, Map<ChannelName, Position> to) {
    return List.of(
        ChannelName.peers(from.keySet()),
        ChannelName.partitions(from.keySet()),
        Sql.column(from.values(), Position::number),
        Sql.column(from.values(), Position::checksum),
        Sql.column(to.values(), Position::number),
        Sql.column(to.values(), Position::checksum));
  }
}

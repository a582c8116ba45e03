package cutline.services;

import cutline.services.Envelope.Confirmation;
import cutline.services.Envelope.Numbered;
import cutline.services.Received.Position;
import cutline.services.Transactions.Work;
import java.sql.Connection;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BinaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Confirms received messages to their senders, and deletes messages that were confirmed. */
final class Confirmations {

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** The first confirmations may fail while Kafka's client is still looking for the topic. */
  private static final int FAILURES_TO_REPORT = 4;

  /** Deleting thousands of large messages in one transaction would time out. */
  static final int MAX_DELETED = 500;

  private final Service service;
  private final Database database;
  private final ProducerWatch watch;
  private final Set<ChannelName> unconfirmed = new HashSet<>();

  /** How many confirmations in a row have failed, by sender. */
  private final Map<String, Long> failures = new ConcurrentHashMap<>();

  /** The number of the last message in each channel that is known to be on disk. */
  private final Map<ChannelName, Long> stored = new HashMap<>();

  /** The id of the database to which {@link #stored} applies. */
  private @Nullable String id;

  /** The newest snapshot that was announced when the positions were last read. */
  private long announced;

  private final AtomicBoolean hasExpired = new AtomicBoolean();
  private long sendAt = System.nanoTime();

  /** Whether the last attempt to connect failed, and Kafka has accepted no confirmation since. */
  private final AtomicBoolean isCutOff = new AtomicBoolean();

  private long reconnectAt = System.nanoTime();

  Confirmations(Service service, Database database) {
    this.service = service;
    this.database = database;
    watch = new ProducerWatch(service.broker());
  }

  void received(ChannelName origin) {
    unconfirmed.add(origin);
  }

  /** Call this before reading from the stored {@link TopicPositions}. */
  void expectDatabase(String id) {
    this.id = id;
  }

  /** Call this method when this instance is given partitions, which others may have read before. */
  void load() throws Exception {
    stored.clear();
    positions(Received::positions)
        .forEach((origin, position) -> stored.put(origin, position.number()));
  }

  private Map<ChannelName, Position> positions(Work<Map<ChannelName, Position>> read)
      throws Exception {
    return database.transaction(connection -> {
      Map<ChannelName, Position> positions = read.in(connection);
      // The senders will delete these messages, so a crash must not undo their effects.
      ServiceRow.State state = ServiceRow.durableState(connection);
      service.check(state);
      state.requireId(id);
      announced = state.announced();
      return positions;
    });
  }

  /**
   * Returns whether a message was handled long ago, and lets it be confirmed again. This is much
   * faster than asking the database, and there are many such messages after a backlog.
   */
  boolean isRepeated(ConsumerRecord<String, byte[]> record) {
    if (!(Envelope.of(record) instanceof Numbered numbered)) {
      return false;
    }
    ChannelName origin = new ChannelName(numbered.sender(), record.partition());
    boolean isRepeated = numbered.number() <= stored.getOrDefault(origin, 0L);
    if (isRepeated) {
      received(origin);
    }
    return isRepeated;
  }

  /**
   * Sends confirmations to the messages' senders, at most once per {@link #INTERVAL}. Call this
   * method after the transaction that handled the messages has committed. If a confirmation is
   * lost, the next one replaces it.
   */
  void sendIfDue(Producer<String, byte[]> producer) throws Exception {
    watch.requireProgress();
    if (unconfirmed.isEmpty() || System.nanoTime() - sendAt < 0) {
      return;
    }
    if (!failures.isEmpty()) {
      Broker.requireConnection(producer);
    }
    Map<ChannelName, Position> positions = positions(own -> Received.positions(own, unconfirmed));
    unconfirmed.clear();
    Set<String> unreachable = new HashSet<>();
    for (Map.Entry<ChannelName, Position> each : positions.entrySet()) {
      ChannelName origin = each.getKey();
      Position last = each.getValue();
      Envelope envelope =
          new Confirmation(
              service.name(), origin.partition(), last.number(), last.checksum(), announced);
      String topic = Broker.topic(service.epoch(), origin.peer());
      ProducerRecord<String, byte[]> record = new ProducerRecord<>(topic, null, null);
      record.headers().add(Envelope.HEADER, envelope.bytes());
      Thread caller = Thread.currentThread();
      Callback report =
          (metadata, failure) -> {
            report(origin.peer(), failure);
            // On the caller's thread, a timeout only means that the topic isn't known yet.
            if (failure instanceof TimeoutException && !Thread.currentThread().equals(caller)) {
              hasExpired.set(true);
            }
          };
      if (unreachable.contains(origin.peer())
          || watch.add(producer.send(record, report)).state() == Future.State.FAILED) {
        unreachable.add(origin.peer()); // Wait only once for a topic that may be missing.
        unconfirmed.add(origin);
      }
      stored.put(origin, last.number());
    }
    sendAt = System.nanoTime() + INTERVAL.toNanos();
  }

  /**
   * Returns whether a confirmation has expired, and a new producer could connect. After a topic has
   * been created again, a producer may keep choosing a partition that it can no longer reach. But
   * if the bootstrap address is dead, only the old producer knows the other brokers.
   *
   * <p>Throws if confirmations keep expiring and new connections keep failing. Other instances then
   * take over the partitions.
   */
  boolean needsNewProducer() throws Exception {
    if (!hasExpired.getAndSet(false) || System.nanoTime() - reconnectAt < 0) {
      return false;
    }
    try {
      service.broker().clusterId();
      isCutOff.set(false);
      return true;
    } catch (ExecutionException | KafkaException e) {
      reconnectAt = System.nanoTime() + Broker.MAX_FAILOVER.toNanos();
      if (isCutOff.getAndSet(true)) {
        throw e;
      }
      return false;
    }
  }

  /** Without confirmations, a sender soon stops sending new messages. */
  private void report(String sender, @Nullable Exception failure) {
    if (failure == null) {
      isCutOff.set(false);
      failures.remove(sender);
    } else if (failures.merge(sender, 1L, Long::sum) == FAILURES_TO_REPORT) {
      service.warn("Kafka did not accept a confirmation for %s: %s".formatted(sender, failure));
    }
  }

  /**
   * Returns the confirmations that can share a transaction with {@code first}, the head of {@code
   * records}. Those that mention a newer snapshot must wait for its cut, or the snapshot would lack
   * the messages they confirm. Those in other partitions wait, too, so that one locked channel
   * can't hold up all partitions.
   */
  static Map<ConsumerRecord<String, byte[]>, Confirmation> following(
      Confirmation first, Queue<ConsumerRecord<String, byte[]>> records) {
    Map<ConsumerRecord<String, byte[]>, Confirmation> found = new LinkedHashMap<>();
    for (var record : records.stream().skip(1).filter(each -> each.value() == null).toList()) {
      if (record.partition() == records.element().partition()
          && Envelope.of(record) instanceof Confirmation each
          && each.snapshot() <= first.snapshot()) {
        found.put(record, each);
      }
    }
    return found;
  }

  /**
   * Deletes confirmed messages from the outbox. Returns false if some are left for another call.
   */
  static boolean apply(Connection connection, List<Confirmation> confirmations) throws Exception {
    Map<ChannelName, Position> last = new TreeMap<>();
    for (Confirmation each : confirmations) {
      last.merge(
          new ChannelName(each.receiver(), each.partition()),
          new Position(each.number(), each.checksum()),
          BinaryOperator.maxBy(Comparator.comparingLong(Position::number)));
    }
    Map<ChannelName, Sent.Position> sent = Sent.of(connection, last.keySet(), true);
    Set<ChannelName> unknown = Forgotten.unknown(connection, last).keySet();
    if (!unknown.isEmpty()) {
      throw Service.outdated(
          connection,
          "%s has received messages that this database has not sent"
              .formatted(unknown.iterator().next().peer()));
    }
    Map<ChannelName, Sent.Position> after = new TreeMap<>();
    long confirmed = 0;
    for (Map.Entry<ChannelName, Sent.Position> each : sent.entrySet()) {
      Sent.Position at = each.getValue();
      long count =
          Math.max(0, last.getOrDefault(each.getKey(), Position.NONE).number() - at.deleted());
      long deleted = at.deleted() + Math.clamp(MAX_DELETED - confirmed, 0, count);
      after.put(each.getKey(), new Sent.Position(at.number(), at.checksum(), deleted));
      confirmed += count;
    }
    Outbox.delete(connection, sent, after);
    Sent.advance(connection, sent, after);
    return confirmed <= MAX_DELETED;
  }
}

package cutline.services;

import cutline.services.Delivery.Refused;
import cutline.services.Envelope.Confirmation;
import cutline.services.Envelope.Numbered;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the service's Kafka topic, and decides when each record is passed to the {@link Delivery}.
 */
final class Receiver implements Service.Loop {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration POSTPONEMENT = Duration.ofMillis(500);

  /** No instance can take over a frozen one's partitions until all others have polled. */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(500);

  /** Apart from a handler, nothing that the receiver waits for should take this long. */
  static final Duration STUCK_TIMEOUT = Duration.ofMinutes(2);

  /** How many records are handled one at a time after a batch has failed. */
  private static final int UNBATCHED_AFTER_FAILURE = 200;

  private static final String NOT_RUNNING =
      "this instance handles no messages, because its application is starting, paused or stopping";

  private static final String SHUT_OUT =
      "this instance has been unable to join its consumer group for a long time: check Kafka's brokers, and the replicas of the topic __consumer_offsets";

  private final Service service;
  private final Database database;
  private final MessageHandler handler;
  private final Cuts cuts;
  private final Confirmations confirmations;
  private final Retries retries;
  private final Delivery delivery;
  private long polledAt;
  private boolean hasIgnored;
  private boolean hasCheckedEpoch;
  private int messagesUntilBatch;

  /** How long this receiver's consumers have been polling without an assignment. */
  private volatile Duration outsideGroup = Duration.ZERO;

  /** When to resume the partitions that were paused by {@link #postpone}. */
  private long resumeAt;

  Receiver(Service service, Database database, Cuts cuts, MessageHandler handler, Retries retries) {
    this.service = service;
    this.database = database;
    this.cuts = cuts;
    this.handler = handler;
    this.retries = retries;
    confirmations = new Confirmations(service, database);
    delivery = new Delivery(service, database, cuts, handler, retries, confirmations);
  }

  @Override
  public void run() throws Exception {
    delivery.markActive();
    try {
      receive();
    } catch (Throwable e) {
      retries.postpone(Retries.ALL_PARTITIONS, e instanceof Refused ? e.getCause() : e, now());
      throw e;
    }
  }

  private void receive() throws Exception {
    ServiceRow.State state = service.writableState();
    cuts.seen(state.cut()); // A restore with a new Kafka cluster may reuse the epoch.
    boolean mayReceive = mayContinue() && state.isActive();

    if (!OwnCluster.matches(database, service.broker())
        || (mayReceive && !OwnCluster.hasControlTopic(state, service.broker()))) {
      retries.postpone(
          Retries.ALL_PARTITIONS, new IllegalStateException(OwnCluster.MISMATCH), now());
      Thread.sleep(OwnCluster.RETRY_DELAY);
      return;
    }
    if (!mayReceive) {
      outsideGroup = Duration.ZERO;
      if (state.looksLikeReplica()) {
        retries.postpone(Retries.REPLICA, new IllegalStateException(Advice.REPLICA), now());
      }
      retries.forgetOld(now());
      Thread.sleep(POLL_TIMEOUT);
      return;
    }

    warnIfRestoredElsewhere();
    delivery.expectDatabase(state.id());
    String topic = Broker.topic(service.epoch(), service.name());
    try (KafkaConsumer<String, byte[]> consumer = service.broker().consumer(topic)) {
      TopicPositions positions =
          new TopicPositions(database, state.id(), consumer, confirmations, delivery.handled());
      consumer.subscribe(List.of(topic), positions);
      read(topic, consumer, positions);
    }
  }

  private void read(String topic, KafkaConsumer<String, byte[]> consumer, TopicPositions positions)
      throws Exception {
    ConsumerWatch watch = new ConsumerWatch(service.broker(), consumer, topic, POLL_TIMEOUT);
    KafkaProducer<String, byte[]> producer = service.broker().impatientProducer();
    try {
      while (mayContinue()) {
        if (consumer.partitionsFor(topic).size() < Broker.PARTITIONS) {
          service.broker().create(service.epoch(), service.name());
          return; // The next run also subscribes to the new partitions.
        }
        Queue<ConsumerRecord<String, byte[]>> records = new ArrayDeque<>();
        if (System.nanoTime() - resumeAt >= 0) {
          consumer.resume(consumer.paused());
        }
        consumer.poll(POLL_TIMEOUT).forEach(records::add);
        watch.requireProgress(!records.isEmpty());
        countPoll(positions.isInGroup());
        records.removeIf(confirmations::isRepeated);
        take(records, consumer, positions, producer);
        if (!records.isEmpty()) {
          return; // The application was paused. Even if it has resumed, read these records again.
        }
        retries.forgetOld(now());
        confirmations.sendIfDue(producer);
        if (mayContinue() && !positions.storeIfDue()) {
          return; // The next run starts at the positions in the new database.
        }
        if (confirmations.needsNewProducer()) {
          producer.close(Duration.ZERO);
          producer = service.broker().impatientProducer();
        }
      }
    } finally {
      producer.close();
    }
  }

  private void take(
      Queue<ConsumerRecord<String, byte[]>> records,
      KafkaConsumer<String, byte[]> consumer,
      TopicPositions positions,
      KafkaProducer<String, byte[]> producer)
      throws Exception {
    polledAt = System.nanoTime();
    while (!records.isEmpty() && mayContinue()) {
      ConsumerRecord<String, byte[]> record = records.element();
      Envelope envelope = Envelope.of(record);
      Duration began = now();
      Duration pause = Duration.ZERO;
      try {
        if (envelope != null && !cuts.awaitForMessage(envelope.snapshot())) {
          ignore(envelope.snapshot());
          records.remove();
        } else if (envelope instanceof Confirmation confirmation) {
          var others = Confirmations.following(confirmation, records);
          if (delivery.confirm(
              Stream.concat(Stream.of(confirmation), others.values().stream()).toList())) {
            records.removeAll(others.keySet());
            records.remove();
          }
          retries.handled(record.partition(), 0);
        } else if (!(envelope instanceof Numbered numbered)) {
          retries.handled(records.remove().partition(), 0);
        } else if (!tryBatch(records, numbered.snapshot())) {
          int waiting = records.size();
          if (delivery.handle(new Chain(database, retries, records, Chain.MAX_TIME))
              && !Incoming.of(record).precedes(records.peek())) { // Store once for a whole series.
            positions.storeAfter(record);
          }
          messagesUntilBatch = Math.max(0, messagesUntilBatch - (waiting - records.size()));
        }
        confirmations.sendIfDue(producer);
      } catch (Refused e) {
        if (delivery.isReplaced()
            || (!database.canHandle() && !Database.hasEndedTransaction(e.getCause()))) {
          return; // The interrupt or the application's pause is to blame, not the message.
        }
        FrozenSessions.endAfter(e, database, service::warn);
        record = records.element(); // Earlier messages in a chain may have committed.
        if (e.isToBlame) {
          long fingerprint = Incoming.of(record).numbered().fingerprint();
          Duration attempt = now().minus(began);
          pause = retries.fail(record.partition(), fingerprint, e.getCause(), attempt, now());
        } else {
          retries.postpone(record.partition(), e.getCause(), now());
          postpone(records, consumer);
        }
        if (pause == null) {
          delivery.setAside(record, e.getCause());
          retries.end(records.remove().partition());
          pause = Duration.ZERO;
        }
      }
      if (!pause.isZero() || System.nanoTime() - polledAt > MAX_POLL_INTERVAL.toNanos()) {
        pollPaused(consumer, pause).forEach(records::add);
        Set<TopicPartition> own = consumer.assignment();
        // A backlog can keep us in this loop for minutes.
        retries.forgetOld(now(), own.stream().mapToInt(TopicPartition::partition).toArray());
        // Keep a failing message, or its attempts would start again elsewhere.
        if (pause.isZero()) {
          records.removeIf(
              each -> !own.contains(new TopicPartition(each.topic(), each.partition())));
        }
      }
    }
  }

  /** If a consumer can't join its group, Kafka's client keeps trying without a word. */
  void countPoll(boolean isInGroup) {
    boolean wasShutOut = isShutOut();
    outsideGroup = isInGroup ? Duration.ZERO : outsideGroup.plus(POLL_TIMEOUT);
    if (isShutOut() && !wasShutOut) {
      service.warn(SHUT_OUT);
    }
  }

  private boolean isShutOut() {
    return outsideGroup.isPositive() && outsideGroup.compareTo(service.broker().maxRebalance()) > 0;
  }

  /** Doesn't stop the service, because the restore may only have been a test. */
  private void warnIfRestoredElsewhere() throws Exception {
    if (!hasCheckedEpoch && service.broker().newestEpoch(false) > service.epoch()) {
      service.warn(
          "a backup has been restored to other databases, which don't receive this instance's messages. Unless that was a test, check this instance's database URL");
    }
    hasCheckedEpoch = true;
  }

  private void ignore(long snapshot) {
    if (!hasIgnored) { // Log only the first one, because there may be many.
      service.warn(
          "ignoring messages that mention snapshots that never started, such as " + snapshot);
      hasIgnored = true;
    }
  }

  /**
   * Tries a partition's messages again later. Another instance may still be handling the message
   * for minutes, and the other partitions must not wait for it.
   */
  private void postpone(
      Queue<ConsumerRecord<String, byte[]>> records, KafkaConsumer<String, byte[]> consumer) {
    ConsumerRecord<String, byte[]> record = records.element();
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    records.removeIf(each -> each.partition() == record.partition());
    if (consumer.assignment().contains(partition)) {
      consumer.seek(partition, record.offset());
      consumer.pause(List.of(partition));
      resumeAt = System.nanoTime() + POSTPONEMENT.toNanos();
    }
  }

  /**
   * Waits, but keeps polling, because Kafka would otherwise take the partitions away. Returns only
   * messages from newly assigned partitions.
   */
  private ConsumerRecords<String, byte[]> pollPaused(
      KafkaConsumer<String, byte[]> consumer, Duration pause) {
    consumer.pause(consumer.assignment());
    try {
      return consumer.poll(pause);
    } finally {
      consumer.resume(consumer.assignment());
      polledAt = System.nanoTime();
    }
  }

  static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }

  /** Every loop asks this before each step, which shows that the receiver isn't stuck. */
  private boolean mayContinue() {
    delivery.markActive();
    return service.isOpen() && !delivery.isReplaced() && database.canHandle();
  }

  /** Stops this receiver, and returns a new one that keeps counting the failed attempts. */
  Receiver replacement() {
    delivery.markReplaced();
    retries.end(Retries.ALL_PARTITIONS); // Another instance may get the message that is waiting.
    Receiver next = new Receiver(service, database, cuts, handler, retries);
    next.messagesUntilBatch = UNBATCHED_AFTER_FAILURE; // A slow batch may be the reason.
    return next;
  }

  /** Returns whether a batch was tried. If it has committed, its records are removed. */
  private boolean tryBatch(Queue<ConsumerRecord<String, byte[]>> records, long snapshot) {
    if (messagesUntilBatch > 0 || !(handler instanceof Batch.Handler) || database.hasFramework()) {
      return false;
    }
    Batch batch = new Batch(records, snapshot);
    List<Incoming> entries = batch.entries();
    if (entries.size() < 2
        || entries.stream()
            .anyMatch(each ->
                retries.isSuspect(each.origin().partition(), each.numbered().fingerprint()))) {
      return false;
    }
    if (delivery.handle(batch, records.size() == entries.size())) {
      for (Incoming entry : batch.entries()) {
        confirmations.received(entry.origin());
        retries.handled(records.remove().partition(), entry.numbered().fingerprint());
      }
    } else {
      messagesUntilBatch = UNBATCHED_AFTER_FAILURE;
    }
    return true;
  }

  @Nullable String blocked(Duration now) {
    String reason = delivery.blocked();
    if (reason != null) {
      return reason;
    } else if (now.minus(delivery.activeAt()).compareTo(STUCK_TIMEOUT) > 0) {
      return "this instance's receiver has been stuck for minutes: take a thread dump, and restart the instance";
    } else if (isShutOut()) {
      return SHUT_OUT;
    }
    return database.canHandle() ? null : NOT_RUNNING;
  }
}

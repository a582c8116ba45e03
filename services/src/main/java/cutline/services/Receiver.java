package cutline.services;

import cutline.services.Envelope.Confirmation;
import cutline.services.Envelope.Numbered;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Receives messages, and commits each message's number together with its effect. Only the next
 * number in a channel is accepted. Messages that arrive too early are dropped, because their sender
 * will send them again.
 */
final class Receiver implements Service.Loop {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration POSTPONEMENT = Duration.ofMillis(500);
  private static final Duration HANDOVER_DELAY = Duration.ofMillis(500);

  /** No instance can take over a frozen one's partitions until all others have polled. */
  private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(500);

  /** How many records are handled one at a time after a batch has failed. */
  private static final int UNBATCHED_AFTER_FAILURE = 200;

  private static final String SLOW =
      "a message handler or its commit has been running for more than 20 seconds";

  private record Running(ChannelName origin, Numbered message, long transaction) {}

  private static final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    /** Whether the message may have caused the failure. */
    private final boolean isToBlame;

    private Refused(boolean isToBlame, Throwable cause) {
      super(null, cause); // super(cause) would call toString(), which may throw.
      this.isToBlame = isToBlame;
    }
  }

  private final Service service;
  private final Database database;
  private final MessageHandler handler;
  private final Cuts cuts;
  private final Confirmations confirmations;
  private final Retries retries;
  private long polledAt;
  private boolean hasIgnored;
  private int messagesUntilBatch;

  /**
   * Whether more messages are waiting. Then commits don't wait for the disk, which takes longer
   * than handling most messages.
   */
  private boolean isBehind;

  /** When to resume the partitions that were paused by {@link #postpone}. */
  private long resumeAt;

  /**
   * The database's id when this receiver began to read. The id changes when the service joins
   * again, for example after a failover. Then the database may have lost messages that were already
   * read.
   */
  private @Nullable String id;

  private volatile @Nullable Running running;

  /** The last handler that was still running at a check, after 20 seconds or more. */
  private volatile @Nullable Running slow;

  private volatile boolean isReplaced;

  Receiver(Service service, Database database, Cuts cuts, MessageHandler handler, Retries retries) {
    this.service = service;
    this.database = database;
    this.cuts = cuts;
    this.handler = handler;
    this.retries = retries;
    confirmations = new Confirmations(service, database);
  }

  @Override
  public void run() throws Exception {
    try {
      receive();
    } catch (Throwable e) {
      retries.postpone(Retries.ALL_PARTITIONS, e instanceof Refused ? e.getCause() : e, now());
      throw e;
    }
  }

  private void receive() throws Exception {
    ServiceRow.State state = ServiceRow.state(database);
    service.check(state);
    if (!state.isActive() || !isOpen()) {
      retries.forgetOld(now());
      Thread.sleep(POLL_TIMEOUT);
      return;
    }
    id = state.id();
    String topic = Broker.topic(service.epoch(), service.name());
    try (KafkaConsumer<String, byte[]> consumer = service.broker().consumer(topic);
        KafkaProducer<String, byte[]> producer = service.broker().impatientProducer()) {
      TopicPositions positions = new TopicPositions(database, state.id(), consumer, confirmations);
      consumer.subscribe(List.of(topic), positions);
      while (isOpen()) {
        if (consumer.partitionsFor(topic).size() < Broker.PARTITIONS) {
          service.broker().create(service.epoch(), service.name());
          return; // The next run also subscribes to the new partitions.
        }
        Queue<ConsumerRecord<String, byte[]>> records = new ArrayDeque<>();
        if (System.nanoTime() - resumeAt >= 0) {
          consumer.resume(consumer.paused());
        }
        consumer.poll(POLL_TIMEOUT).forEach(records::add);
        records.removeIf(confirmations::isRepeated);
        take(records, consumer, producer);
        retries.forgetOld(now());
        confirmations.sendIfDue(producer);
        if (isOpen() && !positions.storeIfDue()) {
          return; // The next run starts at the positions in the new database.
        }
      }
    }
  }

  private void take(
      Queue<ConsumerRecord<String, byte[]>> records,
      KafkaConsumer<String, byte[]> consumer,
      KafkaProducer<String, byte[]> producer)
      throws Exception {
    polledAt = System.nanoTime();
    while (!records.isEmpty() && isOpen()) {
      ConsumerRecord<String, byte[]> record = records.element();
      Envelope envelope = Envelope.of(record);
      if (envelope != null && !cuts.awaitForMessage(envelope.snapshot())) {
        ignore(envelope.snapshot());
        records.remove();
        continue;
      }
      isBehind = records.size() > 1;
      Duration began = now();
      Duration pause = Duration.ZERO;
      long sentAt = envelope instanceof Numbered numbered ? numbered.sentAt() : 0;
      try {
        if (envelope instanceof Confirmation confirmation) {
          confirm(confirmation, records);
        }
        if (!(envelope instanceof Numbered numbered)) {
          retries.handled(records.remove().partition(), 0);
        } else if (!tryBatch(records, numbered.snapshot())) {
          boolean isHandled = handle(record, numbered);
          retries.handled(records.remove().partition(), isHandled ? sentAt : 0);
        }
        confirmations.sendIfDue(producer);
      } catch (Refused e) {
        if (isReplaced) {
          return; // The interrupt is to blame, not the message.
        }
        service.endFrozen(e);
        if (e.isToBlame) {
          Duration attempt = now().minus(began);
          pause = retries.fail(record.partition(), sentAt, e.getCause(), attempt, now());
        } else {
          retries.postpone(record.partition(), e.getCause(), now());
          postpone(records, consumer);
        }
        if (pause == null) {
          setAside(record, e.getCause());
          retries.end(records.remove().partition());
          pause = Duration.ZERO;
        }
      }
      if (!pause.isZero() || System.nanoTime() - polledAt > MAX_POLL_INTERVAL.toNanos()) {
        pollPaused(consumer, pause).forEach(records::add);
        // Keep a failing message, or its attempts would start again elsewhere.
        if (pause.isZero()) {
          Set<TopicPartition> own = consumer.assignment();
          records.removeIf(
              each -> !own.contains(new TopicPartition(each.topic(), each.partition())));
        }
      }
    }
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

  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }

  private boolean isOpen() {
    return service.isOpen() && !isReplaced && database.canHandle();
  }

  /**
   * Starts a new receiver, because a handler has not returned for minutes. The handler's message is
   * set aside when it arrives again.
   */
  private void abandonHandler() {
    Running hanging = running;
    if (hanging == null) {
      return;
    }
    service.warn(
        "a message from %s will be set aside, because its handler did not return"
            .formatted(hanging.origin().peer()));
    try {
      database.transaction(connection ->
          SetAside.addHanging(connection, hanging.origin(), hanging.message().number()));
      // An instance that is already waiting for the message's lock doesn't see the new row.
      Thread.sleep(HANDOVER_DELAY);
    } catch (Exception e) {
      service.warn("could not tell the next instance to set the message aside: " + e);
    }
    if (!isReplaced) {
      service.replaceReceiver();
    }
    database.terminate(hanging.transaction(), service::warn);
  }

  /**
   * Starts a new receiver, which handles the slow message alone. The batch no longer holds that
   * message's lock, so the message would otherwise hold up one instance after another.
   */
  private void abandonBatch() {
    Running hanging = running;
    if (hanging != null && !isReplaced) {
      service.warn("interrupting a message handler that is too slow for a batch");
      retries.suspect(hanging.origin().partition(), hanging.message().sentAt(), now());
      service.replaceReceiver();
    }
  }

  /** Stops this receiver, and returns a new one that keeps counting the failed attempts. */
  Receiver replacement() {
    isReplaced = true;
    retries.end(Retries.ALL_PARTITIONS); // Another instance may get the message that is waiting.
    return new Receiver(service, database, cuts, handler, retries);
  }

  private boolean hasLostTransaction() throws Exception {
    Running current = running;
    if (current != null && !current.equals(slow)) {
      slow = current;
      service.warn(SLOW);
    }
    String locks = "SELECT count(*) FROM pg_locks WHERE transactionid = ?::text::xid8::xid";
    return current != null
        && database.transaction(own -> Database.number(own, locks, current.transaction()) == 0);
  }

  @Nullable String blocked() {
    return slow != null && slow.equals(running) ? SLOW : retries.blocked();
  }

  /** Returns whether a batch was tried. If it has committed, its records are removed. */
  private boolean tryBatch(Queue<ConsumerRecord<String, byte[]>> records, long snapshot) {
    messagesUntilBatch = Math.max(0, messagesUntilBatch - 1);
    if (messagesUntilBatch > 0 || !(handler instanceof Batch.Handler) || database.hasFramework()) {
      return false;
    }
    Batch batch = new Batch(records, snapshot);
    List<Batch.Entry> entries = batch.entries();
    if (entries.size() < 2
        || entries.stream()
            .anyMatch(
                each -> retries.isSuspect(each.origin().partition(), each.numbered().sentAt()))) {
      return false;
    }
    isBehind = records.size() > entries.size();
    if (handle(batch)) {
      for (Batch.Entry entry : batch.entries()) {
        confirmations.received(entry.origin());
        retries.handled(records.remove().partition(), entry.numbered().sentAt());
      }
    } else {
      messagesUntilBatch = UNBATCHED_AFTER_FAILURE;
    }
    return true;
  }

  /** Returns whether the batch has committed. It may have become shorter. */
  boolean handle(Batch batch) {
    try {
      return database.handling(
          connection -> take(connection, batch),
          new KeepAlive(Batch.HANDLER_TIMEOUT, this::abandonBatch, () -> false));
    } catch (Throwable e) {
      service.log(Level.DEBUG, "handling messages one at a time: " + Retries.text(e), null);
      return false;
    } finally {
      afterHandler();
    }
  }

  /** Returns whether the message was the next one in its channel. */
  private boolean handle(ConsumerRecord<String, byte[]> record, Numbered numbered)
      throws Exception {
    AtomicBoolean isHandled = new AtomicBoolean();
    String verdict = retries.verdict(record.partition(), numbered.sentAt());
    try {
      database.handling(
          connection -> isHandled.getAndSet(take(connection, record, numbered, verdict)),
          this::abandonHandler,
          this::hasLostTransaction);
      Running handled = running;
      if (handled != null) {
        database.requireCommitted(handled.transaction());
      }
      return isHandled.get();
    } catch (Refused e) {
      throw e;
    } catch (Throwable e) {
      // If there was a lock conflict before the handler was called, the message isn't to blame:
      // another instance is still handling the same partition.
      if (isHandled.get() || Retries.state(e).matches(Retries.CONFLICT)) {
        throw new Refused(isHandled.get(), e);
      }
      throw e;
    } finally {
      afterHandler();
    }
  }

  private void call(
      Connection connection, Batch.Entry entry, Received.Arrival arrival, boolean isBatch)
      throws Exception {
    running = new Running(entry.origin(), entry.numbered(), arrival.transaction());
    Message message = message(entry.record(), entry.numbered());
    database.call(handler, connection, entry.origin().peer(), message, isBatch);
    if (isReplaced) { // The handler may have stopped halfway when it was interrupted.
      throw new InterruptedException("the handler was interrupted");
    }
  }

  private void afterHandler() {
    running = null;
    if (!isReplaced) {
      Thread.interrupted(); // A handler may set this flag, which would interrupt the next one.
    }
  }

  private void setAside(ConsumerRecord<String, byte[]> record, @Nullable Throwable why)
      throws Exception {
    Numbered numbered = (Numbered) Objects.requireNonNull(Envelope.of(record));
    String reason = retries.verdict(record.partition(), numbered.sentAt());
    String sentence =
        "a message from %s will be set aside (see cutline.set_aside): %s"
            .formatted(numbered.sender(), reason);
    Throwable trace = why instanceof SQLException ? null : why; // Its message says enough.
    service.log(Level.WARNING, sentence, trace);
    database.handling(connection -> take(connection, record, numbered, reason));
  }

  /**
   * Handles a message, or sets it aside if {@code reason} is given. By default, each message has
   * its own transaction. Otherwise, temporary tables, settings or savepoints that one handler
   * leaves could change the effect of the next message. Returns whether the message was the next
   * one.
   */
  boolean take(
      Connection connection,
      ConsumerRecord<String, byte[]> record,
      Numbered numbered,
      @Nullable String reason)
      throws Exception {
    ChannelName origin = new ChannelName(numbered.sender(), record.partition());
    // This also stores the new position, before the handler can change the connection's settings.
    Received.Arrival arrival =
        Received.arrive(database, connection, origin, numbered, record.key());
    requireActive(arrival.state(), numbered);
    confirmations.received(origin);
    long last = arrival.isNext() ? numbered.number() - 1 : Received.last(connection, origin);
    if (numbered.deleted() > last) {
      throw Service.outdated(
          connection,
          "%s has deleted messages that this database has not received"
              .formatted(numbered.sender()));
    }
    boolean isFirst = last == 0 && numbered.number() == 1;
    if (isFirst && !arrival.isNext()) {
      Received.start(connection, origin, numbered.position());
    }
    boolean isNext = arrival.isNext() || isFirst;
    if (isNext) {
      String why = reason == null ? arrival.reason() : reason;
      try {
        if (why == null) {
          call(connection, new Batch.Entry(origin, numbered, record), arrival, false);
        } else {
          SetAside.put(
              database, connection, origin, numbered.number(), message(record, numbered), why);
        }
      } catch (Throwable e) {
        throw new Refused(true, e);
      }
    }
    try {
      database.handled(connection, !isBehind);
    } catch (SQLException | IllegalStateException e) {
      throw new Refused(isNext, e);
    }
    return isNext;
  }

  private boolean take(Connection connection, Batch batch) throws Exception {
    Received.Arrival arrival = batch.arrive(database, connection);
    requireActive(arrival.state(), batch.entries().getFirst().numbered());
    if (!arrival.isNext() || arrival.reason() != null) {
      throw new IllegalStateException(
          "a message has arrived twice or too early, or has to be set aside");
    }
    Runnable terminate = () -> database.terminate(arrival.transaction(), service::warn);
    try (KeepAlive limit = new KeepAlive(Batch.TIMEOUT, terminate, () -> false)) {
      limit.start(connection);
      long commitAt = System.nanoTime() + Batch.COMMIT_DELAY.toNanos();
      int count = 0;
      do {
        call(connection, batch.entries().get(count++), arrival, true);
      } while (count < batch.entries().size()
          && System.nanoTime() - commitAt < 0
          && !Thread.currentThread().isInterrupted());
      batch.keepFirst(connection, count);
      database.handled(connection, !isBehind);
      return true;
    }
  }

  private static Message message(ConsumerRecord<String, byte[]> record, Numbered numbered) {
    Map<String, String> headers = new LinkedHashMap<>();
    Header envelope = record.headers().lastHeader(Envelope.HEADER);
    for (Header header : record.headers()) {
      byte[] value = header.value();
      if (value != null && !header.equals(envelope)) {
        headers.put(header.key(), new String(value, StandardCharsets.UTF_8));
      }
    }
    // A handler may change the payload, but the next attempt needs the original.
    return new Message(numbered.type(), record.key(), headers, record.value().clone());
  }

  /**
   * Applies the confirmation at the head of {@code records} and those that follow it, and removes
   * all but one from there. Doesn't wait long for the relay's locks, because the relay may be
   * frozen.
   */
  private void confirm(Confirmation first, Queue<ConsumerRecord<String, byte[]>> records)
      throws Exception {
    List<Confirmation> all =
        records.stream()
            .map(Envelope::of)
            .takeWhile(each -> each instanceof Confirmation && each.snapshot() <= first.snapshot())
            .map(Confirmation.class::cast)
            .toList();
    try {
      database.transaction(connection -> {
        requireActive(ServiceRow.state(connection), first);
        Database.update(connection, Received.SHORT_LOCK_TIMEOUT);
        return Confirmations.apply(connection, all);
      });
    } catch (SQLException e) {
      throw Retries.LOCK_TIMEOUT.equals(e.getSQLState()) ? new Refused(false, e) : e;
    }
    all.stream().skip(1).forEach(each -> retries.handled(records.remove().partition(), 0));
  }

  private void requireActive(ServiceRow.State state, Envelope envelope) throws Exception {
    service.check(state);
    if (!state.hasJoined()) {
      throw new IllegalStateException(
          "this service has not joined the other services yet, or has stopped: see its status");
    }
    if (id != null && !id.equals(state.id())) {
      throw new IllegalStateException(
          "this service has joined again, so it has to read its messages again");
    }
    cuts.seen(state.cut());
    if (!state.isRelayed() || envelope.snapshot() > state.cut()) {
      throw new Refused(
          false, new IllegalStateException("no instance of this service is sending messages"));
    }
  }
}

package cutline.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.services.Outbox.Row;
import cutline.services.Sent.Position;
import cutline.services.ServiceRow.RelayRight;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages in the outbox. A message's number is committed before the message is sent, so
 * that two messages can't share a number after a crash. Unconfirmed messages are sent again, even
 * if Kafka has acknowledged them.
 */
final class Relay implements Service.Loop {

  private static final Duration MIN_PAUSE = Duration.ofMillis(2);
  private static final Duration MAX_PAUSE = Duration.ofMillis(250);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CONFIRMATION_INTERVAL = Duration.ofMillis(100);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
  static final int MAX_UNACKNOWLEDGED = 8 << 20;

  private final Service service;
  private final Database database;
  private final Map<ChannelName, OutgoingChannel> channels = new HashMap<>();
  private final ReceiverTopics topics;
  private ProducerWatch watch;

  /**
   * The bytes that Kafka has not acknowledged yet. A limit keeps its client from blocking. Each
   * producer has its own counter, because a producer whose thread has died never calls back.
   */
  private AtomicLong unacknowledged = new AtomicLong();

  /** The database's id when this instance last recorded its URL there. */
  private @Nullable String urlAddedTo;

  private boolean wasStopped;
  private RelayRight right;
  private Horizon horizon = new Horizon();
  private long announced;
  private long checkAt;
  private long warnAt = System.nanoTime();
  private long sentAt = System.nanoTime();

  Relay(Service service, Database database, String instance) {
    this.service = service;
    this.database = database;
    topics = new ReceiverTopics(service);
    watch = new ProducerWatch(service.broker());
    right = new RelayRight(database, instance);
  }

  @Override
  public void run() throws Exception {
    ServiceRow.State state = service.writableState();
    if (wasStopped && state.stopped() == null) {
      service.log(System.Logger.Level.INFO, "no longer stopped", null);
    }
    wasStopped = state.stopped() != null;
    if (Membership.resumeIfUrlIsKnown(database, state.stopped())) {
      return;
    }
    if (state.hasJoined() && !state.id().equals(urlAddedTo)) {
      Membership.recordUrl(database, false);
      urlAddedTo = state.id();
    }
    state = state.isRelayed() || state.stopped() != null ? null : takeOver();
    if (state == null) {
      Thread.sleep(STANDBY_INTERVAL);
      return;
    }
    try {
      relay(state);
    } catch (RelayRight.Lost e) {
      service.log(System.Logger.Level.INFO, "" + e.getMessage(), null);
    } finally { // Let another instance relay.
      right.release();
    }
  }

  private ServiceRow.@Nullable State takeOver() throws Exception {
    if (!OwnCluster.matches(database, service.broker())) {
      Thread.sleep(OwnCluster.RETRY_DELAY); // The receiver reports the reason.
      return null;
    }
    service.broker().createControl(service.epoch()); // Throws if Kafka can't be reached.
    // Use a new id, because a statement from an earlier attempt may still reach the database.
    right = new RelayRight(database, UUID.randomUUID().toString());
    return right.take(TAKEOVER_TIMEOUT);
  }

  private void relay(ServiceRow.State state) throws Exception {
    unacknowledged = new AtomicLong();
    watch = new ProducerWatch(service.broker());
    try (Renewal renewal = new Renewal(service.name(), right);
        KafkaProducer<String, byte[]> producer = service.broker().batchProducer();
        Participant participant = new Participant(service.name(), service.broker(), right, state)) {
      announced = participant.start(renewal);
      // Another instance may have joined since the first look.
      Membership.recordUrl(database, false);
      load();
      long dueAt = System.nanoTime();
      while (service.isOpen()) {
        if (participant.renewIfDue()) {
          topics.forgetMissing();
          Broker.requireConnection(producer);
          watch.requireProgress();
        }
        Duration pause = Duration.ofNanos(Math.max(0, dueAt - System.nanoTime()));
        announced = Math.max(announced, participant.react(pause));
        long began = System.nanoTime();
        if (dueAt - began > MIN_PAUSE.toNanos() / 2) {
          continue; // An entry in the control topic has interrupted the pause.
        }
        List<Row> rows = mayRead() ? database.transaction(this::number) : List.of();
        sendAll(producer, participant, rows);
        long now = System.nanoTime();
        boolean hasMore = sendAgain(producer, participant, now);
        dueAt = System.nanoTime() + (hasMore ? 0 : pauseNanos(rows, now - began, now - sentAt));
      }
    }
  }

  /**
   * Returns how long to wait before looking for new messages. The longer the service has been idle,
   * the less often the relay queries the database. A batch costs six round trips, whatever its
   * size, so the relay collects larger batches if the database is slow.
   */
  private static long pauseNanos(List<Row> batch, long batchNanos, long idleNanos) {
    long nanos = batch.isEmpty() ? idleNanos / 8 : Math.min(batch.size(), 10) * batchNanos;
    return isFull(batch) ? 0 : Math.clamp(nanos, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos());
  }

  private static boolean isFull(List<Row> batch) {
    return batch.size() >= Outbox.MAX_ROWS
        || batch.stream().mapToLong(Row::bytes).sum() >= Outbox.MAX_BYTES;
  }

  /** Reloads the channels' positions, because those in memory may be outdated or uncommitted. */
  void load() throws Exception {
    channels.clear();
    horizon = new Horizon();
    right
        .read(Sent::all)
        .forEach((name, at) -> channels.put(name, new OutgoingChannel(at, System.nanoTime())));
  }

  private OutgoingChannel channel(ChannelName name) {
    return channels.computeIfAbsent(
        name, unknown -> new OutgoingChannel(Position.NONE, System.nanoTime()));
  }

  private boolean mayRead() {
    return unacknowledged.get() < MAX_UNACKNOWLEDGED;
  }

  /** Numbers the next messages in the outbox. After a failure, call {@link #load} first. */
  List<Row> number(Connection connection) throws Exception {
    List<Row> rows = new ArrayList<>();
    Map<ChannelName, Position> before = new TreeMap<>();
    Map<ChannelName, Position> after = new TreeMap<>();
    for (Row row : unnumbered(connection)) {
      String key = row.message().key();
      int partition =
          Math.floorMod(key == null ? (int) row.id() : key.hashCode(), Broker.PARTITIONS);
      ChannelName name = new ChannelName(row.channel().peer(), partition);
      OutgoingChannel channel = channel(name);
      Position previous = channel.position();
      before.putIfAbsent(name, previous);
      rows.add(row.numbered(name, channel.append(row.fingerprint()), previous.checksum()));
      after.put(name, channel.position());
    }
    if (!rows.isEmpty()) {
      announced = right.keep(connection).announced();
      Outbox.number(connection, rows);
      Sent.advance(connection, before, after);
    }
    return rows;
  }

  /** If the search takes too long, the right to relay expires each time. */
  private List<Row> unnumbered(Connection connection) throws Exception {
    long began = System.nanoTime();
    try {
      return Outbox.unnumbered(connection, horizon, began);
    } finally {
      long now = System.nanoTime();
      if (now - began > RelayRight.TERM.dividedBy(2).toNanos() && now - warnAt > 0) {
        warnAt = now + WARNING_INTERVAL.toNanos();
        service.warn(
            "searching for new messages is slow. If this continues, end whatever keeps the database from"
                + " cleaning up cutline.outbox: an old or prepared transaction, a dump, a replication slot or a standby's query");
      }
    }
  }

  /** Stops after one term of the right to relay, because each message may block for seconds. */
  private void sendAll(
      KafkaProducer<String, byte[]> producer, Participant participant, List<Row> rows) {
    long until = System.nanoTime() + RelayRight.TERM.toNanos();
    for (int i = 0; i < rows.size() && System.nanoTime() - until < 0; i++) {
      send(producer, participant, rows.get(i));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void send(KafkaProducer<String, byte[]> producer, Participant participant, Row row) {
    OutgoingChannel channel = channel(row.channel());
    String receiver = row.channel().peer();
    if (!channel.maySend(row.number()) || !topics.exists(receiver, participant)) {
      return;
    }
    sentAt = System.nanoTime();
    channel.markSent(row.number(), row.bytes(), sentAt);
    Message message = row.message();
    String topic = Broker.topic(service.epoch(), receiver);
    ProducerRecord<String, byte[]> record =
        new ProducerRecord<>(topic, row.channel().partition(), message.key(), message.payload());
    message.headers().forEach((name, value) -> record.headers().add(name, value.getBytes(UTF_8)));
    Envelope envelope =
        new Envelope.Numbered(
            service.name(),
            row.number(),
            row.id(),
            row.sentAt(),
            row.previous(),
            channel.deleted(),
            announced,
            message.type());
    record.headers().add(Envelope.HEADER, envelope.bytes());
    long bytes = row.bytes();
    AtomicLong counter = unacknowledged;
    Callback callback =
        (metadata, failure) -> {
          counter.addAndGet(-bytes);
          if (failure != null) {
            channel.markFailed();
            if (topics.forget(receiver)) { // Log only one failure until the topic is checked again.
              service.warn("Kafka did not accept a message: " + failure);
            }
          }
        };
    watch.add(producer.send(record, callback));
    counter.addAndGet(bytes); // Only now, because there is no callback if send throws.
  }

  /** Resends unconfirmed messages. Returns whether more channels are waiting for their turn. */
  private boolean sendAgain(
      KafkaProducer<String, byte[]> producer, Participant participant, long now) throws Exception {
    if (now - checkAt < 0 || channels.values().stream().allMatch(OutgoingChannel::isConfirmed)) {
      return false;
    }
    right
        .read(connection -> Sent.of(connection, channels.keySet(), false))
        .forEach((name, position) -> channel(name).markConfirmed(position.deleted(), now));
    List<ChannelName> due = new ArrayList<>();
    channels.forEach((name, channel) -> {
      channel.probeIfLate(now);
      if (channel.needsResending() && mayRead() && topics.exists(name.peer(), participant)) {
        due.add(name);
      }
    });
    if (!due.isEmpty()) {
      due.sort(Comparator.comparingLong(name -> channel(name).waitingSince() - now));
      sendAll(
          producer, participant, database.transaction(connection -> unconfirmed(connection, due)));
    }
    checkAt = due.isEmpty() ? now + CONFIRMATION_INTERVAL.toNanos() : now;
    return !due.isEmpty();
  }

  /**
   * Reads the messages to resend, and removes their channels from {@code due}. Stops after {@link
   * #MAX_PAUSE} or a full batch, so that cuts and new messages don't wait.
   */
  private List<Row> unconfirmed(Connection connection, List<ChannelName> due) throws Exception {
    List<Row> rows = new ArrayList<>();
    long began = System.nanoTime();
    while (!due.isEmpty() && System.nanoTime() - began < MAX_PAUSE.toNanos() && !isFull(rows)) {
      ChannelName name = due.removeFirst();
      OutgoingChannel channel = channel(name);
      long last = channel.beginResending(began);
      rows.addAll(Outbox.numbered(connection, name, channel.deleted(), last));
    }
    // Cuts.skip may have raised the announced number. Read it last, because that takes a lock,
    // which the server would not release if this process froze while it was receiving the messages.
    announced = right.keep(connection).announced();
    return rows;
  }
}

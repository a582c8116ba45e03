package cutline.services;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Waits for this service's cuts, which another instance may be making. */
final class Cuts implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * If Kafka is down or has lost its data, this service accepts snapshot numbers that exceed the
   * newest number it knows by up to this much.
   */
  private static final int MAX_MISSED = 1_000;

  private final Service service;
  private final Database database;
  private final ReentrantLock askingDatabase = new ReentrantLock();
  private volatile long newest;

  /** Guards the following fields, which tell whether a snapshot has really started. */
  private final ReentrantLock askingKafka = new ReentrantLock();

  private @Nullable KafkaConsumer<String, byte[]> consumer;
  private long end;

  /** The numbers of entries that require no cut, such as the parts of the last snapshot. */
  private final Set<Long> withoutCut = new HashSet<>();

  private long askedAt = System.nanoTime();
  private boolean isAnswered;

  Cuts(Service service, Database database) {
    this.service = service;
    this.database = database;
  }

  void seen(long snapshot) {
    newest = snapshot;
  }

  /**
   * Waits for the cut that a message requires. Returns false at once if no such snapshot has
   * started. Kafka is asked only about numbers that are much too high.
   */
  boolean awaitForMessage(long snapshot) throws Exception {
    if (newest >= snapshot) {
      return true;
    }
    ServiceRow.State state = state();
    if (snapshot > state.announced() + MAX_MISSED && newestStarted(snapshot, state) == 0) {
      return false;
    }
    await(snapshot);
    return true;
  }

  /** Waits for the cut that a header requires. Anybody may have chosen the header's number. */
  void awaitForHeader(long number) throws Exception {
    if (newest < number) {
      ServiceRow.State state = state();
      await(state.cut() < number ? newestStarted(number, state) : number);
    }
  }

  private ServiceRow.State state() throws Exception {
    ServiceRow.State state = ServiceRow.state(database);
    newest = state.cut();
    return state;
  }

  /** Waits until this service has made its cut, or skips the cut if that takes too long. */
  private void await(long snapshot) throws Exception {
    long until = System.nanoTime() + TIMEOUT.toNanos();
    while (!isMade(snapshot)) {
      if (System.nanoTime() - until > 0) {
        skip(snapshot);
        break;
      }
    }
  }

  /**
   * Returns the newest entry in the control topic, up to {@code number}, that may require a cut.
   * Returns 0 if there is no entry with this number.
   */
  private long newestStarted(long number, ServiceRow.State state) {
    long now = System.nanoTime();
    askingKafka.lock();
    try {
      // An old answer may say that a request must wait, but never that it needn't.
      if (service.isOpen() && (number > end || withoutCut.contains(number)) && askedAt - now < 0) {
        ask(state.cut());
      }
      if (!isAnswered || !service.isOpen()) {
        return number <= state.announced() + MAX_MISSED ? number : 0;
      }
      long started = number <= end ? number : 0;
      while (withoutCut.contains(started)) {
        started--;
      }
      return started;
    } finally {
      askingKafka.unlock();
    }
  }

  /** Reads the end of the control topic, and the first entries that follow this service's cut. */
  private void ask(long cut) {
    askedAt = System.nanoTime();
    withoutCut.clear();
    try {
      consumer = consumer == null ? service.broker().impatientConsumer() : consumer;
      TopicPartition control = new TopicPartition(Broker.controlTopic(service.epoch()), 0);
      end = consumer.endOffsets(List.of(control), TIMEOUT).getOrDefault(control, 0L);
      if (cut < end) {
        consumer.unsubscribe(); // Drops the entries that the client has fetched in advance.
        consumer.assign(List.of(control));
        consumer.seek(control, cut);
        for (ConsumerRecord<String, byte[]> entry : consumer.poll(TIMEOUT)) {
          if (entry.key() != null && !ControlTopic.KINDS_WITH_CUT.contains(entry.key())) {
            withoutCut.add(entry.offset() + 1);
          }
        }
      }
      isAnswered = true;
    } catch (KafkaException e) {
      isAnswered = false;
    }
  }

  /** Lets only one of the waiting threads at a time ask the database. */
  private boolean isMade(long snapshot) throws Exception {
    if (newest < snapshot) {
      Thread.sleep(POLL_INTERVAL);
      if (askingDatabase.tryLock()) {
        try {
          state();
        } finally {
          askingDatabase.unlock();
        }
      }
    }
    return newest >= snapshot;
  }

  /** Gives up a snapshot for which this service has not made its cut in time. */
  void skip(long snapshot) throws Exception {
    int skipped = database.transaction(connection -> ServiceRow.skipCut(connection, snapshot));
    if (skipped > 0) {
      service.warn(
          "snapshot %s is incomplete: this service did not record its state in time"
              .formatted(snapshot));
    }
    // A stopped service makes no cuts, so later requests must not wait for this one again.
    newest = Math.max(newest, snapshot);
  }

  @Override
  public void close() {
    askingKafka.lock();
    try {
      if (consumer != null) {
        consumer.close();
      }
    } finally {
      askingKafka.unlock();
    }
  }
}

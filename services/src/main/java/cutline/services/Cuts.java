package cutline.services;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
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
  private long started;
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
   * Waits until this service has made its cut for a snapshot, or skips the cut if that takes too
   * long. Returns false at once if no such snapshot has started.
   *
   * @param isFromOutside whether anybody may have chosen the number. Otherwise, Kafka is asked only
   *     about numbers that are much too high
   */
  boolean await(long snapshot, boolean isFromOutside) throws Exception {
    if (newest >= snapshot) {
      return true;
    }
    ServiceRow.State state = ServiceRow.state(database);
    newest = state.cut();
    long plausible = state.announced() + MAX_MISSED;
    if (state.cut() < snapshot
        && (isFromOutside || snapshot > plausible)
        && !hasStarted(snapshot, plausible)) {
      return false;
    }
    long until = System.nanoTime() + TIMEOUT.toNanos();
    while (!isMade(snapshot)) {
      if (System.nanoTime() - until > 0) {
        skip(snapshot);
        break;
      }
    }
    return true;
  }

  /** A header may be forged. While Kafka is down, numbers up to {@code plausible} are believed. */
  private boolean hasStarted(long snapshot, long plausible) {
    long now = System.nanoTime();
    askingKafka.lock();
    try {
      if (service.isOpen() && snapshot > started && askedAt - now < 0) {
        askedAt = System.nanoTime();
        isAnswered = false;
        consumer = consumer == null ? service.broker().consumer("none") : consumer;
        TopicPartition control = new TopicPartition(Broker.controlTopic(service.epoch()), 0);
        started = consumer.endOffsets(List.of(control), TIMEOUT).getOrDefault(control, 0L);
        isAnswered = true;
      }
      return snapshot <= (isAnswered && service.isOpen() ? started : plausible);
    } catch (KafkaException e) {
      return snapshot <= plausible;
    } finally {
      askingKafka.unlock();
    }
  }

  /** Lets only one of the waiting threads at a time ask the database. */
  private boolean isMade(long snapshot) throws Exception {
    if (newest < snapshot) {
      Thread.sleep(POLL_INTERVAL);
      if (askingDatabase.tryLock()) {
        try {
          newest = ServiceRow.state(database).cut();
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

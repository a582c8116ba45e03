package cutline.services;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InconsistentClusterIdException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/** Waits for this service's cuts, which another instance may be making. */
final class Cuts implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * If Kafka is down or has lost its data, this service accepts snapshot numbers that exceed the
   * newest number it knows by up to this much. For a header that may be forged, the limit counts
   * from the last entry that a relay has read.
   */
  private static final int MAX_MISSED = 1_000;

  /** Limits the damage if the key for headers leaks: skipped numbers take up space in Kafka. */
  private static final int MAX_MISSED_IF_SIGNED = 100_000;

  /**
   * What Kafka has said about the control topic.
   *
   * @param end the number of the newest entry
   * @param withoutCut entries that require no cut, such as the parts of the last snapshot. Empty
   *     entries aren't among them, because they may stand for lost snapshots
   */
  private record Answer(long end, Set<Long> withoutCut) {

    /** Returns the highest number up to {@code number} that may require a cut. */
    long requiredCut(long number) {
      long required = Math.min(number, end);
      while (withoutCut.contains(required)) {
        required--;
      }
      return required;
    }
  }

  private final Service service;
  private final Database database;
  private final ReentrantLock askingDatabase = new ReentrantLock();
  private volatile long newest;

  /** Guards the following fields. */
  private final ReentrantLock askingKafka = new ReentrantLock();

  private volatile @Nullable KafkaConsumer<String, byte[]> client;
  private long askedAt = System.nanoTime();
  private @Nullable Answer answer;
  private volatile @Nullable KafkaException failure;

  Cuts(Service service, Database database) {
    this.service = service;
    this.database = database;
  }

  void seen(long snapshot) {
    newest = snapshot;
  }

  /**
   * Waits for the cut that a message requires. Returns false at once if no such snapshot has
   * started. Kafka is asked only about numbers that are much too high; if it doesn't answer, this
   * method throws.
   */
  boolean awaitForMessage(long snapshot) throws Exception {
    if (newest >= snapshot) {
      return true;
    }
    ServiceRow.State state = state();
    if (snapshot > state.announced() + MAX_MISSED) {
      Answer topic = ask(state.cut());
      if (topic == null) { // After a failover, the sender may be unable to send the message again.
        String why =
            "Kafka did not say whether snapshot %s exists: %s"
                .formatted(snapshot, Errors.text(failure));
        throw new Delivery.Refused(false, new KafkaException(why));
      }
      if (snapshot > topic.end()) {
        return false;
      }
    }
    if (state.stopped() == null) {
      await(snapshot);
    }
    return true;
  }

  /**
   * Waits for the cut that a header requires. If the header may be forged, asks Kafka whether that
   * snapshot exists. A genuine header must not depend on the answer: a broker that is cut off from
   * the others doesn't know the newest snapshots.
   */
  void awaitForHeader(Header header) throws Exception {
    long number = header.snapshot();
    if (newest >= number) {
      return;
    }
    ServiceRow.State state = state();
    if (state.stopped() != null) {
      return; // A stopped service makes no cuts.
    }
    long missed = number - state.announced();
    boolean isTrusted = missed <= 0 || (missed <= MAX_MISSED_IF_SIGNED && header.isGenuine(state));
    Answer topic = isTrusted ? null : ask(state.cut());
    if (topic != null) {
      await(topic.requiredCut(number));
    } else if (isTrusted
        || number <= database.transaction(ServiceRow::identity).read() + MAX_MISSED) {
      await(number); // A skipped cut doesn't raise this limit, so forged headers can't add up.
    }
  }

  private ServiceRow.State state() throws Exception {
    ServiceRow.State state = ServiceRow.state(database);
    service.check(state);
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
   * Returns {@code null} if Kafka doesn't answer. Threads share an answer only if they were all
   * waiting when Kafka was asked, because the topic may change at any time.
   */
  private @Nullable Answer ask(long cut) {
    long now = System.nanoTime();
    askingKafka.lock();
    try {
      if (askedAt - now < 0) {
        askedAt = System.nanoTime();
        answer = null;
        answer = service.isOpen() ? readAfter(cut) : null;
      }
      return answer;
    } catch (WakeupException e) {
      close();
      return ask(cut);
    } catch (InconsistentClusterIdException e) {
      failure = e;
      close();
      return null;
    } catch (KafkaException e) {
      failure = e;
      return null;
    } finally {
      askingKafka.unlock();
    }
  }

  private Answer readAfter(long cut) {
    KafkaConsumer<String, byte[]> consumer =
        Objects.requireNonNullElseGet(client, service.broker()::impatientConsumer);
    client = consumer;
    TopicPartition control = new TopicPartition(Broker.controlTopic(service.epoch()), 0);
    long end = consumer.endOffsets(List.of(control), TIMEOUT).getOrDefault(control, 0L);
    Set<Long> withoutCut = new HashSet<>();
    if (cut < end) {
      consumer.unsubscribe(); // Drops the entries that the client has fetched in advance.
      consumer.assign(List.of(control));
      consumer.seek(control, cut);
      long left = Math.max(0, askedAt + TIMEOUT.toNanos() - System.nanoTime());
      for (ConsumerRecord<String, byte[]> entry : consumer.poll(Duration.ofNanos(left))) {
        if (entry.key() != null && !ControlTopic.KINDS_WITH_CUT.contains(entry.key())) {
          withoutCut.add(entry.offset() + 1);
        }
      }
    }
    return new Answer(end, withoutCut);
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

  /** Gives up a cut that this service has not made in time. It may be for a backup or a join. */
  void skip(long snapshot) throws Exception {
    int skipped = database.transaction(connection -> ServiceRow.skipCut(connection, snapshot));
    if (skipped > 0) {
      service.warn(
          "this service did not record its state in time. If snapshot %s belongs to a backup, that attempt will fail"
              .formatted(snapshot));
    }
  }

  /** Replaces the client during its current or next request, because the client may hang. */
  void wakeUp() {
    KafkaConsumer<String, byte[]> consumer = client;
    if (consumer != null) {
      consumer.wakeup();
    }
  }

  @Override
  public void close() {
    askingKafka.lock();
    try {
      KafkaConsumer<String, byte[]> consumer = client;
      client = null;
      if (consumer != null) {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
      }
    } finally {
      askingKafka.unlock();
    }
  }
}

package cutline.services;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The Kafka topic that announces new services and snapshots, and collects the services' parts of
 * each snapshot. It has a single partition, so that all services see its entries in the same order.
 * An entry's number is its offset plus 1.
 */
final class ControlTopic implements AutoCloseable {

  record Entry(long number, String kind, String text, long atMillis) {

    boolean requiresCut() {
      return KINDS_WITH_CUT.contains(kind);
    }

    /** The topic keeps its entries forever, so a malformed one must not make its readers fail. */
    private boolean isWellFormed() {
      return switch (kind) {
        case JOIN -> text.split(" ", -1).length == 6;
        case OBJECTION -> text.split(" ", -1).length == 3;
        case PART -> text.matches("(?s)\\d+ \\S+\n.*");
        default -> true;
      };
    }
  }

  static final String SNAPSHOT = "snapshot";
  static final String CLAIM = "claim";
  static final String OBJECTION = "objection";
  static final String JOIN = "join";
  static final String PART = "part";
  static final String COMPLETE = "complete";
  static final String ABORTED = "aborted";

  /** A new service's messages carry the number of its join entry, so joins need a cut, too. */
  static final List<String> KINDS_WITH_CUT = List.of(SNAPSHOT, JOIN);

  /** The text of a {@link #SNAPSHOT} entry for dumps. */
  static final String DUMP = "dump";

  /** The text of a {@link #SNAPSHOT} entry that needs only positions in the databases' logs. */
  static final String LSN = "lsn";

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final int MAX_FILLED = 100;

  private final long epoch;
  private final TopicPartition partition;
  private final KafkaProducer<String, byte[]> producer;
  private final KafkaConsumer<String, byte[]> consumer;
  private final ProducerWatch watch;
  private long lastRead;
  private volatile long usedAt = System.nanoTime();

  ControlTopic(Broker broker, long epoch) {
    this.epoch = epoch;
    watch = new ProducerWatch(broker);
    producer = broker.producer();
    partition = new TopicPartition(Broker.controlTopic(epoch), 0);
    try {
      consumer = broker.consumer();
    } catch (RuntimeException e) {
      producer.close();
      throw e;
    }
    consumer.assign(List.of(partition));
  }

  long lastRead() {
    return lastRead;
  }

  /** Returns the time since anyone last began to read the topic. Thread-safe. */
  Duration idleTime() {
    return Duration.ofNanos(System.nanoTime() - usedAt);
  }

  void seekAfter(long number) {
    consumer.seek(partition, number);
    lastRead = number;
  }

  /**
   * Returns whether there are more entries to read, up to the number {@code last}. If the topic has
   * been deleted and created again, an entry with that number may never appear.
   */
  boolean isBefore(long last) {
    return consumer.position(partition) < Math.min(last, end());
  }

  List<Entry> read(Duration atMost) {
    usedAt = System.nanoTime();
    List<Entry> entries = new ArrayList<>();
    for (ConsumerRecord<String, byte[]> record : consumer.poll(atMost)) {
      requireNotBehind(record.offset());
      lastRead = record.offset() + 1;
      if (record.key() != null && record.value() != null) {
        String text = new String(record.value(), StandardCharsets.UTF_8);
        entries.add(new Entry(record.offset() + 1, record.key(), text, record.timestamp()));
      }
    }
    try {
      requireNotBehind(consumer.position(partition, Duration.ZERO));
    } catch (TimeoutException e) {
      // The client is still asking Kafka for its position. The next call will check it.
    }
    entries.removeIf(entry -> !entry.isWellFormed());
    return entries;
  }

  /** If Kafka loses entries, its client silently goes back, and new entries reuse their numbers. */
  private void requireNotBehind(long offset) {
    if (offset < lastRead) {
      throw new KafkaException("the newest entries in %s were lost".formatted(partition.topic()));
    }
  }

  /** Returns the matching entries with numbers above {@code after}, up to {@code last}. */
  List<Entry> find(long after, long last, Predicate<Entry> isMatching) {
    long position = consumer.position(partition);
    List<Entry> found = new ArrayList<>();
    seekAfter(after);
    while (isBefore(last)) {
      read(POLL_TIMEOUT).stream()
          .filter(entry -> entry.number() <= last && isMatching.test(entry))
          .forEach(found::add);
    }
    seekAfter(position);
    return found;
  }

  long add(String kind, String text) throws Exception {
    byte[] value = text.getBytes(StandardCharsets.UTF_8);
    return watch
            .await(producer.send(new ProducerRecord<>(partition.topic(), 0, kind, value)))
            .offset()
        + 1;
  }

  /**
   * Adds empty entries until the newest entry's number is at least {@code number}. Otherwise, a
   * topic that was lost and created again would reuse old numbers. Several services may do this at
   * the same time, so each service adds only a few entries before it checks the newest number
   * again.
   */
  void fillUpTo(long number) throws Exception {
    Supplier<ProducerRecord<String, byte[]>> empty =
        () -> new ProducerRecord<>(partition.topic(), 0, null, null);
    for (long missing = number - end(); missing > 0; missing = number - end()) {
      for (long i = 1; i < Math.min(MAX_FILLED, missing / 8 + 1); i++) {
        Future<?> result = producer.send(empty.get());
        if (result.isDone()) {
          result.get(); // If one entry has failed after blocking, the others would block, too.
        }
      }
      requireEntry(watch.await(producer.send(empty.get())).offset() + 1);
    }
  }

  /**
   * Throws if the topic ends before an entry that Kafka has acknowledged. Otherwise, returns {@link
   * #end}. A broker that is cut off from the others accepts no entries, but still answers readers.
   */
  long requireEntry(long number) {
    long end = end();
    if (end < number) {
      throw new KafkaException(
          "the newest entries in %s were lost, or its broker is cut off from the other brokers"
              .formatted(partition.topic()));
    }
    return end;
  }

  /** Throws if the topic's broker can't be reached. {@link #read} would just return nothing. */
  void requireBroker() {
    if (!Broker.isPositive(consumer.metrics(), "fetch-rate")) {
      end(); // Ask only if no fetch has completed, because a running fetch delays the answer.
    }
  }

  /** Returns the number of the newest entry, or 0 if there is none. */
  long end() {
    usedAt = System.nanoTime();
    return consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
  }

  /**
   * Returns whether a service's topic exists. A topic that Kafka created automatically doesn't
   * count, because it has too few partitions.
   */
  boolean hasTopicOf(String service) {
    return consumer.partitionsFor(Broker.topic(epoch, service)).size() >= Broker.PARTITIONS;
  }

  /** Returns the names of all topics in the cluster. */
  Set<String> topics() {
    return consumer.listTopics().keySet();
  }

  @Override
  public void close() {
    try (producer) {
      consumer.close();
    }
  }
}

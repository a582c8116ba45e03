package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Reads the committed records of one partition at a time, which bounds its memory. */
public final class PartitionReader implements AutoCloseable {

  static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private Iterator<ConsumerRecord<byte[], byte[]>> batch = Collections.emptyIterator();
  private TopicPartition partition = new TopicPartition("", 0);
  private final Set<Integer> leaders = new HashSet<>();
  private long from;
  private long position;
  private long end;

  public PartitionReader(Kafka kafka) {
    consumer = consumer(kafka);
  }

  static KafkaConsumer<byte[], byte[]> consumer(Kafka kafka) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("isolation.level", "read_committed");
    settings.put("auto.offset.reset", "none");
    settings.put("enable.auto.commit", false);
    settings.put("client.rack", ""); // Always read from the leader.
    settings.put("allow.auto.create.topics", false);
    settings.put("fetch.max.wait.ms", 0); // A fetch beyond the end would delay the next partition.
    settings.put("max.poll.records", 20); // The limits in bytes apply before decompression.
    return new KafkaConsumer<>(
        kafka.settings(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** Starts to read the offsets from {@code from} up to, but not including, {@code end}. */
  public void open(TopicPartition partition, long from, long end) {
    this.partition = partition;
    this.from = from;
    this.end = end;
    position = from;
    leaders.clear();
    batch = Collections.emptyIterator();
    consumer.assign(List.of(partition));
    consumer.seek(partition, from);
  }

  /** Returns {@code null} at the end. */
  public @Nullable ConsumerRecord<byte[], byte[]> next() throws BackupException {
    while (!batch.hasNext() && position < end) {
      advance();
    }
    ConsumerRecord<byte[], byte[]> record = batch.hasNext() ? batch.next() : null;
    return record != null && record.offset() < end ? record : null;
  }

  private void advance() throws BackupException {
    long start = System.nanoTime();
    try {
      for (long before = position; position == before; position = consumer.position(partition)) {
        if (System.nanoTime() - start > Kafka.TIMEOUT.toNanos()) {
          throw silent(partition);
        }
        batch = consumer.poll(POLL_INTERVAL).iterator();
        noteLeader();
      }
    } catch (OffsetOutOfRangeException e) {
      throw expired(e);
    }
  }

  /**
   * Reopens the partition at its new start if only records before {@code needed} have expired.
   * Otherwise, throws the failure again.
   */
  void skipExpired(BackupException failure, long needed) throws BackupException {
    if (!(failure.getCause() instanceof OffsetOutOfRangeException)) {
      throw failure;
    }
    long start =
        Math.min(end, requireNonNull(consumer.beginningOffsets(List.of(partition)).get(partition)));
    if (start <= position || start > needed) {
      throw failure;
    }
    open(partition, start, end);
  }

  /** Returns the offset at which the partition was last opened. */
  long from() {
    return from;
  }

  static BackupException silent(TopicPartition partition) {
    return new BackupException(
        Kind.SERVER,
        "Kafka sends no records of partition %s: check its leader".formatted(partition));
  }

  static BackupException expired(OffsetOutOfRangeException e) {
    return new BackupException(
        Kind.CHANGED,
        "records of partition %s expired before they were read: raise the topic's retention, or exclude any group that doesn't need them, such as a console consumer"
            .formatted(e.partitions().iterator().next()),
        e);
  }

  private void noteLeader() {
    for (var info : consumer.partitionsFor(partition.topic())) {
      if (info.partition() == partition.partition() && info.leader() != null) {
        leaders.add(info.leader().id());
      }
    }
  }

  /** Returns whether the records since {@link #open} may have come from more than one replica. */
  boolean hasChangedLeader() {
    return leaders.size() > 1;
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}

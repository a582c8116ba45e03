package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.BackupException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the copies of all compacted partitions up to date. It fetches their new records together,
 * because every source has to hold still meanwhile.
 */
final class CompactedTopicTailer implements AutoCloseable {

  private final Map<TopicPartition, CompactedCopy> copies;
  private final PartitionReader reader;
  private final KafkaConsumer<byte[], byte[]> consumer;

  CompactedTopicTailer(
      Kafka kafka, PartitionReader reader, Map<TopicPartition, CompactedCopy> copies) {
    this.copies = copies;
    this.reader = reader;
    consumer = PartitionReader.consumer(kafka);
    consumer.assign(copies.keySet());
  }

  /** Copies at least up to the ends. Returns the reasons why the copies don't match these ends. */
  Set<String> catchUp(EndOffsets ends) throws BackupException, IOException {
    for (var each : copies.entrySet()) {
      if (!each.getValue().isStarted()) {
        each.getValue().start(reader, ends.of(each.getKey()), ends.readAtNanos());
        consumer.seek(each.getKey(), ends.of(each.getKey()));
      }
    }
    for (TopicPartition partition : copies.keySet()) {
      fetchUntil(partition, ends.of(partition));
    }
    Set<String> reasons = new HashSet<>();
    for (var each : copies.entrySet()) {
      TopicPartition partition = each.getKey();
      CompactedCopy copy = each.getValue();
      long position = consumer.position(partition);
      if (copy.isStarted()) {
        copy.caughtUp(reader, position, ends.readAtNanos());
      }
      if (!copy.isStarted()) {
        reasons.add(
            "topic %s was compacted faster than it was read (raise its delete.retention.ms)"
                .formatted(partition.topic()));
      } else if (position > ends.of(partition)) {
        reasons.add(EndOffsets.moved(partition));
      }
    }
    return reasons;
  }

  private void fetchUntil(TopicPartition partition, long end) throws BackupException, IOException {
    long lastProgress = System.nanoTime();
    while (consumer.position(partition) < end) {
      long before = consumer.position(partition);
      fetch();
      if (consumer.position(partition) > before) {
        lastProgress = System.nanoTime();
      } else if (System.nanoTime() - lastProgress > Kafka.TIMEOUT.toNanos()) {
        throw PartitionReader.silent(partition);
      }
    }
  }

  private void fetch() throws BackupException, IOException {
    try {
      var records = consumer.poll(PartitionReader.POLL_INTERVAL);
      for (TopicPartition partition : records.partitions()) {
        requireNonNull(copies.get(partition)).add(records.records(partition));
      }
    } catch (OffsetOutOfRangeException e) {
      throw PartitionReader.expired(e);
    }
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}

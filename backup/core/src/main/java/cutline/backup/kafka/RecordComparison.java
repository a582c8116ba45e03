package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Compares the target's partitions with the saved records, in the order of the record file. */
final class RecordComparison implements Closeable {

  /** What a partition holds. */
  enum Content {
    /** Some of the saved records, in order, or none of them. */
    PARTIAL,
    /** All saved records, and after them only what the restored connectors have published. */
    COMPLETE,
    /** A record that no run of this restore has caused. */
    FOREIGN
  }

  /**
   * The result for one partition.
   *
   * @param restoredEnd the offset past the restored records
   * @param positions the groups' new offsets. They can't be calculated, because both the old and
   *     the new offsets have gaps
   */
  record Result(Content content, long restoredEnd, Map<String, Long> positions) {}

  private final Map<String, Manifest.Topic> topics;
  private final Map<String, Configuration.Group> declared;
  private final LaterRecords later;
  private final RecordFile file;
  private final PartitionReader reader;

  RecordComparison(RestoreJob job, Kafka kafka, LaterRecords later) throws IOException {
    this.later = later;
    topics = job.manifest().topics();
    declared = job.target().groups();
    file = new RecordFile(job.backup().file(Manifest.RECORDS_FILE));
    reader = new PartitionReader(kafka);
  }

  /** If the topic {@code hasSurvived}, a record at its old offset is the original, not a copy. */
  Result compare(TopicPartition partition, long from, long end, boolean hasSurvived)
      throws BackupException, IOException {
    Manifest.Topic topic = requireNonNull(topics.get(partition.topic()));
    boolean isCompacted = TopicSettings.isCompacted(topic.settings());
    Map<String, Long> offsets = savedOffsets(topic, partition);
    Map<String, Long> positions = new HashMap<>();
    long restoredEnd = end;
    long skippedBefore = file.skipped();

    reader.open(partition, from, end);
    for (var found = reader.next(); found != null; found = reader.next()) {
      if (!file.hasNext(partition) && later.mayStay(found)) {
        restoredEnd = Math.min(restoredEnd, found.offset());
        continue;
      }
      SavedRecord original = file.original(found, isCompacted);
      if (original == null && isCompacted) { // The next run's records may start here.
        file.rewind();
        positions.clear();
        skippedBefore = file.skipped();
        original = file.original(found, true);
      }
      if (original == null || (hasSurvived && found.offset() == original.offset())) {
        return new Result(Content.FOREIGN, end, Map.of());
      }
      for (var group : offsets.entrySet()) {
        if (original.offset() >= group.getValue()) {
          positions.putIfAbsent(group.getKey(), found.offset());
        }
      }
    }
    for (String group : offsets.keySet()) {
      positions.putIfAbsent(group, restoredEnd);
    }
    // Compaction leaves each key's value, but retention doesn't.
    boolean mayHaveExpired = from > 0 && file.skipped() > skippedBefore;
    return new Result(
        file.hasNext(partition) || mayHaveExpired ? Content.PARTIAL : Content.COMPLETE,
        restoredEnd,
        positions);
  }

  /** A partition that the backup doesn't have gets no records, so any offsets will do. */
  private Map<String, Long> savedOffsets(Manifest.Topic topic, TopicPartition partition) {
    int last = topic.partitions().size() - 1;
    Manifest.Partition saved = topic.partitions().get(Math.min(partition.partition(), last));
    Map<String, Long> offsets = new HashMap<>(saved.groups());
    for (String group : saved.unsettled()) {
      if (requireNonNull(declared.get(group)).startsAtEnd()) {
        offsets.put(group, saved.end());
      }
    }
    return offsets;
  }

  @Override
  public void close() throws IOException {
    reader.close();
    file.close();
  }
}

package cutline.backup.kafka;

import cutline.backup.concurrent.MiddleReading;
import cutline.backup.files.Spool;
import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Copies the records of a cut: compacted topics during the search, and all others after it. */
public final class RecordCopy implements MiddleReading, AutoCloseable {

  private final Kafka kafka;
  private final EndOffsets ends;
  private final Spool spool;
  private final Map<TopicPartition, CompactedCopy> compacted = new LinkedHashMap<>();
  private @Nullable PartitionReader reader;
  private @Nullable CompactedTopicTailer tailer;

  public RecordCopy(Kafka kafka, KafkaPreflight preflight, EndOffsets ends, Spool spool) {
    this.kafka = kafka;
    this.ends = ends;
    this.spool = spool;
    for (ListedTopic topic : preflight.topics()) {
      if (TopicSettings.isCompacted(topic.settings())) {
        Duration retention = TopicSettings.tombstoneRetention(topic.settings());
        for (TopicPartition each : topic.partitions()) {
          compacted.put(each, new CompactedCopy(each, preflight.start(each), retention, spool));
        }
      }
    }
  }

  /**
   * Copies what the compacted topics have now, so that little is left for each attempt. Call this
   * first.
   */
  public void copyAhead() throws BackupException, IOException, InterruptedException {
    if (!compacted.isEmpty()) {
      tailer = new CompactedTopicTailer(kafka, reader(), compacted);
      ends.read();
      read();
    }
  }

  @Override
  public Set<String> read() throws BackupException, IOException {
    return tailer == null ? Set.of() : tailer.catchUp(ends);
  }

  /** Returns where the copies of the compacted partitions start. */
  public Map<TopicPartition, Long> starts() {
    Map<TopicPartition, Long> starts = new HashMap<>();
    compacted.forEach((partition, copy) -> starts.put(partition, copy.startOffset()));
    return starts;
  }

  /** Returns the topics with the exact numbers of records for those that are already copied. */
  public SortedMap<String, Manifest.Topic> counted(SortedMap<String, Manifest.Topic> topics) {
    Map<String, Long> counts = new HashMap<>();
    compacted.forEach(
        (partition, copy) -> counts.merge(partition.topic(), copy.records(), Long::sum));
    SortedMap<String, Manifest.Topic> counted = new TreeMap<>(topics);
    counted.replaceAll(
        (name, topic) -> topic.withRecords(counts.getOrDefault(name, topic.records())));
    return counted;
  }

  /** Writes the {@link RecordFile}, and returns the topics with their exact numbers of records. */
  public SortedMap<String, Manifest.Topic> save(SortedMap<String, Manifest.Topic> topics)
      throws BackupException, IOException {
    spool.delete(Manifest.RECORDS_FILE);
    spool.append(Manifest.RECORDS_FILE).close(); // The file must exist even without records.
    SortedMap<String, Manifest.Topic> saved = new TreeMap<>();
    for (var topic : topics.entrySet()) {
      saved.put(topic.getKey(), save(topic.getKey(), topic.getValue()));
    }
    return saved;
  }

  private Manifest.Topic save(String name, Manifest.Topic topic)
      throws BackupException, IOException {
    List<Manifest.Partition> ranges = new ArrayList<>(topic.partitions());
    long records = 0;
    for (TopicPartition partition : Kafka.partitions(name, ranges.size())) {
      Manifest.Partition range = ranges.get(partition.partition());
      CompactedCopy copy = compacted.get(partition);
      if (copy != null) {
        copy.moveTo(Manifest.RECORDS_FILE);
        records += copy.records();
      } else if (range.from() < range.end()) {
        reader().open(partition, range.from(), range.end());
        records += RecordFile.append(reader(), firstNeeded(range), spool, Manifest.RECORDS_FILE);
        ranges.set(partition.partition(), copiedFrom(reader().from(), range));
      }
    }
    return new Manifest.Topic(
        topic.id(), topic.replicas(), topic.whole(), records, topic.settings(), ranges);
  }

  /**
   * Returns the first offset that must not expire during the copy. A group that has lost records
   * doesn't count: it needs the oldest record, which on a busy topic is always about to expire.
   */
  private static long firstNeeded(Manifest.Partition range) {
    return range.groups().entrySet().stream()
        .filter(group -> !range.lost().containsKey(group.getKey()))
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElse(range.groups().isEmpty() ? range.from() : range.end());
  }

  /** If a group has lost records, those that have expired during the copy add to its loss. */
  private static Manifest.Partition copiedFrom(long from, Manifest.Partition range) {
    long start = range.lost().isEmpty() ? range.start() : from;
    Map<String, Long> groups = new HashMap<>(range.groups());
    groups.replaceAll((_, offset) -> Math.max(offset, from));
    return new Manifest.Partition(
        start, from, range.end(), groups, range.unsettled(), range.lost(), range.metadata());
  }

  private PartitionReader reader() {
    if (reader == null) {
      reader = new PartitionReader(kafka);
    }
    return reader;
  }

  @Override
  public void close() {
    if (tailer != null) {
      tailer.close();
    }
    if (reader != null) {
      reader.close();
    }
  }
}

package cutline.backup.kafka;

import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Works out which records a cut has to save, and where each group continues.
 *
 * @param starts the partitions' oldest offsets, where they were read again after the preflight
 */
public record SavedRanges(
    KafkaPreflight preflight,
    Map<TopicPartition, Long> starts,
    EndOffsets ends,
    GroupOffsets groups) {

  /** The topics' numbers of records are upper bounds, because offsets have gaps. */
  public SortedMap<String, Manifest.Topic> topics() {
    SortedMap<String, Manifest.Topic> saved = new TreeMap<>();
    for (ListedTopic topic : preflight.topics()) {
      saved.put(topic.name(), topic(topic));
    }
    return saved;
  }

  private Manifest.Topic topic(ListedTopic topic) {
    boolean isWhole = topic.isWhole();
    List<Manifest.Partition> partitions = new ArrayList<>();
    for (TopicPartition each : topic.partitions()) {
      partitions.add(partition(each, isWhole));
    }
    return new Manifest.Topic(
        topic.description().topicId().toString(),
        topic.description().partitions().getFirst().replicas().size(),
        isWhole,
        partitions.stream().mapToLong(each -> each.end() - each.from()).sum(),
        topic.settings(),
        partitions);
  }

  private Manifest.Partition partition(TopicPartition partition, boolean isWhole) {
    long start = starts.getOrDefault(partition, preflight.start(partition));
    long end = ends.of(partition);
    long from = end;
    Map<String, Long> positions = new TreeMap<>();
    List<String> unsettled = new ArrayList<>();
    Map<String, Long> lost = new TreeMap<>();
    Map<String, String> metadata = new TreeMap<>();
    for (var group : groups.offsets().entrySet()) {
      Kafka.Commit commit = group.getValue().get(partition);
      if (commit != null) {
        long offset = commit.offset();
        if (!commit.metadata().isEmpty()) {
          metadata.put(group.getKey(), commit.metadata());
        }
        boolean isValid = start <= offset && offset <= end;
        Configuration.Group declared = preflight.configuration().groups().get(group.getKey());
        long reset = declared != null && declared.startsAtEnd() ? end : start;
        positions.put(group.getKey(), isValid ? offset : reset);
        if (!isValid && declared == null && start < end) {
          unsettled.add(group.getKey());
        }
        if (hasLostRecords(group.getKey(), offset, start, end)) {
          lost.put(group.getKey(), offset);
        }
        from = Math.min(from, isValid ? offset : start);
      }
    }
    // If no group reads a topic, none of its records is finished.
    return new Manifest.Partition(
        start,
        positions.isEmpty() || isWhole ? start : from,
        end,
        positions,
        unsettled,
        lost,
        metadata);
  }

  /**
   * A transaction's marker takes an offset, too, so a group that has read everything may stay one
   * short of the end. If the group is running, that is far more likely than that it is stuck.
   */
  private boolean hasLostRecords(String group, long offset, long start, long end) {
    boolean hasCaughtUp = offset == end - 1 && preflight.isRunning(group);
    return offset != Kafka.NO_OFFSET && offset < start && !hasCaughtUp;
  }
}

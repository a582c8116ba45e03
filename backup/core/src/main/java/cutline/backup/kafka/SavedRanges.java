package cutline.backup.kafka;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import cutline.backup.text.Words;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Works out which records a cut has to save, and where each group continues. */
public final class SavedRanges {

  private final KafkaPreflight preflight;
  private final EndOffsets ends;
  private final GroupOffsets groups;

  /** The groups whose position is unknown, each with one such partition. */
  private final SortedMap<String, TopicPartition> unknown = new TreeMap<>();

  private SavedRanges(KafkaPreflight preflight, EndOffsets ends, GroupOffsets groups) {
    this.preflight = preflight;
    this.ends = ends;
    this.groups = groups;
  }

  /** The topics' numbers of records are upper bounds, because offsets have gaps. */
  public static SortedMap<String, Manifest.Topic> of(
      KafkaPreflight preflight, EndOffsets ends, GroupOffsets groups) throws BackupException {
    SavedRanges ranges = new SavedRanges(preflight, ends, groups);
    SortedMap<String, Manifest.Topic> saved = new TreeMap<>();
    preflight.topics().forEach(topic -> saved.put(topic.name(), ranges.topic(topic)));
    ranges.requireKnownPositions();
    return saved;
  }

  private Manifest.Topic topic(ListedTopic topic) {
    boolean isWhole = topic.isWhole();
    List<Manifest.Partition> partitions =
        topic.partitions().stream().map(each -> partition(each, isWhole)).toList();
    return new Manifest.Topic(
        topic.description().topicId().toString(),
        topic.description().partitions().getFirst().replicas().size(),
        isWhole,
        partitions.stream().mapToLong(each -> each.end() - each.from()).sum(),
        topic.settings(),
        partitions);
  }

  private Manifest.Partition partition(TopicPartition partition, boolean isWhole) {
    long start = preflight.start(partition);
    long end = ends.of(partition);
    long from = end;
    Map<String, Long> positions = new TreeMap<>();
    for (var group : groups.offsets().entrySet()) {
      Long offset = group.getValue().get(partition);
      if (offset != null) {
        boolean isValid = start <= offset && offset <= end;
        positions.put(
            group.getKey(), isValid ? offset : reset(group.getKey(), partition, start, end));
        from = Math.min(from, isValid ? offset : start);
      }
    }
    // If no group reads a topic, none of its records is finished.
    return new Manifest.Partition(
        start, positions.isEmpty() || isWhole ? start : from, end, positions);
  }

  /** Returns where a group without a valid offset would start after a crash. */
  private long reset(String group, TopicPartition partition, long start, long end) {
    Configuration.Group declared = preflight.configuration().groups().get(group);
    if (declared == null && start < end) {
      unknown.putIfAbsent(group, partition);
    }
    return declared == null || declared.reset().equals("earliest") ? start : end;
  }

  private void requireKnownPositions() throws BackupException {
    var first = unknown.pollFirstEntry();
    if (first != null) {
      String others =
          unknown.isEmpty()
              ? ""
              : ". The same goes for " + Words.some(List.copyOf(unknown.keySet()));
      throw BackupException.refused(
          """
          group %1$s has no valid offset for partition %2$s: say where it starts, as in \
          "groups": {"%1$s": {"auto.offset.reset": "earliest"}}, \
          or list it in "exclude": {"groups": [...]} if it is abandoned%3$s\
          """
              .formatted(first.getKey(), first.getValue(), others));
    }
  }
}

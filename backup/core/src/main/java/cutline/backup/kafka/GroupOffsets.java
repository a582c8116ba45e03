package cutline.backup.kafka;

import cutline.backup.concurrent.Source;
import cutline.backup.model.BackupException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The offsets that consumer groups have committed. */
public final class GroupOffsets implements Source {

  private final Kafka kafka;
  private final Map<String, List<TopicPartition>> subscriptions;
  private Map<String, Map<TopicPartition, Long>> offsets = Map.of();

  public GroupOffsets(Kafka kafka, Map<String, List<TopicPartition>> subscriptions) {
    this.kafka = kafka;
    this.subscriptions = subscriptions;
  }

  /**
   * Reuses the previous attempt's second reading. Reading groups takes two round trips, during
   * which the databases would have to hold still, too.
   */
  @Override
  public void read() throws BackupException, InterruptedException {
    if (offsets.isEmpty()) {
      offsets = kafka.stableOffsets(subscriptions);
    }
  }

  @Override
  public Set<String> readAgain() throws BackupException, InterruptedException {
    Map<String, Map<TopicPartition, Long>> earlier = offsets;
    offsets = kafka.stableOffsets(subscriptions);
    Set<String> moved = new HashSet<>();
    subscriptions.forEach((group, partitions) -> {
      Map<TopicPartition, Long> now = offsets.getOrDefault(group, Map.of());
      if (!now.keySet().containsAll(partitions)) {
        moved.add("group %s had an open transaction".formatted(group));
      } else if (!now.equals(earlier.get(group))) {
        moved.add("group %s committed offsets".formatted(group));
      }
    });
    return moved;
  }

  public Map<String, Map<TopicPartition, Long>> offsets() {
    return offsets;
  }
}

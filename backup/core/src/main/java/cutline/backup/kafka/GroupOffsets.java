package cutline.backup.kafka;

import cutline.backup.concurrent.MiddleReading;
import cutline.backup.model.BackupException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets that consumer groups have committed. They needn't hold still: an offset is committed
 * after its work, and no work is done between two readings that agree.
 */
public final class GroupOffsets implements MiddleReading {

  private final Kafka kafka;
  private final Map<String, List<TopicPartition>> subscriptions;
  private Map<String, Map<TopicPartition, Kafka.Commit>> offsets = Map.of();

  public GroupOffsets(Kafka kafka, Map<String, List<TopicPartition>> subscriptions) {
    this.kafka = kafka;
    this.subscriptions = subscriptions;
  }

  @Override
  public Set<String> read() throws BackupException, InterruptedException {
    offsets = kafka.stableOffsets(subscriptions);
    Set<String> pending = new HashSet<>();
    subscriptions.forEach((group, partitions) -> {
      if (!offsets.getOrDefault(group, Map.of()).keySet().containsAll(partitions)) {
        pending.add("group %s had an open transaction".formatted(group));
      }
    });
    return pending;
  }

  public Map<String, Map<TopicPartition, Kafka.Commit>> offsets() {
    return offsets;
  }
}

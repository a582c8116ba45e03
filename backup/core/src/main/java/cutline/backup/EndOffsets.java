package cutline.backup;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The ends of the partitions. The first reading takes the last stable offsets, and the second the
 * high watermarks. They are equal only if nothing was appended and no transaction is open.
 */
final class EndOffsets implements DoubleCollect.Source {

  private final Kafka kafka;
  private final List<TopicPartition> partitions;
  private Map<TopicPartition, Long> ends = Map.of();

  EndOffsets(Kafka kafka, List<TopicPartition> partitions) {
    this.kafka = kafka;
    this.partitions = partitions;
  }

  @Override
  public void read() throws BackupException, InterruptedException {
    ends = kafka.lastStableOffsets(partitions);
  }

  @Override
  public Set<String> readAgain() throws BackupException, InterruptedException {
    Map<TopicPartition, Long> later = kafka.highWatermarks(partitions);
    return partitions.stream()
        .filter(partition -> !Objects.equals(ends.get(partition), later.get(partition)))
        .map(partition -> "topic %s had new or uncommitted records".formatted(partition.topic()))
        .collect(Collectors.toSet());
  }

  Map<TopicPartition, Long> ends() {
    return ends;
  }
}

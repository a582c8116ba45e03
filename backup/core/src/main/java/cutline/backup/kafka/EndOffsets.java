package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.concurrent.Source;
import cutline.backup.model.BackupException;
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
public final class EndOffsets implements Source {

  private final Kafka kafka;
  private final List<TopicPartition> partitions;
  private Map<TopicPartition, Long> ends = Map.of();
  private long readAtNanos;

  public EndOffsets(Kafka kafka, List<TopicPartition> partitions) {
    this.kafka = kafka;
    this.partitions = partitions;
  }

  @Override
  public void read() throws BackupException, InterruptedException {
    readAtNanos = System.nanoTime();
    ends = kafka.lastStableOffsets(partitions);
  }

  @Override
  public Set<String> readAgain() throws BackupException, InterruptedException {
    Map<TopicPartition, Long> later = kafka.highWatermarks(partitions);
    return partitions.stream()
        .filter(partition -> !Objects.equals(ends.get(partition), later.get(partition)))
        .map(EndOffsets::moved)
        .collect(Collectors.toSet());
  }

  /** Returns when the first reading started. No record beyond the ends was committed by then. */
  long readAtNanos() {
    return readAtNanos;
  }

  static String moved(TopicPartition partition) {
    return "topic %s had new or uncommitted records".formatted(partition.topic());
  }

  long of(TopicPartition partition) {
    return requireNonNull(ends.get(partition));
  }

  public Map<TopicPartition, Long> ends() {
    return ends;
  }
}

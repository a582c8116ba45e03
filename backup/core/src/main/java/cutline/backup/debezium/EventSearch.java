package cutline.backup.debezium;

import static java.util.Objects.requireNonNull;

import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.PartitionReader;
import cutline.backup.model.BackupException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Follows the topics past their restored records, to see the replayed events arrive. */
final class EventSearch implements AutoCloseable {

  private record Place(TopicPartition partition, long offset) {}

  private final Kafka kafka;
  private final PartitionReader reader;
  private final Map<TopicPartition, Long> restoredEnds;
  private final Map<EventIds, Map<TopicPartition, Long>> positions = new HashMap<>();

  /** A record counts for only one connector, even if two of them use the same ids. */
  private final Set<Place> counted = new HashSet<>();

  EventSearch(Kafka kafka, Map<TopicPartition, Long> restoredEnds) {
    this.kafka = kafka;
    this.restoredEnds = restoredEnds;
    reader = new PartitionReader(kafka);
  }

  /** Reads the records that are new since the last call for these events. */
  void look(EventIds events, Set<String> topics) throws BackupException, InterruptedException {
    Map<TopicPartition, Long> read =
        positions.computeIfAbsent(events, _ -> new HashMap<>(restoredEnds));
    List<TopicPartition> partitions =
        kafka.partitions(kafka.topicNames().stream().filter(topics::contains).toList());
    kafka
        .startOffsets(partitions)
        .forEach((partition, start) -> read.merge(partition, start, Math::max));
    for (var end : kafka.lastStableOffsets(partitions).entrySet()) {
      TopicPartition partition = end.getKey();
      reader.open(partition, requireNonNull(read.put(partition, end.getValue())), end.getValue());
      for (var record = reader.next(); record != null; record = reader.next()) {
        Place place = new Place(partition, record.offset());
        if (!counted.contains(place) && events.find(record)) {
          counted.add(place);
        }
      }
    }
  }

  @Override
  public void close() {
    reader.close();
  }
}

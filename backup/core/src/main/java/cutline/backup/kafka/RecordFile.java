package cutline.backup.kafka;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Manifest;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/** The records in flight: gzipped lines of JSON, ordered by topic, partition and offset. */
public final class RecordFile implements Closeable {

  private static final int BUFFER_SIZE = 1 << 16;

  private final Path file;
  private InputStream in;
  private MappingIterator<SavedRecord> records;
  private @Nullable SavedRecord next;

  /** Copies the records from Kafka, and returns their number. */
  public static long write(Path file, Kafka kafka, Map<String, Manifest.Topic> topics)
      throws BackupException, IOException, InterruptedException {
    long count = 0;
    ObjectWriter json = JsonMapper.shared().writerFor(SavedRecord.class);
    try (PartitionReader reader = new PartitionReader(kafka);
        OutputStream plain = Files.newOutputStream(file);
        OutputStream out =
            new BufferedOutputStream(new GZIPOutputStream(plain, BUFFER_SIZE), BUFFER_SIZE)) {
      for (var topic : new TreeMap<>(topics).entrySet()) {
        List<Manifest.Partition> partitions = topic.getValue().partitions();
        for (int i = 0; i < partitions.size(); i++) {
          reader.open(
              new TopicPartition(topic.getKey(), i),
              partitions.get(i).from(),
              partitions.get(i).end());
          for (var record = reader.next(); record != null; record = reader.next()) {
            out.write(json.writeValueAsBytes(SavedRecord.of(record)));
            out.write('\n');
            count++;
          }
        }
        if (TopicSettings.isCompacted(topic.getValue().settings())) {
          requireUnchanged(kafka, topic.getKey(), partitions);
        }
      }
    }
    return count;
  }

  /** A record after the cut lets compaction remove the value that its key had at the cut. */
  private static void requireUnchanged(
      Kafka kafka, String topic, List<Manifest.Partition> partitions)
      throws BackupException, InterruptedException {
    for (var end : kafka.highWatermarks(Kafka.partitions(topic, partitions.size())).entrySet()) {
      if (end.getValue() != partitions.get(end.getKey().partition()).end()) {
        throw new BackupException(
            Kind.CHANGED,
            "the compacted topic %s changed before it was copied: pause its producers, or leave it out"
                .formatted(topic));
      }
    }
  }

  public RecordFile(Path file) throws IOException {
    this.file = file;
    open();
  }

  private void open() throws IOException {
    in = new GZIPInputStream(Files.newInputStream(file), BUFFER_SIZE);
    records = JsonMapper.shared().readerFor(SavedRecord.class).readValues(in);
    next();
  }

  /** Returns the next record; {@code null} at the end of the file. */
  public @Nullable SavedRecord next() {
    SavedRecord record = next;
    next = records.hasNextValue() ? records.nextValue() : null;
    return record;
  }

  /** Skips earlier partitions, and returns this one's next record; {@code null} at its end. */
  public @Nullable SavedRecord next(TopicPartition partition) {
    for (; next != null; next()) {
      int order =
          next.topic().equals(partition.topic())
              ? next.partition() - partition.partition()
              : next.topic().compareTo(partition.topic());
      if (order >= 0) {
        return order == 0 ? next() : null;
      }
    }
    return null;
  }

  /**
   * Returns the next record if {@code found} is its copy, and {@code null} otherwise. In a
   * compacted topic, it skips the records that are missing.
   */
  @Nullable SavedRecord original(ConsumerRecord<byte[], byte[]> found, boolean isCompacted) {
    while (next(new TopicPartition(found.topic(), found.partition()))
        instanceof SavedRecord record) {
      if (record.isCopiedBy(found)) {
        return record;
      } else if (!isCompacted) {
        break;
      }
    }
    return null;
  }

  void rewind() throws IOException {
    in.close();
    open();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}

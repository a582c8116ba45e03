package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.Spool;
import cutline.backup.model.BackupException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/** The records in flight: gzipped lines of JSON, ordered by topic, partition and offset. */
public final class RecordFile implements Closeable {

  private static final int BUFFER_SIZE = 1 << 16;
  private static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);
  private static final ObjectWriter JSON = JsonMapper.shared().writerFor(SavedRecord.class);

  private final Path file;
  private InputStream in;
  private MappingIterator<SavedRecord> records;
  private @Nullable SavedRecord next;
  private long skipped;

  /**
   * Appends the reader's records to a file, and returns their number. Those before {@code needed}
   * may expire meanwhile. The older ones are then dropped, too, so that the copy has no hole.
   */
  public static long append(PartitionReader reader, long needed, Spool spool, String name)
      throws BackupException, IOException {
    long size = spool.size(name);
    while (true) {
      try (OutputStream out = spool.append(name)) {
        long count = 0;
        for (var record = reader.next(); record != null; record = reader.next()) {
          write(record, out);
          count++;
        }
        return count;
      } catch (BackupException e) {
        reader.skipExpired(e, needed);
        spool.truncate(name, size);
      }
    }
  }

  static void write(ConsumerRecord<byte[], byte[]> record, OutputStream out) throws IOException {
    out.write(JSON.writeValueAsBytes(SavedRecord.of(record)));
    out.write('\n');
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

  /** Skips earlier partitions, and returns whether this one has another record. */
  boolean hasNext(TopicPartition partition) {
    while (next != null && ORDER.compare(next.topicPartition(), partition) < 0) {
      next();
    }
    return next != null && next.topicPartition().equals(partition);
  }

  /**
   * Returns the next record if {@code found} is its copy, and {@code null} otherwise. In a
   * compacted topic, it skips the records that are missing.
   */
  @Nullable SavedRecord original(ConsumerRecord<byte[], byte[]> found, boolean isCompacted) {
    while (hasNext(new TopicPartition(found.topic(), found.partition()))) {
      SavedRecord record = requireNonNull(next());
      if (record.isCopiedBy(found)) {
        return record;
      } else if (!isCompacted) {
        break;
      }
      skipped++;
    }
    return null;
  }

  /** Returns how many records {@link #original} has skipped so far. */
  long skipped() {
    return skipped;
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

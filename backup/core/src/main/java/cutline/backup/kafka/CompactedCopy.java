package cutline.backup.kafka;

import cutline.backup.files.Spool;
import cutline.backup.model.BackupException;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The copy of one compacted partition, which grows with each attempt at a cut. {@code
 * verification/spec/compaction} models it.
 *
 * <p>Kafka's cleaner may remove a value as soon as its key has a later record. So the copy must be
 * complete before any record beyond the cut exists.
 *
 * <p>The cleaner also removes tombstones, after {@code delete.retention.ms}. A copy that has been
 * behind for so long could have a value, but lack its tombstone. So could one that continues on
 * another replica, which has its own cleaner. In both cases the value is gone from Kafka, too,
 * which a second count reveals.
 */
final class CompactedCopy {

  private final TopicPartition partition;
  private final Duration maxLag;
  private final Spool spool;
  private final String file = UUID.randomUUID() + ".compacted";
  private boolean isStarted;
  private long start;
  private long position;
  private long records;
  private long gaps;
  private long behindSinceNanos;

  CompactedCopy(TopicPartition partition, long start, Duration tombstoneRetention, Spool spool) {
    this.partition = partition;
    this.start = start;
    this.spool = spool;
    maxLag = tombstoneRetention.dividedBy(2); // Kafka counts from the start of a cleaning.
  }

  /**
   * Returns {@code false} until {@link #start} has succeeded, and if the copy has to start over.
   */
  boolean isStarted() {
    return isStarted;
  }

  /** Copies the partition from its start. No record beyond {@code end} existed at {@code nanos}. */
  void start(PartitionReader reader, long end, long nanos) throws BackupException, IOException {
    spool.delete(file);
    behindSinceNanos = System.nanoTime();
    reader.open(partition, start, end);
    records = RecordFile.append(reader, end, spool, file); // What expires now isn't in the cut.
    start = reader.from();
    gaps = 0;
    advance(reader, end, reader.hasChangedLeader());
    behindSinceNanos = nanos;
  }

  void add(List<ConsumerRecord<byte[], byte[]>> next) throws IOException {
    try (OutputStream out = spool.append(file)) {
      for (var record : next) {
        RecordFile.write(record, out);
      }
    }
    records += next.size();
  }

  /**
   * Call this when all records before {@code end} are added. None beyond it existed at {@code
   * nanos}.
   */
  void caughtUp(PartitionReader reader, long end, long nanos) throws BackupException {
    advance(reader, end, false); // No replica removes a new tombstone early.
    behindSinceNanos = nanos;
  }

  private void advance(PartitionReader reader, long end, boolean hasChangedReplica)
      throws BackupException {
    long gapsBefore = gaps;
    position = end;
    gaps = position - start - records;
    Duration lag = Duration.ofNanos(System.nanoTime() - behindSinceNanos);
    boolean mayLackTombstone =
        gaps > gapsBefore && (hasChangedReplica || lag.compareTo(maxLag) >= 0);
    isStarted = !mayLackTombstone || countAgain(reader) == records;
  }

  private long countAgain(PartitionReader reader) throws BackupException {
    reader.open(partition, start, position);
    long count = 0;
    while (reader.next() != null) {
      count++;
    }
    return count;
  }

  long startOffset() {
    return start;
  }

  long records() {
    return records;
  }

  void moveTo(String name) throws IOException {
    spool.move(file, name);
  }
}

package cutline.backup.kafka;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.Spool;
import cutline.backup.model.BackupException;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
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
  private final long start;
  private final Duration maxLag;
  private final Spool spool;
  private final String file = UUID.randomUUID() + ".compacted";
  private long position;
  private long records;
  private long behindSinceNanos = System.nanoTime();

  CompactedCopy(TopicPartition partition, long start, Duration tombstoneRetention, Spool spool) {
    this.partition = partition;
    this.start = start;
    this.spool = spool;
    maxLag = tombstoneRetention.dividedBy(2); // Kafka counts from the start of a cleaning.
    position = start;
  }

  /** Copies up to the partition's end. Returns {@code false} if the copy has to start over. */
  boolean catchUp(PartitionReader reader, EndOffsets ends) throws BackupException, IOException {
    long end = requireNonNull(ends.ends().get(partition));
    boolean isValid = position == end || (position < end && extend(reader, end));
    if (!isValid) {
      spool.delete(file);
      position = start;
      records = 0;
    }
    behindSinceNanos = ends.readAtNanos();
    return isValid;
  }

  private boolean extend(PartitionReader reader, long end) throws BackupException, IOException {
    reader.open(partition, position, end);
    long added = RecordFile.append(reader, spool, file);
    boolean hasGap = added < end - position;
    records += added;
    position = end;

    Duration lag = Duration.ofNanos(System.nanoTime() - behindSinceNanos);
    boolean mayLackTombstone = hasGap && (lag.compareTo(maxLag) >= 0 || reader.hasChangedLeader());
    return !mayLackTombstone || countAgain(reader) == records;
  }

  private long countAgain(PartitionReader reader) throws BackupException {
    reader.open(partition, start, position);
    long count = 0;
    while (reader.next() != null) {
      count++;
    }
    return count;
  }

  long records() {
    return records;
  }

  void moveTo(String name) throws IOException {
    spool.move(file, name);
  }
}

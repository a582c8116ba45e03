package cutline.backup.kafka;

import java.util.LongSummaryStatistics;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The records that a restore causes without writing them: those of its connectors. */
public interface LaterRecords {

  /** Returns whether a record may stay if a repeated restore finds it after the restored ones. */
  boolean mayStay(ConsumerRecord<byte[], byte[]> record);

  /** Returns the old timestamps that they will have, in any topic, in milliseconds. */
  LongSummaryStatistics timestamps();
}

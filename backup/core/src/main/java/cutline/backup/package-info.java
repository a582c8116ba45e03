/**
 * Backs up PostgreSQL databases and the Kafka records between them at one instant, from outside the
 * application. Start at {@link cutline.backup.Backup}.
 *
 * <p>{@code BackupRun} takes a backup. {@code DatabaseSurvey} and {@code KafkaSurvey} refuse what
 * couldn't be restored, {@code DoubleCollect} finds the {@code Cut}, and {@code DatabaseDump} and
 * {@code RecordFile} save it. {@code RestoreRun} restores it through {@code DatabaseRestore} and
 * {@code KafkaRestore}.
 */
@NullMarked
package cutline.backup;

import org.jspecify.annotations.NullMarked;

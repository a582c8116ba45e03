/**
 * Backs up PostgreSQL databases and the Kafka records between them at one instant, from outside the
 * application. Start at {@link cutline.backup.Backup}.
 *
 * <p>{@code BackupRun} takes a backup: the package {@code cut} finds the instant, and {@code dump},
 * {@code kafka} and {@code debezium} save it. The package {@code restore} brings it back.
 */
@NullMarked
package cutline.backup;

import org.jspecify.annotations.NullMarked;

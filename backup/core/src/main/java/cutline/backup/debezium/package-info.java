/** Saves and replays the events in flight between an outbox and Debezium. */
@NullMarked
package cutline.backup.debezium;

import org.jspecify.annotations.NullMarked;

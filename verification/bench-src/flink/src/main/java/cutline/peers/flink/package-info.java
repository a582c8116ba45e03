/**
 * A bank as an Apache Flink job, to compare Flink's checkpoints with Cutline's snapshots. A Flink
 * job can't have cycles, so each branch consists of two subtasks: {@link
 * cutline.peers.flink.Transfers} sends money and {@link cutline.peers.flink.Credits} receives it.
 * {@link cutline.peers.flink.FlinkKeyedBank} is a second bank, with many accounts.
 */
@NullMarked
package cutline.peers.flink;

import org.jspecify.annotations.NullMarked;

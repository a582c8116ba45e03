/**
 * The interfaces between a process and its surroundings: its {@code EngineApplication}, codec,
 * store and network. They are internal to Cutline; other programs use {@code cutline.api}.
 *
 * <p>The process itself is {@code cutline.runtime.node.Engine}. It has no thread, clock or source
 * of randomness of its own. A driver supplies them, so the same code runs in production and in
 * simulation.
 *
 * <h2>The path of a message</h2>
 *
 * <ol>
 *   <li>The application calls {@code Sender.send}, and the channel's {@code Outbox} appends the
 *       message.
 *   <li>{@code Engine.commit} makes the message durable, together with the application's state and
 *       all other changes in this step. Then the message is sent.
 *   <li>At the receiver, {@code SnapshotParticipant} passes the message to the algorithm as an
 *       {@code ArrivedMessage}. The {@code PartRecorder} records the message for every snapshot in
 *       which the message is in flight. Then the application handles the message.
 *   <li>{@code Engine.commit} makes the receiver's changes durable. Only then is the message
 *       acknowledged, and the sender's {@code Outbox} deletes it.
 * </ol>
 *
 * <h2>The path of a marker</h2>
 *
 * <ol>
 *   <li>{@code NodeAccess.initiate} records the initiator's state and appends a marker to every
 *       channel, all in one commit.
 *   <li>When the first marker arrives at another process, that process also records its state and
 *       appends a marker to every channel. On a FIFO channel, every marker closes the channel on
 *       which it arrived.
 *   <li>Once all incoming channels are closed, the process reports its part of the snapshot to the
 *       initiator.
 *   <li>The {@code Initiator} decides how the snapshot ends: COMPLETE when all reports have
 *       arrived, INCOMPLETE at the deadline, or ABORTED if a member has failed. Then it tells all
 *       members.
 * </ol>
 */
@NullMarked
package cutline.runtime;

import org.jspecify.annotations.NullMarked;

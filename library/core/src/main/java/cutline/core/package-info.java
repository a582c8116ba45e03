/**
 * The snapshot algorithm as a state machine without I/O, clocks, threads or randomness. The same
 * events therefore always produce the same effects in the same order.
 *
 * <p>Each process has one {@link cutline.core.SnapshotMachine}. The code around it is the
 * <i>driver</i>, which supplies the channels, the storage and the time.
 *
 * <h2>The duties of a driver</h2>
 *
 * <ol>
 *   <li><b>Deliver exactly once.</b> A channel must neither lose nor duplicate a message. A FIFO
 *       channel must keep messages and markers in order.
 *   <li><b>Pass in every event,</b> one at a time. Call {@code messageSent} before you send a
 *       message, and attach the ids that it returns. Pass everything that arrives to {@code
 *       messageArrived} or {@code markerArrived}, never directly to the application.
 *   <li><b>Carry out the {@link cutline.core.Effects}</b> in the order of the calls.
 *   <li><b>Persist, then send.</b> Save the machine's state, the application's state, the recorded
 *       parts and the outgoing messages atomically. Only then send or acknowledge anything.
 *   <li><b>Decide every snapshot.</b> After {@code initiate}, collect the reports in an {@link
 *       cutline.core.Assembly} until it returns a result or your deadline passes. Then call {@code
 *       decided} in every process, so that it can forget the snapshot.
 *   <li><b>Resume after a restart</b> from the saved {@link cutline.core.MachineState}, with a
 *       higher incarnation.
 * </ol>
 *
 * <p>In this outline, everything except the machine is yours:
 *
 * <pre>{@code
 * var machine = new SnapshotMachine<>(topology, self, Limits.DEFAULT, effects, disk.load());
 * while (true) {
 *   switch (inbox.take()) {
 *     case Send(int to, M message) -> outbox.add(to, machine.messageSent(to), message);
 *     case Message(int from, var ids, M message) -> machine.messageArrived(from, ids, message);
 *     case MarkerFrom(int from, Marker marker) -> machine.markerArrived(from, marker);
 *     case TakeSnapshot() -> collectReports(machine.initiate(incarnation));
 *     case Decision(SnapshotId id) -> machine.decided(id);
 *   }
 *   disk.commit(machine.state(), application, parts, outbox);
 *   outbox.send();
 *   inbox.acknowledge();
 * }
 * }</pre>
 */
@NullMarked
package cutline.core;

import org.jspecify.annotations.NullMarked;

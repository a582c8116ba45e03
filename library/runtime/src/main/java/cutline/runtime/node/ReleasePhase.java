package cutline.runtime.node;

import static cutline.runtime.Invariant.check;

import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.Peer;
import cutline.runtime.process.NodeContext;
import cutline.runtime.time.Timed;

/**
 * The last phase of a step: sends entries and acknowledgements, dials, and runs the actions that
 * were waiting for the commit.
 *
 * <p>All of these wait for the disk, because after a crash, this process resumes from its last
 * commit, while others remember what it has told them. If they left any earlier:
 *
 * <ul>
 *   <li>A message could count twice. The receiver gets $10, but the sender restarts with the $10
 *       still in its balance, and gives the entry's number to another message.
 *   <li>An acknowledgement could lose a message. The sender deletes its copy, and the receiver
 *       restarts without having applied it.
 *   <li>A marker could announce a cut that the crash erases. The process would record its state
 *       again later, after sending messages that its peers count as sent after the cut.
 *   <li>A vote for a restore, or an answer to a caller, could be a promise that the process has
 *       forgotten.
 * </ul>
 *
 * <p>A crash between the commit and this phase does no harm to the channels: their entries are in
 * the store and are sent after the restart, and receivers ignore numbers that they already have.
 * The price is the latency of one commit, which everything in a step shares.
 */
final class ReleasePhase {

  private final Components<?, ?> components;
  private final Answers answers;
  private final Timed dialing;

  ReleasePhase(Components<?, ?> components, Answers answers) {
    this.components = components;
    this.answers = answers;
    this.dialing = Timed.all(components.questions(), components.handshakes());
  }

  long dueAt(long now) {
    return Math.min(components.peers().dueAt(), dialing.dueAt(now));
  }

  void run(long now) {
    NodeContext<?, ?> context = components.context();
    check(context.store().isEmpty(), "nothing leaves a process before its commit");
    UndeliveredMessages<?> undelivered = components.undelivered();
    for (Peer peer : components.peers()) {
      peer.transmit(now, undelivered.stopReason(peer.name()));
      context.listener().measured(peer.name(), peer.backlog(), undelivered.isBlocked(peer.name()));
    }
    dialing.runDue(now);
    context
        .listener()
        .measuredSelf(components.keyed().timers().earliest(), context.status().isCurrent());
    for (Runnable action : context.afterCommit().take()) {
      context.progress().beginOwnWork();
      action.run();
    }
    answers.forget();
  }
}

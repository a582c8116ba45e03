package cutline.runtime.node;

import cutline.core.SnapshotMachine;
import cutline.runtime.HaltCause;
import cutline.runtime.Store;
import cutline.runtime.Warning;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.application.CommittedEventReporter;
import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.LocalProcess;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.keyed.KeyedStateFetcher;
import cutline.runtime.snapshot.Initiator;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.snapshot.SnapshotParticipant;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The components that an {@link Engine} loads from its store. They last for one incarnation: after
 * a restore, the engine loads them again, except for the keyed state and the context.
 */
final class Components<S, M> {

  final NodeContext<S, M> context;
  final LocalProcess local;
  final PeerSet peers;
  final CommittedEventReporter<S, M> events;
  final KeyedState keyed;
  final ApplicationInvoker<S, M> invoker;
  final UndeliveredMessages<M> undelivered;
  final SnapshotParticipant<S, M> snapshots;
  final Initiator<S, M> initiator;
  final RestoreProtocol restores;
  final KeyedStateFetcher fetcher;
  final Handshakes handshakes;
  final TimerRunner<M> timers;
  final EntryDispatcher dispatcher;
  final Inboxes inboxes;

  private boolean resumed;

  /**
   * Loads the components. The order matters in these places:
   *
   * <ol>
   *   <li>{@code local} comes first, because it refuses another process's store. That must happen
   *       before {@code finishRestore}, the only load that may commit.
   *   <li>{@code snapshots.load} drops old cuts of the keyed state, so it follows everything that
   *       needs one: {@code finishRestore} restores a cut, and {@code restores.load} pins the cut
   *       that this process has promised to restore.
   *   <li>{@code invoker.at} precedes {@code snapshots.load}, which takes the time from there.
   *   <li>Stored messages wait for {@link #resume}. Delivering them needs all components, and the
   *       engine's thread.
   * </ol>
   *
   * @param earlier the components before a restore; {@code null} if the process has just started
   */
  Components(
      NodeContext<S, M> context,
      BiConsumer<HaltCause, String> halt,
      long nonce,
      @Nullable Components<S, M> earlier,
      long now)
      throws Store.StoreException {
    this.context = context;
    local = LocalProcess.load(context);
    peers = new PeerSet(context);
    events = new CommittedEventReporter<>(context, local);
    // The entries may fill most of the heap, so a restore changes them in place.
    keyed = earlier == null ? loadKeyedState(context) : earlier.keyed;
    keyed.finishRestore();
    invoker = new ApplicationInvoker<>(context, peers, this::machine, events, keyed);
    timers = new TimerRunner<>(context, invoker, keyed.timers());
    undelivered = new UndeliveredMessages<>(context, invoker, events);
    snapshots =
        new SnapshotParticipant<>(context, local, peers, events, keyed, invoker, undelivered);
    initiator = new Initiator<>(context, local, peers, snapshots, nonce);
    restores = new RestoreProtocol(context, local, peers, snapshots, initiator);
    fetcher = new KeyedStateFetcher(context, peers, snapshots::piece);
    handshakes = new Handshakes(context, local, nonce, peers, restores, halt, earlier != null);
    dispatcher = new EntryDispatcher(context, this);
    inboxes = new Inboxes(undelivered, dispatcher::handleEntry);
    events.load();
    peers.load(now);
    invoker.at(now);
    restores.load();
    snapshots.load();
    undelivered.load();
    invoker.load();
    initiator.load(now);
    local.save(local.lastSnapshot());
  }

  private static KeyedState loadKeyedState(NodeContext<?, ?> context) throws Store.StoreException {
    Consumer<String> expired =
        id ->
            context.warn(
                new Warning(
                    Warning.Kind.SNAPSHOT_EXPIRED,
                    ("%s can no longer restore snapshot %s, because too many keys have come and"
                            + " gone since: take a new checkpoint, and save snapshots that must last")
                        .formatted(context.name(), id)));
    Cuts cuts = new Cuts(context.store(), context.config().snapshots().kept(), expired);
    return new KeyedState(context.store(), cuts);
  }

  SnapshotMachine<?> machine() {
    return snapshots.machine();
  }

  /** Continues what a restore doesn't end, and ends the rest of the earlier components' work. */
  void takeOver(Components<S, M> earlier, RestoreProtocol.State.Decided decision) {
    restores.takeOver(earlier.restores, decision);
    events.takeOver(earlier.events);
    earlier.fetcher.failAll(
        "snapshot %s was restored meanwhile".formatted(decision.attempt().snapshot()));
    peers.takeOver(earlier.peers);
  }

  /** At the first step, continues the work that was in the store. Later calls do nothing. */
  void resume(long now, StepClock clock) {
    if (!resumed) {
      resumed = true;
      undelivered.replay(clock::isOutOfTime);
      events.reportStart();
      snapshots.abandonIfLarge();
      initiator.abortIfLarge(now);
    }
  }

  void endStep(long now) {
    initiator.expire(now);
    snapshots.expire(now);
    restores.at(now);
    handshakes.settle(now);
    fetcher.at(now);
  }

  long nextDeadline(long now) {
    return Math.min(
        Math.min(
            Math.min(initiator.nextAction(), events.dueAt()),
            Math.min(snapshots.nextAction(), restores.deadline())),
        Math.min(
            handshakes.nextAction(now), Math.min(peers.nextAction(), fetcher.nextAction(now))));
  }

  void checkInvariants() {
    peers.checkInvariants(machine());
    undelivered.checkInvariants();
    snapshots.checkInvariants();
    initiator.checkInvariants();
    restores.checkInvariants();
  }
}

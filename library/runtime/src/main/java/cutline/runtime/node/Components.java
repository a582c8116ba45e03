package cutline.runtime.node;

import cutline.core.SnapshotMachine;
import cutline.runtime.Store;
import cutline.runtime.Warning;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.application.CommittedEventReporter;
import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.Hellos;
import cutline.runtime.channel.Incarnation;
import cutline.runtime.channel.LocalProcess;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.channel.Opening;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Questions;
import cutline.runtime.channel.Starts;
import cutline.runtime.channel.Trust;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.keyed.KeyedStateFetcher;
import cutline.runtime.snapshot.Initiator;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.snapshot.SnapshotParticipant;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The components that an {@link Engine} loads from its store. They last for one incarnation: after
 * a restore, the engine loads them again, except for the keyed state and the context.
 */
record Components<S, M>(
    NodeContext<S, M> context,
    LocalProcess local,
    PeerSet peers,
    CommittedEventReporter<S, M> events,
    KeyedState keyed,
    ApplicationInvoker<S, M> invoker,
    UndeliveredMessages<M> undelivered,
    SnapshotParticipant<S, M> snapshots,
    Initiator<S, M> initiator,
    RestoreProtocol restores,
    KeyedStateFetcher fetcher,
    Trust trust,
    Questions questions,
    Handshakes handshakes,
    TimerRunner<M> timers) {

  /**
   * Loads the components. The order matters in these places:
   *
   * <ol>
   *   <li>{@code local} refuses another process's store, and {@code invoker.load} a state that it
   *       can't read. Both precede {@code finishRestore}, the only load that may commit.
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
  static <S, M> Components<S, M> load(
      NodeContext<S, M> context, long nonce, @Nullable Components<S, M> earlier, long now)
      throws Store.StoreException {
    LocalProcess local = new LocalProcess(context);
    boolean acceptsLoss = earlier == null && local.isResumed() && context.store().hasAcceptedLoss();
    if (acceptsLoss) {
      local.skipLostStarts();
    }
    PeerSet peers = new PeerSet(context, local.membership());
    CommittedEventReporter<S, M> events = new CommittedEventReporter<>(context, local);
    // The entries may fill most of the heap, so a restore changes them in place.
    KeyedState keyed = earlier == null ? loadKeyedState(context) : earlier.keyed;
    AtomicReference<SnapshotMachine<?>> machine = new AtomicReference<>();
    ApplicationInvoker<S, M> invoker =
        new ApplicationInvoker<>(context, peers, machine::get, events, keyed);
    TimerRunner<M> timers = new TimerRunner<>(context, invoker, keyed);
    UndeliveredMessages<M> undelivered = new UndeliveredMessages<>(context, invoker, events);
    SnapshotParticipant<S, M> snapshots =
        new SnapshotParticipant<>(context, local, peers, events, keyed, invoker, undelivered);
    machine.set(snapshots.machine());
    Initiator<S, M> initiator = new Initiator<>(context, local, peers, snapshots, nonce);
    RestoreProtocol restores = new RestoreProtocol(context, local, peers, snapshots, initiator);
    KeyedStateFetcher fetcher = new KeyedStateFetcher(context, peers, snapshots::piece);
    events.load();
    peers.load(now);
    if (acceptsLoss) {
      peers.forgetObjections(); // A peer whose messages disagree objects again.
    }
    invoker.at(now);
    invoker.load();
    keyed.finishRestore();
    restores.load();
    snapshots.load();
    undelivered.load();
    timers.load();
    initiator.load(now);
    local.save(local.lastSnapshot());
    Starts starts =
        new Starts(
            context.store(),
            new Incarnation(local.incarnation(), nonce),
            peers,
            local.membership().justAdded());
    Trust trust = new Trust(context, peers, earlier == null ? null : earlier.trust, now);
    Hellos hellos = new Hellos(context, local, peers, starts, trust, restores);
    return new Components<>(
        context,
        local,
        peers,
        events,
        keyed,
        invoker,
        undelivered,
        snapshots,
        initiator,
        restores,
        fetcher,
        trust,
        new Questions(peers, hellos, trust, restores),
        new Handshakes(context, local, peers, starts, trust, hellos, restores),
        timers);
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

  Opening opening(boolean isQuestion) {
    return isQuestion ? questions : handshakes;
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

  /** Continues the work that was in the store. Call this once, in the first step. */
  void resume(long now, StepClock clock) {
    handshakes.settle(now);
    // Only an observed process can't put this off. That is a bank's, whose deliveries send nothing.
    undelivered.replay(() -> !trust.standing().mayConnect() || clock.isOutOfTime());
    events.reportStart();
    local.membership().reportChange();
    initiator.endSnapshotsOfOtherProcesses(now);
    snapshots.abandonIfLarge();
    initiator.abortIfLarge(now);
  }

  void endStep(long now) {
    timers.deleteOldNotes();
    initiator.expire(now);
    snapshots.expire(now);
    restores.at(now);
    trust.at(now);
    fetcher.at(now);
  }

  long nextDeadline(long now) {
    return Math.min(
        Math.min(
            Math.min(initiator.nextAction(), events.dueAt()),
            Math.min(snapshots.nextAction(), restores.deadline())),
        Math.min(
            Math.min(nextDial(), trust.nextAction()),
            Math.min(peers.nextAction(), fetcher.nextAction(now))));
  }

  /** Returns when there is a connection to make, or one to give up on. */
  long nextDial() {
    return Math.min(questions.nextAction(), handshakes.nextAction());
  }

  void checkInvariants() {
    peers.checkInvariants(machine());
    undelivered.checkInvariants();
    snapshots.checkInvariants();
    initiator.checkInvariants();
    restores.checkInvariants();
  }
}

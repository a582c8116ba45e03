package cutline.runtime.node;

import cutline.core.SnapshotMachine;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.application.CommittedEventReporter;
import cutline.runtime.application.Pause;
import cutline.runtime.application.Ticks;
import cutline.runtime.application.TimerRunner;
import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.Hellos;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Questions;
import cutline.runtime.channel.Trust;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.Transport;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Starts;
import cutline.runtime.snapshot.Initiator;
import cutline.runtime.snapshot.KeyedStateFetcher;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.snapshot.SnapshotParticipant;
import cutline.runtime.store.Store;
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
    Pause pause,
    TimerRunner<M> timers,
    Ticks<M> ticks,
    Calls calls,
    OwnerCheck ownerCheck) {

  /**
   * Loads the components. Two rules decide the order:
   *
   * <ol>
   *   <li>Only {@code finishRestore} may commit. So it follows the checks that refuse another
   *       process's store, and a state that the application can't read.
   *   <li>{@code snapshots.load} drops old cuts of the keyed state. So it follows {@code
   *       finishRestore}, which reads a cut, and {@code restores.load}, which pins one.
   * </ol>
   *
   * @param earlier the components before a restore; {@code null} if the process has just started
   */
  static <S, M> Components<S, M> load(
      NodeContext<S, M> context,
      Transport transport,
      Mailbox mailbox,
      long nonce,
      @Nullable Components<S, M> earlier)
      throws Store.StoreException {
    LocalProcess local = new LocalProcess(context);
    PeerSet peers = new PeerSet(context, local.membership());
    if (earlier == null && local.isResumed() && context.store().hasAcceptedLoss()) {
      local.skipLostStarts();
      peers.forgetObjections(); // A peer whose messages disagree objects again.
    }
    CommittedEventReporter<S, M> events = new CommittedEventReporter<>(context, local);
    // The entries may fill most of the heap, so a restore changes them in place.
    KeyedState keyed = earlier == null ? loadKeyedState(context) : earlier.keyed;
    SnapshotParticipant<S, M> snapshots =
        new SnapshotParticipant<>(context, local, peers, events, keyed);
    ApplicationInvoker<S, M> invoker = snapshots.invoker();
    Initiator<S, M> initiator = new Initiator<>(context, local, peers, snapshots, nonce);
    RestoreProtocol restores = new RestoreProtocol(context, local, peers, snapshots, initiator);

    invoker.load();
    keyed.finishRestore();
    restores.load();
    snapshots.load();
    snapshots.undelivered().load();
    initiator.load(context.step().now());
    local.save(local.lastSnapshot());
    local.membership().save();

    Starts starts = new Starts(context, local, nonce);
    Trust trust = new Trust(context, peers);
    Hellos hellos = new Hellos(context, local, peers, starts, trust, restores);
    Pause pause = new Pause(context, peers);
    OwnerCheck ownerCheck = new OwnerCheck(context);
    return new Components<>(
        context,
        local,
        peers,
        events,
        keyed,
        invoker,
        snapshots.undelivered(),
        snapshots,
        initiator,
        restores,
        new KeyedStateFetcher(context, peers, snapshots::piece),
        trust,
        new Questions(peers, hellos, trust, restores, transport, mailbox),
        new Handshakes(context, local, peers, starts, trust, hellos, restores, transport, mailbox),
        pause,
        new TimerRunner<>(context, invoker, keyed, pause),
        new Ticks<>(context, invoker, pause),
        new Calls(context, invoker, ownerCheck),
        ownerCheck);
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

  /**
   * Takes over what a restore must not change, such as the evidence about the store and the calls
   * that are waiting. Fetches of keyed state fail.
   */
  void takeOver(Components<S, M> earlier, RestoreProtocol.State.Decided decision) {
    restores.takeOver(earlier.restores, decision);
    events.takeOver(earlier.events);
    trust.takeOver(earlier.trust);
    ticks.takeOver(earlier.ticks);
    calls.takeOver(earlier.calls);
    earlier.fetcher.failAll(
        "snapshot %s was restored meanwhile".formatted(decision.attempt().snapshot()));
    peers.takeOver(earlier.peers);
  }

  /**
   * Continues the work that was in the store. That may call the application, so it waits for the
   * first step.
   */
  void resume(long now) {
    handshakes.settle(now);
    undelivered.replay(
        () -> !trust.standing().mayConnect() || context.step().clock().isPastTarget());
    events.reportStart();
    local.membership().reportChange();
    initiator.endSnapshotsOfOtherProcesses(now);
    snapshots.abandonIfLarge();
    initiator.abortIfLarge(now);
  }

  void checkInvariants() {
    peers.checkInvariants(machine());
    undelivered.checkInvariants();
    snapshots.checkInvariants();
    initiator.checkInvariants();
    restores.checkInvariants();
  }
}

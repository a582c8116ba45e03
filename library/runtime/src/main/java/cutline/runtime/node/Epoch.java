package cutline.runtime.node;

import cutline.core.SnapshotMachine;
import cutline.runtime.application.Transactions;
import cutline.runtime.application.UserCode;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.Links;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.StartupCheck;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.snapshot.SnapshotProtocols;
import cutline.runtime.store.Store;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Everything that a restore replaces: the channels' logs, the application's transactions, and the
 * snapshots in progress. A restore only rewrites the store, and then loads a new epoch from it, as
 * a start does. Nothing is copied from the old epoch, so whatever must outlast a restore belongs to
 * the {@link Engine}.
 */
final class Epoch<S, M> {

  private final LocalProcess local;
  private final PeerSet peers;
  private final Transactions<S, M> transactions;
  private final SnapshotProtocols<S, M> snapshots;
  private final Handshakes handshakes;
  private final Inboxes inboxes;
  private boolean hasResumed;

  /**
   * Loads an epoch from the store. Except for {@code local}, the arguments last as long as the
   * process.
   *
   * <p>Only {@link Transactions} may commit, to finish an interrupted restore. A start that is
   * refused must leave the store as it was, so the identity and the peers are checked before that.
   * The new incarnation, the membership and the handshakes' history must share one commit, so they
   * are saved after it.
   *
   * @param acceptsLoss whether an operator has accepted that the store lacks commits
   */
  Epoch(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      Links links,
      StartupCheck startup,
      KeyedState keyed,
      Executor mailbox,
      Map<String, Long> unreportedRestores,
      LocalProcess local,
      boolean acceptsLoss)
      throws Store.StoreException {
    this.local = local;
    peers = new PeerSet(context, links, local.membership());
    if (acceptsLoss && local.isResumed()) {
      local.skipLostIncarnations();
      peers.clearStaleReports(); // A peer that remembers a lost message will report that again.
    }
    // Here is the one cycle: the snapshot machine delivers a message, the application sends a
    // follow-up, and
    // the machine counts that. So the application reaches the machine through this epoch.
    transactions =
        new Transactions<>(context, userCode, local, peers, keyed, mailbox, this::machine);
    snapshots =
        SnapshotProtocols.load(context, local, peers, keyed, transactions, unreportedRestores);
    local.save(local.lastSnapshot());
    local.membership().save();
    handshakes = new Handshakes(context, local, peers, links, startup, snapshots.restores());
    inboxes = new Inboxes(context, peers, handshakes, transactions, snapshots);
  }

  /** Loads the requests. That may commit, so a start calls this once it has claimed the store. */
  void finishLoad() throws Store.StoreException {
    transactions.finishLoad(snapshots.participant()::kept);
  }

  LocalProcess local() {
    return local;
  }

  PeerSet peers() {
    return peers;
  }

  Transactions<S, M> transactions() {
    return transactions;
  }

  SnapshotProtocols<S, M> snapshots() {
    return snapshots;
  }

  Handshakes handshakes() {
    return handshakes;
  }

  Inboxes inboxes() {
    return inboxes;
  }

  SnapshotMachine<?> machine() {
    return snapshots.participant().machine();
  }

  /**
   * Begins a step. The epoch's first step also continues the work that was in the store. That may
   * call the application, so it has to happen on the engine's thread, and not during the load.
   */
  void beginStep(long now) {
    boolean mayDeliverStored = transactions.pause().endAnnouncement(now) || !hasResumed;
    if (!hasResumed) {
      hasResumed = true;
      handshakes.advance(now);
      transactions.deliveries().resume();
      transactions.events().reportStart(transactions.userCode()::capture);
      local.membership().reportChange();
      snapshots.resume(now);
    }
    if (mayDeliverStored) {
      // The stored messages go before the calls that follow a start or restore.
      inboxes.runDue(now);
    }
  }

  /** Returns when the next step has work to apply. */
  long dueAt(long now) {
    long application = Math.min(inboxes.dueAt(now), transactions.dueAt(now));
    return hasResumed ? Math.min(application, snapshots.dueAt(now)) : now;
  }

  /** Closes the epoch's connections, and answers those who were waiting for it. */
  void end(RestoreProtocol.State.Decided restore) {
    snapshots.restores().succeeded(restore);
    snapshots
        .fetcher()
        .failAll("snapshot %s was restored meanwhile".formatted(restore.attempt().snapshot()));
    transactions.end();
    peers.resetLinks();
  }

  void checkInvariants() {
    peers.checkInvariants(machine());
    transactions.deliveries().checkInvariants();
    snapshots.checkInvariants();
  }
}

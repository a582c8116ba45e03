package cutline.runtime.node;

import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.HaltCause;
import cutline.runtime.MalformedException;
import cutline.runtime.Store;
import cutline.runtime.Warning;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.channel.BufferedStore;
import cutline.runtime.channel.LocalProcess;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Session;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.snapshot.ApplicationInvoker;
import cutline.runtime.snapshot.EventReporter;
import cutline.runtime.snapshot.Initiator;
import cutline.runtime.snapshot.KeyedState;
import cutline.runtime.snapshot.KeyedStateFetcher;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.snapshot.SnapshotParticipant;
import cutline.runtime.snapshot.UndeliveredMessages;
import cutline.runtime.wire.Entry;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * A process between two restores. It owns the process's parts, passes each entry from a peer to the
 * part that handles it, and commits their changes together. A restore replaces the epoch with a new
 * one, loaded from the store.
 */
final class NodeState<S, M> {

  final NodeContext<S, M> context;
  public final LocalProcess local;
  public final PeerSet peers;
  public final EventReporter<S, M> events;
  final ApplicationInvoker<S, M> invoker;
  final UndeliveredMessages<M> undelivered;
  public final SnapshotParticipant<S, M> snapshots;
  public final Initiator<S, M> initiator;
  public final RestoreProtocol restores;
  final KeyedStateFetcher fetcher;
  final Handshakes handshakes;

  final Inboxes inboxes;
  private boolean begun;

  /** If {@code isFirst} is true, the process has just started, and its state may be outdated. */
  NodeState(
      NodeContext<S, M> context,
      BiConsumer<HaltCause, String> halt,
      long nonce,
      boolean isFirst,
      long now)
      throws Store.StoreException {
    this.context = context;
    local = LocalProcess.load(context);
    peers = new PeerSet(context);
    events = new EventReporter<>(context, local);
    KeyedState keyed = new KeyedState(context.store());
    invoker = new ApplicationInvoker<>(context, peers, this::machine, events, keyed);
    undelivered = new UndeliveredMessages<>(context, invoker, events);
    snapshots = new SnapshotParticipant<>(context, local, peers, events, keyed, invoker, undelivered);
    initiator = new Initiator<>(context, local, peers, snapshots, nonce);
    restores = new RestoreProtocol(context, local, peers, snapshots, initiator);
    fetcher = new KeyedStateFetcher(context, peers, snapshots);
    handshakes = new Handshakes(context, local, nonce, peers, restores, halt, !isFirst);
    inboxes = new Inboxes(undelivered, this::handle);
    events.load();
    peers.load(now);
    invoker.at(now);
    snapshots.load();
    undelivered.load();
    invoker.load();
    initiator.load(now);
    restores.load();
    local.save(local.lastSnapshot());
  }

  private SnapshotMachine<?> machine() {
    return snapshots.machine();
  }

  public void begin(long now, BooleanSupplier isOutOfTime) {
    inboxes.beginStep(context.store().waitsForDisk(), isOutOfTime);
    invoker.at(now);
    if (!begun) {
      begun = true;
      undelivered.replay(isOutOfTime);
      events.reportStart();
    }
  }

  public void end(long now) {
    initiator.expire(now);
    snapshots.expire(now);
    restores.at(now);
    handshakes.settle(now);
    fetcher.at(now);
  }

  public long nextStep(long now) {
    if (inboxes.hasWork()) {
      return now;
    }
    return Math.min(
        Math.min(
            Math.min(initiator.nextAction(), events.dueAt()),
            Math.min(snapshots.nextAction(), restores.deadline())),
        Math.min(
            handshakes.nextAction(now), Math.min(peers.nextAction(), fetcher.nextAction(now))));
  }

  /**
   * Commits all changes as one batch. If nothing depends on the commit yet, postpones it and
   * returns {@code false}, so that the markers of a snapshot don't each cause a separate commit.
   */
  public boolean commit(long now) throws Store.StoreException {
    boolean applicationChanged = invoker.save();
    if (!applicationChanged
        && restores.decision() == null
        && peers.mayWait(now)
        && events.mayWait(now)) {
      return false;
    }
    BufferedStore store = context.store();
    events.save();
    snapshots.save();
    if (!store.isEmpty() || peers.isChanged()) {
      peers.save(store, machine());
      store.commit();
      peers.committed();
    }
    return true;
  }

  public void arrived(Mail.Arrived arrived, long now) {
    Session session = arrived.session();
    Peer peer = peers.connectedBy(session);
    if (peer == null) {
      peer = handshakes.agreed(session);
    }
    if (peer != null) {
      acknowledged(peer, arrived, now);
    }
    for (Mail.Numbered numbered : arrived.entries()) {
      if (peer == null || !peer.link.isConnected()) {
        session.handled(numbered);
      } else if (isSignal(numbered.entry())) {
        session.handled(numbered);
        applyOrReject(peer, numbered.entry(), now);
      } else {
        inboxes.add(peer, session, numbered);
        if (undelivered.isFull(peer.name)) {
          peer.acknowledgeBy(now); // Tells the peer why its entry has to wait.
        }
      }
    }
    inboxes.work();
  }

  private void acknowledged(Peer peer, Mail.Arrived arrived, long now) {
    if (peer.outbox.isOutOfOrder(arrived.acknowledged())) {
      reject(peer, "it acknowledged entries with gaps, although the channel is FIFO");
    } else if (!peer.outbox.canAcknowledge(arrived.acknowledged())) {
      reject(peer, "it acknowledged entries that were not sent");
    } else if (arrived.last() != null) {
      peer.outbox.acknowledge(arrived.acknowledged());
      peer.pressure.reported(arrived.last(), now);
    }
  }

  /** See {@link Peer#signal}. */
  private static boolean isSignal(Entry entry) {
    return entry.getNumber() == 0
        && (entry.hasRestorePrepare()
            || entry.hasRestoreVote()
            || entry.hasRestoreAbort()
            || entry.hasKeyedRequest()
            || entry.hasKeyedPiece()
            || entry.hasReport());
  }

  private void handle(Peer peer, Mail.Numbered numbered) {
    long now = invoker.now();
    Entry entry = numbered.entry();
    peer.oweAcknowledgement(entry, now);
    if (peer.received().contains(entry.getNumber())) {
      return;
    }
    if (!peer.awaits(entry.getNumber())) {
      reject(
          peer,
          "entry %d arrived too early: only entries up to %s had been received"
              .formatted(entry.getNumber(), peer.received()));
    } else if (applyOrReject(peer, entry, now)) {
      peer.receive(numbered);
    }
  }

  private boolean applyOrReject(Peer peer, Entry entry, long now) {
    try {
      apply(peer, entry, now);
      return true;
    } catch (MalformedException e) {
      reject(peer, "entry %d: %s".formatted(entry.getNumber(), e.getMessage()));
      return false;
    }
  }

  private void reject(Peer peer, String what) {
    Session session = Objects.requireNonNull(peer.link.session());
    context.warn(
        new Warning(
            Warning.Kind.PROTOCOL_ERROR,
            "%s closed the connection to %s (%s): %s"
                .formatted(context.name(), peer.name, session.remote(), what)));
    peers.disconnect(peer);
  }

  /** Handles an entry from a peer. If this method throws an exception, nothing has changed. */
  private void apply(Peer peer, Entry entry, long now) throws MalformedException {
    switch (entry.getContentCase()) {
      case MESSAGE -> {
        requireChannel(peer);
        List<SnapshotId> carried = WireMessages.carried(context.topology(), entry);
        if (peer.comesInOrder && !carried.isEmpty()) {
          throw new MalformedException(
              "a message that carries snapshot ids, although the channel is FIFO");
        }
        snapshots.messageArrived(peer, entry, carried);
      }
      case MARKER -> {
        requireChannel(peer);
        snapshots.markerArrived(peer, entry.getNumber(), WireMessages.marker(entry.getMarker()));
      }
      case REPORT -> initiator.reportArrived(peer.name, entry.getReport(), now);
      case DECISION -> snapshots.decisionArrived(peer, entry.getDecision());
      case RESTORE_PREPARE -> restores.prepareArrived(peer, entry.getRestorePrepare(), now);
      case RESTORE_VOTE -> restores.voteArrived(peer, entry.getRestoreVote());
      case RESTORE_ABORT -> restores.abortArrived(peer, entry.getRestoreAbort());
      case KEYED_REQUEST -> fetcher.requestArrived(peer, entry.getKeyedRequest());
      case KEYED_PIECE -> fetcher.pieceArrived(peer, entry.getKeyedPiece());
      case CONTENT_NOT_SET -> throw new MalformedException("an entry without content");
    }
  }

  private void requireChannel(Peer peer) throws MalformedException {
    if (!context.topology().connects(peer.index, context.self())) {
      throw new MalformedException("there is no channel from " + peer.name);
    }
  }

  void checkInvariants() {
    peers.checkInvariants(machine());
    undelivered.checkInvariants();
    snapshots.checkInvariants();
    initiator.checkInvariants();
    restores.checkInvariants();
  }
}

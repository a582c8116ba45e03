package cutline.runtime.node;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.SnapshotId;
import cutline.runtime.application.Deliveries;
import cutline.runtime.application.Pause;
import cutline.runtime.application.Transactions;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Session;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Turn;
import cutline.runtime.snapshot.SnapshotProtocols;
import cutline.runtime.wire.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * The receiving end of the channels. It holds the entries that have arrived until the process has
 * time for them, drops those that it already has, and passes each new one to its protocol.
 *
 * <p>Channels alternate, and all share one {@link Turn}, so a backlog holds up neither other
 * channels nor calls. Nothing here is durable: the senders keep these entries until they are
 * acknowledged.
 */
final class Inboxes {

  /**
   * The most entries in one step if the store is in memory. Its commits are cheap, so a large batch
   * saves nothing, while a small one is acknowledged sooner, which keeps the senders busy.
   */
  private static final int BATCH_IN_MEMORY = 256;

  private record Inbox(Peer peer, Session session, Deque<Mail.Numbered> entries) {
    boolean isConnected() {
      return peer.session() == session;
    }
  }

  private final NodeContext<?, ?> context;
  private final PeerSet peers;
  private final Handshakes handshakes;
  private final Deliveries<?> deliveries;
  private final Pause pause;
  private final SnapshotProtocols<?, ?> snapshots;

  /** The inboxes that aren't empty, in the order in which they are served. */
  private final Deque<Inbox> inboxes = new ArrayDeque<>();

  private final Turn turn;
  private boolean wasStoredFirst;

  Inboxes(
      NodeContext<?, ?> context,
      PeerSet peers,
      Handshakes handshakes,
      Transactions<?, ?> transactions,
      SnapshotProtocols<?, ?> snapshots) {
    this.context = context;
    this.peers = peers;
    this.handshakes = handshakes;
    this.deliveries = transactions.deliveries();
    this.pause = transactions.pause();
    this.snapshots = snapshots;
    this.turn =
        new Turn(context.step(), context.store().waitsForDisk() ? Turn.BATCH : BATCH_IN_MEMORY);
  }

  /**
   * Handles a batch from a connection. The first one completes the handshake if the peer has
   * dialed. Acknowledgements and unlogged entries take effect at once, and other entries join the
   * peer's inbox.
   */
  void arrived(Mail.Arrived arrived, long now) {
    Session session = arrived.session();
    Peer peer = peers.connectedBy(session);
    if (peer == null) {
      peer = handshakes.agreed(session);
    }
    if (peer != null) {
      acknowledged(peer, arrived, now);
    }
    for (Mail.Numbered numbered : arrived.entries()) {
      if (peer == null || !peer.isConnected()) {
        session.handled(numbered);
      } else if (isUnlogged(numbered.entry())) {
        session.handled(numbered);
        applyOrReject(peer, numbered.entry(), now);
      } else {
        inbox(peer, session).entries().add(numbered);
        if (deliveries.isFull(peer.name())) {
          peer.acknowledgeBy(now); // Tells the peer why its entry has to wait.
        }
      }
    }
    runDue(now);
  }

  private void acknowledged(Peer peer, Mail.Arrived arrived, long now) {
    try {
      peer.acknowledged(arrived, now);
    } catch (MalformedException e) {
      reject(peer, String.valueOf(e.getMessage()));
    }
  }

  /** See {@link Peer#sendUnlogged}. */
  private static boolean isUnlogged(Entry entry) {
    return entry.getNumber() == 0
        && (entry.hasRestorePrepare()
            || entry.hasRestoreVote()
            || entry.hasRestoreAbort()
            || entry.hasKeyedRequest()
            || entry.hasKeyedPiece()
            || entry.hasReport());
  }

  private Inbox inbox(Peer peer, Session session) {
    for (Inbox inbox : inboxes) {
      if (inbox.session() == session) {
        return inbox;
      }
    }
    inboxes.add(new Inbox(peer, session, new ArrayDeque<>()));
    return inboxes.getLast();
  }

  private boolean hasWork() {
    for (Inbox inbox : inboxes) {
      if (isReady(inbox)) {
        return true;
      }
    }
    return hasStoredWork();
  }

  /**
   * Fails the snapshots that a blocked channel holds up. Once such a channel is full, no marker or
   * report can pass the messages ahead of it. Those snapshots could only time out, so we end them
   * at once.
   */
  void failStalledSnapshots(long now) {
    for (Peer peer : peers) {
      boolean isInboxStalled = isStalled(peer);
      if (isInboxStalled) {
        snapshots.participant().abandonBehind(peer);
      }
      if (isInboxStalled || peer.isMarkerStalled()) {
        snapshots.initiator().abortBehind(peer, now);
      }
    }
  }

  /** Returns whether a peer's entries wait behind a message that its channel has no room for. */
  private boolean isStalled(Peer peer) {
    return deliveries.isBlocked(peer.name())
        && inboxes.stream().anyMatch(inbox -> inbox.session() == peer.session() && !isReady(inbox));
  }

  /**
   * Returns whether a stored message can be delivered. Its handler may have effects outside the
   * process, so it waits until the peers have verified that the store isn't stale.
   */
  private boolean hasStoredWork() {
    return deliveries.canDeliver() && context.status().mayConnect();
  }

  long dueAt(long now) {
    return hasWork() ? Math.max(now, pause.earliestDelivery()) : NEVER;
  }

  /** Handles entries until none is ready, or their turn is over. */
  void runDue(long now) {
    if (now >= pause.earliestDelivery()) {
      turn.repeat(this::handleNext);
    }
  }

  /**
   * Handles one stored message or one entry from an inbox, and returns whether there was any. The
   * two kinds alternate, so that neither starves.
   */
  private boolean handleNext() {
    wasStoredFirst = !wasStoredFirst;
    return wasStoredFirst ? deliverStored() || handleArrived() : handleArrived() || deliverStored();
  }

  private boolean deliverStored() {
    return hasStoredWork() && deliveries.deliverNext();
  }

  /**
   * Handles one entry from the next inbox that is ready, and drops the inboxes of closed
   * connections.
   */
  private boolean handleArrived() {
    for (int left = inboxes.size(); left > 0; left--) {
      Inbox inbox = inboxes.remove();
      if (!inbox.isConnected()) {
        inbox.entries().forEach(inbox.session()::handled);
      } else if (isReady(inbox)) {
        handleFirst(inbox);
        return true;
      } else {
        inboxes.add(inbox);
      }
    }
    return false;
  }

  private void handleFirst(Inbox inbox) {
    Mail.Numbered first = inbox.entries().remove();
    if (!inbox.entries().isEmpty()) {
      inboxes.add(inbox);
    }
    inbox.session().handled(first);
    handleEntry(inbox.peer(), first);
  }

  private boolean isReady(Inbox inbox) {
    return deliveries.accepts(inbox.peer().name())
        || !inbox.entries().element().entry().hasMessage();
  }

  /**
   * Applies an entry unless it is a duplicate. A duplicate is acknowledged, too, so that its sender
   * drops it.
   */
  private void handleEntry(Peer peer, Mail.Numbered numbered) {
    long now = context.step().now();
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
    Session session = Objects.requireNonNull(peer.session());
    context.warn(
        new Warning(
            Warning.Kind.PROTOCOL_ERROR,
            "%s closed the connection to %s (%s): %s"
                .formatted(context.name(), peer.name(), session.remote(), what)));
    peers.disconnect(peer);
  }

  /** Handles an entry from a peer. If this method throws an exception, nothing has changed. */
  private void apply(Peer peer, Entry entry, long now) throws MalformedException {
    switch (entry.getContentCase()) {
      case MESSAGE -> {
        requireChannel(peer);
        List<SnapshotId> carried = WireMessages.carried(context.topology(), entry);
        if (peer.comesInOrder() && !carried.isEmpty()) {
          throw new MalformedException(
              "a message that carries snapshot ids, although the channel is FIFO");
        }
        snapshots.participant().messageArrived(peer, entry, carried);
      }
      case MARKER -> {
        requireChannel(peer);
        snapshots
            .participant()
            .markerArrived(peer, entry.getNumber(), WireMessages.marker(entry.getMarker()));
      }
      case REPORT -> snapshots.initiator().reportArrived(peer.name(), entry.getReport(), now);
      case DECISION -> snapshots.participant().decisionArrived(peer, entry.getDecision());
      case RESTORE_PREPARE ->
          snapshots.restores().prepareArrived(peer, entry.getRestorePrepare(), now);
      case RESTORE_VOTE -> snapshots.restores().voteArrived(peer, entry.getRestoreVote());
      case RESTORE_ABORT -> snapshots.restores().abortArrived(peer, entry.getRestoreAbort());
      case KEYED_REQUEST -> snapshots.fetcher().queryArrived(peer, entry.getKeyedRequest());
      case KEYED_PIECE -> snapshots.fetcher().pieceArrived(peer, entry.getKeyedPiece());
      case CONTENT_NOT_SET -> throw new MalformedException("an entry without content");
    }
  }

  private void requireChannel(Peer peer) throws MalformedException {
    if (!context.topology().connects(peer.index(), context.self())) {
      throw new MalformedException("there is no channel from " + peer.name());
    }
  }
}

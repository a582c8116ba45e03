package cutline.runtime.node;

import cutline.core.SnapshotId;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.Session;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.NodeContext;
import cutline.runtime.wire.Entry;
import java.util.List;
import java.util.Objects;

/**
 * The receiving end of the channels. It drops entries that the process already has, and passes each
 * new one to the component that handles it.
 */
final class EntryDispatcher {

  private final Components<?, ?> components;
  private final NodeContext<?, ?> context;
  private final Inboxes inboxes;

  EntryDispatcher(Components<?, ?> components) {
    this.components = components;
    this.context = components.context();
    this.inboxes = new Inboxes(components, this::handleEntry);
  }

  Inboxes inboxes() {
    return inboxes;
  }

  void arrived(Mail.Arrived arrived, long now) {
    Session session = arrived.session();
    Peer peer = components.peers().connectedBy(session);
    if (peer == null) {
      peer = components.handshakes().agreed(session, now);
    }
    if (peer != null) {
      acknowledged(peer, arrived, now);
    }
    for (Mail.Numbered numbered : arrived.entries()) {
      if (peer == null || !peer.isConnected()) {
        session.handled(numbered);
      } else if (isSignal(numbered.entry())) {
        session.handled(numbered);
        applyOrReject(peer, numbered.entry(), now);
      } else {
        inboxes.add(peer, session, numbered);
        if (components.undelivered().isFull(peer.name())) {
          peer.acknowledgeBy(now); // Tells the peer why its entry has to wait.
        }
      }
    }
    inboxes.runDue(now);
  }

  /** Entries stay in order, so a snapshot whose marker or report is stuck could only time out. */
  void failStalledSnapshots(long now) {
    for (Peer peer : components.peers()) {
      boolean isInboxStalled = inboxes.isStalled(peer);
      if (isInboxStalled) {
        components.snapshots().abandonBehind(peer);
      }
      if (isInboxStalled || peer.isMarkerStalled()) {
        components.initiator().abortBehind(peer, now);
      }
    }
  }

  private void acknowledged(Peer peer, Mail.Arrived arrived, long now) {
    try {
      peer.acknowledged(arrived, now);
    } catch (MalformedException e) {
      reject(peer, String.valueOf(e.getMessage()));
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
    components.peers().disconnect(peer);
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
        components.snapshots().messageArrived(peer, entry, carried);
      }
      case MARKER -> {
        requireChannel(peer);
        components
            .snapshots()
            .markerArrived(peer, entry.getNumber(), WireMessages.marker(entry.getMarker()));
      }
      case REPORT -> components.initiator().reportArrived(peer.name(), entry.getReport(), now);
      case DECISION -> components.snapshots().decisionArrived(peer, entry.getDecision());
      case RESTORE_PREPARE ->
          components.restores().prepareArrived(peer, entry.getRestorePrepare(), now);
      case RESTORE_VOTE -> components.restores().voteArrived(peer, entry.getRestoreVote());
      case RESTORE_ABORT -> components.restores().abortArrived(peer, entry.getRestoreAbort());
      case KEYED_REQUEST -> components.fetcher().requestArrived(peer, entry.getKeyedRequest());
      case KEYED_PIECE -> components.fetcher().pieceArrived(peer, entry.getKeyedPiece());
      case CONTENT_NOT_SET -> throw new MalformedException("an entry without content");
    }
  }

  private void requireChannel(Peer peer) throws MalformedException {
    if (!context.topology().connects(peer.index(), context.self())) {
      throw new MalformedException("there is no channel from " + peer.name());
    }
  }
}

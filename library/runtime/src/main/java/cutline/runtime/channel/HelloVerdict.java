package cutline.runtime.channel;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.Incarnation;
import cutline.runtime.saved.StaleCause;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;

/** The result of comparing a peer's hello with this process's store. */
sealed interface HelloVerdict {

  /**
   * The logs can't be compared, because the two processes are in different epochs or systems. That
   * is temporary: one of them has yet to finish a restore, or to join the other's system.
   */
  record OtherEpoch() implements HelloVerdict {}

  /** The peer's own store is stale, or its hello is invalid. */
  record Refused(Refusal.Code code, String reason) implements HelloVerdict {}

  /** The peer remembers something that this process's store lacks, so our store is stale. */
  record Stale(Peer.StaleReport report) implements HelloVerdict {

    static Stale lacksCommits(String reason) {
      return new Stale(new Peer.StaleReport(StaleCause.MISSING_COMMITS, reason));
    }
  }

  /**
   * The peer's log matches this process's log. {@code receivedByPeer} contains the numbers of the
   * entries that the peer has received from this process.
   */
  record Welcome(SequenceSet receivedByPeer) implements HelloVerdict {}

  /**
   * Compares the logs of two processes in the same epoch. Nothing leaves a process before its
   * commit, so a crash can't make it forget an entry that it has sent or acknowledged. If either
   * side has forgotten one, its store is stale.
   */
  static HelloVerdict on(Hello hello, Peer peer) {
    try {
      SequenceSet receivedByPeer = SequenceSet.of(hello.getReceived(), hello.getReceivedAbove());
      if (peer.outbox().isOutOfOrder(receivedByPeer)) {
        throw new MalformedException("it has gaps, although the channel is FIFO");
      }
      return onLogs(hello, receivedByPeer, peer);
    } catch (MalformedException e) {
      return new Refused(Refusal.Code.LOG_MISMATCH, "its cursor is invalid: " + e.getMessage());
    }
  }

  private static HelloVerdict onLogs(Hello hello, SequenceSet receivedByPeer, Peer peer) {
    Outbox outbox = peer.outbox();
    SequenceSet received = peer.received();
    boolean hasForgotten = outbox.hasAcknowledgedMoreThan(receivedByPeer);
    if (receivedByPeer.highest() > outbox.loaded()) {
      return Stale.lacksCommits(
          "%s has received %s entries, but was sent only %d"
              .formatted(
                  peer.name(), Long.toUnsignedString(receivedByPeer.highest()), outbox.loaded()));
    } else if (hello.getAcknowledged() > received.highest()) {
      return Stale.lacksCommits(
          "%2$d entries from %1$s were acknowledged, but only %3$d were received"
              .formatted(peer.name(), hello.getAcknowledged(), received.highest()));
    } else if (!hasForgotten && hello.getReceivedDigest() != outbox.digestOf(receivedByPeer)) {
      return Stale.lacksCommits(
          "%s has received entries that differ from those it was sent".formatted(peer.name()));
    } else if (hasForgotten) {
      return new Refused(
          Refusal.Code.OUTDATED,
          "%s has acknowledged %d entries, but now has only %d"
              .formatted(peer.name(), outbox.acknowledged(), receivedByPeer.upTo()));
    } else if (hello.getSent() < received.highest()) {
      return new Refused(
          Refusal.Code.OUTDATED,
          "%2$s has sent %1$d entries, but now knows of only %3$s"
              .formatted(received.count(), peer.name(), Long.toUnsignedString(hello.getSent())));
    } else if (isSuperseded(hello, peer)) {
      return new Refused(
          Refusal.Code.FENCED,
          "another incarnation of %s is known, and this one isn't later".formatted(peer.name()));
    }
    return new Welcome(receivedByPeer);
  }

  /**
   * Returns whether we know a newer incarnation of the peer, or a different one with the same
   * number.
   */
  private static boolean isSuperseded(Hello hello, Peer peer) {
    Incarnation known = peer.incarnation();
    return known != null
        && hello.getIncarnation() <= known.counter()
        && !known.equals(new Incarnation(hello.getIncarnation(), hello.getNonce()));
  }
}

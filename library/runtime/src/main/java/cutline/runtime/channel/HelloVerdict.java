package cutline.runtime.channel;

import cutline.core.Topology;
import cutline.runtime.MalformedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.Untrusted;
import cutline.runtime.Warning;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import org.jspecify.annotations.Nullable;

/** The result of comparing a peer's hello with this process's identity, epoch and logs. */
sealed interface HelloVerdict {

  record OtherEpoch(Peer peer) implements HelloVerdict {}

  record Refused(Refusal.Code code, Warning.Kind kind, String reason) implements HelloVerdict {

    Refused(Refusal.Code code, String reason) {
      this(code, kindOf(code), reason);
    }

    static Warning.Kind kindOf(Refusal.Code code) {
      return code == Refusal.Code.WRONG_IDENTITY
          ? Warning.Kind.WRONG_IDENTITY
          : Warning.Kind.REFUSED;
    }
  }

  /** The peer has shown that this process was started from an old copy of its state. */
  record Outdated(Peer peer, String reason) implements HelloVerdict {}

  /**
   * The peer's log matches this process's log. {@code heard} contains the numbers of the entries
   * that the peer has received from this process.
   */
  record Welcome(Peer peer, SequenceSet heard) implements HelloVerdict {}

  /**
   * Checks a peer's hello. {@code dialled} is the peer that this process has connected to; {@code
   * null} if the peer made the connection.
   */
  static HelloVerdict on(
      Hello hello,
      @Nullable String dialled,
      boolean isSameEpoch,
      NodeConfig config,
      PeerSet peers,
      long now) {
    String stranger = wrongIdentity(hello, dialled, config, peers);
    if (stranger != null) {
      return new Refused(Refusal.Code.WRONG_IDENTITY, stranger);
    }
    Peer peer = peers.get(hello.getFrom());
    Incarnation known = peer.incarnation();
    if (known != null && known.nonce() != hello.getNonce() && peer.link().isOccupied(now)) {
      return new Refused(
          Refusal.Code.CONNECTED,
          "another process named %s is connected to %s".formatted(peer.name(), config.name()));
    }
    if (!isSameEpoch) {
      return new OtherEpoch(peer);
    }
    try {
      SequenceSet heard = SequenceSet.of(hello.getReceived(), hello.getReceivedAbove());
      if (peer.outbox().isOutOfOrder(heard)) {
        throw new MalformedException("it has gaps, although the channel is FIFO");
      }
      return onLogs(hello, heard, peer);
    } catch (MalformedException e) {
      return new Refused(Refusal.Code.LOG_MISMATCH, "its cursor is invalid: " + e.getMessage());
    }
  }

  /**
   * Returns the reason why the sender of the hello isn't the expected process; {@code null} if it
   * is.
   */
  private static @Nullable String wrongIdentity(
      Hello hello, @Nullable String dialled, NodeConfig config, PeerSet peers) {
    Topology topology = config.topology();
    String from = Untrusted.line(hello.getFrom());
    int index = topology.index(hello.getFrom());
    if (!hello.getSystem().equals(config.system())) {
      return "they belong to different systems (%s belongs to %s, %s belongs to %s)"
          .formatted(from, Untrusted.line(hello.getSystem()), config.name(), config.system());
    } else if (!hello.getTo().equals(config.name())) {
      return "it is looking for %s, but this is %s"
          .formatted(Untrusted.line(hello.getTo()), config.name());
    } else if (index < 0 || index == topology.index(config.name())) {
      return "%s is not a peer of %s".formatted(from, config.name());
    } else if (dialled == null && peers.get(index).link().dials()) {
      return "%s connects to %s, not the other way around".formatted(config.name(), from);
    } else if (dialled != null && !dialled.equals(hello.getFrom())) {
      return "it is %s, but %s was expected".formatted(from, dialled);
    }
    return hello.getIncarnation() < 1 ? "it names no incarnation" : null;
  }

  private static HelloVerdict onLogs(Hello hello, SequenceSet heard, Peer peer) {
    Outbox outbox = peer.outbox();
    SequenceSet received = peer.received();
    boolean hasForgotten = outbox.hasAcknowledgedMoreThan(heard);
    if (heard.highest() > outbox.loaded()) {
      return new Outdated(
          peer,
          "%s has received %s entries, but was sent only %d"
              .formatted(peer.name(), Long.toUnsignedString(heard.highest()), outbox.loaded()));
    } else if (hello.getAcknowledged() > received.highest()) {
      return new Outdated(
          peer,
          "%2$d entries from %1$s were acknowledged, but only %3$d were received"
              .formatted(peer.name(), hello.getAcknowledged(), received.highest()));
    } else if (!hasForgotten && hello.getReceivedDigest() != outbox.digestOf(heard)) {
      return new Outdated(
          peer,
          "%s has received entries that differ from those it was sent".formatted(peer.name()));
    } else if (hasForgotten) {
      return new Refused(
          Refusal.Code.OUTDATED,
          "%s has acknowledged %d entries, but now has only %d"
              .formatted(peer.name(), outbox.acknowledged(), heard.upTo()));
    } else if (hello.getSent() < received.highest()) {
      return new Refused(
          Refusal.Code.OUTDATED,
          "%2$s has sent %1$d entries, but now knows of only %3$s"
              .formatted(received.count(), peer.name(), Long.toUnsignedString(hello.getSent())));
    }
    Refused fenced = fenced(hello, peer);
    return fenced == null ? new Welcome(peer, heard) : fenced;
  }

  /**
   * Returns the reason why the sender of the hello must stop; {@code null} if no later incarnation
   * or other copy of the sender is known.
   */
  private static @Nullable Refused fenced(Hello hello, Peer peer) {
    Incarnation known = peer.incarnation();
    if (known != null && hello.getIncarnation() < known.counter()) {
      return new Refused(
          Refusal.Code.FENCED,
          "a later incarnation of %s is known (number %d; this is number %d)"
              .formatted(peer.name(), known.counter(), hello.getIncarnation()));
    }
    boolean hasHistory = peer.received().count() > 0 || peer.outbox().acknowledged() > 0;
    return known != null
            && hello.getIncarnation() == known.counter()
            && hello.getNonce() != known.nonce()
            && hasHistory
        ? new Refused(
            Refusal.Code.FENCED,
            Warning.Kind.DUPLICATE_PROCESS,
            ("another process is known as %s: the refused process is a second copy, or has lost its"
                    + " state")
                .formatted(peer.name()))
        : null;
  }
}

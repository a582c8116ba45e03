package cutline.runtime.channel;

import cutline.runtime.NodeConfig;
import cutline.runtime.SystemName;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.runtime.process.Incarnation;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Starts;
import cutline.runtime.wire.CompleteSnapshot;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.KnownStart;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.RefusalOrBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes, checks and refuses hellos, for both {@link Handshakes} and {@link Questions}. */
public final class Hellos {

  /** What hellos need from the restores, whose decisions spread with them. */
  public interface Restores {

    /** Returns whether a restore has been decided, so that this process is leaving its epoch. */
    boolean isDecided();

    void learn(Hello hello);

    /** Returns the value of {@code Hello.complete}. */
    List<CompleteSnapshot> completeSnapshots();

    void connected(Peer peer, Hello hello);
  }

  private final NodeContext<?, ?> context;
  private final LocalProcess local;
  private final PeerSet peers;
  private final Starts starts;
  private final Trust trust;
  private final Restores restores;

  private String lastRefused = "";

  public Hellos(
      NodeContext<?, ?> context,
      LocalProcess local,
      PeerSet peers,
      Starts starts,
      Trust trust,
      Restores restores) {
    this.context = context;
    this.local = local;
    this.peers = peers;
    this.starts = starts;
    this.trust = trust;
    this.restores = restores;
  }

  /** Returns this process's hello to a peer, or to a rival with its own name. */
  Hello.Builder to(String name) {
    Hello.Builder hello =
        Hello.newBuilder()
            .setSystem(local.system())
            .setFrom(context.name())
            .setTo(name)
            .setIncarnation(starts.current().counter())
            .setNonce(starts.current().nonce())
            .setEpoch(local.epoch())
            .setEpochAttempt(local.epochAttempt())
            .setOutdated(peers.outdatedReason() != null)
            .setClaimed(context.store().isRemote() && context.store().isInPlace())
            .setBlank(local.isBlank())
            .addAllProcesses(context.config().mayGrow() ? context.topology().names() : List.of())
            .addAllComplete(restores.completeSnapshots());
    Peer peer = peerNamed(name);
    if (peer == null) {
      return hello;
    }
    Incarnation known = peer.incarnation();
    return hello
        .setInvites(peer.isNewcomer())
        .setReceived(peer.received().upTo())
        .setReceivedAbove(peer.received().above())
        .setReceivedDigest(peer.receivedDigest())
        .setSent(peer.outbox().last())
        .setAcknowledged(peer.outbox().acknowledged())
        .setKnown(
            known == null
                ? KnownStart.newBuilder()
                : KnownStart.newBuilder().setIncarnation(known.counter()).setNonce(known.nonce()));
  }

  private @Nullable Peer peerNamed(String name) {
    int index = context.topology().index(name);
    return index < 0 || index == context.self() ? null : peers.get(index);
  }

  void send(Session session, Hello.Builder hello) {
    Hello built = hello.build();
    context.afterCommit(() -> session.greet(built));
  }

  void sendLast(Session session, Hello.Builder hello) {
    send(session, hello);
    context.afterCommit(session::close);
  }

  /**
   * Lets a blank process join the system of a peer that has added it. Call this before anything
   * else looks at the hello. A founder is never invited, so it can't get in on a store that is
   * empty by mistake.
   */
  void acceptInvitation(Hello hello) {
    boolean isInvited =
        local.isBlank()
            && hello.getInvites()
            && hello.getTo().equals(context.name())
            && peerNamed(hello.getFrom()) != null
            && SystemName.differOnlyInOrigin(hello.getSystem(), local.system());
    if (isInvited
        && (!hello.getSystem().equals(local.system()) || hello.getEpoch() > local.epoch())) {
      local.join(hello);
      peers.forEach(peer -> peer.link().abandonHandshake());
    }
  }

  /** Returns whether one of the two processes is blank, and may still be invited by somebody. */
  private boolean isJoining(Hello hello, @Nullable Peer peer) {
    return hello.getBlank()
        ? local.isBlank() || peer == null || peer.isNewcomer()
        : local.isBlank() && hello.getInvites();
  }

  /** Returns the peer that has sent this hello. Refuses anybody else, and returns {@code null}. */
  @Nullable Peer admit(Session session, Hello hello, long now) {
    Peer peer = peerNamed(hello.getFrom());
    boolean isUnlisted =
        context.topology().index(hello.getFrom()) < 0 && hello.getTo().equals(context.name());
    if (isUnlisted && context.config().mayGrow() && isSameSystem(hello, peer)) {
      String reason =
          "%1$s is not a peer of %2$s yet: to add it, restart %2$s with the new peers"
              .formatted(Untrusted.line(hello.getFrom()), context.name());
      refuseAndWarn(session, hello, refusal(Refusal.Code.NOT_A_PEER, reason));
      return null;
    }
    String reason = wrongIdentity(session, hello, peer);
    if (reason == null) {
      if (peer != null && !peer.isConnected()) {
        peers.heardOfProcesses(peer, hello);
      }
      return peer;
    }
    boolean isStray = isStray(hello, peer);
    if (isStray && peer != null) {
      trust.sawStray(peer, now);
    }
    refuseAndWarn(
        session, hello, refusal(Refusal.Code.WRONG_IDENTITY, reason).setOtherSystem(isStray));
    return null;
  }

  /**
   * Returns whether a hello shows that another system has replaced this one, or the reverse. A
   * process that a peer has just added shows no such thing, and neither does a store that is empty.
   */
  private boolean isStray(Hello hello, @Nullable Peer peer) {
    boolean isEmptyStore =
        (hello.getBlank() || local.isBlank())
            && SystemName.differOnlyInOrigin(hello.getSystem(), local.system());
    return !hello.getSystem().equals(local.system())
        && hello.getTo().equals(context.name())
        && !isEmptyStore
        && !isJoining(hello, peer)
        && !isMerger(hello, peer);
  }

  /** A real newcomer has the old processes as its founders, so it never invites one. */
  private static boolean isMerger(Hello hello, @Nullable Peer peer) {
    return peer != null && peer.isNewcomer() && hello.getInvites();
  }

  private boolean isSameSystem(Hello hello, @Nullable Peer peer) {
    return isJoining(hello, peer)
        ? SystemName.differOnlyInOrigin(hello.getSystem(), local.system())
        : hello.getSystem().equals(local.system());
  }

  private @Nullable String wrongIdentity(Session session, Hello hello, @Nullable Peer peer) {
    NodeConfig config = context.config();
    String from = Untrusted.line(hello.getFrom());
    String dialed = session.dialed();
    if (isMerger(hello, peer)) {
      return "each of them has already run without the other: start the new node on a new store";
    } else if (!isSameSystem(hello, peer)) {
      return "they belong to different systems (%s belongs to %s, %s belongs to %s)"
          .formatted(from, Untrusted.line(hello.getSystem()), config.name(), local.system());
    } else if (!hello.getTo().equals(config.name())) {
      return "it is looking for %s, but this is %s"
          .formatted(Untrusted.line(hello.getTo()), config.name());
    } else if (hello.getQuestion() && hello.getFrom().equals(config.name())) {
      return "a second process was started as %s, with another store".formatted(from);
    } else if (peer == null) {
      return "%s is not a peer of %s".formatted(from, config.name());
    } else if (dialed == null && !hello.getQuestion() && peer.link().dials()) {
      return "%s connects to %s, not the other way around".formatted(config.name(), from);
    } else if (dialed != null && !dialed.equals(hello.getFrom())) {
      return "it is %s, but %s was expected".formatted(from, dialed);
    }
    return hello.getIncarnation() < 1 ? "it names no incarnation" : null;
  }

  /** Compares a peer's hello with this process's store, and learns of a restore from it. */
  HelloVerdict judge(Peer peer, Hello hello) {
    boolean isSameEpoch =
        hello.getSystem().equals(local.system()) && hello.getEpoch() == local.epoch();
    HelloVerdict verdict =
        isSameEpoch && !restores.isDecided()
            ? HelloVerdict.on(hello, peer)
            : new HelloVerdict.OtherEpoch();
    if (!(verdict instanceof HelloVerdict.Outdated)
        && starts.lacks(peer.name(), hello.getKnown())) {
      return new HelloVerdict.Outdated(Starts.objection(peer.name(), context.name()));
    }
    restores.learn(hello);
    boolean isProvisional = hello.getBlank() || local.isBlank();
    if (hello.getEpoch() > local.epoch() && !restores.isDecided() && !isProvisional) {
      return new HelloVerdict.Outdated(
          "%s is in epoch %d, but %s is in epoch %d"
              .formatted(peer.name(), hello.getEpoch(), context.name(), local.epoch()));
    }
    return verdict;
  }

  static Refusal.Builder refusal(Refusal.Code code, String reason) {
    return Refusal.newBuilder().setCode(code).setReason(reason);
  }

  void refuse(Session session, Refusal.Builder refusal) {
    Refusal built = refusal.build();
    context.afterCommit(() -> session.refuse(built));
  }

  /** Refuses a hello with a warning, unless the peer's earlier attempts have ended alike. */
  void refuseAndWarn(Session session, Hello hello, Refusal.Builder refusal) {
    refuse(session, refusal);
    Peer peer = peerNamed(hello.getFrom());
    boolean isRepeated =
        refusal.getCode() == Refusal.Code.NOT_A_PEER && hello.getFrom().equals(lastRefused);
    lastRefused = hello.getFrom();
    if (peer == null ? !isRepeated : noteReason(peer, refusal)) {
      warn(
          refusal.getCode(),
          "%s refused a connection from %s (%s): %s"
              .formatted(
                  context.name(),
                  Untrusted.line(hello.getFrom()),
                  session.remote(),
                  refusal.getReason()));
    }
  }

  /** Warns that this process was refused, unless that is normal, or {@link Trust} reports it. */
  void reportRefusal(Session session, @Nullable Peer by, Refusal refusal) {
    String reason = Untrusted.line(refusal.getReason());
    boolean isNews =
        by == null
            || switch (refusal.getCode()) {
              case NOT_READY, NOT_A_PEER, CONNECTED, OUTDATED, FENCED -> false;
              default -> noteReason(by, refusal);
            };
    if (isNews) {
      warn(
          refusal.getCode(),
          "%s was refused by %s: %s".formatted(context.name(), session.remote(), reason));
    }
  }

  /** Processes of two systems refuse each other in both directions, which is one problem. */
  private static boolean noteReason(Peer peer, RefusalOrBuilder refusal) {
    return peer.link()
        .noteReason(refusal.getOtherSystem() ? "" : Untrusted.line(refusal.getReason()));
  }

  private void warn(Refusal.Code code, String sentence) {
    boolean isStranger = code == Refusal.Code.WRONG_IDENTITY;
    context.warn(
        new Warning(isStranger ? Warning.Kind.WRONG_IDENTITY : Warning.Kind.REFUSED, sentence));
  }

  /** Only the process that dials for the channels reports this, so that it is reported once. */
  void reportUnreachable(Peer peer, DialFailure failure) {
    if (peer.link().dials() && peer.link().noteReason(failure.reason())) {
      String sentence =
          "%s cannot reach %s: %s".formatted(context.name(), peer.name(), failure.reason());
      context.afterCommit(() -> context.listener().unreachable(peer.name(), failure, sentence));
    }
  }
}

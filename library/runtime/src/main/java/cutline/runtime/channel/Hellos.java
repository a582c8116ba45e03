package cutline.runtime.channel;

import cutline.runtime.DialFailure;
import cutline.runtime.NodeConfig;
import cutline.runtime.Untrusted;
import cutline.runtime.Warning;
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
            .setSystem(context.config().system())
            .setFrom(context.name())
            .setTo(name)
            .setIncarnation(starts.current().counter())
            .setNonce(starts.current().nonce())
            .setEpoch(local.epoch())
            .setEpochAttempt(local.epochAttempt())
            .setOutdated(peers.outdatedReason() != null)
            .setClaimed(context.store().isRemote() && context.store().isInPlace())
            .addAllComplete(restores.completeSnapshots());
    Peer peer = peerNamed(name);
    if (peer == null) {
      return hello;
    }
    Incarnation known = peer.incarnation();
    return hello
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

  /** Returns the peer that has sent this hello. Refuses anybody else, and returns {@code null}. */
  @Nullable Peer admit(Session session, Hello hello, long now) {
    Peer peer = peerNamed(hello.getFrom());
    String reason = wrongIdentity(session, hello, peer);
    if (reason == null) {
      return peer;
    }
    boolean isStray =
        !hello.getSystem().equals(context.config().system())
            && hello.getTo().equals(context.name());
    if (isStray && peer != null) {
      trust.sawStray(peer, now);
    }
    refuseAndWarn(
        session, hello, refusal(Refusal.Code.WRONG_IDENTITY, reason).setOtherSystem(isStray));
    return null;
  }

  private @Nullable String wrongIdentity(Session session, Hello hello, @Nullable Peer peer) {
    NodeConfig config = context.config();
    String from = Untrusted.line(hello.getFrom());
    String dialled = session.dialled();
    if (!hello.getSystem().equals(config.system())) {
      return "they belong to different systems (%s belongs to %s, %s belongs to %s)"
          .formatted(from, Untrusted.line(hello.getSystem()), config.name(), config.system());
    } else if (!hello.getTo().equals(config.name())) {
      return "it is looking for %s, but this is %s"
          .formatted(Untrusted.line(hello.getTo()), config.name());
    } else if (hello.getQuestion() && hello.getFrom().equals(config.name())) {
      return "a second process was started as %s, with another store".formatted(from);
    } else if (peer == null) {
      return "%s is not a peer of %s".formatted(from, config.name());
    } else if (dialled == null && !hello.getQuestion() && peer.link().dials()) {
      return "%s connects to %s, not the other way around".formatted(config.name(), from);
    } else if (dialled != null && !dialled.equals(hello.getFrom())) {
      return "it is %s, but %s was expected".formatted(from, dialled);
    }
    return hello.getIncarnation() < 1 ? "it names no incarnation" : null;
  }

  /** Compares a peer's hello with this process's store, and learns of a restore from it. */
  HelloVerdict judge(Peer peer, Hello hello) {
    HelloVerdict verdict =
        hello.getEpoch() == local.epoch() && !restores.isDecided()
            ? HelloVerdict.on(hello, peer)
            : new HelloVerdict.OtherEpoch();
    if (!(verdict instanceof HelloVerdict.Outdated) && starts.lacks(peer, hello.getKnown())) {
      return new HelloVerdict.Outdated(Starts.objection(peer.name(), context.name()));
    }
    restores.learn(hello);
    if (hello.getEpoch() > local.epoch() && !restores.isDecided()) {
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
    if (peer == null || isNews(peer, refusal)) {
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
              case NOT_READY, CONNECTED, OUTDATED, FENCED -> false;
              default -> isNews(by, refusal);
            };
    if (isNews) {
      warn(
          refusal.getCode(),
          "%s was refused by %s: %s".formatted(context.name(), session.remote(), reason));
    }
  }

  /** Processes of two systems refuse each other in both directions, which is one problem. */
  private static boolean isNews(Peer peer, RefusalOrBuilder refusal) {
    return peer.link().isNews(refusal.getOtherSystem() ? "" : Untrusted.line(refusal.getReason()));
  }

  private void warn(Refusal.Code code, String sentence) {
    boolean isStranger = code == Refusal.Code.WRONG_IDENTITY;
    context.warn(
        new Warning(isStranger ? Warning.Kind.WRONG_IDENTITY : Warning.Kind.REFUSED, sentence));
  }

  /** Only the process that dials for the channels reports this, so that it is reported once. */
  void reportUnreachable(Peer peer, DialFailure failure) {
    if (peer.link().dials() && peer.link().isNews(failure.reason())) {
      String sentence =
          "%s cannot reach %s: %s".formatted(context.name(), peer.name(), failure.reason());
      context.afterCommit(() -> context.listener().unreachable(peer.name(), failure, sentence));
    }
  }
}

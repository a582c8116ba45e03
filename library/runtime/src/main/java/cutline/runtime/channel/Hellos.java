package cutline.runtime.channel;

import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.runtime.process.Incarnation;
import cutline.runtime.process.IncarnationHistory;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.saved.StaleCause;
import cutline.runtime.wire.CompleteSnapshot;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.KnownStart;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.RefusalOrBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes, checks and refuses hellos, for both {@link Handshakes} and probes. */
public final class Hellos {

  /**
   * The handshake's view of the restore protocol. A member learns from a hello that a restore was
   * decided.
   */
  public interface Restores {

    /** Returns whether a restore has been decided, so that this process is leaving its epoch. */
    boolean isDecided();

    /**
     * Decides the restore that this process has prepared for, if the hello comes from its new
     * epoch.
     */
    void learn(Hello hello);

    /** Returns the value of {@code Hello.complete}. */
    List<CompleteSnapshot> completeSnapshots();

    /** Called when a handshake with a peer is complete. */
    void connected(Peer peer, Hello hello);
  }

  private final NodeContext<?, ?> context;
  private final LocalProcess local;
  private final PeerSet peers;
  private final IncarnationHistory history;
  private final Restores restores;

  /**
   * The sender of the last hello that {@link #refuseAndWarn} has refused, to avoid repeating a
   * warning.
   */
  private String lastRefused = "";

  Hellos(
      NodeContext<?, ?> context,
      LocalProcess local,
      PeerSet peers,
      IncarnationHistory history,
      Restores restores) {
    this.context = context;
    this.local = local;
    this.peers = peers;
    this.history = history;
    this.restores = restores;
  }

  /** Returns this process's hello to a peer, or to a duplicate process with its own name. */
  Hello.Builder to(String name) {
    Hello.Builder hello =
        Hello.newBuilder()
            .setSystem(local.system())
            .setFrom(context.name())
            .setTo(name)
            .setIncarnation(history.current().counter())
            .setNonce(history.current().nonce())
            .setEpoch(local.epoch())
            .setEpochAttempt(local.epochAttempt())
            .setOutdated(peers.staleReport() != null)
            .setClaimed(
                context.config().isLibrary()
                    && context.store().isRemote()
                    && context.store().isAtRecordedLocation())
            .setBlank(local.isUninitialized())
            .addAllProcesses(context.config().isLibrary() ? context.topology().names() : List.of())
            .addAllComplete(restores.completeSnapshots());
    Peer peer = peerNamed(name);
    if (peer == null) {
      return hello;
    }
    Incarnation known = peer.incarnation();
    return hello
        .setInvites(peer.isJoining())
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

  /** Sends a hello after the commit, and then closes the connection. */
  void sendLast(Session session, Hello.Builder hello) {
    send(session, hello);
    context.afterCommit(session::close);
  }

  Introduction introduction(Hello hello) {
    return new Introduction(context, local, hello, peerNamed(hello.getFrom()));
  }

  /**
   * If this process is uninitialized and the sender has added it as a peer, adopts the sender's
   * system and epoch. Call this before judging the hello, which would otherwise seem to come from
   * another system or epoch.
   */
  void acceptInvitation(Hello hello) {
    boolean isBehind =
        !hello.getSystem().equals(local.system()) || hello.getEpoch() > local.epoch();
    if (isBehind && introduction(hello).isInvitation()) {
      local.join(hello);
      peers.forEach(peer -> peer.link().abandonHandshake());
    }
  }

  /** Returns the peer that has sent this hello. Refuses anybody else, and returns {@code null}. */
  @Nullable Peer admit(Session session, Hello hello) {
    Introduction sender = introduction(hello);
    Peer peer = sender.peer();
    String reason = sender.whyRefused(session.dialed());
    if (reason == null) {
      if (peer != null && !peer.isConnected()) {
        peers.heardOfProcesses(peer, hello);
      }
      return peer;
    }
    Refusal.Code code = sender.isUnlisted() ? Refusal.Code.NOT_A_PEER : Refusal.Code.WRONG_IDENTITY;
    refuseAndWarn(session, hello, refusal(code, reason).setOtherSystem(sender.isOfOtherSystem()));
    return null;
  }

  /** Compares a peer's hello with this process's store, and learns of a restore from it. */
  HelloVerdict judge(Peer peer, Hello hello) {
    boolean isSameEpoch =
        hello.getSystem().equals(local.system()) && hello.getEpoch() == local.epoch();
    HelloVerdict verdict =
        isSameEpoch && !restores.isDecided()
            ? HelloVerdict.on(hello, peer)
            : new HelloVerdict.OtherEpoch();
    if (!(verdict instanceof HelloVerdict.Stale) && history.lacks(peer.name(), hello.getKnown())) {
      String reason =
          "%s remembers an incarnation of %s that this store lacks"
              .formatted(peer.name(), context.name());
      return new HelloVerdict.Stale(new Peer.StaleReport(StaleCause.MISSING_INCARNATION, reason));
    }
    restores.learn(hello);
    // A peer is in a later epoch only if we have prepared for that restore. If we know of no such
    // restore, our store has lost it. An uninitialized process is exempt: it hasn't joined yet.
    boolean isProvisional = hello.getBlank() || local.isUninitialized();
    if (hello.getEpoch() > local.epoch() && !restores.isDecided() && !isProvisional) {
      return HelloVerdict.Stale.lacksCommits(
          "%s is in epoch %d, but %s is in epoch %d"
              .formatted(peer.name(), hello.getEpoch(), context.name(), local.epoch()));
    }
    return verdict;
  }

  PeerSet peers() {
    return peers;
  }

  void learnOfRestore(Hello hello) {
    restores.learn(hello);
  }

  static Refusal.Builder refusal(Refusal.Code code, String reason) {
    return Refusal.newBuilder().setCode(code).setReason(reason);
  }

  void refuse(Session session, Refusal.Builder refusal) {
    Refusal built = refusal.build();
    context.afterCommit(() -> session.refuse(built));
  }

  /** Refuses a hello with a warning, unless we have already warned of the same reason. */
  void refuseAndWarn(Session session, Hello hello, Refusal.Builder refusal) {
    refuse(session, refusal);
    Peer peer = peerNamed(hello.getFrom());
    boolean isRepeated =
        refusal.getCode() == Refusal.Code.NOT_A_PEER && hello.getFrom().equals(lastRefused);
    lastRefused = hello.getFrom();
    if (peer == null ? !isRepeated : isNewReason(peer, refusal)) {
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

  /**
   * Warns that this process was refused, unless that is normal, or the {@link StartupCheck} reports
   * it.
   */
  void reportRefusal(Session session, @Nullable Peer by, Refusal refusal) {
    String reason = Untrusted.line(refusal.getReason());
    boolean isNew =
        by == null
            || switch (refusal.getCode()) {
              case NOT_READY, NOT_A_PEER, CONNECTED, OUTDATED, FENCED -> false;
              default -> isNewReason(by, refusal);
            };
    if (isNew) {
      warn(
          refusal.getCode(),
          "%s was refused by %s: %s".formatted(context.name(), session.remote(), reason));
    }
  }

  /**
   * Remembers a refusal's reason, and returns whether it is new. Processes of two systems refuse
   * each other in both directions, in different words. That is one problem, so all such refusals
   * count as the same reason.
   */
  private static boolean isNewReason(Peer peer, RefusalOrBuilder refusal) {
    return peer.link()
        .addReason(refusal.getOtherSystem() ? "" : Untrusted.line(refusal.getReason()));
  }

  private void warn(Refusal.Code code, String sentence) {
    boolean isMismatch = code == Refusal.Code.WRONG_IDENTITY;
    context.warn(
        new Warning(isMismatch ? Warning.Kind.WRONG_IDENTITY : Warning.Kind.REFUSED, sentence));
  }

  /**
   * Reports that a peer can't be reached. Either process may probe the other, so to avoid a second
   * warning, only the one that dials for the channels reports this.
   */
  void reportUnreachable(Peer peer, DialFailure failure) {
    if (peer.link().dials() && peer.link().addReason(failure.reason())) {
      String sentence =
          "%s cannot reach %s: %s".formatted(context.name(), peer.name(), failure.reason());
      context.afterCommit(() -> context.listener().unreachable(peer.name(), failure, sentence));
    }
  }
}

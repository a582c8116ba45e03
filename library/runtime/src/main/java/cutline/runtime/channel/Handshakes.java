package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;

import cutline.runtime.DialFailure;
import cutline.runtime.HaltCause;
import cutline.runtime.Untrusted;
import cutline.runtime.Warning;
import cutline.runtime.wire.CompleteSnapshot;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections may carry channels. It looks for processes that could pay the same
 * money twice: one that runs on an old copy of its store, and a second copy of a running process.
 *
 * <p>A hello names its sender's {@link Incarnation}, whose number rises with each start, and its
 * epoch, which rises with each restore. It also says which entries the sender has sent and
 * received.
 *
 * <pre>
 *    dialer                                         listener
 *                  ──────────── Hello ───────────▶
 *                                                   check the hello
 *                  ◀────── Hello or Refusal ──────
 * 1  check the hello, and commit
 *    the listener's incarnation
 *                  ── Acknowledgement or Refusal ▶
 * 2                                                 commit the dialer's incarnation
 * </pre>
 *
 * <p><b>Invariant:</b> entries flow only on a connection whose hellos both passed {@link
 * HelloVerdict}. So each process was the peer that the other expected, in the same system and
 * epoch. Neither had forgotten an entry that the other knew it to have sent or received. And
 * neither knew of a later incarnation of the other: a process that is refused for that reason
 * halts.
 *
 * <p><b>An old copy</b> looks fine from the inside, but a peer can be a witness. Nothing leaves a
 * process before its commit, so it can't forget an entry that it has sent or acknowledged, unless
 * its store is old. If the hellos show such a gap, the old copy stores the witness's name and
 * reason, as an <i>objection</i>. It is then <i>outdated</i>: it still compares hellos, but
 * completes no handshake. The objection stands until a hello from that witness passes the check, or
 * the process is restored.
 *
 * <p>Not every peer is a witness. So a starting process completes no handshake until it has tried
 * all peers that it dials, and has waited briefly for those that dial it. An old copy can still pay
 * twice if no witness answers in that time. So can one that was copied during a restore, because a
 * process that enters a new epoch no longer waits for witnesses.
 *
 * <p><b>A second copy</b> is refused by each peer that it dials and that is connected to the first.
 * While it is refused, it completes no new handshake with any other peer either. A peer that has
 * dialed the first doesn't dial again while that connection lasts, so it doesn't meet the copy.
 *
 * <p>A crash leaves this behind:
 *
 * <ul>
 *   <li><b>Either side, before commit 1:</b> no record of the other's new incarnation. The
 *       handshake ends with its connection, and the dialer tries again.
 *   <li><b>Either side, between commits 1 and 2:</b> a record at the dialer only. The next
 *       handshake gives the listener its record.
 *   <li><b>Either side, after commit 2:</b> both records. They don't keep the restarted process
 *       out, because its new number is higher than any that it has announced. But its peer may not
 *       have noticed the crash, and then takes it for a second copy. That lasts until shortly after
 *       the transport has reported the old connection's end.
 *   <li><b>An outdated process:</b> the objection, once it is committed. So a restart on the same
 *       store doesn't help, even if the witness is offline.
 * </ul>
 *
 * <p>{@code docs/internals/protocol.md#between-two-branches} has the rules on the wire.
 */
public final class Handshakes {

  /** What handshakes need from the restores, whose decisions spread with the hellos. */
  public interface Restores {

    /** Returns whether a restore has been decided, so that this process is leaving its epoch. */
    boolean isDecided();

    void learn(Hello hello);

    /** Returns the value of {@code Hello.complete}. */
    List<CompleteSnapshot> completeSnapshots();

    void connected(Peer peer, Hello hello);
  }

  /**
   * How long a newly started process waits for peers to connect before it trusts its stored state.
   */
  public static final long COMPARISON_TIMEOUT = 2 * Link.MAX_REDIAL_DELAY;

  private final NodeContext<?, ?> context;
  private final LocalProcess local;
  private final long nonce;
  private final PeerSet peers;
  private final Restores restores;
  private final BiConsumer<HaltCause, String> halt;

  /**
   * When this process stops waiting for peers to connect, and trusts its stored state; {@code
   * Long.MAX_VALUE} until the first step.
   */
  private long comparesUntil = Long.MAX_VALUE;

  private boolean trustsState;
  private boolean hasWarnedOfState;

  public Handshakes(
      NodeContext<?, ?> context,
      LocalProcess local,
      long nonce,
      PeerSet peers,
      Restores restores,
      BiConsumer<HaltCause, String> halt,
      boolean trustsState) {
    this.context = context;
    this.local = local;
    this.nonce = nonce;
    this.peers = peers;
    this.restores = restores;
    this.halt = halt;
    this.trustsState = trustsState;
  }

  public void trustState(boolean trust) {
    trustsState = trust;
  }

  public boolean trustsState() {
    return trustsState && peers.outdatedReason() == null;
  }

  public long nextAction(long now) {
    long next = !trustsState && comparesUntil > now ? comparesUntil : Long.MAX_VALUE;
    for (Peer peer : peers) {
      long until = peer.link().otherIncarnationUntil();
      next = until > now ? Math.min(next, until) : next;
    }
    return next;
  }

  /** Completes the waiting handshakes if this process's state is known to be up to date. */
  public void settle(long now) {
    if (!trustsState) {
      comparesUntil = Math.min(comparesUntil, now + COMPARISON_TIMEOUT);
      trustsState = wasCompared(now);
    }
    if (!trustsState()) {
      return;
    }
    for (Peer peer : peers) {
      if (peer.link().otherIncarnationUntil() > now) {
        return;
      }
    }
    for (Peer peer : peers) {
      Link.Offer offer = peer.link().offer();
      if (offer == null) {
        continue;
      }
      if (offer.session().dialled() != null) {
        establish(peer, offer);
        peer.acknowledgeBy(now);
      } else if (!peer.link().isAnswered()) {
        peer.link().answered(offer);
        greet(offer.session(), peer);
      }
    }
  }

  /**
   * Returns whether this process has compared its logs with those of all reachable peers. Peers
   * that connect to this process are given a limited time, because they may be offline.
   */
  private boolean wasCompared(long now) {
    for (Peer peer : peers) {
      if (!peer.link().isCompared() && (peer.link().dials() || comparesUntil > now)) {
        return false;
      }
    }
    return true;
  }

  private void stopAsOutdated(Peer by, String sentence) {
    if (!hasWarnedOfState || peers.outdatedReason() == null) {
      hasWarnedOfState = true;
      context.warn(
          wasStoreEmpty(by)
              ? lostState(by)
              : new Warning(
                  Warning.Kind.OUTDATED_STATE,
                  "%s was started from an old copy of its state and has closed all connections: %s. Put back the newest copy"
                      .formatted(context.name(), sentence)));
    }
    peers.setOutdatedReason(by, sentence);
    peers.forEach(peers::disconnect);
  }

  /** A store that has never known a peer still counts as empty at the next start. */
  private boolean wasStoreEmpty(Peer witness) {
    return witness.incarnation() == null
        && local.epoch() == 0
        && (!local.isResumed()
            || peers.list().stream().allMatch(peer -> peer.incarnation() == null));
  }

  private Warning lostState(Peer witness) {
    return new Warning(
        Warning.Kind.LOST_STATE,
        "%s was started with an empty store, but %s knows it from before. Start it with its earlier store"
            .formatted(context.name(), witness.name()));
  }

  /**
   * Completes the handshake on this connection and returns the peer; {@code null} if one side
   * hasn't said hello yet, or this process's state is outdated.
   */
  public @Nullable Peer agreed(Session session) {
    Peer peer = offering(session);
    Link.Offer offer = peer == null ? null : peer.link().offer();
    if (peer == null || offer == null || !peer.link().isAnswered()) {
      return null;
    }
    if (peers.outdatedReason() != null) {
      session.close(); // Another peer has shown this after the hello was answered.
      return null;
    }
    establish(peer, offer);
    return peer;
  }

  private void establish(Peer peer, Link.Offer offer) {
    check(peers.outdatedReason() == null, "an outdated process completes no handshake");
    if (!peer.isConnected()) {
      context.afterCommit(() -> context.listener().connected(peer.name()));
    }
    peer.link().establish(offer);
    peer.resumeWith(
        new Incarnation(offer.hello().getIncarnation(), offer.hello().getNonce()), offer.heard());
    restores.connected(peer, offer.hello());
  }

  private void greet(Session session, Peer peer) {
    Hello hello =
        Hello.newBuilder()
            .setSystem(context.config().system())
            .setFrom(context.name())
            .setTo(peer.name())
            .setIncarnation(local.incarnation())
            .setNonce(nonce)
            .setReceived(peer.received().upTo())
            .setReceivedAbove(peer.received().above())
            .setReceivedDigest(peer.receivedDigest())
            .setSent(peer.outbox().last())
            .setAcknowledged(peer.outbox().acknowledged())
            .setEpoch(local.epoch())
            .setEpochAttempt(local.epochAttempt())
            .addAllComplete(restores.completeSnapshots())
            .build();
    context.afterCommit(() -> session.greet(hello));
  }

  public void connected(Session session, String name, long now) {
    Peer peer = peers.get(name);
    peer.link().connected(session, now);
    greet(session, peer);
  }

  public void dialFailed(String name, DialFailure failure, long now) {
    Peer peer = peers.get(name);
    String reason = failure.reason();
    if (peer.link().dialFailed(reason, now)) {
      String sentence = "%s cannot reach %s: %s".formatted(context.name(), peer.name(), reason);
      context.afterCommit(() -> context.listener().unreachable(peer.name(), failure, sentence));
    }
  }

  public void greeted(Session session, Hello hello, long now) {
    String dialled = session.dialled();
    if (dialled != null && !awaitsGreeting(session)) {
      // The connection was made in an earlier epoch, or the peer has taken too long to say hello.
      session.close();
      return;
    }
    boolean isSameEpoch = hello.getEpoch() == local.epoch() && !restores.isDecided();
    switch (HelloVerdict.on(hello, dialled, isSameEpoch, context.config(), peers, now)) {
      case HelloVerdict.OtherEpoch(Peer peer) -> otherEpoch(session, peer, hello);
      case HelloVerdict.Refused(Refusal.Code code, Warning.Kind kind, String reason) -> {
        refuse(session, code, reason);
        // CONNECTED causes no warning, because the peer may just have restarted while its earlier
        // incarnation was still connected. If the peer is really a second copy, the copy itself
        // logs a warning.
        if (code != Refusal.Code.CONNECTED) {
          warnOfRefused(session, hello, kind, reason);
        }
      }
      case HelloVerdict.Outdated(Peer peer, String sentence) -> {
        stopAsOutdated(peer, sentence);
        refuse(session, Refusal.Code.LOG_MISMATCH, sentence);
      }
      case HelloVerdict.Welcome(Peer peer, SequenceSet heard) -> {
        peer.link().offer(new Link.Offer(session, hello, heard));
        peers.setOutdatedReason(peer, null);
        settle(now);
      }
    }
  }

  private void refuse(Session session, Refusal.Code code, String reason) {
    Refusal refusal = Refusal.newBuilder().setCode(code).setReason(reason).build();
    context.afterCommit(() -> session.refuse(refusal));
  }

  /** Logs a warning only if the reason is new, because the peer keeps trying to connect. */
  private void warnOfRefused(Session session, Hello hello, Warning.Kind kind, String reason) {
    int from = context.topology().index(hello.getFrom());
    if (from < 0 || from == context.self() || peers.get(from).link().isNews(reason)) {
      context.warn(
          new Warning(
              kind,
              "%s refused a connection from %s (%s): %s"
                  .formatted(
                      context.name(), Untrusted.line(hello.getFrom()), session.remote(), reason)));
    }
  }

  /**
   * Handles a hello from a different epoch. One of the two processes has missed a restore, and
   * learns of it from the other process's hello.
   */
  private void otherEpoch(Session session, Peer peer, Hello hello) {
    restores.learn(hello);
    if (hello.getEpoch() > local.epoch() && !restores.isDecided()) {
      stopAsOutdated(
          peer,
          "%s is in epoch %d, but %s is in epoch %d"
              .formatted(peer.name(), hello.getEpoch(), context.name(), local.epoch()));
    }
    if (session.dialled() == null && hello.getEpoch() < local.epoch()) {
      greet(session, peer);
    }
    context.afterCommit(session::close);
  }

  /** Handles the end of a connection, whether or not its handshake was complete. */
  public void closed(Session session, long now) {
    for (Peer peer : peers) {
      if (peer.link().closed(session, peer.name().equals(session.dialled()), now)) {
        context.afterCommit(() -> context.listener().disconnected(peer.name()));
      }
    }
  }

  /** Returns the peer whose hello on this connection awaits completion; {@code null} if none. */
  private @Nullable Peer offering(Session session) {
    for (Peer peer : peers) {
      Link.Offer offer = peer.link().offer();
      if (offer != null && offer.session() == session) {
        return peer;
      }
    }
    return null;
  }

  private boolean awaitsGreeting(Session session) {
    String dialled = session.dialled();
    return dialled != null && peers.get(dialled).link().awaitsGreeting(session);
  }

  private @Nullable Peer talkingOn(Session session) {
    String dialled = session.dialled();
    if (dialled != null && awaitsGreeting(session)) {
      return peers.get(dialled);
    }
    Peer peer = peers.connectedBy(session);
    return peer == null ? offering(session) : peer;
  }

  public void refused(Session session, Refusal refusal, long now) {
    Peer peer = talkingOn(session);
    String reason = Untrusted.line(refusal.getReason());
    session.close();
    boolean isNews = peer == null;
    if (peer != null) {
      switch (refusal.getCode()) {
        case FENCED -> {
          if (wasStoreEmpty(peer)) {
            context.listener().warning(lostState(peer)); // No commit follows.
          }
          halt.accept(HaltCause.FENCED, "%s says: %s".formatted(session.remote(), reason));
        }
        case OUTDATED -> stopAsOutdated(peer, reason);
        case CONNECTED -> peer.link().reportsOtherIncarnation(now);
        default -> {}
      }
      boolean maySettle =
          refusal.getCode() == Refusal.Code.NOT_READY
              || (refusal.getCode() == Refusal.Code.CONNECTED
                  && !peer.link().otherIncarnationIsStable(now));
      isNews =
          !maySettle && refusal.getCode() != Refusal.Code.OUTDATED && peer.link().isNews(reason);
    }
    if (isNews) {
      context.warn(
          new Warning(
              HelloVerdict.Refused.kindOf(refusal.getCode()),
              "%s was refused by %s: %s".formatted(context.name(), session.remote(), reason)));
    }
  }
}

package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.process.Incarnation;
import cutline.runtime.process.IncarnationHistory;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections may carry channels.
 *
 * <p>A hello names its sender's {@link Incarnation}, whose number rises with each start, and its
 * epoch, which rises with each restore. It also says which entries the sender has sent and
 * received, and which incarnation of the receiver it remembers.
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
 * Hellos#judge}. So each process was the peer that the other expected, in the same system and
 * epoch, and neither had forgotten an entry or an {@linkplain IncarnationHistory incarnation} that
 * the other knew of.
 *
 * <p>A peer that has completed a handshake refuses every other store under that name. If an old
 * copy got that far with one peer, it would lock the newest store out. So a process neither dials
 * nor answers until its {@link StartupCheck} allows it.
 *
 * <p>A crash leaves this behind:
 *
 * <ul>
 *   <li><b>Either side, before commit 1:</b> no record of the other's new incarnation. The
 *       handshake ends with its connection, and the dialer tries again.
 *   <li><b>Either side, between commits 1 and 2:</b> a record at the dialer only. The next
 *       handshake gives the listener its record.
 *   <li><b>Either side, after commit 2:</b> both records. They don't keep the restarted process
 *       out, because its store contains that incarnation. But its peer may not have noticed the
 *       crash, and then takes it for a duplicate process, until the transport reports the old
 *       connection's end.
 * </ul>
 *
 * <p>{@code docs/internals/protocol.md#between-two-branches} has the rules on the wire.
 */
public final class Handshakes {

  private final NodeContext<?, ?> context;
  private final LocalProcess local;
  private final PeerSet peers;
  private final Links links;
  private final StartupCheck startup;
  private final Hellos.Restores restores;
  private final IncarnationHistory history;
  private final Hellos hellos;

  public Handshakes(
      NodeContext<?, ?> context,
      LocalProcess local,
      PeerSet peers,
      Links links,
      StartupCheck startup,
      Hellos.Restores restores)
      throws Store.StoreException {
    this.context = context;
    this.local = local;
    this.peers = peers;
    this.links = links;
    this.startup = startup;
    this.restores = restores;
    history = new IncarnationHistory(context, local);
    hellos = new Hellos(context, local, peers, history, restores);
  }

  /** Returns when there is a connection to make, or a hello to give up on. */
  public long dueAt() {
    long next = NEVER;
    for (Peer peer : peers) {
      next = Math.min(next, Math.min(peer.link().helloDeadline(), dialAt(peer)));
    }
    return next;
  }

  private long dialAt(Peer peer) {
    return context.status().mayConnect() && !mustWait(peer) ? peer.link().dialAt() : NEVER;
  }

  /**
   * We don't connect to a joining node during a restore. It takes no part in that restore, so we
   * would reset our sequence numbers while it kept its own.
   */
  private boolean mustWait(Peer peer) {
    return peer.isJoining() && context.status().restoring() != null;
  }

  /** Gives up on overdue handshakes, and dials the peers for which that is due. */
  public void runDue(long now) {
    for (Peer peer : peers) {
      peer.link().giveUpIfOverdue(now);
      if (dialAt(peer) <= now) {
        Duration timeout = peer.link().dialing(now);
        links.dial(peer.name(), /* isProbe= */ false, /* isPatient= */ false, timeout);
      }
    }
  }

  /** Handles the start or the end of a connection. */
  public void handle(Mail.ConnectionEvent event, long now) {
    switch (event) {
      case Mail.ConnectionEvent probe when probe.isProbe() -> startup.handle(probe, hellos, now);
      case Mail.Connected(Session session, String name) -> {
        links.to(name).connected(session, now);
        hellos.send(session, hellos.to(name));
      }
      case Mail.DialFailed failed -> {
        links.to(failed.peer()).dialFailed(now);
        hellos.reportUnreachable(peers.get(failed.peer()), failed.failure());
      }
      case Mail.Greeted(Session session, Hello hello) -> greeted(session, hello, now);
      case Mail.Refused(Session session, Refusal refusal) -> refused(session, refusal, now);
      case Mail.Closed(Session session) -> closed(session, now);
    }
    advance(now);
  }

  /** Reviews the start-up check, and continues the handshakes that were waiting for it. */
  public void advance(long now) {
    startup.review(peers);
    for (Peer peer : peers) {
      Link.Offer offer = peer.link().offer();
      if (offer == null || peer.link().isAnswered() || !context.status().mayConnect()) {
        continue;
      }
      history.meet(peer.name());
      if (offer.session().dialed() != null) {
        establish(peer, offer);
        peer.acknowledgeBy(now);
      } else {
        peer.link().answered(offer);
        hellos.send(offer.session(), hellos.to(peer.name()));
      }
    }
  }

  /**
   * Completes the handshake on this connection and returns the peer; {@code null} if one side
   * hasn't said hello yet, or this process's store is stale.
   */
  public @Nullable Peer agreed(Session session) {
    Peer peer = offering(session);
    Link.Offer offer = peer == null ? null : peer.link().offer();
    if (peer == null || offer == null || !peer.link().isAnswered()) {
      return null;
    }
    if (peers.staleReport() != null) {
      session.close(); // Another peer has reported our store as stale since we answered.
      return null;
    }
    establish(peer, offer);
    return peer;
  }

  /** Makes a connection carry the peer's channels, now that both hellos have been accepted. */
  private void establish(Peer peer, Link.Offer offer) {
    check(peers.staleReport() == null, "a stale process completes no handshake");
    if (!peer.isConnected()) {
      context.afterCommit(() -> context.listener().connected(peer.name()));
    }
    peer.link().establish(offer);
    local.connected();
    peers.heardOfProcesses(peer, offer.hello());
    peer.resumeWith(
        new Incarnation(offer.hello().getIncarnation(), offer.hello().getNonce()),
        offer.receivedByPeer());
    restores.connected(peer, offer.hello());
    startup.connected(peer);
    startup.review(peers);
  }

  /** Handles a peer's hello. A valid one becomes an offer, which {@link #advance} takes up. */
  private void greeted(Session session, Hello hello, long now) {
    hellos.acceptInvitation(hello);
    if (session.dialed() != null && !awaitsHello(session)) {
      // The connection was made in an earlier epoch, or the peer has taken too long to say hello.
      session.close();
      return;
    }
    Peer peer = startup.admit(session, hello, hellos, now);
    if (peer == null) {
      return;
    }
    if (peer.isOtherThan(hello) && peer.link().isOccupied(hello, now)) {
      // Another process has this name. We don't warn, because the peer may just have restarted
      // before we noticed. If it really is a duplicate, it logs a warning itself.
      hellos.refuse(
          session,
          Hellos.refusal(
              peer.isConnected() ? Refusal.Code.CONNECTED : Refusal.Code.NOT_READY,
              "another process named %s is connected to %s"
                  .formatted(peer.name(), context.name())));
      return;
    }
    switch (hellos.judge(peer, hello)) {
      case HelloVerdict.OtherEpoch() -> {
        if (session.dialed() == null && !restores.isDecided()) {
          hellos.send(session, hellos.to(peer.name())); // The peer has missed a restore.
        }
        context.afterCommit(session::close);
      }
      case HelloVerdict.Refused(Refusal.Code code, String reason) ->
          hellos.refuseAndWarn(session, hello, Hellos.refusal(code, reason));
      case HelloVerdict.Stale(Peer.StaleReport report) -> {
        startup.stale(peer, report, peers, now);
        hellos.refuse(session, Hellos.refusal(Refusal.Code.LOG_MISMATCH, report.reason()));
      }
      case HelloVerdict.Welcome _ when mustWait(peer) ->
          hellos.refuse(
              session, Hellos.refusal(Refusal.Code.NOT_READY, "a restore is in progress"));
      case HelloVerdict.Welcome(SequenceSet receivedByPeer) -> {
        peer.link().offer(new Link.Offer(session, hello, receivedByPeer));
        startup.verified(peer, hello, now);
      }
    }
  }

  private void refused(Session session, Refusal refusal, long now) {
    Peer peer = talkingOn(session);
    session.close();
    if (peer != null) {
      startup.refused(peer, refusal, peers, now);
    }
    hellos.reportRefusal(session, peer, refusal);
  }

  /** Handles the end of a connection, whether or not its handshake was complete. */
  private void closed(Session session, long now) {
    for (Peer peer : peers) {
      if (peer.link().closed(session, peer.name().equals(session.dialed()), now)) {
        startup.disconnected(peer, now);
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

  private boolean awaitsHello(Session session) {
    String dialed = session.dialed();
    return dialed != null && peers.get(dialed).link().awaitsHello(session);
  }

  /** Returns the peer on this connection, at any stage of the handshake; {@code null} if none. */
  private @Nullable Peer talkingOn(Session session) {
    String dialed = session.dialed();
    if (dialed != null && awaitsHello(session)) {
      return peers.get(dialed);
    }
    Peer peer = peers.connectedBy(session);
    return peer == null ? offering(session) : peer;
  }
}

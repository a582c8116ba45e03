package cutline.runtime.channel;

import cutline.runtime.channel.Standing.Answer;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Timed;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Asks the peers what they know about this process's store, and answers their questions.
 *
 * <p>A <i>question</i> is a hello on a connection of its own. The peer answers at once with its
 * hello, and the connection ends. Any process may ask any other, whichever of them dials for the
 * channels. The peer records nothing about the asker, so a process with the wrong store harms
 * nobody by asking, and two processes that are both still asking can vouch for each other.
 *
 * <p>A running process keeps asking the peers that should dial it but don't, because they may be
 * connected to another process with its name.
 */
public final class Questions implements Opening, Timed {

  private final PeerSet peers;
  private final Hellos hellos;
  private final Trust trust;
  private final Hellos.Restores restores;
  private final Transport transport;
  private final Mailbox mailbox;

  public Questions(
      PeerSet peers,
      Hellos hellos,
      Trust trust,
      Hellos.Restores restores,
      Transport transport,
      Mailbox mailbox) {
    this.transport = transport;
    this.mailbox = mailbox;
    this.peers = peers;
    this.hellos = hellos;
    this.trust = trust;
    this.restores = restores;
  }

  /** Returns when there is a question to ask, or one to give up on. */
  @Override
  public long dueAt(long now) {
    long next = NEVER;
    for (Witness witness : trust.witnesses()) {
      next = Math.min(next, Math.min(witness.link().helloDeadline(), askAt(witness)));
    }
    return next;
  }

  private long askAt(Witness witness) {
    boolean mayConnect = trust.standing().mayConnect();
    if (trust.isRival(witness)) {
      return mayConnect ? NEVER : witness.link().dialAt();
    }
    Link link = peers.get(witness.name()).link();
    if (link.hasHello()) {
      return NEVER;
    } else if (witness.hasStray() || (!mayConnect && !hasVouched(witness))) {
      return witness.link().dialAt();
    }
    return mayConnect && link.dials() ? NEVER : witness.refreshAt();
  }

  private boolean hasVouched(Witness witness) {
    return witness.answer() == Answer.VOUCHED && peers.get(witness.name()).outdatedReason() == null;
  }

  /** Gives up on overdue questions, and asks those that are due. */
  @Override
  public void runDue(long now) {
    for (Witness witness : trust.witnesses()) {
      witness.link().giveUpIfOverdue(now);
      if (askAt(witness) <= now) {
        witness.dialing(() -> transport.addresses(witness.name()));
        transport.dial(
            witness.name(),
            Session.dialer(mailbox, witness.name(), true, witness.isCountingMisses()));
      }
    }
  }

  @Override
  public void connected(Session session, String peer, long now) {
    trust.witness(peer).asked(session, now);
    hellos.send(session, hellos.to(peer).setQuestion(true));
  }

  @Override
  public void dialFailed(String name, DialFailure failure, long now) {
    Witness witness = trust.witness(name);
    witness.link().dialFailed(now);
    if (trust.isRival(witness)) {
      witness.unreachable(now);
    } else if (!peers.get(name).link().hasHello()) {
      witness.unreachable(now);
      hellos.reportUnreachable(peers.get(name), failure);
    }
  }

  /**
   * Ends the question on this connection, and returns its peer; {@code null} if the question has
   * already ended, or a handshake has overtaken it. About a rival, it only matters whether it is
   * there, which this method notes.
   */
  private @Nullable Peer end(Session session, Answer ifRival, long now) {
    String name = session.dialed();
    if (name == null || !trust.witness(name).endQuestion(session)) {
      return null;
    } else if (trust.isRival(trust.witness(name))) {
      trust.witness(name).heard(ifRival, "", now);
      return null;
    }
    return peers.get(name).link().hasHello() ? null : peers.get(name);
  }

  @Override
  public void greeted(Session session, Hello hello, long now) {
    hellos.acceptInvitation(hello);
    if (session.dialed() == null) {
      answer(session, hello, now);
      return;
    }
    Peer peer = end(session, Answer.REFUSED, now);
    if (peer == null) {
      return;
    }
    Witness witness = trust.witness(peer.name());
    if (hellos.admit(session, hello, now) == null) {
      trust.turnedAway(peer, "another process has its address", now);
      return;
    }
    switch (hellos.judge(peer, hello)) {
      case HelloVerdict.Outdated(String reason) -> trust.objected(peer, reason, now);
      case HelloVerdict unused when hello.getOccupied() -> witness.heard(Answer.OCCUPIED, "", now);
      case HelloVerdict.OtherEpoch() ->
          witness.heard(
              Answer.ABSENT, hello.getBlank() ? "hasn't joined yet" : "in another epoch", now);
      case HelloVerdict.Refused unused -> witness.heard(Answer.ABSENT, "outdated itself", now);
      case HelloVerdict.Welcome unused -> trust.vouched(peer, hello, now);
    }
  }

  /** The question's own hello isn't judged, because entries may have overtaken it. */
  private void answer(Session session, Hello question, long now) {
    if (question.getFrom().equals(question.getTo()) && peers.outdatedReason() != null) {
      session.close(); // An outdated process is no rival, and mustn't hold up the right one.
      return;
    }
    Peer peer = hellos.admit(session, question, now);
    if (peer != null) {
      restores.learn(question);
      boolean isOccupied = peer.isConnected() && peer.isOtherThan(question);
      hellos.sendLast(session, hellos.to(peer.name()).setOccupied(isOccupied));
      peer.link().redialIfUnreachable();
      trust.witness(peer.name()).link().redialIfUnreachable();
    }
  }

  @Override
  public void refused(Session session, Refusal refusal, long now) {
    Peer peer = end(session, Answer.REFUSED, now);
    if (peer != null) {
      trust.refused(peer, refusal, now);
      if (peer.link().dials()) { // Otherwise, the peer may just not expect a question.
        hellos.reportRefusal(session, peer, refusal);
      }
    }
  }

  @Override
  public void closed(Session session, long now) {
    Peer peer = end(session, Answer.ABSENT, now);
    if (peer != null) {
      trust.witness(peer.name()).heard(Answer.ABSENT, "doesn't answer", now);
    }
    String name = session.dialed();
    if (name != null) {
      trust.witness(name).link().closed(session, true, now);
    }
  }
}

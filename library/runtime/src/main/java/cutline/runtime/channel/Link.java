package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.wire.Hello;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The connection to one peer, and the handshake that leads to it. Of two processes, the one whose
 * name sorts first dials, and the other accepts:
 *
 * <pre>
 * dials:    Idle → Dialing → AwaitingHello → Offered → AwaitingClose → Idle
 * accepts:  Idle → Offered → Answered → Idle
 * </pre>
 *
 * <p>A handshake that succeeds makes its connection the {@link #session}. The accepting side keeps
 * its old session until then, so a failed handshake can't disconnect a peer.
 */
public final class Link {

  /**
   * After a connection ends, we refuse other processes with the peer's name for this long. The peer
   * may still be running, and a duplicate could otherwise take its place before it reconnects. So
   * meanwhile, the side that dials pauses for at most half as long, even in a large system. A
   * standby that has claimed the peer's database needn't wait, because it has fenced the peer.
   */
  private static final long RESERVATION_TIME = 2 * Backoff.SHORT_PAUSE;

  private static final int MAX_REPORTED = 4;

  /**
   * A connection on which the peer has said hello, but whose handshake isn't complete yet. {@code
   * receivedByPeer} contains the numbers of the entries that the peer has received from this
   * process.
   */
  record Offer(Session session, Hello hello, SequenceSet receivedByPeer) {}

  private sealed interface State {}

  /** No handshake is running. If this process dials, it does so at {@code redialAt}. */
  private record Idle(long redialAt) implements State {}

  /** The transport is trying to reach the peer. */
  private record Dialing() implements State {}

  /** This process has reached the peer and said hello. */
  private record AwaitingHello(Session session, long deadline) implements State {}

  /** The peer's hello is valid. The handshake continues once the start-up check allows it. */
  private record Offered(Offer offer) implements State {}

  /** This process has answered the peer's hello. The peer's next frame completes the handshake. */
  private record Answered(Offer offer) implements State {}

  /**
   * The handshake has succeeded or was abandoned. This process dials again after the connection has
   * ended.
   */
  private record AwaitingClose() implements State {}

  private final boolean dials;
  private final Backoff backoff;
  private State state = new Idle(0);

  /** The connection that carries the channels; {@code null} if the peer is disconnected. */
  private @Nullable Session session;

  /** When the {@link #RESERVATION_TIME} after the last connection ends. */
  private long reservedUntil = AT_ONCE;

  /** Until when no pause exceeds {@link Backoff#SHORT_PAUSE}. */
  private long hurriesUntil = AT_ONCE;

  /** When the current dial began; {@code NEVER} if its duration says nothing about the next. */
  private long dialedAt = NEVER;

  /** The last few reasons for being disconnected that the log has shown; see {@link #addReason}. */
  private final SequencedSet<String> reported = new LinkedHashSet<>();

  /** Whether the last attempt to dial has reached nobody. */
  private boolean isUnreachable;

  /**
   * If {@code dials} is true, this process connects to the peer; otherwise, the peer connects to
   * this process. {@code peers} is how many peers this process has.
   */
  Link(boolean dials, int peers) {
    this.dials = dials;
    this.backoff = new Backoff(peers);
  }

  boolean dials() {
    return dials;
  }

  long dialAt() {
    return dials && state instanceof Idle idle ? idle.redialAt() : NEVER;
  }

  Backoff backoff() {
    return backoff;
  }

  /** Begins a dial, and returns how long it may wait for the peer's greeting. */
  Duration dialing(long now) {
    check(dials && state instanceof Idle, "a process dials one connection to a peer at a time");
    state = new Dialing();
    dialedAt = now;
    isUnreachable = false;
    return Duration.ofNanos(backoff.timeout());
  }

  void dialFailed(long now) {
    if (now - dialedAt >= backoff.timeout()) {
      backoff.timedOut();
    }
    dialEnded(now);
    isUnreachable = true;
  }

  /**
   * Dials at once if the last attempt has reached nobody, because the peer has just shown up. After
   * other failures, we keep the pause, or two processes that refuse each other would never rest.
   */
  void redialIfUnreachable() {
    if (isUnreachable && state instanceof Idle) {
      state = new Idle(0);
    }
  }

  /**
   * Ends the pause, because a new process runs under the peer's name. If the peer {@code
   * hasStandby} nodes, the process whose hello we await may be the one that has been replaced, so
   * it gets no extra time.
   */
  void peerHasStarted(boolean hasStandby) {
    if (state instanceof Idle) {
      state = new Idle(0);
    } else if (hasStandby && state instanceof AwaitingHello(Session made, long deadline)) {
      state = new AwaitingHello(made, deadline - backoff.timeout() + Backoff.MIN_TIMEOUT);
    }
    backoff.resetPause();
    dialedAt = NEVER;
  }

  /** Keeps the next pauses short, because the peer counts on hearing from us soon. */
  void hurry(long now) {
    hurriesUntil = now + RESERVATION_TIME;
  }

  /**
   * Remembers a reason why there is no connection, and returns whether it is new, so that a lasting
   * problem is reported only once. Reasons can alternate, because both processes may be dialing.
   */
  boolean addReason(String reason) {
    boolean isNew = reported.add(reason);
    if (reported.size() > MAX_REPORTED) {
      reported.removeFirst();
    }
    return isNew;
  }

  private void dialEnded(long now) {
    long pause = backoff.nextPause(dialedAt == NEVER ? 0 : now - dialedAt);
    state = new Idle(now + (now < hurriesUntil ? Math.min(pause, Backoff.SHORT_PAUSE) : pause));
  }

  void connected(Session made, long now) {
    state = new AwaitingHello(made, now + backoff.timeout());
  }

  boolean awaitsHello(Session made) {
    return state instanceof AwaitingHello awaiting && awaiting.session() == made;
  }

  long helloDeadline() {
    return state instanceof AwaitingHello awaiting ? awaiting.deadline() : NEVER;
  }

  void giveUpIfOverdue(long now) {
    if (state instanceof AwaitingHello awaiting && awaiting.deadline() <= now) {
      state = new AwaitingClose();
      awaiting.session().close();
      backoff.timedOut();
    }
  }

  /** Accepts a valid hello. It replaces an earlier one whose handshake isn't complete. */
  void offer(Offer made) {
    check(!dials || awaitsHello(made.session()), "the process that dials says hello first");
    Offer earlier = offer();
    if (earlier != null) {
      earlier.session().close();
    }
    state = new Offered(made);
  }

  @Nullable Offer offer() {
    if (state instanceof Offered offered) {
      return offered.offer();
    }
    return state instanceof Answered answered ? answered.offer() : null;
  }

  boolean isAnswered() {
    return state instanceof Answered;
  }

  void answered(Offer offer) {
    check(!dials && state instanceof Offered, "the process that accepts answers each hello once");
    state = new Answered(offer);
  }

  /** Returns whether the peer has sent a valid hello on a connection that is still open. */
  boolean hasHello() {
    return session != null || offer() != null;
  }

  @Nullable Session session() {
    return session;
  }

  boolean isConnected() {
    return session != null;
  }

  /**
   * Returns whether the peer's last incarnation is connected or may reconnect, so another must
   * wait.
   */
  boolean isOccupied(Hello hello, long now) {
    return session != null || (!hello.getClaimed() && now < reservedUntil);
  }

  /** Completes the handshake: the offered connection replaces the current {@link #session}. */
  void establish(Offer agreed) {
    check(dials ? state instanceof Offered : isAnswered(), "a session starts after both hellos");
    disconnect();
    session = agreed.session();
    state = dials ? new AwaitingClose() : new Idle(0);
    reported.clear();
    dialedAt = NEVER;
    backoff.connected();
  }

  /** Handles the end of a connection. Returns whether it was the current {@link #session}. */
  boolean closed(Session ended, boolean wasDialed, long now) {
    boolean wasCurrent = session == ended;
    if (wasCurrent) {
      session = null;
      reservedUntil = now + RESERVATION_TIME;
      hurry(now);
    }
    Offer offer = offer();
    if (wasDialed) {
      dialEnded(now);
    } else if (offer != null && offer.session() == ended) {
      state = new Idle(0);
    }
    return wasCurrent;
  }

  /** Closes the current {@link #session}, and returns whether there was one. */
  boolean disconnect() {
    Session old = session;
    session = null;
    if (old != null) {
      old.close();
    }
    return old != null;
  }

  /**
   * Closes the connection of an unfinished handshake, because our system or epoch has changed since
   * it began.
   */
  void abandonHandshake() {
    Offer offer = offer();
    Session unfinished =
        state instanceof AwaitingHello awaiting
            ? awaiting.session()
            : offer == null ? null : offer.session();
    if (unfinished != null) {
      unfinished.close();
      state = dials ? new AwaitingClose() : new Idle(0);
    }
  }

  /**
   * Starts afresh after a restore. A process dials one connection at a time, so if a dial is under
   * way, the next one waits until that has ended.
   */
  void reset() {
    abandonHandshake();
    if (state instanceof Idle) {
      state = new Idle(0);
    }
    reservedUntil = AT_ONCE;
    backoff.resetPause();
    reported.clear();
    isUnreachable = false;
  }
}

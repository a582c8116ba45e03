package cutline.runtime.channel;

import cutline.runtime.wire.Hello;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

public final class Link {

  public static final long MIN_REDIAL_DELAY = Duration.ofMillis(20).toNanos();
  public static final long MAX_REDIAL_DELAY = Duration.ofMillis(250).toNanos();

  public static final long HELLO_TIMEOUT = Duration.ofSeconds(5).toNanos();

  /** How long a peer may take to notice that an earlier incarnation of this process has stopped. */
  private static final long NOTICE_TIMEOUT = Duration.ofSeconds(15).toNanos();

  /**
   * After a connection ends, other copies of the peer are refused for this long, so that the peer
   * itself can reconnect.
   */
  private static final long RESERVATION_TIME = 2 * MAX_REDIAL_DELAY;

  /**
   * A connection on which the peer has said hello, but whose handshake isn't complete yet. {@code
   * heard} contains the numbers of the entries that the peer has received from this process.
   */
  public record Offer(Session session, Hello hello, Cursor heard) {}

  private final boolean dials;
  private boolean dialling;
  private int failures;
  private long redialAt;
  private String lastFailure = "";

  /** A connection made by this process, on which the peer hasn't said hello yet. */
  private @Nullable Session ungreeted;

  private long greetingDeadline;

  private @Nullable Offer offer;
  private boolean answered;

  private @Nullable Session session;
  private long sessionEnded = Long.MIN_VALUE;

  /**
   * False until this process has compared its log with the peer's, or has failed to reach the peer.
   */
  private boolean compared;

  /** When the peer first reported another copy of this process; {@code Long.MAX_VALUE} if never. */
  private long otherIncarnationSince = Long.MAX_VALUE;

  private long otherIncarnationReportedAt;

  /**
   * If {@code dials} is true, this process connects to the peer; otherwise, the peer connects to
   * this process.
   */
  public Link(boolean dials) {
    this.dials = dials;
  }

  public boolean dials() {
    return dials;
  }

  public long dialAt() {
    return dials && !dialling && session == null ? redialAt : Long.MAX_VALUE;
  }

  public void dialling() {
    dialling = true;
  }

  public boolean dialFailed(String reason, long now) {
    dialEnded(now);
    otherIncarnationSince = Long.MAX_VALUE;
    return isNews(reason);
  }

  /**
   * Returns whether {@code reason} differs from the last reason why there was no connection, so
   * that a lasting problem is reported only once.
   */
  public boolean isNews(String reason) {
    boolean isNew = !reason.equals(lastFailure);
    lastFailure = reason;
    return isNew;
  }

  private void dialEnded(long now) {
    compared = true;
    dialling = false;
    ungreeted = null;
    redialAt = now + Math.min(MAX_REDIAL_DELAY, MIN_REDIAL_DELAY << Math.min(failures++, 10));
  }

  /** Resets the delay before the next attempt to connect, because this connection has worked. */
  void achieved() {
    failures = 0;
  }

  public void connected(Session made, long now) {
    ungreeted = made;
    greetingDeadline = now + HELLO_TIMEOUT;
  }

  public boolean awaitsGreeting(Session made) {
    return made == ungreeted;
  }

  long greetingDeadline() {
    return ungreeted == null ? Long.MAX_VALUE : greetingDeadline;
  }

  public void requireGreeting(long now) {
    Session made = ungreeted;
    if (made != null && greetingDeadline <= now) {
      ungreeted = null;
      made.close();
    }
  }

  public void offer(Offer made) {
    if (offer != null && offer.session() != made.session()) {
      offer.session().close();
    }
    offer = made;
    answered = false;
    compared = true;
    otherIncarnationSince = Long.MAX_VALUE;
    ungreeted = null;
  }

  public @Nullable Offer offer() {
    return offer;
  }

  public boolean isAnswered() {
    return answered;
  }

  public void answered() {
    answered = true;
  }

  public boolean isCompared() {
    return compared;
  }

  public void reportsOtherIncarnation(long now) {
    otherIncarnationSince = Math.min(otherIncarnationSince, now);
    otherIncarnationReportedAt = now;
  }

  /**
   * Returns the time until which the peer is assumed to be connected to another incarnation of this
   * process; {@code Long.MIN_VALUE} if the peer has reported none.
   */
  public long otherIncarnationUntil() {
    return otherIncarnationSince == Long.MAX_VALUE
        ? Long.MIN_VALUE
        : dials ? Long.MAX_VALUE : otherIncarnationReportedAt + NOTICE_TIMEOUT;
  }

  /**
   * Returns whether the peer has reported another incarnation of this process for so long that the
   * other incarnation must still be running.
   */
  public boolean otherIncarnationIsStable(long now) {
    return now - NOTICE_TIMEOUT >= otherIncarnationSince;
  }

  public @Nullable Session session() {
    return session;
  }

  public boolean isConnected() {
    return session != null;
  }

  public boolean isOccupied(long now) {
    return session != null || now - RESERVATION_TIME < sessionEnded;
  }

  public void establish(Offer agreed) {
    Session old = session;
    if (old != null && old != agreed.session()) {
      old.close();
    }
    session = agreed.session();
    offer = null;
    lastFailure = "";
  }

  /** Handles the end of a connection. Returns whether it was the current {@link #session}. */
  public boolean closed(Session ended, boolean wasDialled, long now) {
    if (offer != null && offer.session() == ended) {
      offer = null;
    }
    if (wasDialled) {
      dialEnded(now);
    }
    if (session != ended) {
      return false;
    }
    session = null;
    sessionEnded = now;
    return true;
  }

  public boolean disconnect() {
    Session old = session;
    session = null;
    if (old != null) {
      old.close();
    }
    return old != null;
  }

  /** Closes the connections whose handshakes aren't complete, because a new epoch is starting. */
  public void leave() {
    if (ungreeted != null) {
      ungreeted.close();
    }
    if (offer != null) {
      offer.session().close();
    }
  }

  public void follow(Link earlier) {
    dialling = earlier.dialling;
  }
}

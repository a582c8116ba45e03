package cutline.services;

import cutline.services.Sent.Position;
import java.time.Duration;

/**
 * What the {@link Relay} knows about a channel. Decides which of the channel's messages to send,
 * and when to send them again. Times come from {@link System#nanoTime}.
 */
final class OutgoingChannel {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(20);

  /** Delays the resending of large messages, whose copies would otherwise fill a slow network. */
  private static final long DELAY_NANOS_PER_BYTE = 50_000;

  /** If an earlier message was lost, the receiver has to drop up to this many. */
  private static final int MAX_SENT_AHEAD = 10_000;

  private Received.Position last;

  /** The number of the last confirmed message. All rows up to this number have been deleted. */
  private long deleted;

  private long sent;

  /** How far messages have been sent, if {@link #sent} has gone back to resend some. */
  private long sentBefore;

  /** Whether a confirmation is overdue, although nothing shows that a message was lost. */
  private volatile boolean isProbing;

  private long retryDelay = RETRY_DELAY.toNanos();
  private long waitingSince;
  private long maxBytes;

  OutgoingChannel(Position stored, long now) {
    last = new Received.Position(stored.number(), stored.checksum());
    deleted = stored.deleted();
    sent = stored.deleted();
    waitingSince = now;
  }

  /** Leaves out {@link #deleted}, because only confirmations may change that in the database. */
  Position position() {
    return new Position(last.number(), last.checksum(), 0);
  }

  long deleted() {
    return deleted;
  }

  long waitingSince() {
    return waitingSince;
  }

  /** Assigns the next number to a message, and returns that number. */
  long append(long fingerprint) {
    last = last.next(fingerprint);
    return last.number();
  }

  /**
   * A new message may be sent even if a confirmation is overdue. The confirmation may only be
   * waiting in this service's topic, behind a backlog or a slow handler.
   */
  boolean maySend(long number) {
    return number == sent + 1
        || (isProbing && number == sentBefore + 1 && number - deleted <= MAX_SENT_AHEAD);
  }

  /** Call this only if {@link #maySend} allows the number. */
  void markSent(long number, long bytes, long now) {
    if (number == sent + 1) {
      if (sent == deleted) {
        waitingSince = now;
        maxBytes = 0;
      }
      sent++;
    } else {
      sentBefore++;
    }
    maxBytes = Math.max(maxBytes, bytes);
  }

  /** Records that Kafka has not accepted a message. Any thread may call this. */
  void markFailed() {
    isProbing = false;
  }

  void markConfirmed(long upTo, long now) {
    if (upTo > deleted) {
      isProbing = false;
      deleted = upTo;
      if (upTo > sent) { // More was confirmed than was resent, so the receiver is only slow.
        sent = Math.max(upTo, sentBefore);
      }
      retryDelay = RETRY_DELAY.toNanos();
      waitingSince = now;
    }
  }

  boolean isConfirmed() {
    return deleted == last.number();
  }

  /** If a confirmation is overdue, goes back to the oldest unconfirmed message. */
  void probeIfLate(long now) {
    if (sent > deleted && now - waitingSince >= retryDelay + maxBytes * DELAY_NANOS_PER_BYTE) {
      isProbing = true;
      sentBefore = Math.max(sentBefore, sent);
      sent = deleted;
      waitingSince = now;
      retryDelay = Math.min(2 * retryDelay, MAX_RETRY_DELAY.toNanos());
    }
  }

  boolean needsResending() {
    return sent == deleted && sent < last.number();
  }

  /**
   * Returns the number up to which to resend. If a confirmation is overdue, only the oldest message
   * is resent. The others follow when that one has been confirmed.
   */
  long beginResending(long now) {
    waitingSince = now;
    return deleted + (isProbing ? 1 : Outbox.MAX_ROWS);
  }
}

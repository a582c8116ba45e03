package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import java.time.Duration;

/**
 * Limits the retries of all requests to one service together. Each request pauses after a failure,
 * but thousands of them would still flood a service that is trying to recover.
 *
 * <p>Each retry costs a credit, and each answer earns ten. Without credit, the gap between two
 * retries doubles, up to a second. So a service that is down gets one retry a second, and once it
 * answers, the rate grows tenfold with each round trip.
 */
final class RetryBudget {

  private static final int CREDIT_PER_ANSWER = 10;
  private static final long FIRST_GAP = Duration.ofMillis(10).toNanos();
  private static final long MAX_GAP = Duration.ofSeconds(1).toNanos();

  private final int limit;
  private int credit = CREDIT_PER_ANSWER;
  private long gap = FIRST_GAP;
  private long gapEndsAt = AT_ONCE;
  private int running;

  /** Whether the credit has run out since a request last recovered from a failure. */
  private boolean isOutage;

  /** {@code limit} is how many attempts may run at once. */
  RetryBudget(int limit) {
    this.limit = limit;
  }

  /**
   * Returns when the next retry may start. Retries that time out could fill the service's whole
   * limit, so they leave half of it to first attempts.
   */
  long nextRetry() {
    if (running >= Math.max(1, limit / 2)) {
      return NEVER;
    }
    return credit > 0 ? AT_ONCE : gapEndsAt;
  }

  void retryStarted(long now) {
    running++;
    credit = Math.max(0, credit - 1);
    if (credit == 0) {
      gapEndsAt = now + gap;
      gap = Math.min(2 * gap, MAX_GAP);
    }
  }

  void retryEnded(boolean hasSucceeded) {
    running--;
    isOutage |= !hasSucceeded && credit == 0;
  }

  /**
   * Earns credit for an answer, and returns whether it ends an outage. Only a request that had
   * failed can show that, because the others may never have been affected.
   */
  boolean answered(boolean hadFailed) {
    credit = Math.min(credit, limit) + CREDIT_PER_ANSWER;
    gap = FIRST_GAP;
    boolean endsOutage = isOutage && hadFailed;
    isOutage &= !hadFailed;
    return endsOutage;
  }
}

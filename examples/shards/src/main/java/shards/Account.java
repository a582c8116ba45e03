package shards;

import java.time.Instant;

/**
 * An account. Incoming money is pending until a timer clears it, and can be spent only then.
 *
 * @param clearsAt when that timer is due; {@code null} if nothing is pending. The time is kept
 *     here, so that the account's next owner can set the timer again
 */
public record Account(long available, long pending, Instant clearsAt) {

  long total() {
    return Math.addExact(available, pending);
  }
}

package cutline.runtime.journal;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import java.time.Duration;

/**
 * Deletes what the journal no longer needs, a little in each step. It has three jobs: to expire
 * replies, to trim the log of makings, and to sweep their table. All three are due from time to
 * time, and the last two also whenever the restorable snapshots change.
 */
final class Garbage {

  /** A sweep reads the whole table, so the next one waits this long for each of its pages. */
  private static final long REST_PER_PAGE = Duration.ofMillis(100).toNanos();

  private final Timeline timeline;
  private final Retention retention;
  private final Replies replies;
  private final Makings makings;

  private long nextExpiry = AT_ONCE;
  private boolean isTrimWanted;
  private boolean isSweepWanted;
  private long earliestSweep = AT_ONCE;

  /** Where the current sweep continues; {@link Page#END} between two. */
  private long nextRow = Page.END;

  Garbage(Timeline timeline, Retention retention, Replies replies, Makings makings) {
    this.timeline = timeline;
    this.retention = retention;
    this.replies = replies;
    this.makings = makings;
  }

  void snapshotsChanged() {
    timeline.snapshotsChanged();
    isTrimWanted = true;
    isSweepWanted = true;
  }

  long dueAt() {
    return Math.min(expiryDueAt(), isTrimDue() ? AT_ONCE : sweepDueAt());
  }

  private long expiryDueAt() {
    boolean hasGarbage = replies.log().entries() + makings.log().entries() > 0 || hasUnlistedRows();
    return hasGarbage ? nextExpiry : NEVER;
  }

  private boolean isTrimDue() {
    return isTrimWanted && makings.log().entries() > 0;
  }

  private long sweepDueAt() {
    if (nextRow != Page.END) {
      return AT_ONCE;
    }
    return isSweepWanted && hasUnlistedRows() ? earliestSweep : NEVER;
  }

  private boolean hasUnlistedRows() {
    return makings.rows() > makings.listed();
  }

  /** While answers are held, their rows must stay, because an operator may still need them. */
  void runDue(long now, boolean hasHeldAnswers) {
    if (expiryDueAt() <= now) {
      long remaining = replies.expire();
      nextExpiry = remaining == 0 ? AT_ONCE : retention.nextRound(remaining);
      timeline.changed(); // Stores the running time.
      if (remaining > 0) {
        snapshotsChanged(); // The keyed state can drop a snapshot without telling us.
      }
    }
    if (isTrimDue()) {
      isTrimWanted = makings.trimLog();
    }
    if (sweepDueAt() <= now) {
      if (nextRow == Page.END) {
        isSweepWanted = false;
        nextRow = 0;
      }
      nextRow = hasHeldAnswers ? Page.END : makings.sweep(nextRow);
      earliestSweep = now + makings.rows() / JournalStore.PAGE * REST_PER_PAGE;
    }
  }
}

package cutline.runtime.journal;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

/**
 * Deletes what the journal no longer needs, a little in each step. A <i>round</i> looks at
 * everything that could be garbage. One begins from time to time, and whenever the restorable
 * snapshots change.
 */
final class Garbage {

  private final Timeline timeline;
  private final Retention retention;
  private final Replies replies;
  private final Makings makings;

  private long nextRound = AT_ONCE;

  // What is left of the current round.
  private boolean isExpiring;
  private boolean isTrimming;
  private long nextRow = Page.END;

  /** The horizon when the last sweep of the rows began. */
  private long sweptAt;

  private boolean haveSnapshotsChanged;

  Garbage(Timeline timeline, Retention retention, Replies replies, Makings makings) {
    this.timeline = timeline;
    this.retention = retention;
    this.replies = replies;
    this.makings = makings;
  }

  void snapshotsChanged() {
    haveSnapshotsChanged = true;
  }

  long dueAt() {
    boolean hasRecords = makings.log().entries() > 0 || hasUnlistedRows();
    if (isExpiring || isTrimming || nextRow != Page.END || (haveSnapshotsChanged && hasRecords)) {
      return AT_ONCE;
    }
    return hasRecords || replies.log().entries() > 0 ? nextRound : NEVER;
  }

  private boolean hasUnlistedRows() {
    return makings.rows() > makings.listed();
  }

  /** While answers are held, their rows must stay, because an operator may still need them. */
  void runDue(long now, boolean hasHeldAnswers) {
    if (dueAt() > now) {
      return;
    }
    boolean isRoundDue = nextRound <= now;
    if (isRoundDue || haveSnapshotsChanged) {
      haveSnapshotsChanged = false;
      isTrimming = true;
      timeline.snapshotsChanged(); // The keyed state can drop a snapshot without telling us.
      if (nextRow == Page.END && (isRoundDue || timeline.horizon() != sweptAt)) {
        sweptAt = timeline.horizon();
        nextRow = 0;
      }
    }
    if (isRoundDue || isExpiring) {
      long remaining = replies.expire();
      isExpiring = remaining == 0;
      nextRound = retention.nextRound(remaining);
      timeline.changed(); // Stores the running time.
    }
    isTrimming = isTrimming && makings.trimLog();
    if (nextRow != Page.END) {
      nextRow = hasHeldAnswers || !hasUnlistedRows() ? Page.END : makings.sweep(nextRow);
      haveSnapshotsChanged |=
          nextRow == Page.END && timeline.hasSnapshots() && timeline.horizon() != sweptAt;
    }
  }
}

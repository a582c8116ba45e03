package cutline.services;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An id in the outbox. All rows up to this id have numbers, and no new row will get a lower id. The
 * relay looks for new messages only in rows with higher ids. Otherwise, the search would be slow
 * while a dump is running, because the database then keeps old versions of all rows.
 */
final class Horizon {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** How often to look below the horizon, in case somebody has set the table's sequence back. */
  private static final int LOOKS_PER_CHECK = 30;

  private long looks;
  private boolean isChecking;
  private String place = "";
  private long id;

  /** The horizon moves here when all transactions with ids below {@code firstLater} have ended. */
  private long next;

  private long firstLater;
  private long last;
  private @Nullable Long lookAt;
  private boolean haveEnded;
  private long firstLaterNow;

  /** Returns the table to which {@link #id} applies. */
  String place() {
    return place;
  }

  long id() {
    return isChecking ? 0 : id;
  }

  /** Returns whether to call {@link #look} before the next search for new rows. */
  boolean isDue(long now) {
    haveEnded = false;
    isChecking = false;
    if (lookAt != null && now - lookAt < 0) {
      return false;
    }
    lookAt = now + INTERVAL.toNanos();
    isChecking = ++looks % LOOKS_PER_CHECK == 0;
    return true;
  }

  /**
   * Call this in the transaction that searches for new rows. All transactions with ids below {@code
   * oldestRunning} have ended, and those from {@code firstUnused} on have not started.
   */
  boolean look(String table, long oldestRunning, long firstUnused) {
    if (!table.equals(place)) {
      place = table;
      id = 0;
      next = 0;
      last = 0;
      firstLater = 0;
    }
    haveEnded = oldestRunning >= firstLater;
    firstLaterNow = firstUnused;
    return haveEnded;
  }

  /** Call this with the sorted ids of all rows that get numbers in this transaction. */
  void found(List<Long> ids) {
    if (!ids.isEmpty() && ids.getFirst() <= id) {
      place = ""; // Start again from the beginning.
    } else if (haveEnded && (ids.isEmpty() || ids.getFirst() > next)) {
      id = next;
      next = last;
      firstLater = firstLaterNow;
    }
    last = ids.isEmpty() ? last : Math.max(last, ids.getLast());
  }
}

package cutline.runtime.keyed;

import cutline.runtime.DueTime;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The timers in {@link KeyedState}, sorted by time and then by key. This order is only in memory.
 */
public final class TimerQueue {

  /** {@code entry} is the timer's key in {@link KeyedState}. */
  public record Timer(long due, String entry) {
    public String key() {
      return entry.substring(DueTime.MAP.length() + 1);
    }
  }

  private final NavigableSet<Timer> queue =
      new TreeSet<>(Comparator.comparingLong(Timer::due).thenComparing(Timer::entry));

  /** The timers that are queued for another time than the stored one, by entry. */
  private final Map<String, Timer> postponed = new HashMap<>();

  /** Called for each change of any entry. A value is {@code null} if the entry doesn't exist. */
  void changed(String entry, byte @Nullable [] old, byte @Nullable [] value) {
    if (!DueTime.isTimer(entry)) {
      return;
    }
    if (old != null) {
      Timer later = postponed.remove(entry);
      queue.remove(later == null ? new Timer(DueTime.decode(old).nanos(), entry) : later);
    }
    if (value != null) {
      queue.add(new Timer(DueTime.decode(value).nanos(), entry));
    }
  }

  /** Returns the earliest timer; {@code null} if there is none. */
  public @Nullable Timer first() {
    return queue.isEmpty() ? null : queue.first();
  }

  /** Delays a timer until {@code due}, unless it changes or the process restarts before then. */
  public void postpone(Timer timer, long due) {
    Timer later = new Timer(due, timer.entry());
    queue.remove(timer);
    queue.add(later);
    postponed.put(later.entry(), later);
  }
}

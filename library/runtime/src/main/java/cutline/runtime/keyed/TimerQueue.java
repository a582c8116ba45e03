package cutline.runtime.keyed;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.DueTime;
import cutline.runtime.Trigger;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.store.StoreKey;
import cutline.runtime.time.Deadlines;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The timers in {@link KeyedState}, sorted by time and then by key. Failed and blocked timers are
 * kept in a separate set. They are overdue, so they would otherwise stay at the head of the queue,
 * and keep the others from firing. All of this is only in memory.
 */
public final class TimerQueue {

  /** {@code entry} is the timer's key in {@link KeyedState}. */
  public record Timer(long due, String entry) implements Trigger {

    public String key() {
      return entry.substring(DueTime.MAP.length() + 1);
    }

    @Override
    public String poisonKey() {
      return StoreKey.POISON_TIMER.key(key());
    }

    @Override
    public String description() {
      return "the timer '" + Untrusted.line(key()) + "'";
    }
  }

  private static final Comparator<Timer> ORDER =
      Comparator.comparingLong(Timer::due).thenComparing(Timer::entry);

  private final NavigableSet<Timer> waiting = new TreeSet<>(ORDER);

  /** The timers that have failed or are blocked. Only the former are in {@link #failures}. */
  private final NavigableSet<Timer> failed = new TreeSet<>(ORDER);

  /** When each of the {@link #failed} timers last failed, in the engine's time; earliest first. */
  private final SequencedMap<Timer, Long> failures = new LinkedHashMap<>();

  /** The blocked timers, by entry. One stays blocked if it is set to another time. */
  private final Map<String, Timer> blocked = new TreeMap<>();

  /** Called for each change of a timer. A value is {@code null} if the entry doesn't exist. */
  void changed(String entry, byte @Nullable [] old, byte @Nullable [] value) {
    if (old != null) {
      remove(new Timer(DueTime.decode(old).nanos(), entry));
    }
    boolean wasBlocked = blocked.remove(entry) != null;
    if (value != null) {
      Timer timer = new Timer(DueTime.decode(value).nanos(), entry);
      waiting.add(timer);
      if (wasBlocked) {
        block(timer);
      }
    }
  }

  private void remove(Timer timer) {
    if (!waiting.remove(timer)) {
      failed.remove(timer);
      failures.remove(timer);
    }
  }

  /** Returns the earliest timer that hasn't failed; {@code null} if there is none. */
  public @Nullable Timer first() {
    return waiting.isEmpty() ? null : waiting.first();
  }

  /** Returns the timer that failed longest ago, with that time; {@code null} if there is none. */
  public Map.@Nullable Entry<Timer, Long> firstFailure() {
    return failures.firstEntry();
  }

  /** Returns the earliest time of all timers, even failed ones; {@link Deadlines#NEVER} if none. */
  public long earliest() {
    return Math.min(earliest(waiting), earliest(failed));
  }

  private static long earliest(NavigableSet<Timer> timers) {
    return timers.isEmpty() ? NEVER : timers.first().due();
  }

  /** Sets a timer apart until it changes, or the process is restarted or restored. */
  public void failed(Timer timer, long now) {
    waiting.remove(timer);
    failed.add(timer);
    failures.putLast(timer, now);
  }

  /** Sets a timer apart until it is unblocked, canceled or restored. */
  public void block(Timer timer) {
    waiting.remove(timer);
    failed.add(timer);
    blocked.put(timer.entry(), timer);
  }

  public Collection<Timer> blocked() {
    return Collections.unmodifiableCollection(blocked.values());
  }

  public boolean isBlocked(Timer timer) {
    return blocked.containsKey(timer.entry());
  }

  public void unblock(Timer timer) {
    blocked.remove(timer.entry());
    failed.remove(timer);
    waiting.add(timer);
  }

  /** Lets all failed and blocked timers fire again, because a restore is replacing the state. */
  void forgetFailures() {
    waiting.addAll(failed);
    failed.clear();
    failures.clear();
    blocked.clear();
  }
}

package cutline.runtime.node;

import cutline.runtime.DueTime;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.Store;
import cutline.runtime.StoreKey;
import cutline.runtime.Warning;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.application.Notes;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.keyed.TimerQueue;
import cutline.runtime.keyed.TimerQueue.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;

/**
 * Calls the application for each timer that is due. The timers of one step share its commit.
 *
 * <p>A timer that has stopped or hung a process is <i>blocked</i>. The successor must be able to
 * recognize it, so a timer fires only once it has been committed.
 */
final class TimerRunner<M> {

  private static final int MAX_PER_STEP = 1_000;
  private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  /**
   * Once this many retries have failed in a second, the others wait, so that the engine can rest.
   */
  private static final int MAX_FAILED_RETRIES = 1_000;

  private final NodeContext<?, M> context;
  private final ApplicationInvoker<?, M> invoker;
  private final KeyedState keyed;
  private final TimerQueue queue;
  private final Notes notes;

  private boolean hasWaitedForCommit;
  private int failedRetries;

  /** When the second ends in which {@link #failedRetries} are counted. */
  private long secondEnds = Long.MIN_VALUE;

  TimerRunner(NodeContext<?, M> context, ApplicationInvoker<?, M> invoker, KeyedState keyed) {
    this.context = context;
    this.invoker = invoker;
    this.keyed = keyed;
    this.queue = keyed.timers();
    this.notes = new Notes(context.store(), StoreKey.TIMER_NOTE);
  }

  void load() throws Store.StoreException {
    notes.load();
    for (String note : notes.keys()) {
      Timer timer = keyed.timer(StoreKey.TIMER_NOTE.rest(note));
      if (timer != null) {
        queue.block(timer);
        context.warn(
            new Warning(
                Warning.Kind.BLOCKED,
                "%s blocks %s, because %s. Fix the cause, and then retry it, or cancel it"
                    .formatted(context.name(), timer.description(), notes.reason(timer))));
      }
    }
  }

  /** Deletes the notes of the timers that have been retried or canceled. */
  void deleteOldNotes() {
    if (notes.keys().size() > queue.blocked().size()) {
      List<String> old = new ArrayList<>(notes.keys());
      queue.blocked().forEach(timer -> old.remove(timer.noteKey()));
      old.forEach(notes::remove);
    }
  }

  /** Returns the keys of the blocked timers, each with the reason. */
  SortedMap<String, String> blocked() {
    SortedMap<String, String> reasons = new TreeMap<>();
    queue.blocked().forEach(timer -> reasons.put(timer.key(), String.valueOf(notes.reason(timer))));
    return reasons;
  }

  void retry(String key) {
    Timer timer = keyed.timer(key);
    if (timer == null || !queue.blocked().contains(timer)) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.NOT_FOUND,
          "no timer with the key '%s' is blocked".formatted(key));
    }
    queue.unblock(timer);
  }

  /**
   * Returns when to call {@link #fireDue}, in the engine's time; {@code Long.MAX_VALUE} for never.
   */
  long nextAction(long now) {
    Timer first = queue.first();
    if (first == null) {
      return nextRetry();
    }
    long time = context.application().timerClock(now);
    long due = now + (Math.max(first.due(), time) - time);
    return Math.min(due < now ? Long.MAX_VALUE : due, nextRetry()); // The sum may overflow.
  }

  private long nextRetry() {
    Map.Entry<Timer, Long> failure = queue.firstFailure();
    long pause = failedRetries < MAX_FAILED_RETRIES ? Long.MIN_VALUE : secondEnds;
    return failure == null ? Long.MAX_VALUE : Math.max(failure.getValue() + RETRY_DELAY, pause);
  }

  /** Returns whether the last {@link #fireDue} has left a timer that wasn't committed yet. */
  boolean hasWaitedForCommit() {
    return hasWaitedForCommit;
  }

  void fireDue(long now, StepClock clock) {
    hasWaitedForCommit = false;
    repeat(() -> retryNext(now), clock);
    repeat(() -> fireNext(now), clock);
  }

  /** Gives the work its own share of the step's time, so that no other work can starve it. */
  private static void repeat(BooleanSupplier work, StepClock clock) {
    long end = clock.elapsed() + StepClock.TARGET;
    int count = 0;
    while (count < MAX_PER_STEP && work.getAsBoolean() && clock.elapsed() <= end) {
      count++;
    }
  }

  /** Fires the first timer, and returns whether it was due. */
  private boolean fireNext(long now) {
    Timer first = queue.first();
    if (first == null || first.due() > context.application().timerClock(now)) {
      return false;
    } else if (keyed.isUnsaved(first.entry())) {
      hasWaitedForCommit = true;
      return false;
    }
    fire(first, now);
    return true;
  }

  /** Retries the timer that failed longest ago, and returns whether that was due. */
  private boolean retryNext(long now) {
    Map.Entry<Timer, Long> failure = queue.firstFailure();
    if (failure == null || nextRetry() > now) {
      return false;
    }
    if (now >= secondEnds) {
      secondEnds = now + RETRY_DELAY;
      failedRetries = 0;
    }
    failedRetries += fire(failure.getKey(), now) ? 0 : 1;
    return true;
  }

  /** Returns whether the timer has taken effect. */
  private boolean fire(Timer timer, long now) {
    String key = timer.key();
    Exception failure =
        invoker.call(
            timer,
            () -> {
              invoker.keyedState(DueTime.MAP, DueTime.class).remove(key);
              context.application().onTimer(key, context.sender());
            });
    if (failure != null) {
      queue.failed(timer, now);
      // The key isn't in the sentence, because the log limits only repeats of the same sentence.
      Exception named = new ExecutionException(timer.description() + " failed", failure);
      context.afterCommit(
          () -> context.listener().failed("a timer was undone, and fires again later", named));
    }
    return failure == null;
  }
}

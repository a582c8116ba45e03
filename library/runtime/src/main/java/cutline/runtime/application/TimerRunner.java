package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.DueTime;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.keyed.TimerQueue;
import cutline.runtime.keyed.TimerQueue.Timer;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Turn;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Calls the application for each timer that is due. The timers of one step share its commit.
 *
 * <p>A timer whose handler has crashed or hung a process is {@linkplain cutline.runtime.Trigger
 * poison}, and later processes block it. They can match a poison record only with a timer that is
 * in the store, so a timer never fires before it has been committed.
 */
public final class TimerRunner<M> {

  private static final int MAX_PER_STEP = 1_000;
  private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  /**
   * Once this many retries have failed within a second, the others wait for the next second.
   * Otherwise, a large number of failing timers would keep the engine busy all the time.
   */
  private static final int MAX_FAILED_RETRIES = 1_000;

  private final NodeContext<?, M> context;
  private final EngineApplication<?, M> application;
  private final ApplicationInvoker<?, M> invoker;
  private final KeyedState keyed;
  private final TimerQueue queue;
  private final PoisonRecords poison;

  private final Pause pause;
  private final Turn turn;
  private final Turn retryTurn;

  private boolean hasWaitedForCommit;
  private int failedRetries;

  /** When the second ends in which {@link #failedRetries} are counted. */
  private long secondEnds = AT_ONCE;

  TimerRunner(
      NodeContext<?, M> context,
      EngineApplication<?, M> application,
      PoisonRecords poison,
      ApplicationInvoker<?, M> invoker,
      KeyedState keyed,
      Pause pause) {
    this.application = application;
    this.pause = pause;
    this.context = context;
    this.invoker = invoker;
    this.keyed = keyed;
    this.queue = keyed.timers();
    this.poison = poison;
    this.turn = new Turn(context.step(), MAX_PER_STEP);
    this.retryTurn = new Turn(context.step(), MAX_PER_STEP);
  }

  /** Returns the timers that may have a poison record. */
  Stream<Timer> withRecords() {
    return poison.timers().stream().map(keyed::timer).filter(Objects::nonNull);
  }

  /** Blocks a timer if it is poison, and returns whether it is. */
  boolean blockIfPoison(Timer timer) {
    String reason = poison.reason(timer);
    if (reason != null) {
      poison.keep(timer);
      queue.block(timer);
      context.warn(
          new Warning(
              Warning.Kind.BLOCKED,
              "%s blocks %s, because %s. Fix the cause, and then retry it, or cancel it"
                  .formatted(context.name(), timer.description(), reason)));
    }
    return reason != null;
  }

  /**
   * Drops the poison records of the timers that have been canceled. A poison timer that isn't
   * blocked is a new one, which was set after that.
   */
  void endStep() {
    poison.dropTimers((key, isPoison) -> {
      Timer timer = keyed.timer(key);
      return timer == null || (isPoison && !queue.isBlocked(timer));
    });
  }

  /** Returns the keys of the blocked timers, each with the reason. */
  public SortedMap<String, String> blocked() {
    SortedMap<String, String> reasons = new TreeMap<>();
    queue
        .blocked()
        .forEach(timer -> reasons.put(timer.key(), String.valueOf(poison.reason(timer))));
    return reasons;
  }

  /**
   * Lets a blocked timer fire again. Throws an {@link EngineRefusedException} if it isn't blocked.
   */
  public void retry(String key) {
    Timer timer = keyed.timer(key);
    if (timer == null || !queue.isBlocked(timer)) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.NOT_FOUND,
          "no timer with the key '%s' is blocked".formatted(key));
    }
    poison.release(timer);
    queue.unblock(timer);
  }

  public long dueAt(long now) {
    return Math.max(pause.earliestTimer(), nextTimer(now));
  }

  /**
   * Returns when the next timer or retry is due, converted from the timers' clock to the engine's.
   */
  private long nextTimer(long now) {
    Timer first = queue.first();
    if (first == null) {
      return nextRetry();
    }
    long time = application.timerClock(now);
    long due = now + (Math.max(first.due(), time) - time);
    return Math.min(due < now ? NEVER : due, nextRetry()); // The sum may overflow.
  }

  private long nextRetry() {
    Map.Entry<Timer, Long> failure = queue.firstFailure();
    long earliest = failedRetries < MAX_FAILED_RETRIES ? AT_ONCE : secondEnds;
    return failure == null ? NEVER : Math.max(failure.getValue() + RETRY_DELAY, earliest);
  }

  /** Returns whether the last {@link #runDue} has left a timer that wasn't committed yet. */
  public boolean hasWaitedForCommit() {
    return hasWaitedForCommit;
  }

  public void runDue(long now) {
    if (pause.earliestTimer() <= now) {
      hasWaitedForCommit = false;
      retryTurn.repeat(() -> retryNext(now));
      turn.repeat(() -> fireNext(now));
    }
  }

  /** Fires the first timer, and returns whether it was due. */
  private boolean fireNext(long now) {
    Timer first = queue.first();
    if (first == null || first.due() > application.timerClock(now)) {
      return false;
    } else if (keyed.isUnsaved(first.entry())) {
      hasWaitedForCommit = true;
      return false;
    } else if (!blockIfPoison(first)) {
      fire(first, now);
    }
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
              invoker.sender().keyedState(DueTime.MAP, DueTime.class).remove(key);
              application.onTimer(key, invoker.sender());
            });
    if (failure != null) {
      queue.failed(timer, now);
      // The log suppresses repeats of the same sentence. So the timer's key goes into the exception
      // instead. Otherwise, many failing timers would flood the log.
      Exception named = new ExecutionException(timer.description() + " failed", failure);
      context.afterCommit(
          () -> context.listener().failed("a timer was undone, and fires again later", named));
    }
    return failure == null;
  }
}

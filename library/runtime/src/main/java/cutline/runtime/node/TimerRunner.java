package cutline.runtime.node;

import cutline.runtime.DueTime;
import cutline.runtime.Untrusted;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.keyed.TimerQueue;
import cutline.runtime.keyed.TimerQueue.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;

/** Calls the application for each timer that is due. The timers of one step share its commit. */
final class TimerRunner<M> {

  private static final int MAX_PER_STEP = 1_000;
  private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  /**
   * Once this many retries have failed in a second, the others wait, so that the engine can rest.
   */
  private static final int MAX_FAILED_RETRIES = 1_000;

  private final NodeContext<?, M> context;
  private final ApplicationInvoker<?, M> invoker;
  private final TimerQueue queue;

  private int failedRetries;

  /** When the second ends in which {@link #failedRetries} are counted. */
  private long secondEnds = Long.MIN_VALUE;

  TimerRunner(NodeContext<?, M> context, ApplicationInvoker<?, M> invoker, TimerQueue queue) {
    this.context = context;
    this.invoker = invoker;
    this.queue = queue;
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

  void fireDue(long now, StepClock clock) {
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
        invoker.call(() -> {
          invoker.keyedState(DueTime.MAP, DueTime.class).remove(key);
          context.application().onTimer(key, context.sender());
        });
    if (failure != null) {
      queue.failed(timer, now);
      // The key isn't in the sentence, because the log limits only repeats of the same sentence.
      Exception named =
          new ExecutionException("the timer '" + Untrusted.line(key) + "' failed", failure);
      context.afterCommit(
          () -> context.listener().failed("a timer was undone, and fires again later", named));
    }
    return failure == null;
  }
}

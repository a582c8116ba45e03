package cutline.runtime.node;

import cutline.runtime.DueTime;
import cutline.runtime.Untrusted;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.keyed.TimerQueue;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/** Calls the application for each timer that is due. The timers of one step share its commit. */
final class TimerRunner<M> {

  private static final int MAX_PER_STEP = 1_000;
  private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  /** The timers' clock may jump forward, so it is read at least this often while a timer is set. */
  private static final long CLOCK_INTERVAL = Duration.ofSeconds(1).toNanos();

  private final NodeContext<?, M> context;
  private final ApplicationInvoker<?, M> invoker;
  private final TimerQueue queue;

  TimerRunner(NodeContext<?, M> context, ApplicationInvoker<?, M> invoker, TimerQueue queue) {
    this.context = context;
    this.invoker = invoker;
    this.queue = queue;
  }

  /**
   * Returns when to call {@link #fireDue}, in the node's time; {@code Long.MAX_VALUE} for never.
   */
  long nextAction(long now) {
    TimerQueue.Timer first = queue.first();
    if (first == null) {
      return Long.MAX_VALUE;
    }
    long time = context.application().timerClock(now);
    return now + (Math.clamp(first.due(), time, time + CLOCK_INTERVAL) - time);
  }

  /**
   * Timers have their own share of the step's time, so that a flood of messages can't starve them.
   */
  void fireDue(long now, StepClock clock) {
    long end = clock.elapsed() + StepClock.TARGET;
    for (int fired = 0; fired < MAX_PER_STEP; fired++) {
      TimerQueue.Timer first = queue.first();
      if (first == null || first.due() > context.application().timerClock(now)) {
        return;
      }
      fire(first, now);
      if (clock.elapsed() > end) {
        return;
      }
    }
  }

  private void fire(TimerQueue.Timer timer, long now) {
    String key = timer.key();
    Exception failure =
        invoker.call(() -> {
          invoker.keyedState(DueTime.MAP, DueTime.class).remove(key);
          context.application().onTimer(key, context.sender());
        });
    if (failure != null) {
      queue.postpone(timer, context.application().timerClock(now) + RETRY_DELAY);
      // The key isn't in the sentence, because the log limits only repeats of the same sentence.
      Exception named =
          new ExecutionException("the timer '" + Untrusted.line(key) + "' failed", failure);
      context.afterCommit(() ->
          context.listener().failed("a timer was undone, and fires again in a second", named));
    }
  }
}

package cutline.runtime.application;

import cutline.runtime.process.NodeContext;
import cutline.runtime.time.Timed;
import java.time.Duration;

/** Calls {@link EngineApplication#tick} when the application has asked for it. */
public final class Ticks<M> implements Timed {

  private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  private final NodeContext<?, M> context;
  private final ApplicationInvoker<?, M> invoker;
  private final Pause pause;

  /** The earliest time for the next tick, after one has thrown an exception. */
  private long retryAt = AT_ONCE;

  public Ticks(NodeContext<?, M> context, ApplicationInvoker<?, M> invoker, Pause pause) {
    this.context = context;
    this.invoker = invoker;
    this.pause = pause;
  }

  public void takeOver(Ticks<M> earlier) {
    retryAt = earlier.retryAt;
  }

  @Override
  public long dueAt(long now) {
    long earliest = Math.max(retryAt, pause.earliestTimer());
    return earliest == NEVER ? NEVER : Math.max(context.application().nextTick(), earliest);
  }

  @Override
  public void runDue(long now) {
    if (dueAt(now) > now) {
      return;
    }
    Exception failure = invoker.call(null, () -> context.application().tick(now, invoker));
    if (failure != null) {
      retryAt = now + RETRY_DELAY;
      String undone = "a call to the application's tick method was undone";
      context.afterCommit(() -> context.listener().failed(undone, failure));
    }
  }
}

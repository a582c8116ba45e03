package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.EngineApplication;
import cutline.runtime.process.NodeContext;
import java.time.Duration;

/** Calls {@link EngineApplication#tick} when the application has asked for it. */
public final class Ticks<M> {

  private static final long RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  private final NodeContext<?, M> context;
  private final EngineApplication<?, M> application;

  /** The earliest time for the next tick, after one has thrown an exception. */
  private long retryAt = AT_ONCE;

  public Ticks(NodeContext<?, M> context, UserCode<?, M> userCode) {
    this.context = context;
    this.application = userCode.application();
  }

  public long dueAt(Transactions<?, M> transactions) {
    long earliest = Math.max(retryAt, transactions.pause().earliestTimer());
    return earliest == NEVER ? NEVER : Math.max(application.nextTick(), earliest);
  }

  public void runDue(Transactions<?, M> transactions, long now) {
    if (dueAt(transactions) > now) {
      return;
    }
    ApplicationInvoker<?, M> invoker = transactions.invoker();
    Exception failure = invoker.call(null, () -> application.tick(now, invoker.sender()));
    if (failure != null) {
      retryAt = now + RETRY_DELAY;
      String undone = "a call to the application's tick method was undone";
      context.afterCommit(() -> context.listener().failed(undone, failure));
    }
  }
}

package cutline.runtime.node;

import static cutline.runtime.time.Timed.NEVER;

import cutline.runtime.process.NodeContext;
import java.time.Duration;

/**
 * Notices that another process has taken over a remote store. Every commit proves that this process
 * is still the owner, so the store is asked only if a proof is due and nothing has changed.
 */
final class OwnerCheck {

  private static final long INTERVAL = Duration.ofSeconds(3).toNanos();

  private final NodeContext<?, ?> context;
  private long dueAt = NEVER;

  OwnerCheck(NodeContext<?, ?> context) {
    this.context = context;
  }

  /** Requires a proof before anything leaves in this step. */
  void request() {
    planAfter(0);
  }

  void proved() {
    planAfter(INTERVAL);
  }

  private void planAfter(long delay) {
    dueAt = context.store().isRemote() ? context.step().now() + delay : NEVER;
  }

  long dueAt() {
    return dueAt;
  }
}

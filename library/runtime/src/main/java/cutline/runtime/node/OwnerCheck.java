package cutline.runtime.node;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.process.NodeContext;
import java.time.Duration;

/**
 * Decides when to ask a remote store whether this process still owns it. A standby can fence this
 * process at any time, and only the store knows. Every commit proves ownership, so the extra query
 * is needed only in a step that commits nothing: before it answers a call, and every few seconds
 * while the process is idle.
 */
final class OwnerCheck {

  private static final long INTERVAL = Duration.ofSeconds(3).toNanos();

  private final NodeContext<?, ?> context;
  private long dueAt = NEVER;

  OwnerCheck(NodeContext<?, ?> context) {
    this.context = context;
  }

  /** Requires a proof before anything leaves in this step. */
  void require() {
    planAfter(0);
  }

  /** Call this when a commit or a query has shown that this process still owns the store. */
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

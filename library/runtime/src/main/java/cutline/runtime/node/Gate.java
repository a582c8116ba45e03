package cutline.runtime.node;

import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Standing;
import cutline.runtime.channel.Trust;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Holds requests back, in order, while the process is waiting for its peers. That only spares the
 * callers a refusal when processes start together. Each request checks the process's {@link
 * Standing} when it runs, so safety doesn't depend on this class.
 */
final class Gate {

  private record Held(Mail.Task request, long deadline) {}

  private final Deque<Held> held = new ArrayDeque<>();

  /** Keeps a request if it must wait, and returns whether it must. */
  boolean hold(Mail.Task request, Standing standing, long now) {
    return (standing.isWaiting() || !held.isEmpty())
        && held.add(new Held(request, now + Trust.WAIT_TIMEOUT));
  }

  /** Returns when to call {@link #release}; {@code Long.MAX_VALUE} if no request is waiting. */
  long nextAction(Standing standing, long now) {
    if (held.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return standing.isWaiting() ? held.element().deadline() : now;
  }

  /** Passes on the requests whose wait is over, as far as they fit into this step. */
  void release(Standing standing, long now, StepClock clock, Consumer<Mail.Task> run) {
    long start = held.isEmpty() ? 0 : clock.elapsed();
    for (int left = Mailbox.BATCH; left > 0 && nextAction(standing, now) <= now; left--) {
      run.accept(held.remove().request());
      if (clock.isOverdue(start)) {
        return;
      }
    }
  }
}

package cutline.runtime.node;

import static cutline.runtime.time.Timed.NEVER;

import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.StartupCheck;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.time.StepClock;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls that other threads have posted, in order. While the process is waiting for its
 * peers, it holds back those that need them. That only spares the callers a refusal when processes
 * start together: {@link CallAdmission} checks each call when its turn has come.
 */
final class Calls {

  private record Held(Mail.Call call, long deadline) {}

  private final NodeContext<?, ?> context;
  private final OwnerCheck ownerCheck;
  private final Deque<Held> held = new ArrayDeque<>();

  Calls(NodeContext<?, ?> context, OwnerCheck ownerCheck) {
    this.context = context;
    this.ownerCheck = ownerCheck;
  }

  void arrived(Mail.Call call, ApplicationInvoker<?, ?> invoker, long now) {
    if (call.need() != Need.NOTHING && (context.status().isWaiting() || !held.isEmpty())) {
      held.add(new Held(call, now + StartupCheck.WAIT_TIMEOUT));
    } else {
      run(call, invoker);
    }
  }

  private void run(Mail.Call call, ApplicationInvoker<?, ?> invoker) {
    Exception refusal = context.admission().onTurn(call.need());
    if (refusal == null) {
      ownerCheck.request(); // A process that has been replaced must not answer from its old state.
    }
    Exception failure = refusal == null ? invoke(call, invoker) : refusal;
    if (failure != null) {
      context.afterCommit(() -> call.failed().accept(failure));
    }
  }

  private @Nullable Exception invoke(Mail.Call call, ApplicationInvoker<?, ?> invoker) {
    try {
      return invoker.call(null, call.action());
    } catch (Error e) {
      call.crashed().run();
      throw e;
    }
  }

  long dueAt(long now) {
    if (held.isEmpty()) {
      return NEVER;
    }
    return context.status().isWaiting() ? held.element().deadline() : now;
  }

  /** Runs the calls whose wait is over, as far as they fit into this step. */
  void runDue(ApplicationInvoker<?, ?> invoker, long now) {
    StepClock clock = context.step().clock();
    long start = held.isEmpty() ? 0 : clock.elapsed();
    for (int left = Mailbox.BATCH; left > 0 && dueAt(now) <= now; left--) {
      run(held.remove().call(), invoker);
      if (clock.isPastLimit(start)) {
        return;
      }
    }
  }
}

package cutline.runtime.node;

import static cutline.runtime.time.Deadlines.NEVER;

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
 * Runs the calls that other threads have posted, in order. During the start-up check, it holds back
 * the calls that need a verified store, for up to {@link StartupCheck#WAIT_TIMEOUT}. That spares
 * callers a refusal when all processes start together. Safety doesn't depend on it: {@link
 * CallAdmission} checks each call when its turn has come.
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
      // A call that only reads commits nothing, so it wouldn't notice that a standby has fenced
      // this process. Without this check, it could answer from a state that is out of date.
      ownerCheck.require();
    }
    Exception failure = refusal == null ? invoke(call, invoker) : refusal;
    if (failure != null) {
      context.afterCommit(() -> call.failed().accept(failure));
    }
  }

  private @Nullable Exception invoke(Mail.Call call, ApplicationInvoker<?, ?> invoker) {
    try {
      return invoker.call(call.trigger(), call.action());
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

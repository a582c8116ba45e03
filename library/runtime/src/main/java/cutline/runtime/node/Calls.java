package cutline.runtime.node;

import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Trust;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.process.status.Status;
import cutline.runtime.time.StepClock;
import cutline.runtime.time.Timed;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls that other threads have posted, in order. While the process is waiting for its
 * peers, it holds back those that need them. That only spares the callers a refusal when processes
 * start together: {@link CallAdmission} checks each call when its turn has come.
 */
final class Calls implements Timed {

  private record Held(Mail.Call call, long deadline) {}

  private final NodeContext<?, ?> context;
  private final ApplicationInvoker<?, ?> invoker;
  private final OwnerCheck ownerCheck;
  private final Deque<Held> held = new ArrayDeque<>();

  Calls(NodeContext<?, ?> context, ApplicationInvoker<?, ?> invoker, OwnerCheck ownerCheck) {
    this.context = context;
    this.invoker = invoker;
    this.ownerCheck = ownerCheck;
  }

  void takeOver(Calls earlier) {
    held.addAll(earlier.held);
  }

  void arrived(Mail.Call call, long now) {
    if (call.need() != Need.NOTHING && (isWaiting() || !held.isEmpty())) {
      held.add(new Held(call, now + Trust.WAIT_TIMEOUT));
    } else {
      run(call);
    }
  }

  private boolean isWaiting() {
    return context.status().state() == Status.State.WAITING;
  }

  private void run(Mail.Call call) {
    Exception refusal = context.admission().onTurn(call.need());
    if (refusal == null) {
      ownerCheck.request(); // A process that has been replaced must not answer from its old state.
    }
    Exception failure = refusal == null ? invoke(call) : refusal;
    if (failure != null) {
      context.afterCommit(() -> call.failed().accept(failure));
    }
  }

  private @Nullable Exception invoke(Mail.Call call) {
    try {
      return invoker.call(null, call.action());
    } catch (Error e) {
      call.crashed().run();
      throw e;
    }
  }

  @Override
  public long dueAt(long now) {
    if (held.isEmpty()) {
      return NEVER;
    }
    return isWaiting() ? held.element().deadline() : now;
  }

  /** Runs the calls whose wait is over, as far as they fit into this step. */
  @Override
  public void runDue(long now) {
    StepClock clock = context.step().clock();
    long start = held.isEmpty() ? 0 : clock.elapsed();
    for (int left = Mailbox.BATCH; left > 0 && dueAt(now) <= now; left--) {
      run(held.remove().call());
      if (clock.isPastLimit(start)) {
        return;
      }
    }
  }
}

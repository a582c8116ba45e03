package cutline.runtime.node;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.StartupCheck;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Turn;
import cutline.runtime.process.status.CallAdmission;
import cutline.runtime.process.status.CallAdmission.Need;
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
  private final Turn turn;

  /** The calls that wait for their turn. */
  private final Deque<Mail.Call> queued = new ArrayDeque<>();

  /** The calls that wait for the start-up check. They have arrived before the others. */
  private final Deque<Held> held = new ArrayDeque<>();

  Calls(NodeContext<?, ?> context, OwnerCheck ownerCheck) {
    this.context = context;
    this.ownerCheck = ownerCheck;
    this.turn = new Turn(context.step(), Turn.BATCH);
  }

  void arrived(Mail.Call call, ApplicationInvoker<?, ?> invoker, long now) {
    queued.add(call);
    runDue(invoker, now);
  }

  long dueAt(long now) {
    return queued.isEmpty() ? holdEndsAt(now) : now;
  }

  private long holdEndsAt(long now) {
    if (held.isEmpty()) {
      return NEVER;
    }
    return context.status().isWaiting() ? held.element().deadline() : now;
  }

  void runDue(ApplicationInvoker<?, ?> invoker, long now) {
    turn.repeat(() -> takeNext(invoker, now));
  }

  /** Runs or holds the next call, and returns whether there was one. */
  private boolean takeNext(ApplicationInvoker<?, ?> invoker, long now) {
    if (holdEndsAt(now) <= now) {
      run(held.remove().call(), invoker);
      return true;
    }
    Mail.Call call = queued.poll();
    if (call == null) {
      return false;
    } else if (call.need() != Need.NOTHING && context.status().isWaiting()) {
      held.add(new Held(call, now + StartupCheck.WAIT_TIMEOUT));
    } else {
      run(call, invoker);
    }
    return true;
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
}

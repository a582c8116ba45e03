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

  private boolean isSuspectNext;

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

  /** If a suspect has waited for a commit of its own, runs it before this step's other work. */
  void runSuspect(ApplicationInvoker<?, ?> invoker, long now) {
    if (isSuspectNext) {
      isSuspectNext = false;
      takeNext(invoker, now);
    }
  }

  /** Runs or holds the next call, and returns whether it could. */
  private boolean takeNext(ApplicationInvoker<?, ?> invoker, long now) {
    boolean wasHeld = holdEndsAt(now) <= now;
    Mail.Call call = wasHeld ? held.element().call() : queued.peek();
    if (call == null) {
      return false;
    } else if (!wasHeld && call.need() != Need.NOTHING && context.status().isWaiting()) {
      held.add(new Held(queued.remove(), now + StartupCheck.WAIT_TIMEOUT));
    } else if (context.step().hasRunTransaction() && invoker.isSuspect(call.trigger())) {
      // If their commit failed, this request would take the blame for the earlier transactions.
      isSuspectNext = true;
      return false;
    } else {
      run(wasHeld ? held.remove().call() : queued.remove(), invoker);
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

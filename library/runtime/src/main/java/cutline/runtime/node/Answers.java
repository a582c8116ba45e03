package cutline.runtime.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells the callers of an engine that has stopped what became of their calls. A call's outcome is
 * unknown only if the store was in the middle of its commit, or if the call may have stopped the
 * engine. Any thread may use this class.
 */
final class Answers {

  /** Passes a call's result on, after its commit. */
  record Answer<T extends @Nullable Object>(CompletableFuture<T> future, T value)
      implements Runnable {

    @Override
    public void run() {
      future.complete(value);
    }
  }

  /** The actions, among them answers, that belong to the latest commit. */
  private List<Runnable> actions = List.of();

  private final List<CompletableFuture<?>> suspects = new ArrayList<>();
  private boolean isDurable;
  private boolean isClosed;

  /** Returns whether the commit may begin, which it may not after {@link #close}. */
  synchronized boolean beginCommit(List<Runnable> afterCommit) {
    if (!isClosed) {
      actions = List.copyOf(afterCommit);
      isDurable = false;
    }
    return !isClosed;
  }

  /**
   * Notes the call that has stopped the engine with an error. Its outcome is reported as unknown,
   * because a caller would repeat a refused call, and so stop the successor, too.
   */
  synchronized void blame(CompletableFuture<?> call) {
    suspects.add(call);
  }

  /** Like {@link #blame}, for each call whose answer is among these actions. */
  synchronized void blameAll(List<Runnable> afterCommit) {
    for (Runnable action : afterCommit) {
      if (action instanceof Answer<?> answer) {
        blame(answer.future());
      }
    }
  }

  synchronized void committed() {
    isDurable = true;
  }

  /** Lets go of the answers, which have all been given. */
  synchronized void forget() {
    actions = List.of();
  }

  /** Ends the calls of the latest commit. Any call that is still pending never takes effect. */
  synchronized void close(RuntimeException unknownOutcome) {
    isClosed = true;
    suspects.forEach(call -> call.completeExceptionally(unknownOutcome));
    for (Runnable action : actions) {
      if (action instanceof Answer<?> answer && isDurable) {
        answer.run();
      } else if (action instanceof Answer<?> answer) {
        answer.future().completeExceptionally(unknownOutcome);
      }
    }
  }
}

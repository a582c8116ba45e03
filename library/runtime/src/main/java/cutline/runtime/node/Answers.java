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

  /** The post-commit actions of the latest commit, including its {@link Answer}s. */
  private List<Runnable> actions = List.of();

  /** The calls that may have crashed the engine; see {@link #blame}. */
  private final List<CompletableFuture<?>> suspects = new ArrayList<>();

  /** Whether the latest commit has succeeded. */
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
   * Remembers a call that has crashed the engine. It had no effect, but we report its outcome as
   * unknown. A refusal would tell the caller that it is safe to retry, and the retry would crash
   * the next process, too.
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

  /**
   * Answers the calls of the latest commit: with their results if it is durable, and otherwise with
   * {@code unknownOutcome}. Any call that is still pending never takes effect.
   */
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

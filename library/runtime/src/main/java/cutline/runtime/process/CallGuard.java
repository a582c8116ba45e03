package cutline.runtime.process;

import org.jspecify.annotations.Nullable;

/**
 * Refuses changes outside a call to the application. Such a change would belong to no transaction,
 * so the next call that fails could undo one half of it.
 */
public final class CallGuard {

  /** The thread that is calling the application; {@code null} between calls. */
  private @Nullable Thread caller;

  /** Sets the thread that is in a call, or {@code null} for none. Returns the previous one. */
  public @Nullable Thread admit(@Nullable Thread thread) {
    Thread previous = caller;
    caller = thread;
    return previous;
  }

  /** Throws the {@link #refusal} unless this thread is in a call. */
  public void requireCall() {
    if (!Thread.currentThread().equals(caller)) {
      throw refusal();
    }
  }

  /** Returns the error for a use outside a call. */
  public static IllegalStateException refusal() {
    return new IllegalStateException(
        "use a context and its maps only during the call that they came from: to act later, call"
            + " node.run from another thread (in the test kit, runLater)");
  }
}

package cutline.runtime;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Shows the watchdog what an engine's thread is doing. Each call to the application is a new {@link
 * Activity}, and so is the engine's own work between two calls. If the watchdog keeps finding the
 * same activity, the thread is stuck. There is no activity while the engine waits for its store, so
 * a slow disk isn't mistaken for a hang.
 */
public final class Progress {

  /** One piece of work. Activities are compared by identity. */
  public static final class Activity {
    private final Thread thread = Thread.currentThread();
    private final @Nullable Trigger trigger;

    private Activity(@Nullable Trigger trigger) {
      this.trigger = trigger;
    }

    /** Returns the thread that does the work. */
    public Thread thread() {
      return thread;
    }

    /** Returns the message or timer that the application is handling, if any. */
    public @Nullable Trigger trigger() {
      return trigger;
    }
  }

  private final AtomicReference<@Nullable Activity> current = new AtomicReference<>();
  private volatile boolean isAbandoned;

  /** Returns {@code null} while the engine is idle, or is waiting for its store. */
  public @Nullable Activity current() {
    return current.get();
  }

  /** Starts an activity of the engine's own, which no message or timer can be blamed for. */
  public void beginOwnWork() {
    begin(null);
  }

  /** Starts the next activity. Throws an {@link Error} after {@link #abandon}. */
  public void begin(@Nullable Trigger trigger) {
    if (isAbandoned) {
      throw new AssertionError("the engine was abandoned");
    }
    current.setRelease(new Activity(trigger));
  }

  /** Ends the current activity, and returns it. */
  public @Nullable Activity pause() {
    Activity paused = current.getPlain();
    current.setRelease(null);
    return paused;
  }

  /** Continues with the work that {@link #pause} has returned, as a new activity. */
  public void resume(@Nullable Activity paused) {
    if (paused != null) {
      begin(paused.trigger);
    }
  }

  /**
   * Makes every later {@link #begin} fail. A stuck thread may wake up after its engine was stopped,
   * and must not call the application again then.
   */
  public void abandon() {
    isAbandoned = true;
  }
}

package cutline.runtime;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Shows the watchdog what an engine's thread is doing, and what to blame if that fails. Each run of
 * the user's code is a new {@link Activity}, and so is the engine's own work between two of them.
 * If the watchdog keeps finding the same activity, and no {@link #advance}, the thread is stuck.
 * There is no activity while the engine waits for its store, so a slow disk isn't mistaken for a
 * hang.
 */
public final class Progress {

  /** One piece of work. Activities are compared by identity. */
  public static final class Activity {
    private final Thread thread = Thread.currentThread();
    private final @Nullable Blame blame;

    private Activity(@Nullable Blame blame) {
      this.blame = blame;
    }

    /** Returns the thread that does the work. */
    public Thread thread() {
      return thread;
    }

    /** Returns what is at fault if the work fails; {@code null} if no message or timer can be. */
    public @Nullable Blame blame() {
      return blame;
    }
  }

  private final AtomicReference<@Nullable Activity> current = new AtomicReference<>();
  private final AtomicLong advances = new AtomicLong();
  private volatile boolean isAbandoned;
  private @Nullable Blame stepBlame;

  /** Returns {@code null} while the engine is idle, or is waiting for its store. */
  public @Nullable Activity current() {
    return current.get();
  }

  /** Returns what is at fault if the step fails outside a handler, as it can in its commit. */
  public @Nullable Blame stepBlame() {
    return stepBlame;
  }

  /** Sets the {@link #stepBlame}, and starts an activity of the engine's own. */
  public void blameStepOn(@Nullable Blame blame) {
    stepBlame = blame;
    beginOwnWork();
  }

  /** Starts an activity of the engine's own. */
  public void beginOwnWork() {
    begin(stepBlame);
  }

  /** Starts the next activity. Throws an {@link Error} after {@link #abandon}. */
  public void begin(@Nullable Blame blame) {
    if (isAbandoned) {
      throw new AssertionError("the engine was abandoned");
    }
    current.setRelease(new Activity(blame));
  }

  /**
   * Reports one more round of a loop whose length depends on the size of the state. Otherwise, a
   * large state would count as a hang, and standby nodes would keep replacing each other.
   */
  public void advance() {
    advances.setOpaque(advances.getPlain() + 1);
  }

  /** Returns how often {@link #advance} has been called. */
  public long advances() {
    return advances.get();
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
      begin(paused.blame);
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

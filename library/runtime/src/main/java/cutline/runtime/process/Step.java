package cutline.runtime.process;

import cutline.runtime.time.StepClock;
import org.jspecify.annotations.Nullable;

/** The step that a process is taking, or has taken last: its time, its clock and its thread. */
public final class Step {

  private long now;
  private StepClock clock = StepClock.NONE;
  private volatile @Nullable Thread thread;

  Step(long now) {
    this.now = now;
  }

  public void begin(long time, StepClock stepClock) {
    now = time;
    clock = stepClock;
    thread = Thread.currentThread();
  }

  /** Returns when the step began. Everything in a step happens at this time. */
  public long now() {
    return now;
  }

  public StepClock clock() {
    return clock;
  }

  public boolean isOnItsThread() {
    return Thread.currentThread().equals(thread);
  }

  public void requireItsThread() {
    if (!isOnItsThread()) {
      throw CallGuard.refusal();
    }
  }
}

package cutline.runtime.process;

import cutline.runtime.time.StepClock;
import java.util.function.BooleanSupplier;

/**
 * One kind of work's share of each step. Calls, entries, each service's answers and timers wait in
 * queues of their own, and each has a turn, so a flood of one kind can't starve the others.
 *
 * <p>All follow one rule. The work runs until it has had its batch or {@linkplain Step#turnLength
 * its time}, and continues in the next step. Only its own time counts, so it runs at least once,
 * however late the step is. But once the step {@linkplain Step#mustCommit must commit}, all turns
 * are over.
 */
public final class Turn {

  /** The usual batch: the most calls, or the most entries, that share one commit. */
  public static final int BATCH = 2_048;

  private final Step step;
  private final int batch;

  /** The {@link Step#round} that {@link #count} and {@link #used} belong to. */
  private long round;

  private int count;
  private long used;

  public Turn(Step step, int batch) {
    this.step = step;
    this.batch = batch;
  }

  /**
   * Repeats {@code work} until it returns {@code false}, or this turn is over. A step may call this
   * several times, as its mail arrives.
   */
  public void repeat(BooleanSupplier work) {
    if (round != step.round()) {
      round = step.round();
      count = 0;
      used = 0;
    }
    if (isOver()) {
      return;
    }
    StepClock clock = step.clock();
    long start = clock.elapsed() - used;
    while (!isOver() && work.getAsBoolean()) {
      count++;
      used = clock.elapsed() - start;
    }
  }

  private boolean isOver() {
    return count == batch || used > step.turnLength() || step.mustCommit();
  }
}

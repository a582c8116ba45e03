package cutline.bank.controller;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link Controller} takes its snapshots.
 *
 * @param count the number of snapshots, or {@code null} for no limit
 * @param interval the time from the end of one snapshot to the start of the next
 * @param timeout how long to wait for the branches, at most a day
 * @param seed decides which branches start the snapshots
 * @param waits what extends the timeout before the first snapshot
 */
public record ControllerSettings(
    @Nullable Integer count, Duration interval, Duration timeout, long seed, Waits waits) {

  /** What a controller waits for beyond its timeout. */
  public enum Waits {
    /** Nothing: the timeout ends every wait. */
    NO_LONGER,
    /** A slow bank: the timeout counts from the last answer, or the last new connection. */
    FOR_PROGRESS,
    /** That, and without any limit, the branches that haven't started yet. */
    FOR_START
  }

  /** Settings with which the timeout ends every wait. */
  public ControllerSettings(
      @Nullable Integer count, Duration interval, Duration timeout, long seed) {
    this(count, interval, timeout, seed, Waits.NO_LONGER);
  }
}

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
 * @param waitsForStart whether to wait without a limit for branches that haven't started yet
 */
public record ControllerSettings(
    @Nullable Integer count,
    Duration interval,
    Duration timeout,
    long seed,
    boolean waitsForStart) {

  /** Settings with which the timeout ends every wait. */
  public ControllerSettings(
      @Nullable Integer count, Duration interval, Duration timeout, long seed) {
    this(count, interval, timeout, seed, false);
  }
}

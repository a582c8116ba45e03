package cutline.bank.domain;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Settings for automatic transfers. {@code delay} is how long money stays in flight, and {@code
 * maxAmount} is in dollars.
 */
public record TrafficSettings(
    TransferSchedule schedule, DurationRange delay, long maxAmount, long seed) {

  public TrafficSettings {
    if (maxAmount < 1) {
      throw new IllegalArgumentException(
          "the largest transfer must be at least $1, not $%d".formatted(maxAmount));
    }
  }

  /**
   * Returns settings for a branch. {@code every} is the mean time between transfers, from zero to
   * one day, and {@code maxAmount} is at least $1.
   */
  public static TrafficSettings irregular(
      Duration every, DurationRange delay, long maxAmount, long seed) {
    return new TrafficSettings(new TransferSchedule.Irregular(every), delay, maxAmount, seed);
  }

  public TrafficSettings with(DurationRange otherDelay) {
    return new TrafficSettings(schedule, otherDelay, maxAmount, seed);
  }

  /** Returns a random delay for one transfer, in nanoseconds. */
  public long drawDelay(RandomGenerator random) {
    return delay.isNone() ? 0 : random.nextLong(delay.min().toNanos(), delay.max().toNanos() + 1);
  }
}

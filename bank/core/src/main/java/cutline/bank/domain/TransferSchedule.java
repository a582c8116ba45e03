package cutline.bank.domain;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Decides when a member makes its automatic transfers: {@link Irregular} for branches (B5), and
 * {@link Regular} for clients (C2).
 */
public sealed interface TransferSchedule {

  /** Returns the mean time between two turns. In each turn, the member may make a transfer. */
  Duration every();

  /** Returns the time until the next turn, in nanoseconds. */
  long drawInterval(RandomGenerator random);

  boolean drawTransfer(RandomGenerator random);

  /**
   * Makes one transfer in each turn. The time between turns is random, from zero to twice the mean.
   * If the mean is zero, transfers are made as fast as possible.
   */
  record Irregular(Duration every) implements TransferSchedule {

    public Irregular {
      require(every, Duration.ZERO);
    }

    @Override
    public long drawInterval(RandomGenerator random) {
      return random.nextLong(2 * every.toNanos() + 1);
    }

    @Override
    public boolean drawTransfer(RandomGenerator random) {
      return true;
    }
  }

  /** Decides at equal intervals whether to make a transfer, always with the same probability. */
  record Regular(Duration every, double probability) implements TransferSchedule {

    public Regular {
      require(every, Duration.ofNanos(1));
      if (!(probability >= 0 && probability <= 1)) {
        throw new IllegalArgumentException(
            "a probability of " + probability + " is not between 0 and 1");
      }
    }

    @Override
    public long drawInterval(RandomGenerator random) {
      return every.toNanos();
    }

    @Override
    public boolean drawTransfer(RandomGenerator random) {
      return random.nextDouble() < probability;
    }
  }

  private static void require(Duration every, Duration min) {
    if (every.compareTo(min) < 0 || every.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("transfers can't be made every " + every);
    }
  }
}

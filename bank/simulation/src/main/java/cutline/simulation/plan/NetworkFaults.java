package cutline.simulation.plan;

/**
 * The random network faults. {@code late}, {@code reordered}, {@code duplicated} and {@code lost}
 * are fractions of all frames, from 0 to 1.
 *
 * @param moneyDelay the maximum delay that a sender adds to each transfer, in nanoseconds
 */
public record NetworkFaults(
    @Millis long moneyDelay, double late, double reordered, double duplicated, double lost) {

  public static final NetworkFaults NONE = new NetworkFaults(0, 0, 0, 0, 0);

  public NetworkFaults {
    if (moneyDelay < 0 || moneyDelay > 1_000_000_000) {
      throw new IllegalArgumentException("moneyDelay must be between 0 and 1,000 ms");
    }
  }
}

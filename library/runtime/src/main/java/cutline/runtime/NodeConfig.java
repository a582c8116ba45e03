package cutline.runtime;

import cutline.core.Limits;
import cutline.core.Topology;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The configuration of a {@code Node}.
 *
 * @param system the name of the system; processes from other systems are refused
 * @param random a source of unpredictable random numbers
 * @param messageDelay returns how long to hold back the next message, in nanoseconds
 * @param largestDelay returns an upper limit for the delays of the next message and of all messages
 *     in flight
 */
public record NodeConfig(
    String system,
    String name,
    Topology topology,
    LongSupplier random,
    Limits limits,
    LongSupplier messageDelay,
    Supplier<Duration> largestDelay,
    ChannelLimits channels) {

  /** Creates a configuration with the default limits for channels. */
  public NodeConfig(
      String system,
      String name,
      Topology topology,
      LongSupplier random,
      Limits limits,
      LongSupplier messageDelay,
      Supplier<Duration> largestDelay) {
    this(system, name, topology, random, limits, messageDelay, largestDelay, ChannelLimits.DEFAULT);
  }

  /** Returns a configuration with the default limits, secure random numbers, and no delays. */
  public static NodeConfig of(String system, String name, Topology topology) {
    return of(system, name, topology, new SecureRandom()::nextLong);
  }

  /** Returns a configuration with the default limits and no delays. */
  public static NodeConfig of(String system, String name, Topology topology, LongSupplier random) {
    return new NodeConfig(
        system, name, topology, random, Limits.DEFAULT, () -> 0, () -> Duration.ZERO);
  }

  /** Throws an {@link IllegalArgumentException} if the topology doesn't contain the name. */
  public NodeConfig {
    if (topology.index(name) < 0) {
      throw new IllegalArgumentException(name + " is not one of " + topology.names());
    }
  }
}

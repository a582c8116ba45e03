package cutline.runtime;

import cutline.core.ChannelOrder;
import cutline.core.Limits;
import cutline.core.Topology;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The configuration of an {@code Engine}.
 *
 * @param system the name of the system; processes from other systems are refused
 * @param random a source of unpredictable random numbers
 * @param messageDelay returns how long to hold back the next message, in nanoseconds
 * @param largestDelay returns an upper limit for the delays of the next message and of all messages
 *     in flight
 * @param isLibrary whether this is a node of the library, and not a member of a bank. Only a node
 *     can add peers later, sends heartbeats, may be replaced by a standby, and runs code that we
 *     don't know. It needs a FIFO channel from every process to every other
 * @param probes whom the start-up check asks
 */
public record NodeConfig(
    String system,
    String name,
    Topology topology,
    LongSupplier random,
    Limits limits,
    LongSupplier messageDelay,
    Supplier<Duration> largestDelay,
    ChannelLimits channels,
    SnapshotLimits snapshots,
    boolean isLibrary,
    Probes probes) {

  /** Whom a starting process probes, to find out whether its store is stale. */
  public enum Probes {
    /** Its peers. */
    PEERS,
    /**
     * Its peers, and the addresses of its own standby nodes, which the transport must be able to
     * dial. If a duplicate process answers at one of them, this process connects to nobody until
     * that one has stopped.
     */
    PEERS_AND_DUPLICATE,
    /** It doesn't wait for anybody. This is for tests, whose stores are never lost or copied. */
    SKIPPED
  }

  /**
   * On a non-FIFO channel, each message carries the ids of the running snapshots. This many fit
   * into a frame beside the largest message.
   */
  private static final int MAX_CARRIED = 128;

  /** Creates a configuration with the default limits for channels and snapshots. */
  public NodeConfig(
      String system,
      String name,
      Topology topology,
      LongSupplier random,
      Limits limits,
      LongSupplier messageDelay,
      Supplier<Duration> largestDelay) {
    this(
        system,
        name,
        topology,
        random,
        limits,
        messageDelay,
        largestDelay,
        ChannelLimits.DEFAULT,
        SnapshotLimits.DEFAULT,
        false,
        Probes.PEERS);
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

  /** Returns this configuration for a node of the library. */
  public NodeConfig forLibrary(Probes probes) {
    return with(true, probes);
  }

  /** Returns this configuration with other probes. */
  public NodeConfig with(Probes probes) {
    return with(isLibrary, probes);
  }

  private NodeConfig with(boolean isLibrary, Probes probes) {
    return new NodeConfig(
        system,
        name,
        topology,
        random,
        limits,
        messageDelay,
        largestDelay,
        channels,
        snapshots,
        isLibrary,
        probes);
  }

  /**
   * Throws an {@link IllegalArgumentException} if the topology doesn't contain the name, or if the
   * limits allow more than 128 snapshots at once on non-FIFO channels.
   */
  public NodeConfig {
    if (topology.index(name) < 0) {
      throw new IllegalArgumentException(name + " is not one of " + topology.names());
    }
    if (topology.order() == ChannelOrder.NON_FIFO && limits.maxSnapshots() > MAX_CARRIED) {
      throw new IllegalArgumentException(
          "non-FIFO channels allow at most %d snapshots at once, not %d"
              .formatted(MAX_CARRIED, limits.maxSnapshots()));
    }
  }
}

package cutline.simulation.plan;

import cutline.core.Topology;
import cutline.runtime.ChannelLimits;
import cutline.runtime.SnapshotLimits;
import java.math.BigInteger;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines what happens in a simulated world.
 *
 * @param networkFaults the random network faults, which last until {@code end}
 * @param end the virtual time at which all faults end, in nanoseconds; every operation starts
 *     earlier
 */
public record Plan(
    long seed,
    Topology topology,
    List<Long> openingBalances,
    NetworkFaults networkFaults,
    List<Operation> operations,
    long end) {

  private static final long MAX_END = 10_000_000_000L;
  private static final int MAX_PROCESSES = 8;
  private static final int MAX_OPERATIONS = 5_000;

  /**
   * A process can record at most 64 snapshots at once. If a plan had more than that, even a correct
   * process might have to abandon some of them.
   */
  private static final int MAX_SNAPSHOTS = 64;

  public Plan {
    require(end > 0 && end <= MAX_END, "the plan must end within 10,000 ms of its start");
    require(operations.size() <= MAX_OPERATIONS, "a plan can have at most 5,000 operations");
    require(topology.size() <= MAX_PROCESSES, "a plan can have at most 8 processes");
    BigInteger total = BigInteger.ZERO;
    for (long balance : openingBalances) {
      require(balance >= 0, "a process starts with a negative balance");
      total = total.add(BigInteger.valueOf(balance));
    }
    require(total.bitLength() < Long.SIZE, "the balances add up to more than " + Long.MAX_VALUE);
    int snapshots = 0;
    for (Operation operation : operations) {
      String reason = reason(operation, topology, end);
      if (reason != null) {
        throw new IllegalArgumentException(operation + ": " + reason);
      }
      snapshots += operation instanceof Operation.Initiate ? 1 : 0;
    }
    require(snapshots <= MAX_SNAPSHOTS, "a plan can have at most 64 snapshots");
  }

  private static @Nullable String reason(Operation operation, Topology topology, long end) {
    if (operation.at() < 0 || operation.at() >= end) {
      return "it must start before the end of the plan";
    }
    int process = topology.index(operation.process());
    if (process < 0) {
      return "there is no such process";
    }
    for (String name : operation.others()) {
      int other = topology.index(name);
      if (other < 0 || (operation instanceof Operation.Pay && !topology.connects(process, other))) {
        return "there is no channel to " + name;
      }
    }
    return null;
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Returns the limits of a process's channels, which an {@link Operation.Window} makes tiny. */
  public ChannelLimits limits(String process) {
    for (Operation operation : operations) {
      if (operation instanceof Operation.Window window && window.process().equals(process)) {
        return new ChannelLimits(window.entries(), 4 * window.entries(), 2 * window.entries());
      }
    }
    return ChannelLimits.DEFAULT;
  }

  /** Returns the limits of a process's snapshots, which an {@link Operation.Heap} makes tiny. */
  public SnapshotLimits snapshotLimits(String process) {
    for (Operation operation : operations) {
      if (operation instanceof Operation.Heap heap && heap.process().equals(process)) {
        return SnapshotLimits.forHeap(heap.kept(), heap.bytes());
      }
    }
    return SnapshotLimits.DEFAULT;
  }

  public SortedMap<String, Long> opening() {
    SortedMap<String, Long> opening = new TreeMap<>();
    for (int process = 0; process < topology.size(); process++) {
      opening.put(topology.name(process), openingBalances.get(process));
    }
    return opening;
  }

  public Plan with(List<Operation> others) {
    return new Plan(seed, topology, openingBalances, networkFaults, others, end);
  }

  public Plan with(NetworkFaults other) {
    return new Plan(seed, topology, openingBalances, other, operations, end);
  }

  public Plan with(long otherSeed) {
    return new Plan(otherSeed, topology, openingBalances, networkFaults, operations, end);
  }
}

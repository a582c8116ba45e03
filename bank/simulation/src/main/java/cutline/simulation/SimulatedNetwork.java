package cutline.simulation;

import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import cutline.simulation.plan.NetworkFaults;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Decides from the plan's seed which frames are delayed, lost, duplicated or reordered, and which
 * processes are partitioned.
 */
final class SimulatedNetwork {

  private static final long MIN_LATENCY = 20_000;
  private static final long LATENCY_RANGE = 400_000;
  private static final long MAX_LATE_LATENCY = 60_000_000;
  private static final long MAX_DETECTION_TIME = 300_000_000;
  private static final long DIAL_TIMEOUT = 100_000_000;

  final EventQueue eventQueue;
  final BugInjector injector;
  private final Topology topology;
  private final SplittableRandom[][] random;
  private final int[][] blocked;
  private NetworkFaults networkFaults;
  private long digest;

  SimulatedNetwork(EventQueue eventQueue, Plan plan, BugInjector injector) {
    this.eventQueue = eventQueue;
    this.injector = injector;
    this.topology = plan.topology();
    this.networkFaults = plan.networkFaults();
    int size = topology.size();
    this.blocked = new int[size][size];
    this.random = new SplittableRandom[size][size];
    for (int from = 0; from < size; from++) {
      for (int to = 0; to < size; to++) {
        random[from][to] = new SplittableRandom(plan.seed() * 1_000 + from * 31L + to);
      }
    }
  }

  /** Starts a partition if {@code change} is 1, or ends it if {@code change} is -1. */
  void block(Operation.Partition partition, int change) {
    int from = topology.index(partition.process());
    partition.others().forEach(to -> blocked[from][topology.index(to)] += change);
  }

  void calm() {
    networkFaults = NetworkFaults.NONE;
    for (int[] row : blocked) {
      Arrays.fill(row, 0);
    }
  }

  boolean isBlocked(int from, int to) {
    return blocked[from][to] > 0;
  }

  private boolean happens(double share, int from, int to) {
    return share > 0 && random[from][to].nextDouble() < share;
  }

  boolean isUnordered(int from, int to) {
    return topology.connects(from, to) && topology.order(from, to) == ChannelOrder.NON_FIFO;
  }

  boolean isLost(int from, int to) {
    return isBlocked(from, to) || happens(networkFaults.lost(), from, to);
  }

  boolean isDuplicated(int from, int to) {
    return happens(networkFaults.duplicated(), from, to);
  }

  boolean overtakes(int from, int to) {
    return happens(networkFaults.reordered(), from, to);
  }

  long latency(int from, int to) {
    SplittableRandom link = random[from][to];
    return happens(networkFaults.late(), from, to)
        ? link.nextLong(MAX_LATE_LATENCY)
        : MIN_LATENCY + link.nextLong(LATENCY_RANGE);
  }

  long detectionTime(int from, int to) {
    return random[from][to].nextLong(MAX_DETECTION_TIME);
  }

  int draw(int from, int to, int bound) {
    return random[from][to].nextInt(bound);
  }

  long moneyDelay(int from) {
    return networkFaults.moneyDelay() == 0
        ? 0
        : random[from][from].nextLong(networkFaults.moneyDelay() + 1);
  }

  void dial(SimulatedProcess from, SimulatedProcess to, Transport.Dialer dialer) {
    int incarnation = from.incarnation();
    long latency = latency(from.process(), to.process());
    boolean isReachable =
        !isLost(from.process(), to.process()) && !isLost(to.process(), from.process());
    eventQueue.at(
        eventQueue.now() + (isReachable ? latency : DIAL_TIMEOUT),
        () -> {
          if (from.isUp() && from.incarnation() == incarnation) {
            if (isReachable && to.isUp()) {
              connect(from, to, dialer);
            } else {
              dialer.failed(
                  new DialFailure(isReachable ? "connection refused" : "no answer", isReachable));
            }
            from.wake();
          }
        });
  }

  private void connect(SimulatedProcess from, SimulatedProcess to, Transport.Dialer dialer) {
    SimulatedConnection near = SimulatedConnection.between(this, from, to);
    SimulatedConnection far = near.other;
    near.open(dialer.connected(near));
    far.open(Endpoint.of(to.engine()).accepted(far));
  }

  void addToDigest(int from, int to, byte[] frame) {
    addToDigest(Arrays.hashCode(frame) * 31L + from * 8L + to);
  }

  void addToDigest(long what) {
    digest = (digest ^ what ^ eventQueue.now()) * 0x9E3779B97F4A7C15L;
    digest ^= digest >>> 29;
  }

  long digest() {
    return digest;
  }
}

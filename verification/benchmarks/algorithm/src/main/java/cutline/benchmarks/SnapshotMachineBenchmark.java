package cutline.benchmarks;

import cutline.core.ChannelOrder;
import cutline.core.Effects;
import cutline.core.Limits;
import cutline.core.MachineState;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.core.Topology;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how much time the snapshot algorithm adds to sending or delivering a message. While no
 * snapshot is running, the algorithm should need only a few nanoseconds and allocate no memory (run
 * with {@code -prof gc} to see allocations).
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@SuppressWarnings("NullAway.Init") // JMH sets the fields.
public class SnapshotMachineBenchmark {

  public enum Situation {
    IDLE(ChannelOrder.FIFO, 0),
    /** Four snapshots are running, and each records the message as in flight. */
    FOUR_RECORDING(ChannelOrder.FIFO, 4),
    NON_FIFO_IDLE(ChannelOrder.NON_FIFO, 0),
    /**
     * Four snapshots are running. The message was sent before the cuts, so it carries no snapshot
     * ids, and each snapshot records it.
     */
    NON_FIFO_FOUR_RECORDING(ChannelOrder.NON_FIFO, 4),
    /**
     * Four snapshots are running. The message was sent after the cuts, so it carries all four
     * snapshot ids, and no snapshot records it.
     */
    NON_FIFO_FOUR_CARRIED(ChannelOrder.NON_FIFO, 4);

    private final ChannelOrder order;
    private final int snapshots;

    Situation(ChannelOrder order, int snapshots) {
      this.order = order;
      this.snapshots = snapshots;
    }
  }

  private static final Limits LIMITS = new Limits(64, Integer.MAX_VALUE, 1_024);
  private static final int PEER = 0;
  private static final int SELF = 1;

  /**
   * All snapshots in the benchmark have numbers above this one. The JVM caches small boxed numbers,
   * so small snapshot numbers would make the algorithm look too fast.
   */
  private static final long SNAPSHOTS_BEFORE = 1_000;

  private static final Object MESSAGE = new Object();

  @Param private Situation situation;

  private Counter effects;
  private SnapshotMachine<Object> machine;
  private List<SnapshotId> carried;

  @Setup(Level.Iteration)
  public void setUp() {
    Topology topology = Topology.complete(List.of("A", "B", "C", "D"), situation.order);
    effects = new Counter();
    var decisions = new MachineState.Decisions(SNAPSHOTS_BEFORE, List.of(SNAPSHOTS_BEFORE + 9));
    var state =
        new MachineState(
            SNAPSHOTS_BEFORE,
            MachineState.initial(topology).counts(),
            Collections.nCopies(topology.size(), decisions),
            List.of());
    machine = new SnapshotMachine<>(topology, SELF, LIMITS, effects, state);
    for (int i = 1; i <= situation.snapshots; i++) {
      if (i % 2 == 0) {
        machine.initiate(1);
      } else {
        // This marker comes from process 2, not from PEER, so the snapshot keeps recording the
        // channel from PEER.
        SnapshotId id = new SnapshotId(topology.name(PEER), 1, SNAPSHOTS_BEFORE + i);
        machine.markerArrived(2, new Marker(id, 0));
      }
    }
    // Copy the ids, because in production they are read from the wire. Comparing an id with itself
    // would be unrealistically fast.
    List<SnapshotId> ids =
        machine.undecided().stream().map(id -> SnapshotId.parse(id.toString())).toList();
    carried = situation == Situation.NON_FIFO_FOUR_CARRIED ? ids : List.of();
  }

  /** Returns a value for JMH to consume. Otherwise, the compiler could remove the measured code. */
  @Benchmark
  public long messageArrived() {
    machine.messageArrived(PEER, carried, MESSAGE);
    return effects.count;
  }

  @Benchmark
  public List<SnapshotId> messageSent() {
    return machine.messageSent(PEER);
  }

  private static final class Counter implements Effects<Object> {

    private long count;

    @Override
    public void recordState(SnapshotId id) {
      count++;
    }

    @Override
    public void sendMarker(int to, Marker marker) {
      count++;
    }

    @Override
    public void recordMessage(SnapshotId id, int from, Object message) {
      count++;
    }

    @Override
    public void deliver(int from, Object message) {
      count++;
    }

    @Override
    public void closeChannel(SnapshotId id, int from) {
      count++;
    }

    @Override
    public void complete(SnapshotId id) {
      count++;
    }

    @Override
    public void fail(SnapshotId id, String reason) {
      throw new IllegalStateException(reason);
    }
  }
}

package cutline.simulation.explore;

import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.simulation.bug.Bug;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The size of a world to explore: the number of processes, and the maximum number of events of each
 * kind.
 *
 * @param deadlines the maximum number of snapshots whose deadline passes
 */
record SmallWorld(
    int processes,
    int transfers,
    int snapshots,
    int crashes,
    int deadlines,
    ChannelOrder order,
    @Nullable Bug bug) {

  boolean has(Bug other) {
    return bug == other;
  }

  boolean isFifo() {
    return order == ChannelOrder.FIFO;
  }

  Topology topology() {
    return Topology.complete(List.of("A", "B", "C").subList(0, processes), order);
  }
}

package cutline.simulation.explore;

import cutline.simulation.explore.Entry.Sending;
import java.util.List;
import java.util.stream.Stream;

/**
 * A process with its durable state and its current state.
 *
 * @param taken the entries received since the last commit
 * @param held the entries to send at the next commit
 */
record Host(ProcessState durable, ProcessState now, List<Sending> taken, List<Sending> held) {

  static Host committed(ProcessState process) {
    return new Host(process, process, List.of(), List.of());
  }

  boolean isCommitted() {
    return taken.isEmpty() && held.isEmpty() && durable.equals(now);
  }

  Host with(List<Sending> moreTaken, ProcessState after, List<Sending> moreHeld) {
    return new Host(durable, after, joined(taken, moreTaken), joined(held, moreHeld));
  }

  private static <T> List<T> joined(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }
}

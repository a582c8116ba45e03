package cutline.trace;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The vector clock of an event (Mattern 1989). For each process, it counts the events that led to
 * this event, including the event itself.
 */
public final class VectorClock {

  private final ProcessNames processes;
  private final int[] counts;

  private VectorClock(ProcessNames processes, int[] counts) {
    this.processes = processes;
    this.counts = counts;
  }

  public static VectorClock zero(ProcessNames processes) {
    return new VectorClock(processes, new int[processes.size()]);
  }

  static VectorClock of(ProcessNames processes, int[] counts) {
    return new VectorClock(processes, counts.clone());
  }

  public VectorClock next(int process) {
    int[] next = counts.clone();
    next[process] = Math.addExact(next[process], 1);
    return new VectorClock(processes, next);
  }

  public VectorClock merge(VectorClock other) {
    int[] merged = counts.clone();
    Arrays.setAll(merged, process -> Math.max(merged[process], other.counts[process]));
    return new VectorClock(processes, merged);
  }

  public int of(int process) {
    return counts[process];
  }

  @JsonValue
  Map<String, Integer> counts() {
    Map<String, Integer> known = new LinkedHashMap<>();
    for (int process = 0; process < counts.length; process++) {
      if (counts[process] > 0) {
        known.put(processes.names().get(process), counts[process]);
      }
    }
    return known;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof VectorClock clock
        && processes.equals(clock.processes)
        && Arrays.equals(counts, clock.counts);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(counts);
  }

  @Override
  public String toString() {
    return counts().toString();
  }
}

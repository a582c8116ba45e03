package cutline.trace;

import cutline.core.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The processes in a log, numbered from 0 in the order in which the log lists them. */
public final class ProcessNames {

  public static final int MAX = 256;

  private final List<String> names;
  private final Map<String, Integer> numbers = new HashMap<>();

  /**
   * Numbers the processes in the given order.
   *
   * @throws IllegalArgumentException if a name is invalid or listed twice, or if there are no names
   *     or more than {@link #MAX}
   */
  public ProcessNames(List<String> names) {
    this.names = List.copyOf(names);
    if (names.isEmpty() || names.size() > MAX) {
      throw new IllegalArgumentException(
          "%d processes, but a log must have 1 to %d".formatted(names.size(), MAX));
    }
    for (String name : names) {
      Topology.requireValidName(name);
      if (numbers.putIfAbsent(name, numbers.size()) != null) {
        throw new IllegalArgumentException("process " + name + " is listed twice");
      }
    }
  }

  public List<String> names() {
    return names;
  }

  public int size() {
    return names.size();
  }

  /** Returns the number of a process, or -1 if there is no such process. */
  public int number(String name) {
    return numbers.getOrDefault(name, -1);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ProcessNames processes && names.equals(processes.names);
  }

  @Override
  public int hashCode() {
    return names.hashCode();
  }

  @Override
  public String toString() {
    return names.toString();
  }
}

package cutline.chaos.growth;

import java.util.Map;
import java.util.TreeMap;

/** Counts what the drills have tried. */
final class Totals {

  private final Map<String, Long> counts = new TreeMap<>();

  void add(String what, long count) {
    counts.merge(what, count, Long::sum);
  }

  void print() {
    counts.forEach((what, count) -> System.out.printf("%,9d %s%n", count, what));
  }
}

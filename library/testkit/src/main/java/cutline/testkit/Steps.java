package cutline.testkit;

import cutline.runtime.encoding.Untrusted;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What has happened, in plain words. If there are too many steps, the most frequent kind loses its
 * oldest. So an hour of heartbeats doesn't push out the one crash that explains a failure.
 */
final class Steps {

  static final int MAX_KEPT = 2_000;

  private static final int MAX_COUNTED = 30;
  private static final int MAX_FREQUENT_SHOWN = 6;

  private record Step(long number, long time, String text) {}

  private final Map<String, Deque<Step>> byKind = new LinkedHashMap<>();
  private long count;

  void add(String kind, long time, String text) {
    byKind
        .computeIfAbsent(kind, _ -> new ArrayDeque<>())
        .add(new Step(count++, time, Untrusted.line(text)));
    if (count > MAX_KEPT) {
      Collections.max(byKind.values(), Comparator.comparingInt(Deque::size)).remove();
    }
  }

  /**
   * Returns a run's length, in which no kind of step, such as a heartbeat, can outweigh the rest.
   */
  int length() {
    return byKind.values().stream().mapToInt(steps -> Math.min(steps.size(), MAX_COUNTED)).sum();
  }

  long count() {
    return count;
  }

  /**
   * Returns the last steps whose numbers are below {@code end}, and a line for each gap. If they
   * don't all fit, the frequent kinds share a few lines, because together they could fill the list.
   */
  List<String> last(int limit, long end) {
    List<Step> frequent = new ArrayList<>();
    List<Step> shown = new ArrayList<>();
    boolean allFit = Math.min(Math.min(count, end), MAX_KEPT) <= limit;
    for (Deque<Step> all : byKind.values()) {
      List<Step> steps = all.stream().filter(step -> step.number() < end).toList();
      (allFit || steps.size() <= limit / 10 ? shown : frequent).addAll(steps);
    }
    shown.addAll(last(frequent, MAX_FREQUENT_SHOWN));
    List<String> lines = new ArrayList<>();
    long next = 0;
    for (Step step : last(shown, limit)) {
      if (step.number() > next) {
        lines.add("... " + (step.number() - next) + " more");
      }
      lines.add(time(step.time()) + "  " + step.text());
      next = step.number() + 1;
    }
    if (end < count) {
      lines.add("... and so on");
    }
    return lines;
  }

  private static List<Step> last(List<Step> steps, int limit) {
    steps.sort(Comparator.comparingLong(Step::number));
    return steps.subList(Math.max(0, steps.size() - limit), steps.size());
  }

  /** Returns hours, minutes and seconds, as in {@code 0:15:00.250}. */
  static String time(long nanos) {
    Duration time = Duration.ofNanos(nanos);
    return String.format(
        Locale.ROOT,
        "%d:%02d:%02d.%03d",
        time.toHours(),
        time.toMinutesPart(),
        time.toSecondsPart(),
        time.toMillisPart());
  }
}

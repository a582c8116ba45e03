package cutline.backup.cut;

import cutline.backup.concurrent.MiddleReading;
import cutline.backup.concurrent.Parallel;
import cutline.backup.concurrent.Source;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Finds one instant in a system that doesn't cooperate. It reads all sources, and then reads them
 * all again. If none has moved, the first readings were all true between the two rounds.
 *
 * <p>This is the double collect of Afek, Attiya, Dolev, Gafni, Merritt and Shavit ("Atomic
 * Snapshots of Shared Memory", 1993). The {@link Quiescer} only makes an attempt more likely to
 * succeed.
 */
public final class DoubleCollect {

  /** How long to try before quiescing at all. */
  private static final Duration FIRST_HOLD_DELAY = Duration.ofMillis(450);

  /** After each hold, the application runs freely for this many times as long. */
  private static final int FREE_PER_HOLD = 15;

  private static final int MAX_NAMED = 3;

  private final List<Source> sources;
  private final List<MiddleReading> middle;
  private final Quiescer quiescer;
  private final Map<String, Integer> movements = new ConcurrentHashMap<>();
  private int attempts;
  private Duration longestHold = Duration.ZERO;

  public DoubleCollect(List<Source> sources, List<MiddleReading> middle, Quiescer quiescer) {
    this.middle = middle;
    this.sources = sources;
    this.quiescer = quiescer;
  }

  private boolean attempt() throws BackupException, IOException, InterruptedException {
    attempts++;
    Set<String> moved = ConcurrentHashMap.newKeySet();
    Parallel.each(sources, Source::read);
    Parallel.each(middle, reading -> moved.addAll(reading.read()));
    Parallel.each(sources, source -> moved.addAll(source.readAgain()));
    moved.forEach(what -> movements.merge(what, 1, Integer::sum));
    return moved.isEmpty();
  }

  /**
   * Repeats attempts until the sources' first readings describe one instant.
   *
   * @return a sentence that says what this took
   */
  public String find(Duration timeout) throws BackupException, IOException, InterruptedException {
    long start = System.nanoTime();
    Duration free = FIRST_HOLD_DELAY;
    while (!attemptFor(free) && !attemptQuiesced()) {
      Duration left = timeout.minus(since(start));
      if (left.isNegative()) {
        throw busy(timeout);
      }
      free = Collections.min(List.of(Quiescer.MAX_HOLD.multipliedBy(FREE_PER_HOLD), left));
    }
    return "Found a cut in %d ms, at attempt %d, %s."
        .formatted(
            since(start).toMillis(),
            attempts,
            longestHold.isZero()
                ? "without quiescing"
                : "quiescing for at most %d ms at a time".formatted(longestHold.toMillis()));
  }

  private boolean attemptFor(Duration duration)
      throws BackupException, IOException, InterruptedException {
    long start = System.nanoTime();
    do {
      if (attempt()) {
        return true;
      }
    } while (since(start).compareTo(duration) < 0);
    return false;
  }

  /** Quiesces writes until a cut is found, or until the servers release it. */
  public boolean attemptQuiesced() throws BackupException, IOException, InterruptedException {
    if (!quiescer.connect()) {
      return false;
    }
    long start = System.nanoTime();
    try {
      quiescer.hold();
      return attemptFor(Quiescer.MAX_HOLD.minus(since(start)));
    } finally {
      quiescer.release();
      longestHold = Collections.max(List.of(longestHold, since(start)));
    }
  }

  private BackupException busy(Duration timeout) {
    String busiest =
        movements.entrySet().stream()
            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
            .limit(MAX_NAMED)
            .map(each -> "%s in %d".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining(", "));
    return new BackupException(
        Kind.BUSY,
        "no cut was found in %d s. Of %d attempts, %s. %s"
            .formatted(timeout.toSeconds(), attempts, busiest, quiescer.remedy()));
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}

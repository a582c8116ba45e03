package cutline.operations.member;

import static cutline.runtime.time.Deadlines.AT_ONCE;

import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.function.Consumer;

/** Limits how many snapshots a terminal describes. */
final class NarrationLimit {

  private static final long PERIOD = Duration.ofSeconds(1).toNanos();
  private static final int MAX_PER_PERIOD = 5;

  private final Consumer<String> lines;
  private final Ticker ticker;
  private long periodEnd = AT_ONCE;
  private int inPeriod;

  NarrationLimit(Consumer<String> lines, Ticker ticker) {
    this.lines = lines;
    this.ticker = ticker;
  }

  /** Returns whether a member may describe its part in another snapshot. */
  boolean admitsAnother() {
    long now = ticker.nanos();
    if (now >= periodEnd) {
      periodEnd = now + PERIOD;
      inPeriod = 0;
    }
    if (inPeriod == MAX_PER_PERIOD) {
      lines.accept("◆ Only %d parts of snapshots are shown per second".formatted(inPeriod));
    }
    return ++inPeriod <= MAX_PER_PERIOD;
  }
}

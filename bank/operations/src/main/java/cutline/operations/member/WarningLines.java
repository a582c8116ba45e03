package cutline.operations.member;

import cutline.runtime.Ticker;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints only a few warnings per second, because anyone who can connect could otherwise flood the
 * log.
 */
public final class WarningLines {

  private static final long PERIOD = Duration.ofSeconds(1).toNanos();
  private static final int MAX_PER_PERIOD = 10;

  private final Consumer<String> lines;
  private final Ticker ticker;

  private @Nullable String last;
  private long periodEnd;
  private int inPeriod;
  private long suppressed;

  public WarningLines(Consumer<String> lines, Ticker ticker) {
    this.lines = lines;
    this.ticker = ticker;
  }

  public synchronized void line(String sentence) {
    // Ignore the port, because repeated connections from the same program come from different
    // ports.
    String subject = sentence.replaceAll(":\\d+\\)", ")");
    if (subject.equals(last)) {
      return;
    }
    long now = ticker.nanos();
    if (now >= periodEnd) {
      periodEnd = now + PERIOD;
      inPeriod = 0;
    }
    if (inPeriod == MAX_PER_PERIOD) {
      suppressed++;
      return;
    }
    inPeriod++;
    last = subject;
    lines.accept(
        suppressed == 0
            ? sentence
            : "%s (earlier warnings suppressed: %,d)".formatted(sentence, suppressed));
    suppressed = 0;
  }
}

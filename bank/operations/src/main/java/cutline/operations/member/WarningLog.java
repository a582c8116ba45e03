package cutline.operations.member;

import cutline.runtime.encoding.Untrusted;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints only a few warnings per second, without control characters. Anyone who can connect could
 * otherwise flood the log, or forge its lines.
 */
public final class WarningLog {

  private static final long PERIOD = Duration.ofSeconds(1).toNanos();
  private static final int MAX_PER_PERIOD = 10;
  private static final int MAX_CAUSES = 10;
  private static final long REPEAT_INTERVAL = Duration.ofHours(1).toNanos();

  private final Consumer<String> lines;
  private final Ticker ticker;

  private @Nullable String last;
  private long periodEnd;
  private int inPeriod;
  private long suppressed;

  public WarningLog(Consumer<String> lines, Ticker ticker) {
    this.lines = lines;
    this.ticker = ticker;
  }

  public void line(String text) {
    line(text, null);
  }

  /** Prints a warning, followed by the stack trace of {@code bug} if there is one. */
  public synchronized void line(String text, @Nullable Throwable bug) {
    String sentence = Untrusted.line(text);
    // Ignore the port, because repeated connections from the same program come from different
    // ports.
    String subject = sentence.replaceAll(":\\d+\\)", ")");
    long now = ticker.nanos();
    if (subject.equals(last) && now - periodEnd < REPEAT_INTERVAL) {
      return;
    }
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
    String others =
        suppressed == 0 ? "" : " (earlier warnings suppressed: %,d)".formatted(suppressed);
    lines.accept(sentence + others + stackTrace(bug));
    suppressed = 0;
  }

  private static String stackTrace(@Nullable Throwable bug) {
    StringBuilder trace = new StringBuilder();
    Throwable cause = bug;
    for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
      trace.append(i == 0 ? "\n" : "\nCaused by: ").append(Untrusted.line(cause.toString()));
      for (StackTraceElement frame : cause.getStackTrace()) {
        trace.append("\n\tat ").append(frame);
      }
      cause = cause.getCause();
    }
    return trace.toString();
  }
}

package cutline.cli.terminal;

import cutline.runtime.time.Ticker;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Shows the progress of a task that takes more than a second, on one line of the terminal. The line
 * disappears when the task is done.
 */
public final class ProgressBar implements AutoCloseable {

  private static final long SHOW_AFTER = Duration.ofSeconds(1).toNanos();
  private static final int WIDTH = 12;

  /** Keeps the line within 80 columns, because a line that wraps can't be erased. */
  private static final int MAX_LABEL = 49;

  private static final String ERASE = "\r\033[K";

  private final PrintStream terminal;
  private final boolean isTerminal;
  private final Ticker ticker;
  private final long startedAt;
  private boolean shown;
  private boolean closed;

  public ProgressBar() {
    this(System.err, Terminals.isError(), Ticker.system());
  }

  public ProgressBar(PrintStream terminal, boolean isTerminal, Ticker ticker) {
    this.terminal = terminal;
    this.isTerminal = isTerminal;
    this.ticker = ticker;
    this.startedAt = ticker.nanos();
  }

  /** Shows a line such as {@code [###### ] markers 6/12 1.4 s}. */
  public synchronized void show(String what, int done, int of) {
    long elapsed = ticker.nanos() - startedAt;
    if (isTerminal && !closed && elapsed >= SHOW_AFTER) {
      shown = true;
      terminal.print(ERASE + text(what, done, of, elapsed));
      terminal.flush();
    }
  }

  public void show(String what, List<String> missing, int done, int of) {
    String all = missing.isEmpty() ? what : what + ", waiting for " + String.join(", ", missing);
    show(all.length() > MAX_LABEL ? all.substring(0, MAX_LABEL - 1) + "…" : all, done, of);
  }

  public static String text(String what, int done, int of, long elapsedNanos) {
    int filled = of <= 0 ? 0 : Math.clamp((long) done * WIDTH / of, 0, WIDTH);
    return String.format(
        Locale.ROOT,
        "[%s%s] %s %d/%d   %.1f s",
        "#".repeat(filled),
        " ".repeat(WIDTH - filled),
        what,
        done,
        of,
        elapsedNanos / 1e9);
  }

  @Override
  public synchronized void close() {
    closed = true;
    erase();
  }

  /** Makes room for a line that stays. */
  public synchronized void erase() {
    if (shown) {
      shown = false;
      terminal.print(ERASE);
      terminal.flush();
    }
  }
}

package cutline.cli.command;

import cutline.operations.member.WarningLog;
import cutline.runtime.time.Ticker;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Prints warnings and errors from libraries as plain lines. The JDK's default handler prints two
 * lines for each message, and can block the thread that logs.
 */
public final class DependencyLog extends Handler {

  /**
   * Loggers that are turned off. They are in a field because the JDK forgets a logger's level
   * unless something refers to the logger.
   */
  private static final List<Logger> SILENCED =
      List.of(
          // Warns if the machine has no network card.
          Logger.getLogger("io.netty.util.internal.MacAddressUtil"),
          // Repeats the database's URL, which may contain a password.
          Logger.getLogger("org.postgresql"),
          // Repeats the Host header of anyone's request.
          Logger.getLogger("org.eclipse.jetty.util.HostPort"));

  private final WarningLog warnings;

  private DependencyLog(Consumer<String> lines) {
    this.warnings = new WarningLog(lines, Ticker.system());
  }

  public static void to(Consumer<String> lines) {
    LogManager.getLogManager().reset();
    SILENCED.forEach(logger -> logger.setLevel(Level.OFF));
    Logger root = Logger.getLogger("");
    root.setLevel(Level.WARNING);
    root.addHandler(new DependencyLog(lines));
  }

  @Override
  public void publish(LogRecord logged) {
    String message = String.valueOf(new SimpleFormatter().formatMessage(logged));
    Throwable thrown = logged.getThrown();
    if (thrown == null || logged.getLevel().equals(Level.SEVERE)) {
      warnings.line(message, thrown);
    } else {
      warnings.line("%s (%s)".formatted(message, thrown));
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}

package cutline.cli.command;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
public final class LibraryLog extends Handler {

  static {
    System.setProperty("java.util.logging.SimpleFormatter.format", "%5$s%6$s");
  }

  /** The JDK forgets a logger's level unless somebody holds on to the logger. */
  private static final Set<Logger> MUTED = ConcurrentHashMap.newKeySet();

  private final Consumer<String> lines;

  private LibraryLog(Consumer<String> lines) {
    this.lines = lines;
  }

  public static void to(Consumer<String> lines) {
    LogManager.getLogManager().reset();
    mute("io.netty.util.internal.MacAddressUtil"); // It warns if the machine has no network card.
    MUTED.forEach(logger -> logger.setLevel(Level.OFF)); // The reset has cleared all levels.
    Logger root = Logger.getLogger("");
    root.setLevel(Level.WARNING);
    root.addHandler(new LibraryLog(lines));
  }

  /**
   * Turns off the loggers of noisy libraries, such as those that log every failed attempt to
   * connect.
   */
  public static void mute(String... names) {
    for (String name : names) {
      Logger logger = Logger.getLogger(name);
      logger.setLevel(Level.OFF);
      MUTED.add(logger);
    }
  }

  @Override
  public void publish(LogRecord logged) {
    if (isLoggable(logged)) {
      lines.accept(new SimpleFormatter().format(logged).strip());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}

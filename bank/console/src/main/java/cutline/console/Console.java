package cutline.console;

import cutline.bank.config.ConfigurationException;
import cutline.console.lesson.Scenario;
import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys;
import cutline.console.web.ConsoleServer;
import cutline.console.web.Origin;
import cutline.simulation.scenario.MessageChanges;
import cutline.trace.EventLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The web console: a local web server whose page shows a live, recorded or simulated event log. */
public final class Console implements AutoCloseable {

  private final WatchedLog log;
  private final AccessKeys keys;
  private final ConsoleServer server;

  private Console(ConsoleAddress address, AccessKeys keys, WatchedLog log, @Nullable Origin origin)
      throws IOException {
    this.log = log;
    this.keys = keys;
    this.server =
        new ConsoleServer(
            address.resolved(),
            address.port(),
            address.urlHost(),
            keys,
            log,
            origin,
            ConsoleServer.IDLE_TIMEOUT);
  }

  public static Console of(ConsoleAddress address, AccessKeys keys, WatchedLog log)
      throws IOException {
    return new Console(address, keys, log, null);
  }

  /**
   * Serves a recorded log. Throws an {@link ArithmeticException} if the sum of its amounts is too
   * large.
   */
  public static Console replay(ConsoleAddress address, AccessKeys keys, String title, EventLog log)
      throws IOException {
    WatchedLog watched =
        WatchedLog.ended(
            new LogInfo(LogInfo.MAIN, LogInfo.Mode.REPLAY, title, null, null),
            LogShape.of(log),
            log);
    return new Console(address, keys, watched, null);
  }

  /**
   * Runs a scenario and serves its log. If {@code seed} is {@code null}, the scenario's own seed is
   * used.
   */
  public static Console simulation(
      ConsoleAddress address, AccessKeys keys, String title, Scenario scenario, @Nullable Long seed)
      throws IOException, ConfigurationException {
    Scenario.Run run = scenario.run(seed, MessageChanges.NONE);
    Origin origin = new Origin(null, title, scenario, seed, MessageChanges.NONE);
    WatchedLog log = origin.watched(LogInfo.MAIN, run);
    return new Console(address, keys, log, origin);
  }

  public WatchedLog log() {
    return log;
  }

  public String url() {
    return server.url();
  }

  public int port() {
    return server.port();
  }

  /** Creates a link that works once and allows its user to control the bank. */
  public String launchLink() {
    return launchLink(() -> {});
  }

  String launchLink(Runnable whenUsed) {
    return url() + "/launch?token=" + keys.launchToken(whenUsed);
  }

  public String guestLink() {
    return url() + "/?key=" + keys.guestToken();
  }

  @Override
  public void close() {
    server.close();
  }
}

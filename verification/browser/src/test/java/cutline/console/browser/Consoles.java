package cutline.console.browser;

import cutline.cli.testing.Program;
import cutline.cli.testing.Tmux;
import cutline.console.Console;
import cutline.console.ConsoleAddress;
import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys;
import cutline.core.ChannelOrder;
import cutline.trace.EventLog;
import cutline.trace.EventLogException;
import cutline.trace.EventLogReader;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

final class Consoles {

  private static final Path LOG = Path.of("../../teaching/scenarios/bank.ndjson");

  private static final String LINK = "Page: ";

  private Consoles() {}

  /** Starts {@code cutline demo} in a terminal. */
  static Tmux demo(Path directory, String... options) throws Exception {
    List<String> command = new ArrayList<>(Program.command("demo", "--web", "0"));
    command.addAll(List.of(options));
    Map<String, String> environment =
        Map.of("CUTLINE_RUNTIME_DIR", directory.resolve("run").toString());
    return Tmux.start(120, 24, directory, environment, command);
  }

  /** Waits for a demo's prompt, and returns the link to its page. */
  static String link(Tmux demo) throws Exception {
    demo.awaitLine("^" + LINK + "http");
    demo.awaitLine("^>$");
    return demo.screen().stream()
        .filter(line -> line.startsWith(LINK))
        .map(line -> line.substring(LINK.length()))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the log of a demo with four branches. */
  static EventLog log() {
    try (InputStream in = Files.newInputStream(LOG)) {
      return EventLogReader.read("bank.ndjson", in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (EventLogException e) {
      throw new AssertionError(e);
    }
  }

  static Console replay() {
    return replay(log());
  }

  static Console replay(EventLog log) {
    try {
      return Console.replay(
          ConsoleAddress.parse("127.0.0.1:0"), new AccessKeys(), "A recorded bank", log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a console for a live bank. Each branch has $1,000, and does nothing until the test adds
   * events.
   */
  static Console live(int port, AccessKeys keys, List<String> names) {
    return live(port, keys, names, 1_000);
  }

  static Console live(int port, AccessKeys keys, List<String> names, long each) {
    Map<String, Long> opening = new LinkedHashMap<>();
    names.forEach(name -> opening.put(name, each));
    WatchedLog log =
        WatchedLog.live(
            new LogInfo(
                LogInfo.MAIN,
                LogInfo.Mode.LIVE,
                "Bank of %d branches".formatted(names.size()),
                null,
                Instant.now()),
            new LogShape(
                new LogHeader(
                    "b1", new ProcessNames(names), null, each * names.size(), ChannelOrder.FIFO),
                null,
                opening));
    try {
      return Console.of(ConsoleAddress.parse("127.0.0.1:" + port), keys, log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package cutline.cli;

import cutline.cli.command.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs a small bank, so that the JVM can record what the start-up cache should contain. Run it in
 * an empty directory, with its own {@code CUTLINE_KEY} and {@code CUTLINE_RUNTIME_DIR}.
 *
 * <p>The bank uses only TCP: with UDP in a cache, every start would verify Bouncy Castle's signed
 * jars.
 */
final class StartUpTraining {
  /** Only a terminal would make the commands load these classes. */
  private static final List<String> TERMINAL_CLASSES =
      List.of("org.jline.reader.impl.LineReaderImpl", "org.jline.terminal.TerminalBuilder");

  private StartUpTraining() {}

  static void main() throws Exception {
    for (String name : TERMINAL_CLASSES) {
      Class.forName(name);
    }
    int a = freePort();
    int b = freePort();
    Files.write(Path.of("branches.txt"), List.of("A 127.0.0.1 " + a, "B 127.0.0.1 " + b));
    Thread.ofPlatform().daemon().start(() -> run("branch A " + a));
    Thread.ofPlatform().daemon().start(() -> run("branch B " + b));
    run(
        "controller 4000 branches.txt --every 20ms --delay 0ms..2ms --interval 1ms --seed 1 --count 5");
    run("snapshot --json --bank 127.0.0.1:" + a);
    run("status --bank 127.0.0.1:" + a);
    runClient();
    run("--help");
    System.exit(ExitCode.OK);
  }

  private static void runClient() throws IOException {
    Files.writeString(
        Path.of("config.json"),
        """
        {"clients": [{"id": 1, "host": "127.0.0.1", "port": %d}]}
        """
            .formatted(freePort()));
    System.setIn(new ByteArrayInputStream("snapshot\n".getBytes(StandardCharsets.UTF_8)));
    run("client 1");
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private static void run(String command) {
    int exitCode = Main.run(System.out, System.err, command.split(" ", -1));
    if (exitCode != ExitCode.OK) {
      System.exit(exitCode);
    }
  }
}

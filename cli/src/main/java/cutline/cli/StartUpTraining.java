package cutline.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The build runs this program to record which classes the JVM's AOT cache should contain. The cache
 * makes commands start faster.
 */
final class StartUpTraining {

  /**
   * Classes to load explicitly, because none of the commands that this program runs would load
   * them.
   */
  private static final List<String> MORE_CLASSES =
      List.of(
          "org.jline.reader.impl.LineReaderImpl",
          "org.jline.terminal.TerminalBuilder",
          "cutline.rocksdb.RocksDbStore");

  private StartUpTraining() {}

  public static void main(String[] args) throws IOException, ClassNotFoundException {
    for (String name : MORE_CLASSES) {
      Class.forName(name);
    }
    Path config = Files.createTempFile("cutline-training", ".json");
    config.toFile().deleteOnExit();
    // Only TCP: with UDP in the cache, every command would verify Bouncy Castle's signed jars.
    int port = freePort();
    Files.writeString(
        config,
        """
        {"clients": [{"id": 1, "host": "127.0.0.1", "port": %d}]}
        """
            .formatted(port));
    System.setIn(
        new ByteArrayInputStream("snapshot\nsnapshot --json\n".getBytes(StandardCharsets.UTF_8)));
    run("client", "1", "--config", "" + config, "--store", "memory", "--archive", "none");
    run("status", "--bank", "127.0.0.1:" + port);
    Main.main(new String[] {"--help"});
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private static void run(String... command) {
    int exitCode = Main.run(System.out, System.err, command);
    System.err.println(String.join(" ", command) + " exited with " + exitCode);
  }
}

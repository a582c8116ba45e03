package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class TransportProtocolIT {

  @TempDir private Path directory;

  /** Loading the classes for UDP would make every start slower. */
  @Test
  void tcpLoadsNoClassesForUdp() throws Exception {
    Path log = directory.resolve("classes.txt");
    List<String> command = Program.command("branch", "A", "0", "--store", "memory");
    var options = Map.of("CUTLINE_JAVA_OPTS", "-XX:AOTMode=off -Xlog:class+load:file=classes.txt");
    try (Program branch = Program.start(directory, options, command)) {
      branch.port();
      assertThat(branch.signal("TERM").exitCode()).isEqualTo(143);
    }
    assertThat(Files.readAllLines(log))
        .anyMatch(line -> line.contains("cutline.tcp.TcpNetwork"))
        .noneMatch(line ->
            line.contains("cutline.quic.")
                || line.contains("handler.codec.quic.")
                || line.contains("bouncycastle"));
  }
}

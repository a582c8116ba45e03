package cutline.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.Main;
import cutline.cli.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("long")
class ServicesDemoTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir private Path directory;
  private Path files = Path.of("");

  @BeforeEach
  void letPostgresIn() throws Exception {
    files = Files.createDirectory(directory.resolve("files"));
    for (Path each : List.of(directory, files)) {
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
  }

  private Program start() throws Exception {
    List<String> java =
        Program.command(Main.class, "demo", "--services", "2", "--backups", "2", "--json");
    java.add(1, "-Djava.io.tmpdir=" + files);
    List<String> command = new ArrayList<>(List.of("sh", "-c", "umask 077; exec \"$@\"", "sh"));
    command.addAll(java);
    return Program.start(directory, Map.of(), command);
  }

  @Test
  void restoresAllMoneyAfterTheDatabasesAreLost() throws Exception {
    try (Program demo = start()) {
      demo.process().onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(demo.exitCode()).as("%s", demo.err()).isZero();
      List<JsonNode> lines = demo.out().stream().map(JsonMapper.shared()::readTree).toList();
      assertThat(lines)
          .extracting(line -> line.get("schema").asString())
          .containsExactly("cutline.backup/1", "cutline.backup/1", "cutline.backup-demo/1");
      JsonNode restored = lines.getLast();
      assertThat(restored.get("backup")).isEqualTo(lines.get(1).get("id"));
      assertThat(restored.get("total").asLong()).isEqualTo(2_000_000);
      assertThat(lines.get(1).get("inFlight").asLong()).isPositive();
    }
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(files).isEmptyDirectory());
  }

  @Test
  void serversDoNotOutliveTheDemo() throws Exception {
    try (Program demo = start()) {
      await().atMost(TIMEOUT).until(() -> !demo.out().isEmpty() || !demo.process().isAlive());
      assertThat(demo.process().isAlive()).as("%s", demo.err()).isTrue();
      List<ProcessHandle> servers = demo.process().descendants().toList();
      assertThat(servers).isNotEmpty();
      demo.process().destroyForcibly().waitFor();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(servers).noneMatch(ProcessHandle::isAlive));
      assertThat(files).isEmptyDirectory();
    }
  }
}

package cutline.backupcli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the demo, which backs up and restores a bank on servers of its own. */
@Tag("long")
class ServicesDemoIT {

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

  private Process start() throws Exception {
    ProcessBuilder demo =
        new ProcessBuilder(
            "sh", "-c", "umask 077; exec \"$0\" demo 2 --backups 2 --json", "" + Result.LAUNCHER);
    demo.environment().put("CUTLINE_JAVA_OPTS", "-Djava.io.tmpdir=" + files);
    demo.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC -XX:TieredStopAtLevel=1");
    return demo.redirectError(directory.resolve("err").toFile()).start();
  }

  private String err() throws Exception {
    return Files.readString(directory.resolve("err"));
  }

  @Test
  void restoresAllMoneyAfterTheDatabasesAreLost() throws Exception {
    Process demo = start();
    try {
      assertThat(demo.waitFor(TIMEOUT)).isTrue();
      assertThat(demo.exitValue()).as("%s", err()).isZero();
      List<JsonNode> lines =
          demo.inputReader(UTF_8).lines().map(JsonMapper.shared()::readTree).toList();
      assertThat(lines)
          .extracting(line -> line.get("schema").asString())
          .containsExactly("cutline.backup/3", "cutline.backup/3", "cutline.backup-demo/1");
      JsonNode restored = lines.getLast();
      assertThat(restored.get("backup")).isEqualTo(lines.get(1).get("id"));
      assertThat(restored.get("total").asLong()).isEqualTo(2_000_000);
      assertThat(lines.get(1).get("inFlight").asLong()).isPositive();
    } finally {
      demo.destroyForcibly();
    }
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(files).isEmptyDirectory());
  }

  @Test
  void serversDoNotOutliveTheDemo() throws Exception {
    Process demo = start();
    List<ProcessHandle> servers;
    try {
      await().atMost(TIMEOUT).until(() -> demo.getInputStream().available() > 0 || !demo.isAlive());
      assertThat(demo.isAlive()).as("%s", err()).isTrue();
      servers = demo.descendants().toList();
    } finally {
      demo.destroyForcibly().waitFor();
    }
    assertThat(servers).isNotEmpty();
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(servers).noneMatch(ProcessHandle::isAlive));
    assertThat(files).isEmptyDirectory();
  }
}

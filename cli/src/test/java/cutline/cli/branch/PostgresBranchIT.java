package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresBranchIT {

  @TempDir private Path directory;

  @Test
  void aBranchMovesToAnotherDirectoryAndPortWithItsMoney() throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("bank");
      try (Program a = branch("A", "one", server)) {
        try (Program b = branch("B", "two", server)) {
          assertExact(controller("4000", a, b));
          b.process().destroyForcibly().waitFor();
        }
        try (Program b = branch("B", "three", server)) {
          b.awaitErr("B resumed .*");
          assertExact(controller("4000", a, b));
          assertThat(directory.resolve("three/cutline-data")).doesNotExist();
          assertThat(controller("5000", a, b).err())
              .contains("drop their tables")
              .doesNotContain("rm -r");

          server.kill();
          a.awaitErr("A is waiting for its database: .*");
          assertThat(a.signal("INT").exitCode()).isEqualTo(ExitCode.INTERRUPTED);
          assertThat(a.err()).as("no uncommitted balance").contains("A stopped");
        }
      }
    }
  }

  private Program branch(String name, String machine, PostgresCluster server) throws IOException {
    String url = "postgresql://127.0.0.1:%d/bank?user=app".formatted(server.port());
    return Program.start(
        Files.createDirectory(directory.resolve(machine)),
        Map.of("PGPASSFILE", System.getProperty(PostgresCluster.PASSWORD_FILE, "")),
        Program.command("branch", name, "0", "--quiet", "--store", url));
  }

  private CommandResult controller(String total, Program a, Program b) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("branches.txt"),
            "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(a.port(), b.port()));
    return CommandResult.run(
        "controller",
        total,
        "" + file,
        "--count=3",
        "--interval=100ms",
        "--every=10ms",
        "--max-amount=5",
        "--delay=100ms",
        "--timeout=3m");
  }

  private static void assertExact(CommandResult controller) {
    assertThat(controller.err()).containsPattern("3 exact, [123] with money in flight");
  }
}

package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class PostgresBranchIT {

  @TempDir private Path directory;

  @Test
  void aBranchMovesToAnotherDirectoryAndPortWithItsMoney() throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("bank");
      setPassword(server, "first");
      try (Program a = branch("A", 0, "one", server)) {
        try (Program b = branch("B", 0, "two", server)) {
          assertExact(controller("4000", a, b));
          b.process().destroyForcibly().waitFor();
        }
        try (Program b = branch("B", 0, "three", server)) {
          b.awaitErr("B resumed .*");
          // A second start by mistake finds the lock free, but must not replace A. To reconnect, A
          // and B must read the new password.
          setPassword(server, "second");
          server.execute(
              "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'");
          try (Program mistake = branch("A", a.port(), "four", server)) {
            mistake.awaitErr(".* is taken");
          }
          assertExact(controller("4000", a, b));
          assertThat(directory.resolve("three/cutline-data")).doesNotExist();
          assertThat(controller("5000", a, b).err())
              .contains("drop their tables")
              .doesNotContain("rm -r");

          long earlierOutages = outages(a);
          server.kill();
          await().atMost(SocketBank.TIMEOUT).until(() -> outages(a) > earlierOutages);
          assertThat(a.signal("INT").exitCode()).isEqualTo(ExitCode.INTERRUPTED);
          assertThat(a.err()).as("no uncommitted balance").contains("A stopped");
        }
      }
    }
  }

  private void setPassword(PostgresCluster server, String password) throws Exception {
    server.execute("ALTER ROLE app PASSWORD '%s'".formatted(password));
    Path file = Files.writeString(directory.resolve("pgpass"), "*:*:bank:app:" + password);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  private Program branch(String name, int port, String machine, PostgresCluster server)
      throws IOException {
    String url = "postgres://app@127.0.0.1:%d/bank".formatted(server.port());
    return Program.start(
        Files.createDirectory(directory.resolve(machine)),
        Map.of("PGPASSFILE", "" + directory.resolve("pgpass")),
        Program.command("branch", name, "" + port, "--quiet", "--store", url));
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

  private static long outages(Program branch) throws IOException {
    return branch.err().stream().filter(line -> line.contains("waiting for its database")).count();
  }

  private static void assertExact(CommandResult controller) {
    assertThat(controller.err()).containsPattern("3 exact, [123] with money in flight");
  }
}

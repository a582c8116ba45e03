package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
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

  @Test
  @Tag("long")
  void aServerOnAnotherMachineMustProveItsIdentity() throws Exception {
    Prerequisite.program("openssl", "openssl");
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("bank");
      setPassword(server, "first");
      assertThat(firstLineFromAfar(server, ""))
          .contains("does not support SSL", "sslmode=verify-full", "sslmode=disable")
          .doesNotContain("password");

      server.shell(
          "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other"
              + " -keyout data/server.key -out data/server.crt");
      server.execute("ALTER SYSTEM SET ssl = on");
      server.kill();
      server.start();
      assertThat(firstLineFromAfar(server, "")).startsWith("A listening");
      assertThat(firstLineFromAfar(server, "verify-full")).contains("root certificate");

      server.kill();
      server.shell("echo host all all all password >data/pg_hba.conf");
      server.start();
      assertThat(firstLineFromAfar(server, ""))
          .contains("Channel binding", "sslmode=verify-full", "sslmode=disable")
          .doesNotContain("pgpass");
    }
  }

  /** The name db leads to this machine, but only a loopback address or localhost counts as that. */
  private String firstLineFromAfar(PostgresCluster server, String mode) throws IOException {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 db localhost");
    Map<String, String> environment =
        Map.of(
            "PGPASSFILE", "" + directory.resolve("pgpass"),
            "PGSSLMODE", mode,
            "CUTLINE_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts);
    String url = "postgresql://app@db:%d/bank".formatted(server.port());
    try (Program branch =
        Program.start(
            directory, environment, Program.command("branch", "A", "0", "--store", url))) {
      return branch.awaitErr("A listening .*|cutline branch: .*").err().getFirst();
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

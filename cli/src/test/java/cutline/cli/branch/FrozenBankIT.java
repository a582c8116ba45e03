package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.servers.PostgresCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what the release 133a6700 has stored, in {@code verification/frozen/write}: two banks that
 * were killed with money in flight. If a change breaks this test, users' banks break, too, so never
 * replace these files.
 */
@Tag("long")
class FrozenBankIT {

  private static final Path FROZEN = Path.of("src/test/frozen-data/133a6700");

  @TempDir private Path directory;

  @BeforeEach
  void copy() throws Exception {
    try (Stream<Path> files = Files.walk(FROZEN)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve("data").resolve(FROZEN.relativize(file)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"events.ndjson", "directories-A.ndjson directories-B.ndjson"})
  void theLogsProveTheSnapshots(String logs) {
    Stream<String> files = Stream.of(logs.split(" ")).map(name -> "" + FROZEN.resolve(name));
    CommandResult check =
        CommandResult.run(Stream.concat(Stream.of("check"), files).toArray(String[]::new));
    assertThat(check.out())
        .containsPattern("A.1.1 .* in flight \\$446 .* consistent")
        .containsPattern("B.1.1 .* in flight \\$461 .* consistent");
  }

  @Test
  void branchesResumeFromTheirDirectories() throws Exception {
    assertResumeAndRestore("rocksdb", "directories-snapshots", "$446 from B to A");
  }

  @Test
  void branchesResumeFromTheirDatabase() throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("bank");
      try (Connection connection =
          DriverManager.getConnection(server.jdbcUrl("bank", PostgresCluster.OWNER))) {
        connection.createStatement().execute(Files.readString(FROZEN.resolve("database.sql")));
      }
      String url =
          "%s?currentSchema=public&password=%s"
              .formatted(server.url("bank", PostgresCluster.OWNER), PostgresCluster.PASSWORD);
      assertResumeAndRestore(url, "database-snapshots", "$369 from B to A");
    }
  }

  private void assertResumeAndRestore(String store, String snapshots, String inFlight)
      throws Exception {
    String archive = "--archive=" + directory.resolve("data").resolve(snapshots);
    assertThat(CommandResult.run("snapshot", "show", "A.1.1", archive).out()).contains(inFlight);
    try (Program a = branch("A", store);
        Program b = branch("B", store)) {
      Path branches = directory.resolve("branches.txt");
      Files.writeString(branches, "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(a.port(), b.port()));
      a.awaitErr("A resumed in a bank with 2 branches .*");
      assertExact(branches);

      CommandResult restore =
          CommandResult.run(
              "snapshot", "restore", "A.1.1", archive, "--bank=127.0.0.1:" + a.port());
      assertThat(restore.exitCode()).as("%s", restore).isZero();
      assertExact(branches);
    }
  }

  private Program branch(String name, String store) throws Exception {
    return Program.start(directory, "branch", name, "0", "--data=data/" + name, "--store", store);
  }

  private static void assertExact(Path branches) {
    CommandResult controller =
        CommandResult.run(
            "controller", "4000", "" + branches, "--count=1", "--interval=100ms", "--archive=none");
    assertThat(controller.out()).as("%s", controller).contains("$4,000  ✓ exact");
  }
}

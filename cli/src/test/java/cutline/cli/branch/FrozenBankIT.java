package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.servers.PostgresCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens what each release has stored, in {@code verification/frozen/write}: two banks that were
 * killed with money in flight. If a change breaks this test, users' banks break, too, so never
 * replace these files. The bank {@code earlier} is older than 133a6700.
 */
@Tag("long")
class FrozenBankIT {

  private static final Path FROZEN = Path.of("src/test/frozen-data");

  @TempDir private Path directory;

  private Path copy(String release) throws Exception {
    Path from = FROZEN.resolve(release);
    Path to = directory.resolve("data");
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }

  @ParameterizedTest
  @CsvSource({
    "133a6700, A.1.1, 446",
    "133a6700, B.1.1, 461",
    "33aa115a, B.1.1, 273",
    "33aa115a, B.1.2, 608",
    "1152c5b4, A.1.1, 748",
    "1152c5b4, B.1.1, 832"
  })
  void theLogsProveTheSnapshots(String release, String id, int inFlight) {
    String logs = FROZEN.resolve(release) + "/";
    assertThat(
            List.of(
                CommandResult.run("check", logs + "events.ndjson"),
                CommandResult.run(
                    "check", logs + "directories-A.ndjson", logs + "directories-B.ndjson")))
        .allSatisfy(check ->
            assertThat(check.out())
                .containsPattern(id + " .* in flight \\$" + inFlight + " .* consistent"));
  }

  @ParameterizedTest
  @CsvSource({
    "earlier, snapshots, A.1.1, $49 from B to A",
    "133a6700, directories-snapshots, A.1.1, $446 from B to A",
    "33aa115a, directories-snapshots, B.1.1, $273 from A to B",
    "1152c5b4, directories-snapshots, B.1.1, $832 from A to B"
  })
  void branchesResumeFromTheirDirectories(
      String release, String archive, String id, String inFlight) throws Exception {
    assertResumeAndRestore("rocksdb", copy(release).resolve(archive), id, inFlight);
  }

  @ParameterizedTest
  @CsvSource({
    "133a6700, $369 from B to A",
    "33aa115a, $270 from B to A",
    "1152c5b4, $312 from B to A"
  })
  void branchesResumeFromTheirDatabase(String release, String inFlight) throws Exception {
    Path data = copy(release);
    try (PostgresCluster server = new PostgresCluster()) {
      server.create("bank");
      try (Connection connection =
          DriverManager.getConnection(server.jdbcUrl("bank", PostgresCluster.OWNER))) {
        connection.createStatement().execute(Files.readString(data.resolve("database.sql")));
      }
      String url = server.url("bank", PostgresCluster.OWNER) + "?currentSchema=public";
      assertResumeAndRestore(url, data.resolve("database-snapshots"), "A.1.1", inFlight);
    }
  }

  private void assertResumeAndRestore(String store, Path snapshots, String id, String inFlight)
      throws Exception {
    String archive = "--archive=" + snapshots;
    assertThat(CommandResult.run("snapshot", "show", id, archive).out()).contains(inFlight);
    try (Program a = branch("A", store);
        Program b = branch("B", store)) {
      Path branches = directory.resolve("branches.txt");
      Files.writeString(branches, "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(a.port(), b.port()));
      a.awaitErr("A resumed in a bank with 2 branches .*");
      assertExact(branches);

      CommandResult restore =
          CommandResult.run("snapshot", "restore", id, archive, "--bank=127.0.0.1:" + a.port());
      assertThat(restore.exitCode()).as("%s", restore).isZero();
      assertExact(branches);
    }
  }

  private Program branch(String name, String store) throws Exception {
    return Program.start(
        directory,
        Map.of("PGPASSWORD", PostgresCluster.PASSWORD),
        Program.command("branch", name, "0", "--data=data/" + name, "--store", store));
  }

  private static void assertExact(Path branches) {
    CommandResult controller =
        CommandResult.run(
            "controller", "4000", "" + branches, "--count=1", "--interval=100ms", "--archive=none");
    assertThat(controller.out()).as("%s", controller).contains("$4,000  ✓ exact");
  }
}

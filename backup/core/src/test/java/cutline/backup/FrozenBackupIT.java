package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads a backup that is kept in the repository. If a change breaks this test, users' backups
 * break, too: give the format a new version, and only then replace the backup.
 */
@Tag("long")
class FrozenBackupIT {

  private static final Path FROZEN = Path.of("src/test/frozen-backup").toAbsolutePath();

  @AutoClose private PostgresCluster server;

  @BeforeEach
  void start() throws Exception {
    Fixture.requireClientPrograms();
    server = new PostgresCluster("fsync = off");
  }

  /** The second backup has the same content in the previous format, from the release 133a6700. */
  @ParameterizedTest
  @ValueSource(strings = {"frozen-backup", "frozen-data/133a6700"})
  void cutlineRestoresIt(String backup, @TempDir Path directory) throws Exception {
    Fixture.deleteTopics("orders");
    Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "0".repeat(64));
    String target =
        Fixture.json(
            Map.of("orders", server.url("orders", PostgresCluster.SUPERUSER)),
            ", " + Fixture.kafkaJson("restorer"));
    Child.startWith(
            Map.of("CUTLINE_KEY", key.toString()), "restore", target, FROZEN.resolveSibling(backup))
        .assertSucceeds();
    assertHasItsRowsAndOwner();
    assertThat(Fixture.unread("billing", "orders")).containsExactly("3", "4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"frozen-backup", "frozen-data/133a6700"})
  void standardToolsReadItAsTheDocsSay(String backup) throws Exception {
    Prerequisite.program("jq", "jq");
    String script =
        "export PGHOST=127.0.0.1 PGPORT=%d PGUSER=postgres\n".formatted(server.port())
            + Child.commands("standard-tools.md", "# Read a backup");
    assertThat(Child.shell(script, FROZEN.resolveSibling(backup))).endsWith("k3\t3\nk4\t4\n");
    assertHasItsRowsAndOwner();
  }

  private void assertHasItsRowsAndOwner() throws Exception {
    assertThat(
            Fixture.sql(
                server.url("orders", PostgresCluster.SUPERUSER),
                "TABLE sale; SELECT tableowner FROM pg_tables WHERE tablename = 'sale'"))
        .containsExactly("1", "tea", "2", "coffee", "shopkeeper");
  }
}

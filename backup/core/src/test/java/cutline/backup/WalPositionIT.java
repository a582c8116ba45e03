package cutline.backup;

import static cutline.backup.Fixture.sql;
import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that note WAL positions, and the servers that are recovered to them. */
@Tag("long")
class WalPositionIT {

  @TempDir private Path directory;

  static Manifest.WalPosition position(Backup backup, String database) throws BackupException {
    return requireNonNull(requireNonNull(backup.manifest().databases().get(database)).recovery());
  }

  private static Configuration both(PostgresCluster server, String role) throws BackupException {
    return Configuration.parse(
        Fixture.json(Map.of("a", server.url("a", role), "b", server.url("b", role)), ""));
  }

  /** The first record after the cut is the commit of sale 2. */
  private Backup take(PostgresCluster server) throws Exception {
    server.create("a");
    server.create("b");
    sql(
        server.url("a", OWNER),
        "SET synchronous_commit = off; CREATE TABLE sale AS SELECT 1 AS id");
    try (Session open = Fixture.session(server.url("a", OWNER))) {
      open.execute("BEGIN; INSERT INTO sale VALUES (2)");
      FutureTask<?> commit = new FutureTask<>(() -> open.rows("COMMIT"));
      Backup backup =
          Backup.take(
              both(server, BACKUP),
              directory,
              BackupMethod.LSN,
              sentence -> {
                if (sentence.startsWith("Found")) {
                  commit.run();
                }
              });
      commit.get(0, TimeUnit.SECONDS);
      return backup;
    }
  }

  @Test
  void acceptsOnlyAnUnusedServerThatStoppedRightAtTheCut() throws Exception {
    try (PostgresCluster server =
        new PostgresCluster(
            PostgresCluster.ARCHIVED + "wal_writer_delay = 10s\nsynchronous_commit = off")) {
      Backup backup = take(server);
      Callable<?> restore =
          () -> {
            assertThat(backup.restore(both(server, SUPERUSER), Trust.SIGNED, _ -> {}))
                .anyMatch(note -> note.contains("hasn't checked its rows"));
            return sql(server.url("a", OWNER), "TABLE sale");
          };
      assertThat(position(backup, "a")).isEqualTo(position(backup, "b"));
      assertThatThrownBy(restore::call).hasMessageContaining("is not at the backup's position");
      String target = position(backup, "a").postgresql();
      server.recover(target.replace("= off", "= on"));
      assertThatThrownBy(restore::call).hasMessageContaining("recovery_target_inclusive = off");
      server.recover(target + "synchronous_standby_names = 'offline'\n");
      assertThatThrownBy(restore::call).hasMessageContaining("lacks a synchronous standby");
      server.recover(target);
      assertThat(restore.call()).isEqualTo(List.of("1"));
      assertThatThrownBy(restore::call)
          .hasMessageContainingAll("was completed", "recover all servers");

      Backup idle = Backup.take(both(server, BACKUP), directory, BackupMethod.LSN, _ -> {});
      assertThat(position(idle, "a").timeline()).isGreaterThan(1);
      server.recover(target);
      sql(server.url("a", OWNER), "DELETE FROM sale");
      await()
          .atMost(Fixture.TIMEOUT)
          .untilAsserted(() ->
              assertThatThrownBy(restore::call).hasMessageContaining("changed since its recovery"));
      // Files' times have whole seconds.
      Instant later = Instant.now().plusSeconds(1);
      Fixture.until(() -> Instant.now().isAfter(later));
      server.kill();
      server.start();
      assertThatThrownBy(restore::call).hasMessageContaining("changed since its recovery");
      server.recover(position(idle, "a").postgresql());
      idle.restore(both(server, SUPERUSER), Trust.SIGNED, _ -> {});
    }
  }

  @Test
  void pgBackRestRecoversToTheCut() throws Exception {
    Prerequisite.program("pgbackrest", "pgbackrest");
    Fixture.requireClientPrograms();
    try (PostgresCluster server =
        new PostgresCluster("archive_mode = on\narchive_command = 'pgbackrest archive-push %p'")) {
      server.kill();
      server.shell(
          "touch rest.conf; export PGBACKREST_CONFIG=$PWD/rest.conf PGBACKREST_STANZA=shop PGBACKREST_PG1_PATH=$PWD/data"
              + " PGBACKREST_REPO1_PATH=$PWD/archive PGBACKREST_LOCK_PATH=$PWD PGBACKREST_LOG_PATH=$PWD PGBACKREST_SPOOL_PATH=$PWD/spool"
              + " PGBACKREST_PG1_SOCKET_PATH=$PWD PGBACKREST_PG1_USER=postgres PGBACKREST_COMPRESS_TYPE=none PGBACKREST_PG1_PORT="
              + server.port());
      server.shell(
          "echo \"unix_socket_directories = '$PWD'\" >>data/postgresql.conf; sed -i '1i local all all trust' data/pg_hba.conf");
      server.start();
      server.shell("pgbackrest stanza-create && pgbackrest --start-fast backup");
      Backup backup = take(server);
      server.kill();
      server.shell(
          "rm -r data && pgbackrest %s restore && echo 'hot_standby = off' >>data/postgresql.conf"
              .formatted(position(backup, "a").pgbackrest()));
      server.start();
      backup.restore(both(server, SUPERUSER), Trust.SIGNED, _ -> {});
      assertThat(sql(server.url("a", OWNER), "TABLE sale")).containsExactly("1");
    }
  }

  @Test
  void refusesAServerThatDoesNotArchive() throws Exception {
    assertThat(Check.of(new Fixture().source(), BackupMethod.LSN).failures())
        .singleElement()
        .asString()
        .contains("set archive_mode");
  }
}

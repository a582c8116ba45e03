package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.dump.Catalog;
import cutline.backup.dump.DatabaseDump;
import cutline.backup.dump.LockWatch;
import cutline.backup.dump.TableLocks;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Exclusions;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Taking dumps, and what a restore makes of them. */
@Tag("long")
class DumpIT {

  @AutoClose private static PostgresCluster server;

  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    server = new PostgresCluster();
  }

  private static Database place(PostgresCluster server, String database) throws BackupException {
    return Database.parse(database, server.url(database, PostgresCluster.SUPERUSER));
  }

  private static PostgresTool tool(Database database) throws BackupException {
    try (Session session = Session.open(database)) {
      return new PostgresTool(database, session.version());
    }
  }

  @Test
  void anInterruptEndsAProgram() throws Exception {
    PostgresTool tool = tool(place(server, "postgres"));
    FutureTask<String> slow =
        new FutureTask<>(() -> tool.run("psql", "-c", "SELECT pg_sleep(3600)"));
    Thread.ofPlatform().daemon().start(slow).interrupt();
    assertThatThrownBy(() -> slow.get(1, TimeUnit.MINUTES))
        .hasCauseInstanceOf(InterruptedException.class);
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aProgramWithMuchErrorOutputEndsWithItsError() {
    String warning = "--command=DO $$ BEGIN RAISE WARNING '%', repeat('x', 200000); END $$";
    assertThatThrownBy(
            () -> tool(place(server, "postgres")).run("psql", warning, "--command=TABLE missing"))
        .hasMessageContaining("relation \"missing\" does not exist");
  }

  @Test
  void aFailedDumpShowsTheReasonOfTheServer() throws Exception {
    Database place =
        database(
            "damaged",
            "CREATE TABLE page (body text); ALTER TABLE page ALTER body SET STORAGE EXTERNAL; INSERT INTO page VALUES (repeat('x', 9000))");
    try (Session session = Session.open(place)) {
      session.execute(
          "SET allow_system_table_mods = on; UPDATE pg_class SET relkind = 'r' WHERE oid = (SELECT reltoastrelid FROM pg_class WHERE relname = 'page')");
      session.execute(
          session.text(
              "SELECT 'DELETE FROM ' || reltoastrelid::regclass FROM pg_class WHERE relname = 'page'"));
    }
    assertThatThrownBy(() -> dumpAfter(place, "SELECT"))
        .hasMessageContainingAll("\"page\" failed", "for toast value");
  }

  private static Database database(String name, String sql) throws Exception {
    server.execute("CREATE DATABASE " + name);
    Database place = place(server, name);
    tool(place).run("psql", "--command=" + sql);
    return place;
  }

  @Test
  void aDumpGivesWayToAMigration() throws Exception {
    Database place = database("reloads", "CREATE UNLOGGED TABLE price (); CREATE SCHEMA other");
    FutureTask<String> reload =
        new FutureTask<>(() -> tool(place).run("psql", "--command=TRUNCATE price"));
    TableLocks locks =
        new TableLocks(
            Fixture.pin(place.as("dump")),
            new Exclusions(List.of("other"), List.of()),
            Fixture.TIMEOUT,
            _ -> {});
    // The dump names what it leaves out while it holds its locks.
    assertThatThrownBy(() ->
            new DatabaseDump(locks, new LockWatch(locks.pin().database(), 5), 1)
                .save(directory.resolve("dump"), _ -> reload.run()))
        .hasMessageContaining("gave way to a statement on public.price");
    assertThat(reload).succeedsWithin(Fixture.TIMEOUT);
  }

  @Test
  void aDumpThatWouldLackRowsOrCouldNotBeRestoredIsRefused() throws Exception {
    Database place =
        database(
            "migrates",
            """
            CREATE TYPE state AS ENUM ('paid'); CREATE TYPE address AS (city text);
            CREATE TABLE sale AS SELECT 'paid'::state AS state, ROW('Cork')::address AS address;
            CREATE VIEW sales AS TABLE sale; CREATE FUNCTION one() RETURNS integer RETURN 1;
            CREATE INDEX by_state ON sale (state); CREATE SEQUENCE id;
            CREATE ROLE clerk; CREATE ROLE lease IN ROLE clerk; CREATE ROLE guest; GRANT SELECT ON sale TO clerk, guest;
            CREATE MATERIALIZED VIEW note AS SELECT 'text' AS text
            """);
    dumpAfter(
        place,
        "ALTER TYPE state ADD VALUE 'sent'; REFRESH MATERIALIZED VIEW note; CREATE TABLE later (at integer); DROP ROLE lease; REVOKE ALL ON sale FROM guest");
    for (String migration :
        List.of(
            "TRUNCATE sale",
            "ALTER ROLE clerk RENAME TO cashier",
            "DROP OWNED BY cashier; DROP ROLE cashier",
            "ALTER TYPE state RENAME VALUE 'paid' TO 'settled'",
            "ALTER TYPE state RENAME TO status",
            "ALTER TYPE address ADD ATTRIBUTE street text",
            "ALTER VIEW sales RENAME TO all_sales",
            "ALTER TABLE sale RENAME state TO old; ALTER TABLE sale ADD state text",
            "ALTER INDEX by_state RENAME TO by_old",
            "ALTER SEQUENCE id RESTART",
            "CREATE OR REPLACE FUNCTION one() RETURNS integer RETURN 2",
            "DROP FUNCTION one",
            "ALTER TABLE later ALTER at TYPE oid",
            "ALTER TABLE later RENAME TO last",
            "DROP TABLE last")) {
      assertThatThrownBy(() -> dumpAfter(place, migration), migration)
          .hasMessageContaining("dropped during the dump");
    }
  }

  @Test
  void fewChangesMatterOnceTheSchemaHasBeenDumped() throws Exception {
    Database place =
        database("late", "CREATE TYPE state AS ENUM ('paid'); CREATE VIEW one AS SELECT 1");
    Catalog atCut = Catalog.read(Session.open(place));
    tool(place).run("psql", "--command=DROP VIEW one");
    atCut.affectingData().requireUnchanged(Catalog.read(Session.open(place)));
    tool(place).run("psql", "--command=ALTER TYPE state RENAME VALUE 'paid' TO 'due'");
    assertThatThrownBy(
            () -> atCut.affectingData().requireUnchanged(Catalog.read(Session.open(place))))
        .hasMessageContaining("state was");
  }

  /** Runs a migration between the cut and the dump, while no table is locked. */
  private void dumpAfter(Database place, String migration) throws Exception {
    try (Session pin = Fixture.pin(place)) {
      tool(place).run("psql", "--command=" + migration);
      new DatabaseDump(Fixture.locks(pin), new LockWatch(pin.database(), 5), 1)
          .save(Files.createTempDirectory(directory, "dump"), _ -> {});
    }
  }
}

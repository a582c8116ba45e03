package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.dump.Catalog;
import cutline.backup.dump.DatabaseDump;
import cutline.backup.dump.DumpedRoles;
import cutline.backup.dump.TableLocks;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.postgres.Connections;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Session;
import cutline.backup.restore.DumpRestore;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DumpRestoreTest {

  @AutoClose private static PostgresCluster server;
  @AutoClose private static PostgresCluster another;
  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    Prerequisite.require(PostgresCluster.isInstalled(), "postgresql");
    server = new PostgresCluster();
    another = new PostgresCluster();
  }

  private static Database place(PostgresCluster server, String database) throws BackupException {
    return Database.parse(database, server.url(database, PostgresCluster.SUPERUSER));
  }

  private static PostgresTool tool(Database database) throws BackupException {
    try (Session session = Session.open(database)) {
      return new PostgresTool(database, session.version());
    }
  }

  private static List<String> sql(Database place, String name) throws Exception {
    return tool(place)
        .run("pg_dump", "--create", name)
        .lines()
        .filter(line -> !line.startsWith("\\")) // The \restrict lines contain a random key.
        .map(line -> line.replaceAll("\\b" + name + "\\b", "origin"))
        .toList();
  }

  @Test
  void aRestoredDatabaseIsTheSameAsBefore() throws Exception {
    server.execute("CREATE DATABASE origin");
    Database origin = place(server, "origin");
    Path schema = Path.of(Objects.requireNonNull(getClass().getResource("schema.sql")).toURI());
    tool(origin).run("psql", "--set=ON_ERROR_STOP=1", "--file=" + schema);
    server.execute("ALTER ROLE backup BYPASSRLS; ALTER ROLE backup SET lo_compat_privileges = on");
    server.execute("GRANT CONNECT ON DATABASE origin TO backup");
    Database asBackup = Database.parse("origin", server.url("origin", "backup"));
    Path dump = directory.resolve("origin.dump");
    tool(asBackup).run("pg_dump", "--format=custom", "--file=" + dump);
    List<String> said = new ArrayList<>();
    Map<String, List<String>> roles;
    try (Session session = Session.open(asBackup)) {
      roles = DumpedRoles.read(session);
    }
    assertThat(roles)
        .containsKeys("maker", "app writers", "orders", "auditor")
        .doesNotContainKeys("postgres", "pg_read_all_data");
    assertThat(roles.get("orders"))
        .contains("ALTER ROLE orders SET \"app.key\" TO E'\\\"it''s\\\"\\n\\t\\\\secret'");
    try (Session session = Session.open(place(another, "postgres"))) {
      DumpedRoles.restore(session, roles, said::add);
    }
    assertThat(said).singleElement().asString().endsWith("app writers, auditor, maker, orders.");
    List<String> before = sql(origin, "origin");
    for (PostgresCluster target : List.of(server, another)) {
      for (boolean isMissing : new boolean[] {true, false}) {
        String name = isMissing ? "missing" : "existing";
        if (!isMissing) {
          target.execute("CREATE DATABASE existing");
          try (Connection connection = Connections.open(place(target, name));
              Statement statement = connection.createStatement()) {
            statement.execute("CREATE EXTENSION pg_stat_statements");
          }
        }
        PostgresTool tool = tool(place(target, "postgres"));
        DumpRestore restore = new DumpRestore(tool, name, dump);
        restore.database(isMissing);
        restore.content("");
        assertThat(sql(place(target, name), name)).containsExactlyInAnyOrderElementsOf(before);
      }
    }
    try (Session session = Session.open(place(another, "postgres"))) {
      assertThat(DumpedRoles.read(Session.open(place(another, "missing")))).isEqualTo(roles);
      session.execute("ALTER ROLE orders NOLOGIN");
      DumpedRoles.restore(session, roles, said::add);
      assertThat(DumpedRoles.read(Session.open(place(another, "missing")))).isEqualTo(roles);
      assertThat(said).singleElement().asString().endsWith("app writers, auditor, maker, orders.");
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
  void theSettingsOfADatabaseDoNotAffectItsRestore() throws Exception {
    Database origin =
        database(
            "one_role",
            """
            CREATE TABLE price AS SELECT ARRAY[NULL::text]; CREATE TABLE tax (id integer);
            GRANT SELECT ON price TO app WITH GRANT OPTION; GRANT SELECT ON tax TO app;
            SET ROLE app; GRANT SELECT ON price TO backup
            """);
    Path dump = directory.resolve("one_role.dump");
    server.execute("ALTER DATABASE one_role SET role = backup");
    server.execute("ALTER DATABASE one_role SET array_nulls = off");
    tool(origin).run("pg_dump", "--format=custom", "--file=" + dump);
    DumpRestore restore = new DumpRestore(tool(origin.maintenance()), "same_role", dump);
    restore.database(true);
    restore.content("");
    assertThat(sql(place(server, "same_role"), "same_role")).isEqualTo(sql(origin, "one_role"));
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aProgramWithMuchErrorOutputEndsWithItsError() {
    String warning = "--command=DO $$ BEGIN RAISE WARNING '%', repeat('x', 200000); END $$";
    assertThatThrownBy(
            () -> tool(place(server, "postgres")).run("psql", warning, "--command=TABLE missing"))
        .hasMessageStartingWith("database postgres: ERROR");
  }

  /** Otherwise, a repeated restore would mistake the database for a complete one. */
  @Test
  void aRestoreThatFailsAfterTheLargeObjectsLeavesNothing() throws Exception {
    server.execute("CREATE ROLE gone");
    Database place =
        database("large", "CREATE TABLE price (); SELECT lo_create(7); GRANT ALL ON price TO gone");
    Path dump = directory.resolve("large.dump");
    tool(place).run("pg_dump", "--format=custom", "--file=" + dump);
    PostgresTool tool = tool(place(another, "postgres"));
    DumpRestore restore = new DumpRestore(tool, "large", dump);
    restore.database(true);
    assertThatThrownBy(() -> restore.content(""))
        .hasMessageContaining("role \"gone\" does not exist");
    assertThat(sql(place(another, "large"), "large")).noneMatch(line -> line.contains("price"));
  }

  private static Database database(String name, String sql) throws Exception {
    server.execute("CREATE DATABASE " + name);
    Database place = place(server, name);
    tool(place).run("psql", "--command=" + sql);
    return place;
  }

  @Test
  void tablesCannotBeTruncatedBeforeTheDumpStarts() throws Exception {
    Database place = database("reloads", "CREATE UNLOGGED TABLE price ()");
    try (TableLocks locks = TableLocks.take(place)) {
      assertThat(locks.session().connection().isValid(0)).isTrue();
      String reload = "--command=SET lock_timeout = '100ms'; TRUNCATE price";
      assertThatThrownBy(() -> tool(place).run("psql", reload)).hasMessageContaining("timeout");
    }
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
            CREATE MATERIALIZED VIEW note AS SELECT 'text' AS text
            """);
    dumpAfter(
        place,
        "ALTER TYPE state ADD VALUE 'sent'; REFRESH MATERIALIZED VIEW note; CREATE TABLE later ()");
    for (String migration :
        List.of(
            "TRUNCATE sale",
            "ALTER TYPE state RENAME VALUE 'paid' TO 'settled'",
            "ALTER TYPE state RENAME TO status",
            "ALTER TYPE address ADD ATTRIBUTE street text",
            "ALTER VIEW sales RENAME TO all_sales",
            "ALTER TABLE sale RENAME state TO old; ALTER TABLE sale ADD state text",
            "ALTER INDEX by_state RENAME TO by_old",
            "ALTER SEQUENCE id RESTART",
            "CREATE OR REPLACE FUNCTION one() RETURNS integer RETURN 2",
            "DROP FUNCTION one")) {
      assertThatThrownBy(() -> dumpAfter(place, migration), migration)
          .hasMessageEndingWith("dropped during the dump");
    }
  }

  @Test
  void fewChangesMatterOnceTheSchemaHasBeenDumped() throws Exception {
    Database place =
        database("late", "CREATE TYPE state AS ENUM ('paid'); CREATE VIEW one AS SELECT 1");
    Catalog atCut = Catalog.read(Session.open(place));
    tool(place).run("psql", "--command=DROP VIEW one");
    atCut.requireUnchanged(Catalog.read(Session.open(place)), true);
    tool(place).run("psql", "--command=ALTER TYPE state RENAME VALUE 'paid' TO 'due'");
    assertThatThrownBy(() -> atCut.requireUnchanged(Catalog.read(Session.open(place)), true))
        .hasMessageContaining("state was");
  }

  /** Runs a migration between the cut and the dump, while no table is locked. */
  private void dumpAfter(Database place, String migration) throws Exception {
    try (Connection service = Connections.open(place);
        Statement cut = service.createStatement()) {
      cut.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
      ResultSet row = cut.executeQuery("SELECT pg_export_snapshot()");
      row.next();
      tool(place).run("psql", "--command=" + migration);
      try (DatabaseDump dump = DatabaseDump.prepare(place)) {
        dump.save(dump.locks().use(row.getString(1)), directory.resolve("orders.dump"));
      }
    }
  }
}

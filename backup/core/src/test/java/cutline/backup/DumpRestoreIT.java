package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.postgres.PostgresTool;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loading dumps into a target server. */
@Tag("long")
class DumpRestoreIT {

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
  }

  @Test
  @Tag("root")
  void takesAndRestoresADump() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE TABLE sale (id serial PRIMARY KEY); INSERT INTO sale DEFAULT VALUES;
        CREATE TABLE refund (sale integer REFERENCES sale); INSERT INTO refund VALUES (1);
        COMMENT ON DATABASE shop IS 'Ours'; ALTER DATABASE shop SET work_mem = '5MB'
        """);
    servers.set("\"jobs\": 2");
    Backup backup = servers.take();
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void restoresEveryKindOfObjectUnderAnotherName() throws Exception {
    Path schema = Path.of(requireNonNull(getClass().getResource("schema.sql")).toURI());
    TwoServers.tool(servers.source, "shop", SUPERUSER)
        .run("psql", "--set=ON_ERROR_STOP=1", "--file=" + schema);

    servers.source.execute("ALTER ROLE backup BYPASSRLS");
    servers.target.execute("ALTER ROLE backup BYPASSRLS");
    Backup backup = servers.take();
    servers.name = "renamed";
    assertThat(TwoServers.reasons(() -> servers.restore(backup, SUPERUSER)))
        .allMatch(reason -> reason.contains("\"searchPath\""));
    assertThat(servers.targetDatabases()).isEmpty();

    servers.set("\"searchPath\": \"shop, public\"");
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    servers.assertSame();
    servers.assertSameRoles();

    servers.createTarget("");
    servers.inTarget(SUPERUSER, "CREATE EXTENSION pg_stat_statements");
    servers.restore(backup, SUPERUSER);
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void anExistingRoleGainsNothing() throws Exception {
    servers.source.execute("ALTER ROLE app CREATEDB; GRANT pg_monitor TO app");
    assertThat(servers.restore(servers.take(), SUPERUSER))
        .singleElement()
        .asString()
        .contains("existing role app", " CREATEDB", "GRANT pg_monitor TO app");
    assertThat(
            servers.inTarget(
                OWNER,
                "SELECT rolcreatedb OR pg_has_role('pg_monitor', 'MEMBER') FROM pg_roles WHERE rolname = user"))
        .containsExactly("f");
  }

  /** The load stalls in its second table for as long as the role {@code stall} exists. */
  @ParameterizedTest
  @CsvSource({"KILL, false", "KILL, true", "STOP, false", "STOP, true"})
  void aKilledOrFrozenRestoreCanBeRepeated(String signal, boolean exists) throws Exception {
    String provided = "CREATE FUNCTION provided() RETURNS integer RETURN 1";
    servers.inSource(SUPERUSER, provided);
    servers.inSource(
        OWNER,
        """
        CREATE TABLE a AS SELECT 1 AS id;
        CREATE TABLE b (id integer CHECK (
          pg_sleep(CASE WHEN to_regrole('stall') IS NULL THEN 0 ELSE 3600 END) IS NOT NULL));
        INSERT INTO b VALUES (1)
        """);
    Backup backup = servers.take();
    servers.target.execute("CREATE ROLE stall");
    servers.target.create("cutline_unfinished_other");
    if (exists) {
      servers.createTarget("");
      servers.inTarget(SUPERUSER, provided);
    }
    try (Child first =
        Child.start(
            "restore", servers.json(servers.target.url("shop", SUPERUSER)), backup.directory())) {
      Fixture.until(() ->
          !Fixture.sql(
                  servers.target.url("postgres", SUPERUSER),
                  "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
              .isEmpty());
      first.signal(signal);
      assertThat(
              Fixture.sql(
                  servers.target.url("postgres", BACKUP),
                  "SELECT has_database_privilege(oid, 'CONNECT') FROM pg_database ORDER BY oid DESC LIMIT 1"))
          .containsExactly(exists ? "t" : "f");
      assertThat(servers.targetDatabases().contains("shop")).isEqualTo(exists);
      servers.target.execute("DROP ROLE stall");
      servers.restore(backup, SUPERUSER);
      first.signal("CONT");
      assertThat(first.process().onExit()).succeedsWithin(Fixture.TIMEOUT);
      assertThat(first.process().exitValue()).isNotZero();
    }
    servers.assertSame();
    assertThat(servers.targetDatabases())
        .containsExactlyInAnyOrder("shop", "cutline_unfinished_other");
  }

  @Test
  void aFailedLoadLeavesNothingAndCanBeDoneByHand() throws Exception {
    servers.inSource(
        OWNER,
        """
        SELECT lo_create(7); GRANT SELECT ON LARGE OBJECT 7 TO backup; CREATE TABLE customer ();
        CREATE TABLE sale (id integer CONSTRAINT here CHECK (inet_server_port() = %s));
        INSERT INTO sale VALUES (4711)
        """
            .formatted(servers.source.port()));
    Backup backup = servers.take();
    assertThat(servers.refusals(backup, SUPERUSER).getFirst())
        .contains("\"here\"", "Failing row contains (4711)");
    servers.createTarget("OWNER master");
    servers.refusals(backup, SUPERUSER);
    servers.createTarget("OWNER app");
    String reason = servers.refusals(backup, OWNER).getFirst();
    assertThat(reason).contains("\"here\"", "Failing row contains (4711)");

    servers.follow(reason);
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("ready for you", "pg_restore");
    PostgresTool hand = TwoServers.tool(servers.target, "shop", OWNER);
    String dump = backup.directory().resolve("shop.dump").toString();
    hand.run("pg_restore", "--dbname=shop", "--section=pre-data", dump);
    servers.inTarget(OWNER, "ALTER TABLE sale DROP CONSTRAINT here");
    hand.run("pg_restore", "--dbname=shop", "--section=data", "--section=post-data", dump);
    assertThat(servers.restore(backup, OWNER))
        .singleElement()
        .asString()
        .contains("loaded by hand");
    assertThat(servers.inTarget(OWNER, "TABLE sale")).containsExactly("4711");

    servers.inTarget(OWNER, "DROP TABLE sale");
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("lacks table public.sale");
  }

  @Test
  void membershipsGiveNeitherLessNorMoreThanBefore() throws Exception {
    servers.inSource(
        TwoServers.MASTER, "CREATE ROLE team; GRANT team TO master; CREATE ROLE dba ROLE team");
    servers.inSource(OWNER, "GRANT CONNECT ON DATABASE shop TO team");
    servers.target.execute(
        "CREATE ROLE dba IN ROLE pg_execute_server_program; GRANT app TO master");
    Backup backup = servers.take();
    servers.refusals(backup, SUPERUSER).forEach(servers::follow);
    servers.restore(backup, TwoServers.MASTER);
    assertThat(
            servers.inTarget(
                TwoServers.MASTER, "SET ROLE team; SELECT pg_has_role('dba', 'MEMBER')"))
        .containsExactly("f");
  }

  @Test
  void neitherAForeignServerNorBadStatisticsStopARestore() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgres_fdw; CREATE SERVER gone FOREIGN DATA WRAPPER postgres_fdw;
        CREATE TABLE sale (id integer) PARTITION BY LIST (id);
        CREATE FOREIGN TABLE old PARTITION OF sale DEFAULT SERVER gone;
        CREATE TABLE zero AS SELECT 0 AS n; CREATE STATISTICS inverse ON (1 / n) FROM zero
        """);
    Backup backup = servers.take();
    assertThat(servers.restore(backup, SUPERUSER))
        .singleElement()
        .asString()
        .contains("ANALYZE public.zero")
        .doesNotContain("sale");
    servers.assertSame();
    servers.inTarget(SUPERUSER, "DROP STATISTICS inverse");
    assertThat(servers.restore(backup, SUPERUSER))
        .containsExactly("database shop lacks statistics object public.inverse");
  }
}

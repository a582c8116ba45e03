package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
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
    servers.addBallast();
    Backup backup = servers.take();
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    assertThat(servers.refusals(backup, SUPERUSER).getFirst()).contains("was completed");
    servers.assertSame();
  }

  @Test
  void aLineBreakThatPostgresqlDropsFromXmlIsNoDifference() throws Exception {
    servers.inSource(
        OWNER, "CREATE TABLE letter AS SELECT E'<?xml version=\"1.0\"?>\\n\\n<a/>'::xml AS body");
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    assertThat(servers.inTarget(OWNER, "TABLE letter")).containsExactly("<a/>");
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
    servers.loadByHand(backup, SUPERUSER, "With a search path");
    assertThat(servers.restore(backup, SUPERUSER))
        .allMatch(note -> note.matches(".*(by hand|ANALYZE shop.sale).*"));
    servers.assertSame();
    servers.assertSameRoles();

    servers.options.removeAll();
    servers.inSource(SUPERUSER, "ALTER FUNCTION shop.in_usd SET search_path = shop");
    servers.createTarget("");
    servers.inTarget(SUPERUSER, "CREATE EXTENSION pg_stat_statements");
    Backup second = servers.take();
    servers.restoreAlmost(second);
    assertThat(servers.restore(second, SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void theSummaryNamesSettingsWithoutTheirValues() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        ALTER ROLE app SET pgrst.jwt = 'secret'; ALTER DATABASE shop SET shop.key = 'secret';
        CREATE ROLE clerk IN ROLE app; ALTER ROLE clerk SET clerk.key = 'secret'
        """);
    servers.target.execute("GRANT app TO master");
    assertThat(servers.restore(servers.take(), TwoServers.MASTER))
        .asString()
        .contains("pgrst.jwt", "shop.key", "clerk.key")
        .doesNotContain("secret");
  }

  @Test
  void aFailedCommandIsQuotedWithoutItsPassword() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE FOREIGN DATA WRAPPER wrapper; CREATE SERVER remote FOREIGN DATA WRAPPER wrapper;
        CREATE USER MAPPING FOR app SERVER remote OPTIONS (password 'secret')
        """);
    Configuration source = Fixture.configuration(servers.source.url("shop", SUPERUSER));
    Backup backup = Backup.take(source, servers.directory, BackupMethod.DUMP, _ -> {});
    servers.createTarget("OWNER app");
    assertThat(servers.acceptFailedLoad(backup, OWNER))
        .contains("CREATE USER MAPPING")
        .doesNotContain("secret");
  }

  @Test
  void aDatabasesNameIsNeverReadAsConnectionSettings() throws Exception {
    servers.source.execute("ALTER DATABASE shop RENAME TO \"a=b c'\\\"");
    servers.name = "a=b%20c%27%5C";
    Configuration source = Fixture.configuration(servers.source.url(servers.name, "backup"));
    Fixture.sql(servers.source.url(servers.name, OWNER), "CREATE TABLE sale AS SELECT 1 AS id");
    Backup backup = Backup.take(source, servers.directory, BackupMethod.DUMP, _ -> {});
    servers.loadByHand(backup, SUPERUSER, "With a single login");
    servers.restore(backup, SUPERUSER);
    assertThat(servers.inTarget(SUPERUSER, "TABLE sale")).containsExactly("1");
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
  @CsvSource({"KILL, false", "STOP, true"})
  void aKilledOrFrozenLoadIsNeitherJoinedNorTakenForFinished(String signal, boolean exists)
      throws Exception {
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
      if (exists) { // Once is enough, because it takes ten seconds.
        assertThat(first.readUntil("Still")).startsWith("Still restoring");
      }
      first.signal(signal);
      assertThat(
              Fixture.sql(
                  servers.target.url("postgres", BACKUP),
                  "SELECT has_database_privilege(oid, 'CONNECT') FROM pg_database ORDER BY oid DESC LIMIT 1"))
          .containsExactly(exists ? "t" : "f");
      servers.target.execute("DROP ROLE stall");
      String reason = TwoServers.reasons(() -> servers.restore(backup, SUPERUSER)).getFirst();
      if (signal.equals("STOP") || reason.contains("another restore")) {
        assertThat(reason).contains("is being loaded by another restore");
        servers.target.execute(reason.replaceFirst(".* run SELECT", "SELECT"));
      }
      first.signal("CONT");
      assertThat(first.process().onExit()).succeedsWithin(Fixture.TIMEOUT);
      assertThat(first.process().exitValue()).isNotZero();
    }
    String reason = servers.refusals(backup, SUPERUSER).getFirst();
    assertThat(reason).contains("is not empty");
    servers.follow(reason);
    assertThat(servers.refusals(backup, SUPERUSER).getFirst()).contains("rows of table public.b");

    servers.options.removeAll();
    servers.inTarget(SUPERUSER, "DROP TABLE a, b");
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void otherDataIsNeitherOverwrittenNorAcceptedAsLoadedByHand() throws Exception {
    servers.inSource(
        SUPERUSER, "SELECT lo_from_bytea(7, 'saved'); GRANT SELECT ON LARGE OBJECT 7 TO backup");
    servers.inSource(OWNER, "CREATE TABLE sale ()");
    Backup first = servers.take();
    servers.createTarget("");
    servers.inTarget(SUPERUSER, "SELECT lo_from_bytea(7, 'precious')");
    assertThat(servers.refusals(first, SUPERUSER).toString()).contains("has large objects");

    servers.createTarget("");
    servers.restore(first, SUPERUSER);
    Backup second = servers.take();
    servers.options.put("unchecked", second.manifest().id());
    assertThatThrownBy(() -> servers.restore(second, SUPERUSER))
        .hasMessageContaining("was restored from another dump");
  }

  @Test
  void uncheckedHoldsOnlyForTheBackupThatItNames() throws Exception {
    String sale = "CREATE TABLE sale AS SELECT generate_series(1, %d) AS id";
    servers.inSource(OWNER, sale.formatted(100));
    Backup first = servers.take();
    servers.createTarget("OWNER app");
    servers.inTarget(OWNER, sale.formatted(1));
    servers.follow(servers.refusals(first, SUPERUSER).getFirst());

    Backup later = servers.take();
    assertThat(servers.refusals(later, SUPERUSER).getFirst()).contains("is not empty");
    assertThat(servers.restore(first, SUPERUSER)).anyMatch(note -> note.contains("loaded by hand"));
  }

  @Test
  void aRefusedRestoreLeavesARunningOneAlone() throws Exception {
    servers.inSource(OWNER, "CREATE TABLE sale ()");
    servers.source.execute(
        "CREATE ROLE mended; CREATE TABLE public.stock (CHECK (to_regrole('mended') IS NOT NULL)); INSERT INTO public.stock DEFAULT VALUES");
    String json = "{\"databases\": {\"shop\": {\"url\": \"%s\"}, \"stock\": {\"url\": \"%s\"}}}";
    Configuration source =
        Configuration.parse(
            json.formatted(
                servers.source.url("shop", BACKUP), servers.source.url("postgres", BACKUP)));
    String shop = servers.target.url("shop", SUPERUSER);
    String stock = servers.target.url("stock", SUPERUSER);
    Configuration target = Configuration.parse(json.formatted(shop, stock));
    Backup backup = Backup.take(source, servers.directory, BackupMethod.DUMP, _ -> {});
    assertThatThrownBy(() -> backup.restore(target, Trust.SIGNED, _ -> {}))
        .hasMessageContaining("stock is only partly loaded");
    servers.target.execute("CREATE ROLE mended");

    String name = "cutline restore " + UUID.nameUUIDFromBytes("shop".getBytes(UTF_8));
    try (Session running = Session.open(Database.parse("shop", shop).as(name))) {
      assertThatThrownBy(() -> backup.restore(target, Trust.SIGNED, _ -> {}))
          .hasMessageContaining("is not empty");
      assertThat(running.connection().isValid(0)).isTrue();
      Fixture.sql(stock, "DROP TABLE stock");
      backup.restore(target, Trust.SIGNED, _ -> {});
      assertThat(running.connection().isValid(0)).isFalse();
    }
  }

  @Test
  void neitherARejectedSettingNorAConnectionLimitStopsALoad() throws Exception {
    servers.inSource(OWNER, "CREATE TABLE sale AS SELECT 1 AS id");
    servers.source.execute(
        "ALTER DATABASE shop SET log_statement = 'ddl'; ALTER DATABASE shop CONNECTION LIMIT 1");
    Backup backup =
        Backup.take(
            Configuration.parse(servers.json(servers.source.url("shop", SUPERUSER))),
            servers.directory,
            BackupMethod.DUMP,
            _ -> {});
    servers.createTarget("OWNER app");
    assertThat(servers.restore(backup, OWNER))
        .allMatch(note -> note.contains("log_statement"))
        .anyMatch(note -> note.contains("rejects"));
    assertThat(
            servers.inTarget(
                SUPERUSER, "SELECT datconnlimit FROM pg_database WHERE datname = 'shop'"))
        .containsExactly("1");
  }

  @Test
  void aFailedLoadStaysAndCanBeFinishedByHand() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE TABLE sale (id integer PRIMARY KEY); CREATE TABLE refund (sale integer REFERENCES sale);
        CREATE TABLE receipt (sale integer REFERENCES sale); SET session_replication_role = replica;
        INSERT INTO refund VALUES (7); INSERT INTO receipt VALUES (8)
        """);
    Backup backup = servers.take();
    assertThat(servers.acceptFailedLoad(backup, SUPERUSER)).contains("(sale)=(7)", "(sale)=(8)");
    assertThatThrownBy(() -> servers.inTarget(BACKUP, "SELECT")).hasMessageContaining("CONNECT");

    servers.inTarget(
        SUPERUSER, "ALTER TABLE refund ADD FOREIGN KEY (sale) REFERENCES sale NOT VALID");
    assertThat(servers.restore(backup, SUPERUSER))
        .singleElement()
        .asString()
        .contains("loaded by hand", "hasn't checked its schema");
    assertThat(servers.inTarget(BACKUP, "TABLE refund")).containsExactly("7");
  }

  @Test
  void aRowThatViolatesACheckCanBeLoadedByHand() throws Exception {
    servers.inSource(
        OWNER,
        """
        SELECT lo_create(7); GRANT SELECT ON LARGE OBJECT 7 TO backup; CREATE TABLE customer ();
        CREATE TABLE sale (id integer CONSTRAINT is_recent CHECK (inet_server_port() = %s));
        INSERT INTO sale VALUES (4711)
        """
            .formatted(servers.source.port()));
    Backup backup = servers.take();
    assertThat(servers.acceptFailedLoad(backup, SUPERUSER))
        .contains("\"is_recent\"", "Failing row contains (4711)");
    servers.inTarget(SUPERUSER, "SELECT pg_stat_reset()"); // A crash does this, too.
    assertThat(servers.refusals(backup, SUPERUSER).getFirst())
        .contains("rows of table public.sale");

    servers.createTarget("OWNER app");
    servers.loadByHand(backup, OWNER, "Without a constraint");
    servers.inTarget(OWNER, "ALTER TABLE sale RENAME TO gone");
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("lacks table public.sale");
    servers.inTarget(OWNER, "ALTER TABLE gone RENAME TO sale; CREATE TABLE scratch ()");
    assertThat(servers.restore(backup, OWNER))
        .singleElement()
        .asString()
        .contains("loaded by hand");
    assertThat(servers.inTarget(OWNER, "TABLE sale")).containsExactly("4711");

    servers.inTarget(OWNER, "DROP TABLE scratch, customer; CREATE TABLE customer ()");
    servers.set("\"exclude\": {\"tables\": [\"public.customer\"]}");
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("was completed");

    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, "CREATE TABLE sale AS SELECT 4711 AS id");
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("can't be marked");
  }

  @Test
  void aRoleThatCannotMarkTheDatabaseDoesNotContinueItsRestore() throws Exception {
    servers.inSource(OWNER, "CREATE TABLE sale ()");
    Backup backup = servers.take();
    servers.createTarget("OWNER app");
    servers.restoreAlmost(backup);
    servers.inTarget(SUPERUSER, "ALTER TABLE sale OWNER TO CURRENT_USER");
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("can't be marked");
  }

  @Test
  void savesOnlyRelatedRolesAndNamesTheOtherLogins() throws Exception {
    servers.inSource(
        TwoServers.MASTER,
        """
        CREATE ROLE reader; CREATE ROLE staff; CREATE ROLE analyst LOGIN IN ROLE reader, staff;
        CREATE ROLE janitor IN ROLE staff; CREATE ROLE other_team LOGIN; GRANT reader, other_team TO master
        """);
    servers.inSource(OWNER, "GRANT CONNECT ON DATABASE shop TO reader");
    Backup backup = servers.take();
    assertThat(backup.manifest().coverage())
        .contains("not saved  these logins on the server of shop: other_team");
    assertThat(servers.restore(backup, SUPERUSER).toString()).doesNotContain("other_team");
    assertThat(servers.inTarget(SUPERUSER, "SELECT rolname FROM pg_roles"))
        .contains("reader", "staff", "analyst")
        .doesNotContain("janitor", "other_team");
  }

  @Test
  void membershipsGiveNeitherLessNorMoreThanBefore() throws Exception {
    servers.inSource(
        TwoServers.MASTER, "CREATE ROLE team; GRANT team TO master; CREATE ROLE dba ROLE team");
    servers.inSource(OWNER, "GRANT CONNECT ON DATABASE shop TO team");
    servers.target.execute(
        "CREATE ROLE dba IN ROLE pg_execute_server_program; GRANT app TO master");
    Backup backup = servers.take();
    assertThat(servers.restore(backup, TwoServers.MASTER))
        .anyMatch(note -> note.contains("doesn't get GRANT dba"));
    assertThat(
            servers.inTarget(
                TwoServers.MASTER, "SET ROLE team; SELECT pg_has_role('dba', 'MEMBER')"))
        .containsExactly("f");
  }

  @Test
  void aMaterializedViewThatNeedsAnotherServerIsLeftToRefresh() throws Exception {
    String remote =
        "host '127.0.0.1', port '%d', dbname 'postgres'".formatted(servers.source.port());
    String link = servers.source.url("postgres", SUPERUSER + ":" + PostgresCluster.PASSWORD);
    servers.source.execute(
        "CREATE SEQUENCE calls; CREATE VIEW plot AS SELECT nextval('calls') AS id");
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink;
        CREATE SERVER registry FOREIGN DATA WRAPPER postgres_fdw OPTIONS (%s);
        CREATE USER MAPPING FOR PUBLIC SERVER registry OPTIONS (user 'postgres', password '%s');
        CREATE TABLE plots (id bigint) PARTITION BY LIST (id); CREATE VIEW ids AS TABLE plots;
        CREATE FOREIGN TABLE plot PARTITION OF plots DEFAULT SERVER registry;
        CREATE FUNCTION read() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (TABLE public.plot); END';
        CREATE MATERIALIZED VIEW copied AS TABLE ids; CREATE MATERIALIZED VIEW again AS TABLE copied;
        CREATE MATERIALIZED VIEW hidden AS SELECT read(); CREATE MATERIALIZED VIEW local AS SELECT 1;
        CREATE MATERIALIZED VIEW shown AS TABLE hidden;
        CREATE MATERIALIZED VIEW linked AS SELECT * FROM dblink('%s', 'TABLE plot') t (id bigint);
        ALTER ROLE backup SUPERUSER
        """
            .formatted(remote, PostgresCluster.PASSWORD, link));
    String source = servers.source.url("postgres", SUPERUSER);
    List<String> calls = Fixture.sql(source, "SELECT last_value FROM calls");

    String note =
        String.join("\n", servers.restore(servers.take(), SUPERUSER))
            .replaceFirst("(?s).*run: (REFRESH[^\n]*).*", "$1");
    assertThat(Fixture.sql(source, "SELECT last_value FROM calls")).isEqualTo(calls);
    assertThat(note)
        .contains("copied", "again", "hidden", "shown", "linked")
        .doesNotContain("local");
    servers.inTarget(SUPERUSER, note);
    servers.assertSame();
  }

  @Test
  void anyOtherFailedRefreshFailsTheLoad() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE TABLE sale AS SELECT 1 AS n; CREATE MATERIALIZED VIEW inverse AS SELECT 1 / n FROM sale;
        UPDATE sale SET n = 0
        """);
    assertThat(servers.acceptFailedLoad(servers.take(), SUPERUSER)).contains("division by zero");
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
    servers.createTarget("");
    servers.restoreAlmost(backup);
    servers.inTarget(SUPERUSER, "DROP STATISTICS inverse");
    assertThat(servers.restore(backup, SUPERUSER))
        .containsExactly("database shop lacks statistics object public.inverse");
  }
}

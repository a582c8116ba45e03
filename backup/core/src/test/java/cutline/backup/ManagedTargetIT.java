package cutline.backup;

import static cutline.backup.TwoServers.MASTER;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores without a superuser, and into databases that a provider, image or operator has made. */
@Tag("long")
class ManagedTargetIT {

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
    servers.inSource(OWNER, "CREATE TABLE sale AS SELECT 1 AS id");
  }

  @Test
  void anAdministratorCreatesTheRolesAndTheDatabase() throws Exception {
    servers.inSource(OWNER, "CREATE EXTENSION pgcrypto; ALTER ROLE app SET work_mem = '5MB'");
    servers.inSource(
        SUPERUSER,
        """
        CREATE ROLE guest; CREATE SCHEMA shared AUTHORIZATION app;
        GRANT ALL ON SCHEMA shared TO guest;
        DO $$ BEGIN IF NOT has_schema_privilege('guest', 'public', 'CREATE') THEN -- Since version 15.
          GRANT ALL ON SCHEMA public TO guest; END IF; END $$;
        GRANT ALL ON DATABASE shop TO guest; SET ROLE guest; CREATE PUBLICATION news;
        CREATE TABLE note (); CREATE TABLE shared.note ()
        """);
    servers.target.execute("DROP ROLE app");
    assertThat(servers.restore(servers.take(), MASTER))
        .hasSize(2)
        .allMatch(note -> note.contains("TO master, which you may revoke"));
    servers.assertSame();
  }

  @Test
  void keepsTheProvidersExtensionsFunctionsAndSchemas() throws Exception {
    String provided =
        """
        CREATE EXTENSION pg_stat_statements; CREATE FUNCTION user_search(text) RETURNS text RETURN 'x';
        CREATE SCHEMA auth; CREATE TABLE auth.users (id serial PRIMARY KEY);
        INSERT INTO auth.users DEFAULT VALUES;
        GRANT USAGE ON SCHEMA auth TO app; GRANT REFERENCES ON auth.users TO app
        """;
    servers.inSource(SUPERUSER, provided);
    servers.inSource(OWNER, "ALTER TABLE sale ADD FOREIGN KEY (id) REFERENCES auth.users");
    Backup backup = servers.take();
    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, provided);
    servers.target.execute("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");

    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("auth.users", "\"exclude\"");
    servers.set("\"exclude\": {\"schemas\": [\"auth\"]}");
    assertThat(servers.restore(backup, OWNER))
        .singleElement()
        .asString()
        .contains("without the backup's schema auth");
    servers.assertSame();

    Backup without = servers.take();
    assertThat(without.manifest().excluded())
        .singleElement()
        .asString()
        .contains("schema auth", "sale_id_fkey");
    servers.options.removeAll();
    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, provided);
    servers.restore(without, OWNER);
    servers.assertSame();
  }

  @Test
  void refusesWhatTheCatalogShowsAndReportsWhatTheServerRejects() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION pg_stat_statements; CREATE PUBLICATION everything FOR ALL TABLES;
        CREATE ROLE auditor BYPASSRLS; GRANT SELECT ON sale TO auditor;
        ALTER DATABASE shop SET log_statement = 'all'; CREATE FUNCTION one() RETURNS integer RETURN 1
        """);
    servers.createTarget("OWNER app ENCODING SQL_ASCII");
    servers.inTarget(
        SUPERUSER,
        """
        CREATE FUNCTION one() RETURNS integer RETURN 2; CREATE TABLE heartbeat ();
        ALTER DEFAULT PRIVILEGES FOR ROLE master GRANT ALL ON TABLES TO PUBLIC
        """);
    Backup backup = servers.take();
    servers.set("\"exclude\": {\"tables\": [\"public.heartbeat\"]}");
    assertThat(String.join("\n", servers.refusals(backup, MASTER)))
        .hasLineCount(4)
        .contains(
            "SQL_ASCII", "function public.one()", "default privileges", "GRANT \"app\" TO master");

    servers.inTarget(
        SUPERUSER,
        "GRANT app TO master; CREATE OR REPLACE FUNCTION one() RETURNS integer RETURN 1");
    servers.set("\"accept\": [\"locale\", \"privileges\"]");
    assertThat(servers.acceptFailedLoad(backup, MASTER))
        .contains("pg_stat_statements", "PUBLICATION \"everything\"");
    servers.set("\"accept\": [\"locale\"]");
    assertThat(String.join("\n", servers.restore(backup, MASTER)))
        .contains("SQL_ASCII", "role auditor", "log_statement", "loaded by hand");
    assertThat(servers.inTarget(OWNER, "SELECT id, one() FROM sale")).containsExactly("1", "1");
  }

  @Test
  void refusesAnotherLocaleUnlessItIsAccepted() throws Exception {
    Backup backup = servers.take();
    servers.createTarget("OWNER app LOCALE 'C.UTF-8'");
    String reason = servers.refusals(backup, OWNER).getFirst();
    servers.createTarget("OWNER app " + reason.replaceFirst(".* template0 (.*), or add .*", "$1"));
    assertThat(servers.restore(backup, OWNER)).isEmpty();
    servers.assertSame();

    servers.createTarget("OWNER app LOCALE 'C.UTF-8'");
    servers.follow(reason);
    assertThat(servers.restore(backup, OWNER))
        .singleElement()
        .asString()
        .contains("another locale");
  }

  @Test
  void restoresIntoADatabaseWithPostgis() throws Exception {
    Prerequisite.require(
        servers.inSource(OWNER, "SELECT name FROM pg_available_extensions").contains("postgis"),
        "postgresql-postgis");
    String postgis =
        "CREATE EXTENSION postgis_topology CASCADE; CREATE EXTENSION postgis_tiger_geocoder CASCADE";
    servers.inSource(SUPERUSER, postgis);
    servers.inSource(
        OWNER,
        "CREATE TABLE place AS SELECT ST_Point(1, 2) AS at; CREATE INDEX ON place USING gist (at)");
    Backup plain = servers.take();
    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, postgis);
    servers.restore(plain, OWNER);
    servers.assertSame();

    servers.inSource(SUPERUSER, "INSERT INTO spatial_ref_sys (srid) VALUES (990001)");
    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, postgis);
    assertThat(TwoServers.reasons(() -> servers.restore(servers.take(), OWNER)).toString())
        .contains("permission denied for table spatial_ref_sys", "only partly loaded");

    servers.inSource(SUPERUSER, "SELECT topology.CreateTopology('roads', 4326)");
    Backup extended = servers.take();
    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, postgis);
    servers.restore(extended, SUPERUSER);
    servers.assertSame();

    servers.name = "missing_before";
    servers.restore(extended, SUPERUSER);
    servers.assertSame();
  }

  @Test
  void aRoleThatNothingNeedsIsOnlyANote() throws Exception {
    servers.source.execute("CREATE ROLE developer LOGIN IN ROLE app");
    servers.createTarget("OWNER app");
    assertThat(servers.restore(servers.take(), OWNER))
        .singleElement()
        .asString()
        .contains("CREATE ROLE developer");
    servers.assertSame();
  }

  @Test
  void twoDatabasesMayShareANewRole() throws Exception {
    servers.inSource(SUPERUSER, "CREATE ROLE payer; GRANT SELECT ON sale TO payer");
    servers.source.execute("CREATE DATABASE till OWNER payer TEMPLATE template0");
    servers.target.execute("DROP ROLE app");
    Backup.take(
            both(servers.source, PostgresCluster.BACKUP),
            servers.directory,
            BackupMethod.DUMP,
            _ -> {})
        .restore(both(servers.target, MASTER), Trust.SIGNED, _ -> {});
    assertThat(
            servers.inTarget(
                MASTER, "SELECT datdba::regrole FROM pg_database WHERE datname = 'till'"))
        .containsExactly("payer");
  }

  private static Configuration both(PostgresCluster server, String role) throws Exception {
    return Configuration.parse(
        Fixture.json(
            Map.of("shop", server.url("shop", role), "till", server.url("till", role)), ""));
  }

  @Test
  void aSingleLoginNeedsNoMorePrivileges() throws Exception {
    servers.inSource(
        SUPERUSER, "CREATE ROLE clerk; GRANT SELECT ON sale TO clerk; CREATE TABLE audit ()");
    Backup backup = servers.take();
    servers.createTarget("OWNER app");
    List<String> reasons = servers.refusals(backup, OWNER);
    assertThat(reasons).noneMatch(reason -> reason.contains("run GRANT"));
    assertThat(reasons).singleElement().asString().contains("--no-owner --no-acl");
    servers.loadByHand(backup, OWNER, "With a single login");
    assertThat(String.join("\n", servers.restore(backup, OWNER))).contains("by hand", "ROLE clerk");
  }

  @Test
  void theSummaryNamesWhatTheProviderHasChanged() throws Exception {
    servers.inSource(
        SUPERUSER, "CREATE SCHEMA api; CREATE TABLE users (); CREATE POLICY own ON users");
    servers.createTarget("");
    servers.inTarget(
        SUPERUSER,
        """
        CREATE SCHEMA api; GRANT CREATE ON SCHEMA api TO PUBLIC; CREATE TABLE users ();
        ALTER DATABASE shop SET work_mem = '5MB'
        """);
    Backup backup = servers.take();
    servers.set("\"exclude\": {\"tables\": [\"public.users\"]}");
    assertThat(String.join("\n", servers.restore(backup, SUPERUSER)))
        .contains(
            "CREATE for PUBLIC (schema api)", "setting work_mem", "policy own on public.users");
  }
}

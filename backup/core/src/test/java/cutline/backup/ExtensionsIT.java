package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A backup doesn't succeed without the data in an extension's tables, and a restore brings back
 * what a user has changed in them.
 */
@Tag("long")
class ExtensionsIT {

  /** Like pgmq 1.5, in a migration that does everything in one transaction. */
  private static final String QUEUE =
      """
      CREATE EXTENSION hstore; CREATE TABLE sale (); CREATE TABLE archive ();
      CREATE TABLE queue (id integer GENERATED ALWAYS AS IDENTITY); INSERT INTO queue DEFAULT VALUES;
      ALTER EXTENSION hstore ADD TABLE queue; ALTER EXTENSION hstore ADD SEQUENCE queue_id_seq;
      ALTER EXTENSION hstore ADD TABLE archive
      """;

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
  }

  private List<BackupException> check() throws Exception {
    String json = servers.json(servers.source.url("shop", BACKUP));
    return Check.of(Configuration.parse(json), BackupMethod.DUMP).failures();
  }

  private static String commands(String reason) {
    return reason.lines().filter(line -> line.endsWith(";")).collect(joining());
  }

  @Test
  void namesTheTablesThatWereAddedAndHowToSaveThem() throws Exception {
    servers.inSource(SUPERUSER, QUEUE);
    String reason = TwoServers.reasons(servers::take).getFirst();
    assertThat(reason)
        .containsSubsequence(
            "table public.archive, table public.queue, sequence public.queue_id_seq",
            "ALTER EXTENSION",
            "exclude");
    assertThat(check()).extracting(Throwable::getMessage).containsExactly(reason);

    Backup rest = Backup.list(servers.directory).getFirst();
    assertThat(rest.manifest().isComplete()).isFalse();
    assertThat(rest.manifest().excluded()).contains("the data of table public.queue in shop");
    assertThat(servers.restore(rest, SUPERUSER))
        .singleElement()
        .asString()
        .contains("database shop lacks ", "table public.archive", "table public.queue");

    servers.inSource(SUPERUSER, commands(reason));
    servers.createTarget("");
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void theirDataCanBeLeftOutOnPurpose() throws Exception {
    servers.inSource(SUPERUSER, QUEUE);
    servers.inSource(
        SUPERUSER,
        """
        CREATE TABLE job (id integer) PARTITION BY RANGE (id); ALTER EXTENSION hstore ADD TABLE job;
        CREATE TABLE job_1 PARTITION OF job DEFAULT PARTITION BY RANGE (id);
        CREATE TABLE job_2 PARTITION OF job_1 DEFAULT; INSERT INTO job VALUES (1)
        """);
    String reason = TwoServers.reasons(servers::take).getFirst();
    assertThat(reason).endsWith("leaves out these partitions: public.job_1, public.job_2.");
    servers.follow(reason);
    assertThat(check()).isEmpty();
    Backup backup = servers.take();
    assertThat(backup.manifest().isComplete()).isTrue();
    assertThat(backup.manifest().excluded())
        .contains("table public.queue in shop", "table public.job_2 in shop");
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
  }

  @Test
  void aMaterializedViewCountsIfItWasAddedOrIsPopulated() throws Exception {
    // One command rewrites a view's dependencies, so it looks as if a script had created it.
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION hstore; CREATE MATERIALIZED VIEW scripted AS SELECT WHERE false WITH NO DATA;
        ALTER EXTENSION hstore ADD MATERIALIZED VIEW scripted;
        UPDATE pg_depend SET deptype = deptype WHERE objid = 'scripted'::regclass
        """);
    assertThat(check()).isEmpty();

    servers.inSource(
        SUPERUSER,
        """
        REFRESH MATERIALIZED VIEW scripted; CREATE MATERIALIZED VIEW added AS SELECT 1 AS n;
        ALTER EXTENSION hstore ADD MATERIALIZED VIEW added
        """);
    String reason = String.valueOf(check().getFirst().getMessage());
    assertThat(reason).contains("To save materialized view public.scripted, update");
    assertThat(commands(reason).strip())
        .isEqualTo("ALTER EXTENSION hstore DROP MATERIALIZED VIEW public.added;");
  }

  /** Everything happens in the transaction that creates the extension, as in one migration. */
  private static final String CHANGES =
      """
      CREATE EXTENSION postgis_topology CASCADE; CREATE TYPE mood AS ENUM ('fine');
      CREATE TABLE team (name text PRIMARY KEY); INSERT INTO team VALUES ('app'), ('other');
      CREATE FUNCTION reject() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE division_by_zero; END';
      ALTER TABLE spatial_ref_sys DROP CONSTRAINT spatial_ref_sys_srid_check, DROP proj4text,
        ALTER auth_name TYPE text, ADD team text NOT NULL DEFAULT 'other' REFERENCES team, ADD "a mood" mood,
        ADD twice integer GENERATED ALWAYS AS (2 * srid) STORED, ADD CHECK (team <> ''),
        ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, REPLICA IDENTITY FULL, SET (fillfactor = 70);
      INSERT INTO spatial_ref_sys (srid, team) VALUES (1000001, 'app'), (1000002, 'other');
      CREATE POLICY own ON spatial_ref_sys FOR SELECT TO app USING (team = current_user);
      CREATE POLICY never ON spatial_ref_sys AS RESTRICTIVE FOR INSERT WITH CHECK (false);
      CREATE INDEX ON spatial_ref_sys (lower(team)); CREATE UNIQUE INDEX ON spatial_ref_sys (twice);
      CREATE STATISTICS teams ON srid, team FROM spatial_ref_sys;
      CREATE TRIGGER frozen BEFORE INSERT ON spatial_ref_sys FOR EACH ROW EXECUTE FUNCTION reject();
      CREATE RULE kept AS ON DELETE TO spatial_ref_sys DO INSTEAD NOTHING;
      CREATE TABLE map (twice integer REFERENCES spatial_ref_sys (twice));
      CREATE VIEW moods AS SELECT "a mood" FROM spatial_ref_sys;
      CREATE PUBLICATION systems FOR TABLE spatial_ref_sys;
      COMMENT ON TABLE spatial_ref_sys IS 'ours'; COMMENT ON COLUMN spatial_ref_sys.team IS 'it''s ours';
      ALTER TABLE topology.layer DISABLE TRIGGER layer_integrity_checks, OWNER TO app,
        ALTER level DROP NOT NULL, ALTER level SET DEFAULT 1;
      ALTER TABLE topology.layer ADD n integer GENERATED ALWAYS AS IDENTITY;
      SELECT setval('topology.layer_n_seq', 7);
      ALTER SEQUENCE topology.topology_id_seq INCREMENT 2;
      ALTER TABLE topology.layer ADD m serial;
      CREATE TABLE named (name varchar); ALTER TABLE topology.topology INHERIT named;
      CREATE EXTENSION dict_int; ALTER TEXT SEARCH DICTIONARY intdict (maxlen = 3);
      CREATE EXTENSION earthdistance CASCADE; ALTER DOMAIN earth ADD CHECK (VALUE IS NOT NULL);
      COMMENT ON FUNCTION postgis_version() IS 'ours';
      ALTER VIEW geometry_columns SET (security_barrier);
      ALTER FUNCTION postgis_version() SECURITY DEFINER; ALTER FUNCTION postgis_version() OWNER TO app
      """;

  /** In this mode, pg_dump prints the members of extensions, too, and oids, which differ. */
  private static List<String> definitions(PostgresCluster server) throws Exception {
    return TwoServers.tool(server, "shop", SUPERUSER)
        .run("pg_dump", "--schema-only", "--binary-upgrade")
        .lines()
        .filter(
            line -> !line.matches("(--|.(un)?restrict|WHERE oid =|.*(binary_upgrade|frozenxid)).*"))
        .sorted()
        .toList();
  }

  @Test
  void whatAUserHasChangedInAnExtensionIsRestored() throws Exception {
    requirePostgis();
    servers.inSource(SUPERUSER, CHANGES);
    servers.source.execute("ALTER ROLE backup BYPASSRLS");
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    assertThat(servers.inTarget(OWNER, "SELECT srid FROM spatial_ref_sys"))
        .containsExactly("1000001");
    assertThat(servers.inTarget(SUPERUSER, "SELECT last_value FROM topology.layer_n_seq"))
        .containsExactly("7");
    assertThat(servers.inTarget(SUPERUSER, "SELECT team FROM spatial_ref_sys WHERE srid = 4326"))
        .containsExactly("other");
    assertThat(definitions(servers.target)).containsExactlyElementsOf(definitions(servers.source));
  }

  @Test
  void lostValuesInTheScriptsRowsFailTheLoad() throws Exception {
    requirePostgis();
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgis; CREATE TABLE sale (); ALTER TABLE spatial_ref_sys RENAME proj4text TO proj;
        ALTER TABLE spatial_ref_sys ADD "a note" text; UPDATE spatial_ref_sys SET "a note" = 'x' WHERE srid = 4326
        """);
    Backup backup = servers.take();
    assertThat(servers.acceptFailedLoad(backup, SUPERUSER))
        .contains("values of proj, \"a note\" in");
    servers.inTarget(SUPERUSER, "UPDATE spatial_ref_sys SET proj = proj4text");
    servers.restore(backup, SUPERUSER);
  }

  @Test
  void aChangedFunctionNeverGetsTheRestoringRolesPrivileges() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION hstore; CREATE TABLE sale (); ALTER FUNCTION akeys(hstore) OWNER TO app;
        CREATE OR REPLACE FUNCTION akeys(hstore) RETURNS text[] LANGUAGE sql SECURITY DEFINER
          AS 'SELECT ARRAY[current_user]'
        """);
    servers.restore(servers.take(), SUPERUSER);
    assertThat(servers.inTarget(SUPERUSER, "SELECT akeys('a=>b')")).containsExactly("{app}");
  }

  @Test
  void anExtensionThatWasAlreadyThereOnlyGetsWhatItLacks() throws Exception {
    requirePostgis();
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgis; CREATE TABLE sale (); ALTER FUNCTION postgis_version() COST 7;
        ALTER TABLE spatial_ref_sys ENABLE ROW LEVEL SECURITY, ADD CONSTRAINT mine CHECK (srid <> 7)
        """);
    servers.source.execute("ALTER ROLE backup BYPASSRLS");
    servers.createTarget("");
    servers.inTarget(
        SUPERUSER,
        "CREATE EXTENSION postgis; ALTER TABLE spatial_ref_sys ADD CONSTRAINT theirs CHECK (srid <> 8)");
    Backup backup = servers.take();
    assertThat(servers.acceptFailedLoad(backup, SUPERUSER))
        .contains("make it again: ALTER TABLE public.spatial_ref_sys ADD CONSTRAINT mine");
    assertThat(servers.inTarget(OWNER, "SELECT srid FROM spatial_ref_sys")).isEmpty();
    assertThat(servers.restore(backup, SUPERUSER))
        .anyMatch(note -> note.endsWith("spatial_ref_sys, function public.postgis_version()"));
    assertThat(servers.inTarget(SUPERUSER, "SELECT conname FROM pg_constraint")).contains("theirs");
  }

  /** Stands in for an extension's script, which only an administrator could install. */
  private static final String JOBS =
      """
      CREATE TABLE job (id integer, team text); ALTER EXTENSION hstore ADD TABLE job;
      UPDATE pg_extension SET extconfig = ARRAY['job'::regclass::oid], extcondition = '{""}'
        WHERE extname = 'hstore';
      """;

  /** The source gets an old version of an extension, and the target already has the latest. */
  private Backup takeForAnotherVersion(String inSource, String inTarget) throws Exception {
    servers.inSource(SUPERUSER, "CREATE EXTENSION hstore VERSION '1.4';" + JOBS + inSource);
    servers.inSource(OWNER, "CREATE TABLE sale ()");
    servers.createTarget("OWNER app");
    servers.inTarget(SUPERUSER, "CREATE EXTENSION hstore;" + JOBS + inTarget);
    return servers.take();
  }

  @Test
  void aRoleDoesNotGetTheFunctionThatHasItsOwnFunctionsName() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE EXTENSION hstore VERSION '1.4'; CREATE TABLE sale ();
        CREATE FUNCTION hstore_hash_extended(hstore, bigint) RETURNS bigint RETURN 1;
        ALTER EXTENSION hstore ADD FUNCTION hstore_hash_extended
        """);
    servers.restore(servers.take(), SUPERUSER);
    assertThat(
            servers.inTarget(
                SUPERUSER, "SELECT proname FROM pg_proc WHERE proowner = 'app'::regrole"))
        .isEmpty();
  }

  @Test
  void aPolicyThatOnlyTheTargetHasFailsTheLoad() throws Exception {
    Backup backup = takeForAnotherVersion("", "CREATE POLICY everyone ON job USING (true)");
    assertThat(servers.acceptFailedLoad(backup, SUPERUSER))
        .contains("DROP POLICY everyone ON public.job");
  }

  @Test
  void anythingElseThatOnlyTheTargetHasIsNamed() throws Exception {
    assertThat(servers.restore(takeForAnotherVersion("", "CREATE INDEX ON job (id)"), SUPERUSER))
        .anyMatch(note -> note.matches(".*other definitions.*: table public.job.*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "app"})
  void anOrdinaryRoleCanRestoreToAnotherVersion(String owner) throws Exception {
    Backup backup =
        takeForAnotherVersion(
            "CREATE INDEX ON job (id); ALTER TABLE job ALTER id SET NOT NULL, OWNER TO " + owner,
            "ALTER TABLE job ALTER team TYPE varchar");
    assertThat(servers.restore(backup, OWNER))
        .anyMatch(note -> note.matches(".*other definitions.*: table public.job.*"));
  }

  @Test
  void whatIsAddedToAnotherVersionIsListed() throws Exception {
    String script =
        """
        CREATE TYPE state AS ENUM ('b', 'd'); ALTER EXTENSION hstore ADD TYPE state;
        CREATE TEXT SEARCH CONFIGURATION words (PARSER = default);
        ALTER EXTENSION hstore ADD TEXT SEARCH CONFIGURATION words;
        CREATE TABLE run (id integer) PARTITION BY LIST (id); CREATE TABLE run_1 PARTITION OF run DEFAULT;
        CREATE TABLE run_2 (id integer); ALTER EXTENSION hstore ADD TABLE run_2;
        ALTER EXTENSION hstore ADD TABLE run; ALTER EXTENSION hstore ADD TABLE run_1;
        UPDATE pg_extension SET extconfig = '{job, run, run_1, run_2}'::regclass[], extcondition = '{"", "", "", ""}'
          WHERE extname = 'hstore';
        """;
    String changes =
        """
        ALTER TABLE run ATTACH PARTITION run_2 FOR VALUES IN (2);
        CREATE INDEX ON run (id); ALTER TYPE state ADD VALUE 'e';
        ALTER TEXT SEARCH CONFIGURATION words ADD MAPPING FOR word WITH english_stem, simple
        """;
    assertThat(
            String.join(
                "\n", servers.restore(takeForAnotherVersion(script + changes, script), SUPERUSER)))
        .containsSubsequence(
            "has added", "MAPPING FOR word", "'e' AFTER 'd'", "run_id_idx", "ATTACH");
    assertThat(servers.inTarget(SUPERUSER, "SELECT indexrelid FROM pg_index WHERE NOT indisvalid"))
        .isEmpty();
  }

  @Test
  void afterALoadByHandWhatIsLackingIsOnlyNamed() throws Exception {
    Backup backup = takeForAnotherVersion("CREATE INDEX mine ON job (id)", "");
    servers.loadByHand(backup, SUPERUSER, "With a single login");
    assertThat(servers.restore(backup, SUPERUSER))
        .anyMatch(note -> note.contains("CREATE INDEX mine"));
    assertThat(servers.inTarget(SUPERUSER, "SELECT FROM pg_class WHERE relname = 'mine'"))
        .isEmpty();
  }

  @Test
  void aBaseTypeIsRestoredBesideAnExtension() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION hstore; CREATE TYPE code;
        CREATE FUNCTION code_in(cstring) RETURNS code LANGUAGE internal STRICT AS 'int4in';
        CREATE FUNCTION code_out(code) RETURNS cstring LANGUAGE internal STRICT AS 'int4out';
        CREATE TYPE code (INPUT = code_in, OUTPUT = code_out, LIKE = integer); CREATE TABLE sale (id code)
        """);
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  private void requirePostgis() throws Exception {
    Prerequisite.require(
        servers.inSource(OWNER, "SELECT name FROM pg_available_extensions").contains("postgis"),
        "postgresql-postgis");
  }

  @Test
  void postgisNeedsNothingUntilATableHasOtherRows() throws Exception {
    requirePostgis();
    servers.inSource(
        SUPERUSER,
        """
        CREATE EXTENSION postgis_tiger_geocoder CASCADE; CREATE EXTENSION postgis_topology;
        CREATE EXTENSION postgis_raster; CREATE EXTENSION address_standardizer_data_us
        """);
    assertThat(check()).isEmpty();

    servers.inSource(
        SUPERUSER,
        """
        BEGIN; DROP EXTENSION postgis_tiger_geocoder; CREATE EXTENSION postgis_tiger_geocoder;
        INSERT INTO tiger.zip_lookup_base (zip) VALUES ('02134'); COMMIT
        """);
    assertThat(check()).singleElement().asString().contains(": table tiger.zip_lookup_base.\n");
  }

  @Test
  void rowsFromTheTransactionThatCreatedTheExtensionCanBeSaved() throws Exception {
    requirePostgis();
    servers.inSource(
        SUPERUSER,
        """
        BEGIN; CREATE EXTENSION postgis_tiger_geocoder CASCADE;
        INSERT INTO tiger.loader_platform (os) VALUES ('mine'); COMMIT
        """);
    assertThat(TwoServers.reasons(servers::take))
        .singleElement()
        .asString()
        .contains("postgis_tiger_geocoder: table tiger.loader_platform.\n")
        .doesNotContain("ALTER EXTENSION");

    String page = Files.readString(Path.of("../../docs/backup/databases.md"));
    String recipe = page.substring(page.indexOf("### Tables of ext")).split("```(sql)?", -1)[1];
    servers.inSource(
        SUPERUSER,
        recipe
            .replace("pgmq.meta", "tiger.loader_platform")
            .replace("pgmq", "postgis_tiger_geocoder")
            .replace("''", "$$WHERE os = 'mine'$$"));
    assertThat(servers.restore(servers.take(), SUPERUSER))
        .anyMatch(note -> note.matches(".*weren't compared.*: table tiger.loader_platform"));
    assertThat(servers.inTarget(SUPERUSER, "SELECT os FROM tiger.loader_platform"))
        .contains("mine");
  }
}

package cutline.backup;

import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore keeps a database, and succeeds, only if its rows are still the backup's. */
@Tag("long")
class ContinuedRestoreIT {

  @AutoClose private TwoServers servers;

  @BeforeEach
  void start() throws Exception {
    servers = new TwoServers();
  }

  @Test
  void aWriteDuringTheFirstRunMakesItFail() throws Exception {
    servers.inSource(OWNER, "CREATE TABLE outbox AS SELECT 1 AS id");
    Backup backup = servers.take();
    Configuration target = Configuration.parse(servers.json(servers.target.url("shop", SUPERUSER)));
    FutureTask<?> service = new FutureTask<>(() -> servers.inTarget(OWNER, "DELETE FROM outbox"));
    Consumer<String> progress =
        sentence -> {
          if (sentence.startsWith("Restored and analyzed")) {
            service.run();
          }
        };
    List<String> reasons = TwoServers.reasons(() -> backup.restore(target, Trust.SIGNED, progress));
    assertThat(reasons).singleElement().asString().contains("differs", "table public.outbox");
    assertThat(servers.refusals(backup, SUPERUSER)).isEqualTo(reasons);
  }

  @Test
  void theLoadItselfFiresNoEventTrigger() throws Exception {
    servers.inSource(
        SUPERUSER,
        """
        CREATE TABLE audit (tag text); CREATE MATERIALIZED VIEW one AS SELECT 1;
        CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql
          AS 'BEGIN INSERT INTO public.audit VALUES (tg_tag); END';
        CREATE EVENT TRIGGER note ON ddl_command_end EXECUTE FUNCTION note()
        """);
    assertThat(servers.restore(servers.take(), SUPERUSER)).isEmpty();
    servers.assertSame();
  }

  @Test
  void refusesADatabaseThatHasChangedUnlessTheUserAcceptsIt() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE TABLE account (id, balance) AS VALUES (1, 100), (2, 50);
        CREATE TABLE outbox AS SELECT 1 AS id; CREATE TABLE inbox (id integer);
        CREATE TABLE dropped (); CREATE TABLE untouched AS SELECT 1 AS id;
        SELECT lo_from_bytea(7, 'a'); GRANT SELECT ON LARGE OBJECT 7 TO backup
        """);
    Backup backup = servers.take();
    servers.restoreAlmost(backup);
    servers.inTarget(
        OWNER,
        """
        UPDATE account SET balance = 150 - balance; DELETE FROM outbox; INSERT INTO inbox VALUES (1);
        DROP TABLE dropped; SELECT lo_unlink(7), lo_from_bytea(8, 'a')
        """);
    String reason = servers.refusals(backup, SUPERUSER).getFirst();
    assertThat(reason)
        .contains("public.account", "public.outbox", "public.inbox", "public.dropped")
        .contains("the large objects", "drop all restored databases (shop)")
        .doesNotContain("untouched", " more");

    servers.follow(reason);
    assertThat(servers.restore(backup, SUPERUSER))
        .anyMatch(note -> note.contains("its rows weren't compared"));
  }

  @Test
  void newTablesAndLargeObjectsAreChangesButAnExtensionMayHaveItsOwnRows() throws Exception {
    servers.inSource(OWNER, "CREATE TABLE sale (day integer) PARTITION BY LIST (day)");
    Backup backup = servers.take();
    servers.createTarget("");
    servers.inTarget(
        SUPERUSER,
        """
        CREATE EXTENSION citext; CREATE TABLE job AS SELECT 1 AS id; ALTER EXTENSION citext ADD TABLE job;
        UPDATE pg_extension SET extconfig = ARRAY['job'::regclass], extcondition = '{""}' WHERE extname = 'citext'
        """);
    servers.restoreAlmost(backup);
    servers.inTarget(
        SUPERUSER,
        "CREATE TABLE today PARTITION OF sale DEFAULT; INSERT INTO sale VALUES (1); SELECT lo_create(7)");
    assertThat(servers.refusals(backup, SUPERUSER).getFirst())
        .contains("in table public.today, the large objects, so");

    servers.inTarget(SUPERUSER, "DELETE FROM sale; SELECT lo_unlink(7)");
    assertThat(servers.restore(backup, SUPERUSER))
        .anyMatch(note -> note.matches(".*weren't compared.*: table public.job"));
  }

  @Test
  void ofTheRestoredTablesOfExtensionsOnlyPgCronsLogMayChange() throws Exception {
    String extension =
        """
        CREATE SCHEMA cron; CREATE TABLE cron.job (id integer); CREATE TABLE cron.job_run_details (id integer);
        CREATE EXTENSION citext; ALTER EXTENSION citext ADD TABLE cron.job; ALTER EXTENSION citext ADD TABLE cron.job_run_details;
        UPDATE pg_extension SET extconfig = '{cron.job, cron.job_run_details}'::regclass[], extcondition = '{"", ""}' WHERE extname = 'citext';
        """;
    String rows = "INSERT INTO cron.job VALUES (1); INSERT INTO cron.job_run_details VALUES (1)";
    servers.inSource(SUPERUSER, extension + rows + "; CREATE TABLE sale ()");
    Backup backup = servers.take();
    servers.createTarget("");
    servers.inTarget(SUPERUSER, extension);
    servers.restoreAlmost(backup);
    servers.inTarget(SUPERUSER, rows);
    assertThat(servers.refusals(backup, SUPERUSER).getFirst()).contains("in table cron.job, so");

    servers.inTarget(SUPERUSER, "DELETE FROM cron.job; INSERT INTO cron.job VALUES (1)");
    assertThat(servers.restore(backup, SUPERUSER))
        .anyMatch(note -> note.matches(".*weren't compared.*: table cron.job_run_details"));
  }

  @Test
  void xmlMayLoseItsLeadingLineBreakInAnyType() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE DOMAIN document AS xml; CREATE TYPE page AS (number integer, body document);
        CREATE TABLE letter AS
          SELECT body, ARRAY[body, body] AS copies, ARRAY[(1, body)::page] AS pages
          FROM CAST(E'<?xml version="1.0"?>\\n\\n<a>b</a>' AS document) body
        """);
    Backup backup = servers.take();
    servers.restoreAlmost(backup);
    servers.inTarget(OWNER, "UPDATE letter SET body = E'<a>\\nb</a>'");
    assertThat(servers.refusals(backup, SUPERUSER).getFirst()).contains("in table public.letter");

    servers.createTarget("");
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
  }

  @Test
  void everyOtherCharacterOfPlainXmlCounts() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE DOMAIN document AS xml; CREATE DOMAIN signed AS document;
        CREATE TABLE a AS SELECT '<p>C:\\a</p>'::xml AS body;
        CREATE TABLE b AS SELECT '<p>"a"</p>'::document AS body;
        CREATE TABLE c AS SELECT E'<p>a,\\nb</p>'::signed AS body
        """);
    Backup backup = servers.take();
    servers.restoreAlmost(backup);
    servers.inTarget(
        OWNER,
        "UPDATE a SET body = '<p>C:a</p>'; UPDATE b SET body = '<p>a</p>'; UPDATE c SET body = '<p>a,b</p>'");
    assertThat(servers.refusals(backup, SUPERUSER).getFirst())
        .contains("table public.a", "table public.b", "table public.c");
  }

  @Test
  void keepsADatabaseThatOnlyPrintsOrOrdersItsRowsDifferently() throws Exception {
    servers.source.execute("DROP DATABASE shop");
    servers.source.execute(
        "CREATE DATABASE shop OWNER app TEMPLATE template0 ENCODING LATIN1 LOCALE 'C'");
    servers.source.execute("ALTER ROLE backup SET timezone = 'Asia/Tokyo'");
    servers.inSource(
        OWNER,
        """
        CREATE TABLE sale (at timestamptz); CREATE TABLE gift (note text) INHERITS (sale);
        ALTER TABLE sale ADD receipt bytea;
        INSERT INTO gift VALUES (now(), 'für dich', 'a'), (now(), 'b', 'b');
        CREATE TYPE size AS ENUM ('s', 'm', 'l'); CREATE TABLE box (size size) PARTITION BY HASH (size);
        CREATE TABLE box0 PARTITION OF box FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE box1 PARTITION OF box FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        INSERT INTO box VALUES ('s'), ('m'), ('l');
        SELECT lo_from_bytea(7, repeat('a', 100000)::bytea); GRANT SELECT ON LARGE OBJECT 7 TO backup
        """);
    Backup backup = servers.take();
    servers.target.execute("ALTER ROLE postgres SET bytea_output = escape");
    servers.createTarget("ENCODING UTF8");
    servers.set("\"accept\": [\"locale\"]");
    servers.restoreAlmost(backup);
    servers.inTarget(
        OWNER, "UPDATE gift SET note = note WHERE note <> 'b'"); // Moves it to the end.
    assertThat(servers.restore(backup, SUPERUSER)).noneMatch(note -> note.contains("compared"));
  }

  @Test
  void namesWhatAnOrdinaryRoleCannotRead() throws Exception {
    servers.inSource(
        OWNER,
        """
        CREATE TABLE secret AS SELECT 1 AS id; ALTER TABLE secret ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE TABLE sealed AS SELECT 1 AS id; REVOKE SELECT ON sealed FROM app;
        CREATE TABLE sale (id serial); REVOKE SELECT ON sale_id_seq FROM app
        """);
    Backup backup =
        Backup.take(
            Configuration.parse(servers.json(servers.source.url("shop", SUPERUSER))),
            servers.directory,
            BackupMethod.DUMP,
            _ -> {});
    servers.createTarget("OWNER app");
    servers.restoreAlmost(backup, OWNER);
    servers.inTarget(OWNER, "INSERT INTO sale DEFAULT VALUES");
    assertThat(servers.refusals(backup, OWNER).getFirst()).contains("in table public.sale, so");

    servers.inTarget(
        SUPERUSER, "DELETE FROM sale; SELECT lo_create(7); CREATE TABLE later AS SELECT 1");
    assertThat(servers.restore(backup, OWNER))
        .allMatch(note -> note.contains("can't read"))
        .asString()
        .contains(
            "table public.secret",
            "table public.sealed",
            "table public.later",
            "the large objects");
  }
}

package cutline.backup;

import static cutline.backup.Fixture.configuration;
import static cutline.backup.Fixture.postgres;
import static cutline.backup.Fixture.sql;
import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.OWNER;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.postgres.PinnedDatabase;
import cutline.backup.postgres.PinnedServer;
import cutline.backup.postgres.Session;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules that keep a database's part of a cut correct, and the databases that are refused. */
@Tag("long")
class DatabaseRulesIT {

  private Fixture app;

  @BeforeEach
  void create() throws Exception {
    Fixture.requireClientPrograms();
    app = new Fixture();
  }

  private static PinnedServer pin(Session pin, Session probe) throws BackupException {
    return new PinnedServer(List.of(new PinnedDatabase(pin)), probe);
  }

  private static Session open(String url) throws BackupException {
    return Session.open(Database.parse("shop", url));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | SELECT 1                    | INSERT INTO sale VALUES (2)
          true  | BEGIN; DELETE FROM sale     | COMMIT
          true  | BEGIN; SAVEPOINT a          | DELETE FROM sale; SAVEPOINT b; COMMIT
          true  | SET synchronous_commit = 0  | DELETE FROM sale
          false | BEGIN; DELETE FROM sale     | ROLLBACK
          false | SELECT 1                    | BEGIN; DELETE FROM sale
          """)
  void theSecondReadingNoticesCommitsOnly(boolean moves, String before, String between)
      throws Exception {
    app.sql(
        "ALTER DATABASE %s SET default_transaction_isolation = serializable".formatted(app.name));
    try (Session pin = open(postgres().url(app.name, BACKUP));
        Session probe = open(postgres().url(app.name, BACKUP));
        Session service = Fixture.session(postgres().url(app.name, OWNER))) {
      PinnedServer pinned = pin(pin, probe);
      service.execute(before);
      app.sql("SELECT pg_current_xact_id()"); // Puts an open transaction below the snapshot's xmax.
      pinned.read();
      service.execute(between);
      assertThat(pinned.readAgain()).hasSize(moves ? 1 : 0);
    }
  }

  @Test
  void noCutContainsAPreparedTransaction() throws Exception {
    try (PostgresCluster server =
        new PostgresCluster("max_prepared_transactions = 1\nautovacuum = off")) {
      server.create("shop");
      sql(server.url("shop", OWNER), "BEGIN; CREATE TABLE sale (); PREPARE TRANSACTION 'half'");
      PinnedServer pinned =
          pin(open(server.url("shop", BACKUP)), open(server.url("postgres", BACKUP)));
      pinned.read();
      assertThat(pinned.readAgain()).containsExactly("database shop had a prepared transaction");
      sql(server.url("shop", OWNER), "ROLLBACK PREPARED 'half'");
      assertThat(pinned.readAgain()).isNotEmpty();
      pinned.read();
      assertThat(pinned.readAgain()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALTER TABLE sale ADD tx xid8                                      | public.sale.tx, which mean nothing
          ALTER TABLE sale ADD tx bigint DEFAULT txid_current()             | use --method lsn
          ALTER TABLE sale ADD tx text DEFAULT pg_current_xact_id()::text   | use --method lsn
          ALTER TABLE sale ENABLE ROW LEVEL SECURITY                        | ALTER ROLE backup BYPASSRLS
          SELECT lo_create(7)                                               | GRANT SELECT ON LARGE OBJECT
          """)
  void refusesWhatADumpWouldGetWrong(String sql, String words) throws Exception {
    app.sql(sql);
    app.assertRefused("database shop", words);
  }

  @Test
  void refusesSettingsThatWouldChangeTheirEncoding() throws Exception {
    postgres().execute("DROP DATABASE " + app.name);
    postgres()
        .execute(
            "CREATE DATABASE %s OWNER app ENCODING LATIN1 TEMPLATE template0".formatted(app.name));
    app.sql("CREATE TABLE sale AS SELECT 'Müller'");
    app.restore(app.take());
    assertThat(app.sqlInCopy("TABLE sale")).containsExactly("Müller");
    app.sql("ALTER DATABASE %s SET search_path = bücher".formatted(app.name));
    assertThatThrownBy(app::take).hasMessageContaining("must be ASCII");
  }

  @Test
  void refusesLogicalSlots() throws Exception {
    sql(
        postgres().url(app.name, SUPERUSER),
        "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
    app.assertRefused("logical replication slot feed");
    app.extra = ", 'exclude': {'slots': ['feed']}";
    assertThat(app.take().manifest().excluded()).containsExactly("slot feed");
  }

  @Test
  void namesATableThatTheRoleCannotRead() throws Exception {
    sql(postgres().url(app.name, SUPERUSER), "CREATE TABLE secret ()");
    assertThat(
            Check.of(configuration(postgres().url(app.name, OWNER)), BackupMethod.DUMP).failures())
        .singleElement()
        .asString()
        .contains("public.secret", "GRANT pg_read_all_data TO app");
  }

  @Test
  void refusesAStandbyUntilItIsPromoted() throws Exception {
    try (PostgresCluster primary = new PostgresCluster();
        PostgresCluster standby = primary.standby()) {
      assertThatThrownBy(() ->
              Backup.take(
                  configuration(standby.url("postgres", BACKUP)),
                  app.directory,
                  BackupMethod.DUMP,
                  _ -> {}))
          .hasMessage("database shop is a standby: connect to the primary");
      Configuration either =
          configuration(
              "postgresql://backup@[::ffff:127.0.0.1]:%d,127.0.0.1:%d/postgres"
                  .formatted(standby.port(), primary.port()));
      Backup backup = Backup.take(either, app.directory, BackupMethod.DUMP, _ -> {});
      assertThatThrownBy(() ->
              backup.restore(configuration(standby.url("copy", SUPERUSER)), Trust.SIGNED, _ -> {}))
          .hasMessageContaining("or is a standby");
      primary.kill();
      standby.execute("SELECT pg_promote()");
      Fixture.until(() -> Check.of(either, BackupMethod.DUMP).failures().isEmpty());
    }
  }

  @Test
  void refusesAPooler() throws Exception {
    Prerequisite.require(Files.exists(Path.of("/usr/sbin/pgbouncer")), "pgbouncer");
    int port = Ports.free();
    postgres().execute("CREATE ROLE pooled LOGIN PASSWORD 'secret'");
    String settings =
        "'[databases]' '* = host=127.0.0.1 port=%d user=pooled password=secret' '[pgbouncer]' listen_addr=127.0.0.1 listen_port=%d"
                .formatted(postgres().port(), port)
            + " unix_socket_dir= auth_type=any pool_mode=transaction ignore_startup_parameters=extra_float_digits";
    postgres()
        .shell(
            "printf '%s\\n' "
                + settings
                + " >pooler.ini; /usr/sbin/pgbouncer pooler.ini & pooler=$!");
    try {
      Fixture.until(() -> Ports.isListening(port));
      assertThat(
              Check.of(
                      configuration("postgresql://127.0.0.1:%d/%s".formatted(port, app.name)),
                      BackupMethod.DUMP)
                  .failures())
          .singleElement()
          .asString()
          .contains("connect to PostgreSQL directly");
    } finally {
      postgres().shell("kill -9 $pooler");
    }
  }

  @Test
  void startsOverIfATableIsRewrittenAfterTheCut() throws Exception {
    app.restore(app.takeWith(() -> app.sql("ALTER TABLE sale ALTER id TYPE bigint USING id + 1")));
    assertThat(app.said)
        .anyMatch(sentence -> sentence.matches("Starting over: .*sale.* was truncated, altered.*"));
    assertThat(app.sqlInCopy("TABLE sale")).containsExactly("2");
  }

  @Test
  void aRestoreDoesNotContinueThatOfAnotherBackup() throws Exception {
    Backup backup = app.takeWith(() -> app.sql("INSERT INTO sale VALUES (2)"));
    Fixture.restoreUntil(
        "Restored and analyzed", backup, configuration(postgres().url(app.copy, SUPERUSER)));
    assertThat(app.sqlInCopy("TABLE sale; SELECT attname FROM pg_stats WHERE tablename = 'sale'"))
        .containsExactly("1", "id");
    assertThatThrownBy(() -> app.restore(app.take())).hasMessageContaining("is not empty");
  }

  @Test
  void aFailedLoadLetsTheOtherDatabasesFinish() throws Exception {
    Fixture other = new Fixture();
    app.sql("ALTER TABLE sale ADD CHECK (current_database() = '%s')".formatted(app.name));
    Backup backup =
        Backup.take(two(app.name, other.name, BACKUP), app.directory, BackupMethod.DUMP, _ -> {});
    Configuration target = two(app.copy, other.copy, SUPERUSER);
    assertThat(TwoServers.reasons(() -> backup.restore(target, Trust.SIGNED, _ -> {})))
        .allMatch(reason -> reason.startsWith("database a "));
    assertThat(other.sqlInCopy("TABLE sale")).containsExactly("1");
    assertThat(TwoServers.reasons(() -> backup.restore(target, Trust.SIGNED, _ -> {})))
        .singleElement()
        .asString()
        .startsWith("database a is not empty");
  }

  @Test
  void checksAllDatabasesBeforeItWritesToAny() throws Exception {
    Fixture other = new Fixture();
    Backup backup =
        Backup.take(two(app.name, other.name, BACKUP), app.directory, BackupMethod.DUMP, _ -> {});
    assertThatThrownBy(
            () -> backup.restore(two(app.copy, other.name, SUPERUSER), Trust.SIGNED, _ -> {}))
        .hasMessageStartingWith("database b is not empty");
    assertThatThrownBy(
            () -> backup.restore(two(app.copy, app.copy, SUPERUSER), Trust.SIGNED, _ -> {}))
        .hasMessageContaining("is the same as");
    assertThatThrownBy(
            () -> backup.restore(two(app.copy, other.copy, OWNER), Trust.SIGNED, _ -> {}))
        .hasMessageContaining("can't create it");
    app.assertRestoreRefused(backup, "the same names as the backup: a, b");
    backup.restore(two(app.copy, other.copy, SUPERUSER), Trust.SIGNED, _ -> {});
    assertThatThrownBy(
            () -> backup.restore(two(app.copy + "2", other.copy, SUPERUSER), Trust.SIGNED, _ -> {}))
        .hasMessageContainingAll("database b", "was completed", app.copy + "2, " + other.copy);
    assertThat(other.sqlInCopy("TABLE sale")).containsExactly("1");
  }

  @Test
  void anOrdinaryRoleRestoresItsOwnDatabase() throws Exception {
    sql(postgres().url(app.name, SUPERUSER), "REVOKE ALL ON FUNCTION pg_switch_wal FROM backup");
    postgres().create(app.copy);
    Configuration target = configuration(postgres().url(app.copy, OWNER));
    Backup own = app.take();
    sql(postgres().url(app.name, SUPERUSER), "CREATE TABLE secret ()");
    assertThatThrownBy(() -> app.take().restore(target, Trust.SIGNED, _ -> {}))
        .hasMessageContaining("objects of the role postgres");
    own.restore(target, Trust.SIGNED, _ -> {});
    assertThat(app.sqlInCopy("TABLE sale")).containsExactly("1");
  }

  @Test
  void aDamagedBackupChangesNothing() throws Exception {
    Backup backup = app.take();
    Files.writeString(
        backup.directory().resolve("shop.dump/toc.dat"), "x", StandardOpenOption.APPEND);
    app.assertRestoreRefused(backup, "shop.dump/toc.dat was changed or damaged");
    Files.move(backup.directory().resolve("shop.dump"), app.directory.resolve("moved"));
    app.assertRestoreRefused(backup, "shop.dump is missing");
  }

  @Test
  void backupsOfANewDatabaseDoNotReplaceThoseOfItsPredecessor() throws Exception {
    Backup first = app.take();
    assertThat(app.take().keep(1)).containsExactly(first);
    postgres().execute("DROP DATABASE " + app.name);
    postgres().create(app.name);
    assertThat(app.take().keep(1)).isEmpty();
  }

  private static Configuration two(String a, String b, String role) throws Exception {
    return Configuration.parse(
        Fixture.json(Map.of("a", postgres().url(a, role), "b", postgres().url(b, role)), ""));
  }
}

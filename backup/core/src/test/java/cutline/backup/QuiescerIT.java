package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.concurrent.Source;
import cutline.backup.cut.DoubleCollect;
import cutline.backup.cut.Quiescer;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.postgres.DatabasePreflight;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The triggers that hold writes during a search, and the bound on how long they do. */
@Tag("long")
class QuiescerIT {

  private static final String HOLDERS = "SELECT pid FROM pg_locks WHERE locktype = 'advisory'";

  private Fixture app;

  @BeforeEach
  void install() throws Exception {
    app = new Fixture();
    app.sql(QuiesceScripts.install());
  }

  private Quiescer quiescer() throws Exception {
    return new Quiescer(
        List.of(
            DatabasePreflight.of(
                app.source().databases().values().iterator().next(),
                app.source(),
                BackupMethod.LSN)));
  }

  @Test
  void theServerReleasesTheLockOfAFrozenBackup() throws Exception {
    Quiescer quiescer = quiescer();
    try (Session service =
        Fixture.session(Fixture.postgres().url(app.name, PostgresCluster.OWNER))) {
      for (int i = 0; i < 2; i++) {
        assertThat(quiescer.connect()).isTrue();
        long start = System.nanoTime();
        quiescer.hold();
        // The application's own timeout doesn't make it fail, and stays as it was.
        assertThat(service.text("BEGIN; SET lock_timeout = 1; DELETE FROM sale; SHOW lock_timeout"))
            .isEqualTo("1ms");
        assertThat(Duration.ofNanos(System.nanoTime() - start))
            .isGreaterThanOrEqualTo(Quiescer.MAX_HOLD);
        Fixture.until(() -> app.sql(HOLDERS).isEmpty());
        service.execute("COMMIT");
        quiescer.release();
      }
    }
  }

  @Test
  void aFailureOtherThanATimeoutIsReported() throws Exception {
    Fixture.sql(
        Fixture.postgres().url(app.name, PostgresCluster.SUPERUSER),
        "REVOKE EXECUTE ON FUNCTION pg_advisory_xact_lock(bigint) FROM PUBLIC");
    Quiescer quiescer = quiescer();
    quiescer.connect();
    assertThatThrownBy(quiescer::hold).hasMessageContaining("permission denied");
    quiescer.close();
  }

  @Test
  void theScriptsIgnoreAnOwnersOverloads() throws Exception {
    app.sql(
        """
        CREATE TABLE "a""; b" (); CREATE TABLE c ();
        CREATE FUNCTION format(text, regclass) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'hijacked'; END$$
        """);
    String superuser = Fixture.postgres().url(app.name, PostgresCluster.SUPERUSER);
    Fixture.sql(superuser, QuiesceScripts.remove());
    Fixture.sql(superuser, QuiesceScripts.install());
    assertThat(app.sql("SELECT tgname FROM pg_trigger")).hasSize(3);
  }

  @Test
  void migrationsKeepWorking() throws Exception {
    Quiescer quiescer = quiescer();
    quiescer.connect();
    quiescer.hold();
    app.sql(
        """
        BEGIN; SET CONSTRAINTS ALL IMMEDIATE; UPDATE sale SET id = 2; ALTER TABLE sale ALTER id TYPE bigint;
        CREATE TABLE sales (id bigint) PARTITION BY LIST (id); CREATE TABLE old (); COMMIT
        """);
    quiescer.close();
    app.sql(QuiesceScripts.install());
    app.sql(
        "ALTER TABLE sales ATTACH PARTITION sale DEFAULT; INSERT INTO sales VALUES (3); DROP TABLE old");
    assertThat(app.sql("SELECT tgrelid::regclass FROM pg_trigger"))
        .containsExactlyInAnyOrder("sale", "sales");
    app.sql(QuiesceScripts.remove());
    assertThat(app.sql("SELECT tgname FROM pg_trigger; SELECT to_regnamespace('cutline_quiesce')"))
        .isEmpty();
  }

  @Test
  void withoutACutTheMessageNamesTheBusyPartAndTheRemedy() throws Exception {
    app.sql(QuiesceScripts.remove());
    assertThatThrownBy(() ->
            new DoubleCollect(List.of(new StillWhenQuiesced()), List.of(), quiescer())
                .find(Duration.ZERO))
        .hasMessageContainingAll("database shop committed", "install the quiesce triggers in shop");
  }

  @Test
  void aSearchQuiescesIfItHasTo() throws Exception {
    assertThat(
            new DoubleCollect(List.of(new StillWhenQuiesced()), List.of(), quiescer())
                .find(Fixture.TIMEOUT))
        .contains("quiescing for");
  }

  @Test
  void aWriteContinuesEvenIfTheLockIsNeverReleased() throws Exception {
    try (Session stuck =
        Fixture.session(Fixture.postgres().url(app.name, PostgresCluster.BACKUP))) {
      stuck.execute("SELECT pg_advisory_lock(27995165589859941)");
      assertThat(app.sql("DELETE FROM sale RETURNING id")).containsExactly("1");
    }
  }

  private final class StillWhenQuiesced implements Source {
    private final Session session;

    StillWhenQuiesced() throws Exception {
      session = Fixture.session(Fixture.postgres().url(app.name, PostgresCluster.BACKUP));
    }

    @Override
    public void read() {}

    @Override
    public Set<String> readAgain() throws BackupException {
      return session.texts(HOLDERS).isEmpty()
          ? Set.of("the server of database shop committed")
          : Set.of();
    }
  }
}

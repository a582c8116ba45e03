package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.concurrent.Source;
import cutline.backup.cut.Brake;
import cutline.backup.cut.DoubleCollect;
import cutline.backup.model.BackupException;
import cutline.backup.model.Pin;
import cutline.backup.postgres.DatabaseSurvey;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BrakeIT {

  private static final String HOLDERS = "SELECT pid FROM pg_locks WHERE locktype = 'advisory'";

  private Fixture app;

  @BeforeEach
  void install() throws Exception {
    app = new Fixture();
    app.sql(BrakeScripts.install());
  }

  private Brake brake() throws Exception {
    return new Brake(
        List.of(
            DatabaseSurvey.of(
                app.source().databases().values().iterator().next(), app.source(), Pin.LSN)));
  }

  @Test
  void theServerReleasesTheBrakeOfAFrozenBackup() throws Exception {
    Brake brake = brake();
    try (Session service =
        Fixture.session(Fixture.postgres().url(app.name, PostgresCluster.OWNER))) {
      for (int i = 0; i < 2; i++) {
        assertThat(brake.connect()).isTrue();
        long start = System.nanoTime();
        brake.hold();
        // The application's own timeout doesn't make it fail, and stays as it was.
        assertThat(service.text("BEGIN; SET lock_timeout = 1; DELETE FROM sale; SHOW lock_timeout"))
            .isEqualTo("1ms");
        assertThat(Duration.ofNanos(System.nanoTime() - start))
            .isGreaterThanOrEqualTo(Brake.MAX_HOLD);
        Fixture.until(() -> app.sql(HOLDERS).isEmpty());
        service.execute("COMMIT");
        brake.release();
      }
    }
  }

  @Test
  void aFailureOtherThanATimeoutIsReported() throws Exception {
    Fixture.sql(
        Fixture.postgres().url(app.name, PostgresCluster.SUPERUSER),
        "REVOKE EXECUTE ON FUNCTION pg_advisory_xact_lock(bigint) FROM PUBLIC");
    Brake brake = brake();
    brake.connect();
    assertThatThrownBy(brake::hold).hasMessageContaining("permission denied");
    brake.close();
  }

  @Test
  void theScriptsIgnoreAnOwnersOverloads() throws Exception {
    app.sql(
        """
        CREATE TABLE "a""; b" (); CREATE TABLE c ();
        CREATE FUNCTION format(text, regclass) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'hijacked'; END$$
        """);
    String superuser = Fixture.postgres().url(app.name, PostgresCluster.SUPERUSER);
    Fixture.sql(superuser, BrakeScripts.remove());
    Fixture.sql(superuser, BrakeScripts.install());
    assertThat(app.sql("SELECT tgname FROM pg_trigger")).hasSize(3);
  }

  @Test
  void migrationsKeepWorking() throws Exception {
    Brake brake = brake();
    brake.connect();
    brake.hold();
    app.sql(
        """
        BEGIN; SET CONSTRAINTS ALL IMMEDIATE; UPDATE sale SET id = 2; ALTER TABLE sale ALTER id TYPE bigint;
        CREATE TABLE sales (id bigint) PARTITION BY LIST (id); CREATE TABLE old (); COMMIT
        """);
    brake.close();
    app.sql(BrakeScripts.install());
    app.sql(
        "ALTER TABLE sales ATTACH PARTITION sale DEFAULT; INSERT INTO sales VALUES (3); DROP TABLE old");
    assertThat(app.sql("SELECT tgrelid::regclass FROM pg_trigger"))
        .containsExactlyInAnyOrder("sale", "sales");
    app.sql(BrakeScripts.remove());
    assertThat(app.sql("SELECT tgname FROM pg_trigger; SELECT to_regnamespace('cutline_brake')"))
        .isEmpty();
  }

  @Test
  void withoutACutTheMessageNamesTheBusyPartAndTheRemedy() throws Exception {
    app.sql(BrakeScripts.remove());
    assertThatThrownBy(() ->
            new DoubleCollect(List.of(new StillWhenBraked()), List.of(), brake())
                .find(Duration.ZERO))
        .hasMessageContainingAll("database shop committed", "install the brake in shop");
  }

  @Test
  void aSearchUsesTheBrakeIfItHasTo() throws Exception {
    assertThat(
            new DoubleCollect(List.of(new StillWhenBraked()), List.of(), brake())
                .find(Fixture.TIMEOUT))
        .contains("braking for");
  }

  @Test
  void aWriteContinuesEvenIfTheLockIsNeverReleased() throws Exception {
    try (Session stuck =
        Fixture.session(Fixture.postgres().url(app.name, PostgresCluster.BACKUP))) {
      stuck.execute("SELECT pg_advisory_lock(27995165589859941)");
      assertThat(app.sql("DELETE FROM sale RETURNING id")).containsExactly("1");
    }
  }

  private final class StillWhenBraked implements Source {
    private final Session session;

    StillWhenBraked() throws Exception {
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

package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import cutline.backup.dump.LockWatch;
import cutline.backup.model.Database;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a dump gives way to statements that wait for its locks. */
@Tag("long")
class LockWatchIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** {@code CREATE INDEX} waits for {@code CREATE INDEX CONCURRENTLY}, not for the dump itself. */
  @ParameterizedTest
  @ValueSource(
      strings = {"ALTER TABLE price ADD COLUMN currency text", "CREATE INDEX ON price (price)"})
  void aDumpGivesWayToStatementsThatWaitForIt(String change) throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      server.execute("CREATE ROLE reader IN ROLE pg_read_all_data ROLE backup");
      server.execute("ALTER ROLE backup SET role = reader");
      server.execute("CREATE TABLE price AS SELECT 1 AS price");
      String url = server.jdbcUrl("postgres", PostgresCluster.SUPERUSER);
      Database database = Database.parse("prices", server.url("postgres", PostgresCluster.BACKUP));
      try (Session pin = Fixture.pin(database);
          LockWatch watch = new LockWatch(pin.database(), 5);
          Statement dump = pin.connection().createStatement();
          Connection connection = DriverManager.getConnection(url);
          Statement administrator = connection.createStatement()) {
        dump.execute("TABLE public.price");
        String endWatch =
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
        await().atMost(TIMEOUT).until(() -> administrator.executeQuery(endWatch).next());
        if (change.contains("INDEX")) {
          var _ = start(server, "CREATE INDEX CONCURRENTLY ON price (price)");
          String waiting = "SELECT FROM pg_locks WHERE NOT granted";
          await().atMost(TIMEOUT).until(() -> administrator.executeQuery(waiting).next());
        }
        assertThat(start(server, change)).succeedsWithin(TIMEOUT);
        assertThat(await().atMost(TIMEOUT).until(watch::reason, Objects::nonNull))
            .contains("price by postgres");
        assertThat(pin.connection().isValid(0)).isFalse();
      }
    }
  }

  @Test
  void aStatementMayWaitLongerUnlessTheDumpWaitsForIt() throws Exception {
    Fixture app = new Fixture();
    Database database =
        Database.parse("shop", Fixture.postgres().url(app.name, PostgresCluster.BACKUP));
    try (Session pin = Fixture.pin(database);
        LockWatch watch = new LockWatch(database, 3600);
        Session worker = Session.open(database)) {
      pin.execute("TABLE public.sale");
      FutureTask<?> job = new FutureTask<>(() -> app.sql("TRUNCATE sale"));
      Thread.ofPlatform().daemon().start(job);
      Fixture.until(() -> worker.is("true FROM pg_locks WHERE waitstart < now() - interval '7s'"));
      // The watch ends one session after the other, so this may still get its answer.
      var _ = catchThrowable(() -> worker.execute("TABLE public.sale"));
      assertThat(job).succeedsWithin(TIMEOUT);
      await().atMost(TIMEOUT).until(watch::reason, Objects::nonNull);
      assertThat(pin.connection().isValid(0)).isFalse();
      Fixture.until(() -> !worker.connection().isValid(0));
    }
  }

  private static Future<Boolean> start(PostgresCluster server, String sql) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          server.execute(sql);
          return true;
        });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}

package cutline.postgres;

import static cutline.postgres.Databases.TIMEOUT;
import static cutline.postgres.Databases.commitInBackground;
import static cutline.postgres.Databases.put;
import static cutline.postgres.Databases.source;
import static cutline.postgres.Databases.sql;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.servers.PostgresCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** When the lock passes from the owner to a standby node, and when it must not. */
@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit starts the server.
class MemberLockIT {

  private static final String HOLDER =
      "SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted";
  private static final Schema PUBLIC = Schema.named("public");

  private static PostgresCluster server;

  private final Queue<String> reports = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService heartbeats = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService standbys = Executors.newCachedThreadPool();
  private final List<Store> stores = new ArrayList<>();
  private Store owner;
  private Future<?> heartbeat;

  @BeforeAll
  static void startServer() throws Exception {
    server = new PostgresCluster();
    server.create("bank");
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.close();
  }

  @BeforeEach
  void startOwner() throws Exception {
    owner = PostgresStore.open(source(server), PUBLIC, "A", reports::add);
    stores.add(owner);
    heartbeat = heartbeats.scheduleWithFixedDelay(owner::heartbeat, 0, 200, TimeUnit.MILLISECONDS);
  }

  @AfterEach
  void stop() {
    heartbeats.shutdownNow();
    standbys.shutdownNow();
    standbys.close();
    stores.forEach(Store::close);
    await().atMost(TIMEOUT).until(() -> sql(server, HOLDER).isEmpty());
  }

  private Future<Store> standBy(PGSimpleDataSource source) throws InterruptedException {
    CountDownLatch standsBy = new CountDownLatch(1);
    Future<Store> standby =
        standbys.submit(() -> {
          Store store =
              new PostgresStore(source, PUBLIC, "A", standsBy::countDown, reports::add, () -> {});
          stores.add(store);
          return store;
        });
    standsBy.await();
    return standby;
  }

  private void awaitReports(String text, int count) {
    await()
        .atMost(TIMEOUT)
        .until(() -> reports.stream().filter(line -> line.contains(text)).count() >= count);
  }

  /** The standby sends no heartbeat, like one that freezes between its lock and its claim. */
  @Test
  void aWaitingProcessEndsAHolderThatHasTimedOut() throws Exception {
    Future<Store> standby = standBy(source(server));
    heartbeat.cancel(false);
    Store frozen = standby.get();
    owner.commit(put("after"));
    awaitReports("has timed out, so this one has ended", 2);
    assertThatThrownBy(frozen::checkOwner).hasMessageContaining("during this start");
  }

  @Test
  void aLockedTableCostsTheOwnerNeitherItsSessionNorItsLock() throws Exception {
    Future<Store> standby = standBy(source(server));
    String holder = sql(server, HOLDER);
    Future<String> commit;
    try (Connection other = source(server).getConnection();
        Statement statement = other.createStatement()) {
      statement.execute("BEGIN; LOCK cutline_entry");
      commit = commitInBackground(owner, "during");
      awaitReports("A is waiting for its database", 1);
    }
    commit.get();
    assertThat(sql(server, HOLDER)).isEqualTo(holder);
    assertThat(standby).isNotDone();
  }

  private static void setReadOnly(boolean isReadOnly) throws SQLException {
    sql(server, "ALTER SYSTEM SET default_transaction_read_only = " + isReadOnly);
    sql(server, "SELECT pg_reload_conf()");
  }

  @Test
  void aReadOnlyServerIsAnOutageForTheStandbyToo() throws Exception {
    Future<Store> standby = standBy(source(server));
    Future<String> commit;
    setReadOnly(true);
    try {
      awaitReports("read-only", 1);
      commit = commitInBackground(owner, "during");
      awaitReports("read-only", 2);
    } finally {
      setReadOnly(false);
    }
    commit.get();
    awaitReports("has its database again", 2);
    assertThat(standby).isNotDone();
  }

  @Test
  void aStandbyThatCannotSeeTheOwnersSessionSaysSo() throws Exception {
    sql(server, "CREATE ROLE other LOGIN PASSWORD '%s'".formatted(PostgresCluster.PASSWORD));
    sql(
        server,
        "GRANT ALL ON SCHEMA public TO other; GRANT ALL ON ALL TABLES IN SCHEMA public TO other");
    PGSimpleDataSource other = source(server);
    other.setUser("other");
    other.setPassword(PostgresCluster.PASSWORD);
    Future<Store> standby = standBy(other);
    assertThat(reports).singleElement().asString().contains("can't replace the owner of A");
    sql(server, "GRANT pg_read_all_stats, pg_signal_backend TO other");
    heartbeat.cancel(false);
    standby.get().checkOwner();
  }

  /**
   * In the first case, only the login role may end the owner's session. In the second, only the
   * other role.
   */
  @ParameterizedTest
  @CsvSource({"app, keeper", "guest, app"})
  void aStandbyTakesOverAfterSetRole(String login, String role) throws Exception {
    sql(
        server,
        """
        CREATE ROLE keeper ROLE app; CREATE ROLE guest LOGIN NOINHERIT PASSWORD '%s' IN ROLE app;
        GRANT ALL ON ALL TABLES IN SCHEMA public TO keeper; ALTER ROLE %s SET role = %s
        """
            .formatted(PostgresCluster.PASSWORD, login, role));
    try {
      PGSimpleDataSource source = source(server);
      source.setUser(login);
      Future<Store> standby = standBy(source);
      assertThat(reports).isEmpty();
      heartbeat.cancel(false);
      standby.get().commit(put("after"));
    } finally {
      sql(server, "ALTER ROLE app RESET role; DROP OWNED BY keeper; DROP ROLE keeper, guest");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pg_control_system",
        "pg_current_wal_lsn",
        "pg_walfile_name",
        "pg_current_xact_id",
        "pg_advisory_lock(bigint)",
        "pg_terminate_backend"
      })
  void aProcessThatCouldNotTakeOverDoesNotStandBy(String function) throws Exception {
    sql(server, "REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC".formatted(function));
    try {
      assertThatThrownBy(() ->
              new PostgresStore(
                  source(server), PUBLIC, "A", Assertions::fail, reports::add, () -> {}))
          .hasMessageMatching("permission denied for function pg_.*; let this role use it.*");
    } finally {
      sql(server, "GRANT EXECUTE ON FUNCTION %s TO PUBLIC".formatted(function));
    }
  }

  @Test
  void aWarningThatIsNotAboutReplicationIsLoggedOnceAndStopsNothing() throws Exception {
    sql(
        server,
        "CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE WARNING ''vacuum soon''; RETURN NULL; END';"
            + "CREATE TRIGGER warn AFTER UPDATE ON cutline_member EXECUTE FUNCTION warn()");
    try {
      owner.commit(put("first"));
      owner.commit(put("second"));
    } finally {
      sql(server, "DROP FUNCTION warn CASCADE");
    }
    assertThat(reports).containsExactly("the database warns: vacuum soon");
  }

  /** The server shows activity only between statements. */
  @Test
  void aLargeCommitTakesSeveralStatements() {
    Batch batch = new Batch();
    for (int i = 0; i < 3; i++) {
      batch.put("key " + i, new byte[Statements.PAGE_BYTES]);
    }
    Sql commit = new Statements("public", "A", 1).commit(new Statements.Head(1, 1), batch);
    assertThat(commit.text().split("INSERT", -1)).hasSize(4);
  }
}

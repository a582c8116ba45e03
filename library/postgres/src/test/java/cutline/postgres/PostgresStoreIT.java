package cutline.postgres;

import static cutline.postgres.Databases.TIMEOUT;
import static cutline.postgres.Databases.commitInBackground;
import static cutline.postgres.Databases.put;
import static cutline.postgres.Databases.source;
import static cutline.postgres.Databases.sql;
import static cutline.postgres.Schema.OF_SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.runtime.contract.Contents;
import cutline.runtime.contract.StoreContract;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

@SuppressWarnings("NullAway.Init") // JUnit starts the server.
@Tag("long")
class PostgresStoreIT extends StoreContract {

  private static final String END_CONNECTIONS =
      "SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE usename = 'app'";

  private static PostgresCluster server;
  private static int schemas;

  private final PGSimpleDataSource source = source(server);
  private final Queue<String> reports = new ConcurrentLinkedQueue<>();
  private String schema;

  @BeforeAll
  static void startServer() throws Exception {
    server = new PostgresCluster();
    server.create("bank");
  }

  @AfterAll
  static void stopServer() throws IOException {
    server.close();
  }

  @Override
  protected Store open() throws StoreException {
    useNewSchema();
    return reopen();
  }

  private void useNewSchema() {
    schema = "bank" + ++schemas;
    assertThatCode(() -> sql(server, "CREATE SCHEMA %s AUTHORIZATION app".formatted(schema)))
        .doesNotThrowAnyException();
    source.setCurrentSchema(schema);
  }

  @Override
  protected Store reopen() throws StoreException {
    return PostgresStore.open(source, OF_SESSION, "A", reports::add);
  }

  @Test
  void autovacuumRunsOftenUnlessAnOperatorHasChosenOtherwise() throws Exception {
    String table = schema + ".cutline_entry";
    String options = "SELECT reloptions FROM pg_class WHERE oid = '%s'::regclass".formatted(table);
    assertThat(sql(server, options)).contains("scale_factor=0.002");
    sql(server, "ALTER TABLE %s SET (autovacuum_vacuum_scale_factor = 0.1)".formatted(table));
    PostgresStore.open(source, OF_SESSION, "B", reports::add).close();
    assertThat(sql(server, options)).contains("scale_factor=0.1");
    sql(
        server,
        "ALTER TABLE %1$s RESET (autovacuum_vacuum_scale_factor), OWNER TO postgres; GRANT ALL ON %1$s TO app"
            .formatted(table));
    PostgresStore.open(source, OF_SESSION, "C", reports::add).close();
    assertThat(sql(server, options)).doesNotContain("scale_factor");
  }

  @Test
  void membersAndSchemasAreSeparateAndHaveOneConnectionEach() throws Exception {
    store.commit(put("a"));
    try (Store member = PostgresStore.open(source, OF_SESSION, "B", reports::add);
        Store namesake = open()) {
      assertThat(Contents.of(member, "")).isEmpty();
      assertThat(Contents.of(namesake, "")).isEmpty();
      await()
          .atMost(TIMEOUT)
          .until(() ->
              sql(server, "SELECT count(*) FROM pg_stat_activity WHERE usename = 'app'")
                  .equals("3"));
    }
  }

  @Test
  void membersMayStartAtTheSameTime() throws Exception {
    useNewSchema();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<PostgresStore> started :
          Stream.of("A", "B", "C", "D")
              .map(name ->
                  threads.submit(() -> PostgresStore.open(source, OF_SESSION, name, reports::add)))
              .toList()) {
        started.get().close();
      }
    }
  }

  /** A change of the owner shows where the first page ends. */
  @ParameterizedTest
  @CsvSource({"2500, 1, 1000", "9, 300000, 4", "2, 2000000, 1"})
  void aScanReadsSmallPagesAndChecksTheOwnerForEach(int keys, int bytes, int page)
      throws Exception {
    Batch batch = new Batch();
    IntStream.range(0, keys).forEach(key -> batch.put("" + key, new byte[bytes]));
    store.commit(batch);
    List<String> seen = new ArrayList<>();
    store.scan("", (key, _) -> seen.add(key));
    assertThat(seen).isEqualTo(batch.changes().keySet().stream().sorted().toList());

    seen.clear();
    assertThatThrownBy(() ->
            store.scan(
                "",
                (key, _) -> {
                  if (seen.isEmpty()) {
                    changeMember("owner = 7");
                  }
                  seen.add(key);
                }))
        .hasMessageContaining("has replaced this one");
    assertThat(seen).hasSize(page);
  }

  private void changeMember(String change) {
    assertThatCode(() -> sql(server, "UPDATE %s.cutline_member SET %s".formatted(schema, change)))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "owner = 7, has replaced this one",
    "commits = commits - 1, has lost confirmed commits"
  })
  void safetyDoesNotRestOnTheLock(String change, String reason) throws Exception {
    changeMember(change);
    assertThatThrownBy(() -> store.commit(put("a"))).hasMessageContaining(reason);
    assertThat(
            sql(server, "SELECT count(*) FROM %s.cutline_entry WHERE key = 'a'".formatted(schema)))
        .isEqualTo("0");
  }

  @Test
  void aCheckOfTheOwnerRetakesTheLockButIsNoCommit() throws Exception {
    String commits = "SELECT commits FROM %s.cutline_member".formatted(schema);
    String before = sql(server, commits);
    sql(server, END_CONNECTIONS);
    store.checkOwner();
    assertThat(sql(server, commits)).isEqualTo(before);
    assertThat(sql(server, "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"))
        .isEqualTo("1");
    changeMember("owner = 7");
    assertThatThrownBy(store::checkOwner).hasMessageContaining("has replaced this one");
  }

  @Test
  void aSecondProcessIsRefusedUntilTheFirstLosesItsConnection() throws Exception {
    assertThatThrownBy(this::reopen).hasMessageStartingWith("A is already in use by another");
    store.commit(put("first"));
    sql(server, END_CONNECTIONS);
    try (Store second = reopen()) {
      assertThatThrownBy(() -> store.commit(put("late")))
          .hasMessageContaining("has replaced this one");
      assertThat(Contents.of(second, "")).containsOnlyKeys("first");
    }
  }

  @Test
  void aCrashOfTheServerIsAPauseUnlessTheStoreIsClosed() throws Exception {
    store.commit(put("before"));
    Store closed = PostgresStore.open(source, OF_SESSION, "B", _ -> {});
    server.kill();
    Future<String> commit = commitInBackground(store, "during");
    try {
      Future<String> abandoned = commitInBackground(closed, "b");
      await()
          .atMost(TIMEOUT)
          .until(() -> store.waitReason() != null && closed.waitReason() != null);
      closed.close();
      assertThatThrownBy(abandoned::get).hasCauseInstanceOf(StoreException.class);
    } finally {
      server.start();
    }
    commit.get();
    assertThat(Contents.of(store, "")).containsOnlyKeys("before", "during");
    assertThat(store.waitReason()).isNull();
    assertThat(String.join("\n", reports))
        .matches("A is waiting for its database: .*\nA has its database again, and continues");
  }

  private void standsBy() {
    reports.add("stands by");
  }

  private PostgresStore lock(boolean standsBy) throws StoreException {
    return new PostgresStore(
        source, OF_SESSION, "A", standsBy ? this::standsBy : null, reports::add, () -> {});
  }

  @Test
  void aClaimChangesNothingIfTheOwnerHasCommittedSinceTheLoadBegan() throws Exception {
    sql(server, END_CONNECTIONS);
    try (Store loading = lock(false)) {
      assertThat(Contents.of(loading, "")).isEmpty();
      sql(server, END_CONNECTIONS);
      store.commit(put("first"));
      assertThatThrownBy(() -> loading.commit(put("late")))
          .hasMessageContaining("during this start");
    }
    store.commit(put("second"));
    assertThat(Contents.of(store, "")).containsOnlyKeys("first", "second");
  }

  @Test
  void aClaimIsCheckedEvenOnTheSessionThatHasTheLock() throws Exception {
    store.close();
    store = lock(false);
    changeMember("commits = commits + 1");
    assertThatThrownBy(store::checkOwner).hasMessageContaining("during this start");
  }

  private void awaitStandby() {
    await().atMost(TIMEOUT).until(() -> String.join("\n", reports).contains("stands by"));
  }

  @Test
  void aStandbyThatFindsNoOwnerDoesNotReportThatItStandsBy() throws Exception {
    new PostgresStore(source, OF_SESSION, "B", this::standsBy, reports::add, () -> {}).close();
    assertThat(reports).isEmpty();
  }

  @Test
  void anInterruptEndsTheWaitOfAStandby() throws Exception {
    FutureTask<Boolean> keepsInterrupt =
        new FutureTask<>(() -> {
          assertThatThrownBy(() -> lock(true)).hasMessageContaining("interrupted");
          return Thread.interrupted();
        });
    Thread standby = Thread.ofPlatform().start(keepsInterrupt);
    awaitStandby();
    standby.interrupt();
    assertThat(keepsInterrupt.get()).isTrue();
    store.commit(put("a"));
  }

  @Test
  void afterAnOutageAStandbyLeavesTheFreeLockToTheOwnerForAWhile() throws Exception {
    AtomicLong connectedAt = new AtomicLong();
    DataSource timed =
        proxy(
            DataSource.class,
            (_, _, _) -> {
              connectedAt.set(System.nanoTime());
              return source.getConnection();
            });
    FutureTask<Store> standby =
        new FutureTask<>(() ->
            new PostgresStore(timed, OF_SESSION, "A", this::standsBy, reports::add, () -> {}));
    Thread.ofPlatform().start(standby);
    awaitStandby();
    server.kill();
    store.close();
    server.start();
    store = standby.get();
    // An idle owner checks its session every three seconds.
    assertThat(Duration.ofNanos(System.nanoTime() - connectedAt.get()))
        .isGreaterThan(Duration.ofSeconds(4));
  }

  @ParameterizedTest
  @CsvSource({"true, password authentication failed", "false, no token"})
  void aFailedLoginIsAPauseOnceTheStoreIsOpen(boolean isPassword, String reason) throws Exception {
    AtomicBoolean fails = new AtomicBoolean();
    DataSource unreliable =
        proxy(
            DataSource.class,
            (_, _, _) -> {
              if (fails.get() && !isPassword) {
                throw new IllegalStateException("no token");
              }
              return fails.get() ? source.getConnection("app", "wrong") : source.getConnection();
            });
    store.close();
    store = PostgresStore.open(unreliable, OF_SESSION, "A", reports::add);
    fails.set(true);
    sql(server, END_CONNECTIONS);
    Future<String> commit = commitInBackground(store, "during");
    await().atMost(TIMEOUT).until(() -> String.join("\n", reports).contains(reason));
    fails.set(false);
    commit.get();
    assertThat(reports).hasSize(3);
  }

  /** The process must still be able to commit a poison record for whatever has filled its heap. */
  @Test
  void anErrorInTheDriverReachesTheCallerAndLeavesTheStoreUsable() throws Exception {
    AtomicBoolean fails = new AtomicBoolean();
    DataSource fragile =
        proxy(
            DataSource.class,
            (_, _, _) -> {
              Connection physical = source.getConnection();
              return proxy(
                  Connection.class,
                  (_, method, arguments) -> {
                    if (method.getName().equals("prepareStatement") && fails.getAndSet(false)) {
                      throw new OutOfMemoryError("planned");
                    }
                    return method.invoke(physical, arguments);
                  });
            });
    store.close();
    store = PostgresStore.open(fragile, OF_SESSION, "A", reports::add);
    fails.set(true);

    assertThatThrownBy(() -> store.commit(put("large"))).isInstanceOf(OutOfMemoryError.class);
    store.commit(put("record"));

    assertThat(Contents.of(store, "")).containsOnlyKeys("record");
  }

  @Test
  void closingEndsAPooledConnection() throws Exception {
    store.close();
    try (Connection physical = source.getConnection()) {
      physical.setAutoCommit(false);
      Connection lent =
          proxy(
              Connection.class,
              (_, method, arguments) ->
                  method.getName().equals("close") ? null : method.invoke(physical, arguments));
      try (Store pooled =
          PostgresStore.open(
              proxy(DataSource.class, (_, _, _) -> lent), OF_SESSION, "A", reports::add)) {
        pooled.commit(put("a"));
      }
      store = reopen();
      assertThat(Contents.of(store, "")).containsOnlyKeys("a");
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void badInputGetsOneSentence() throws Exception {
    assertRefused(
        wrong -> wrong.setPassword("secret"),
        "password authentication failed(?!.*PGPASSWORD).*pgpass.*");
    assertRefused(
        wrong -> wrong.setDatabaseName("none"), "database .none. does not exist; create.*");
    assertRefused(wrong -> wrong.setPortNumbers(new int[] {Ports.free()}), ".* refused; check .*");
    assertRefused(wrong -> wrong.setCurrentSchema("none"), "the schema none doesn't exist.*");
    assertRefused(
        wrong -> wrong.setUser("backup"), "permission denied for table .*; use a role .*");
    sql(server, "REVOKE DELETE ON %s.cutline_entry FROM app".formatted(schema));
    assertRefused(_ -> {}, "permission denied for table cutline_entry; .*");
    sql(server, "UPDATE %s.cutline_version SET version = 2".formatted(schema));
    assertRefused(_ -> {}, "the tables have version 2, .*");
  }

  private void assertRefused(Consumer<PGSimpleDataSource> mistake, String message) {
    PGSimpleDataSource wrong = source(server);
    wrong.setCurrentSchema(schema);
    mistake.accept(wrong);
    assertThatThrownBy(() -> PostgresStore.open(wrong, OF_SESSION, "B", reports::add))
        .isInstanceOf(StoreException.class)
        .hasMessageMatching(message);
  }
}

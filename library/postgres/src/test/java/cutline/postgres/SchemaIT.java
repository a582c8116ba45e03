package cutline.postgres;

import static cutline.postgres.Databases.TIMEOUT;
import static cutline.postgres.Databases.commitInBackground;
import static cutline.postgres.Databases.follow;
import static cutline.postgres.Databases.put;
import static cutline.postgres.Databases.refusal;
import static cutline.postgres.Databases.source;
import static cutline.postgres.Databases.sql;
import static cutline.postgres.Schema.OF_SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Store;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Stores on sessions that a pool or a pooler has changed, or shares. */
@SuppressWarnings("NullAway.Init") // JUnit starts the server.
@Tag("long")
class SchemaIT {

  private static final Schema LIVE = Schema.named("live");
  private static final String USED =
      "SELECT coalesce(string_agg(schemaname, ' ' ORDER BY schemaname), '') FROM pg_tables WHERE tablename = 'cutline_member'";

  /** Lends sessions after running a statement on them, and remembers the last one. */
  private static final class Pool extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;
    transient volatile Connection lent;
    volatile String first = "SELECT 1";

    @Override
    public Connection getConnection() throws SQLException {
      lent = super.getConnection();
      lent.createStatement().execute(first);
      return lent;
    }
  }

  /** Lends one connection at a time. Before each but the first, it runs {@link #meanwhile}. */
  private static final class PoolOfOne extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;
    transient Callable<?> meanwhile = () -> true;
    private transient Connection lent;

    PoolOfOne(PGSimpleDataSource source) {
      setUrl(source.getUrl());
    }

    @Override
    public Connection getConnection() throws SQLException {
      if (lent != null) {
        await().atMost(TIMEOUT).until(lent::isClosed);
        assertThatCode(meanwhile::call).doesNotThrowAnyException();
      }
      lent = super.getConnection();
      return lent;
    }
  }

  private static PostgresCluster server;

  private final Pool pool = new Pool();

  @BeforeAll
  static void startServer() throws Exception {
    server = new PostgresCluster();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.close();
  }

  @BeforeEach
  void create() throws Exception {
    server.create("bank");
    sql(server, "CREATE SCHEMA live AUTHORIZATION app; CREATE SCHEMA staging AUTHORIZATION app");
    pool.setUrl(server.jdbcUrl("bank", "app"));
  }

  @AfterEach
  void drop() throws Exception {
    server.shell("[ -z \"$pooler\" ] || kill -9 $pooler; pooler=");
    server.execute("DROP DATABASE bank WITH (FORCE)");
  }

  private Store open(Schema schema, String member) throws Exception {
    return PostgresStore.open(pool, schema, member, _ -> {});
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterSessionMayHaveAnotherSchema(boolean isNamed) throws Exception {
    pool.first = "SET search_path = " + (isNamed ? "none" : "live");
    try (Store store = open(isNamed ? LIVE : OF_SESSION, "A")) {
      store.commit(put("before"));
      pool.first = "SET search_path = staging";
      pool.lent.close();
      store.commit(put("after"));
      assertThat(Contents.of(store, "")).containsOnlyKeys("before", "after");
    }
    assertThat(sql(server, USED)).isEqualTo("live");
  }

  @Test
  void namesAreOnlyText() throws Exception {
    String name = "A 'b' \"c\" \\ $$ ? %s; {schema}, --";
    sql(server, "CREATE SCHEMA %s AUTHORIZATION app".formatted(Sql.identifier(name)));
    try (Store store = open(Schema.named(name), name)) {
      store.commit(put("a"));
      follow(server, store.howToTrust());
    }
    try (Store store = open(Schema.named(name), name)) {
      assertThat(store.isAtRecordedLocation()).isTrue();
      assertThat(Contents.of(store, "")).containsOnlyKeys("a");
    }
    assertThat(sql(server, USED)).isEqualTo(name);
  }

  @Test
  void aUrlNamesASearchPath() throws Exception {
    pool.setCurrentSchema("none, LIVE, staging");
    open(OF_SESSION, "A").close();
    open(Schema.firstOf("none, LIVE, staging"), "B").close();
    assertThat(sql(server, USED)).isEqualTo("live");
    assertThat(refusal(pool, Schema.named("LIVE"), "A")).startsWith("the schema \"LIVE\" doesn't");
  }

  @Test
  void aSessionWithoutTheUrlsSchemaIsRefused() throws Exception {
    pool.setCurrentSchema("live");
    pool.first = "SET search_path = staging";
    assertThat(refusal(pool, OF_SESSION, "A")).startsWith("the URL names the schema live, but");
    assertThat(sql(server, USED)).isEmpty();
  }

  @Test
  void aNewStoreBesideANamesakeMustNameItsSchema() throws Exception {
    open(LIVE, "A").close();
    assertThat(refusal(pool, OF_SESSION, "A"))
        .startsWith("A would start empty in the schema public, but has a state in the schema live");
    assertThat(sql(server, USED)).isEqualTo("live");

    open(OF_SESSION, "B").close();
    open(Schema.named("public"), "A").close();
    open(OF_SESSION, "A").close();
    pool.first = "SET search_path = staging";
    open(OF_SESSION, "A").close();
  }

  @Test
  void theSchemasOfOtherRolesAreIgnored() throws Exception {
    open(LIVE, "A").close();
    sql(server, "ALTER SCHEMA live OWNER TO postgres");
    open(OF_SESSION, "A").close();
  }

  /** This is what a transaction pooler does if it hasn't been recognized. */
  @ParameterizedTest
  @ValueSource(strings = {"RESET ALL", "SET synchronous_commit = local"})
  void nothingIsCommittedInASessionThatHasLostItsSettings(String change) throws Exception {
    try (Store store = open(LIVE, "A")) {
      Connection changed = pool.lent;
      changed.createStatement().execute(change);
      pool.first = "SET cutline.process = 7";
      Future<String> commit = commitInBackground(store, "a");
      await().atMost(TIMEOUT).until(() -> store.waitReason() != null);
      assertThat(store.waitReason()).contains("not through a transaction pooler");
      assertThat(sql(server, "SELECT commits FROM live.cutline_member")).isEqualTo("1");
      pool.first = "SELECT 1";
      commit.get();
    }
  }

  private PGSimpleDataSource startPooler(String settings) throws Exception {
    Prerequisite.require(Files.exists(Path.of("/usr/sbin/pgbouncer")), "pgbouncer");
    int port = Ports.free();
    server.shell(
        ("printf '%%s\\n' '[databases]' '* = host=127.0.0.1 port=%d user=app password=%s' '[pgbouncer]'"
                + " listen_addr=127.0.0.1 listen_port=%d unix_socket_dir= auth_type=any"
                + " ignore_startup_parameters=extra_float_digits,search_path %s >pooler.ini;"
                + " /usr/sbin/pgbouncer pooler.ini & pooler=$!")
            .formatted(server.port(), PostgresCluster.PASSWORD, port, settings));
    await().atMost(TIMEOUT).until(() -> Ports.isListening(port));
    PGSimpleDataSource pooled = source(server);
    pooled.setPortNumbers(new int[] {port});
    return pooled;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void aSessionPoolerWorks(int sessions) throws Exception {
    PGSimpleDataSource pooled = startPooler("pool_mode=session default_pool_size=" + sessions);
    for (String key : new String[] {"a", "b"}) {
      try (Store store = PostgresStore.open(new PoolOfOne(pooled), LIVE, "A", _ -> {})) {
        store.commit(put(key));
        assertThat(Contents.of(store, "")).containsKeys("a", key);
      }
    }
    pooled.setCurrentSchema("live");
    assertThat(refusal(pooled, OF_SESSION, "A")).startsWith("the URL names the schema live, but");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default_pool_size=1",
        "server_round_robin=0",
        "server_round_robin=1",
        "server_reset_query_always=1"
      })
  void aTransactionPoolerIsRefusedBeforeAnythingIsChanged(String setting) throws Exception {
    PGSimpleDataSource pooled = startPooler("pool_mode=transaction " + setting);
    if (setting.startsWith("server_round_robin")) {
      try (Connection one = pooled.getConnection();
          Connection two = pooled.getConnection()) {
        one.createStatement().execute("BEGIN");
        two.createStatement().execute("SELECT 1"); // The pooler now has two sessions.
        one.createStatement().execute("COMMIT");
      }
    }
    assertThat(refusal(pooled, LIVE, "A")).endsWith("not through a transaction pooler");
    assertThat(refusal(new PoolOfOne(pooled), LIVE, "A")).endsWith("a transaction pooler");
    assertThat(sql(server, "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"))
        .isEqualTo("0");
    assertThat(sql(server, USED)).isEmpty();
    try (Connection neighbor = pooled.getConnection();
        ResultSet result = neighbor.createStatement().executeQuery("SHOW enable_seqscan")) {
      assertThat(result.next() && result.getBoolean(1)).isTrue();
    }
  }

  @Test
  void aTransactionPoolerIsRefusedIfItLendsTheProbedSessionToAnotherClient() throws Exception {
    PGSimpleDataSource pooled = startPooler("pool_mode=transaction");
    try (Connection neighbor = pooled.getConnection()) {
      PoolOfOne single = new PoolOfOne(pooled);
      single.meanwhile = () -> neighbor.createStatement().execute("BEGIN");
      assertThat(refusal(single, LIVE, "A")).endsWith("not through a transaction pooler");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"preferQueryMode=simple", "prepareThreshold=-1"})
  void anUnsupportedSettingOfTheDriverIsRefusedByName(String setting) throws Exception {
    pool.setUrl(server.jdbcUrl("bank", "app") + "&" + setting);
    assertThat(refusal(pool, LIVE, "A")).contains(setting);
    assertThat(sql(server, USED)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "preferQueryMode=extendedForPrepared",
        "prepareThreshold=0",
        "prepareThreshold=1",
        "binaryTransfer=false",
        "stringtype=unspecified",
        "autosave=always"
      })
  void otherSettingsOfTheDriverWork(String setting) throws Exception {
    pool.setUrl(server.jdbcUrl("bank", "app") + "&" + setting);
    try (Store store = open(LIVE, "A")) {
      store.commit(put("a"));
      store.recordLocation();
      assertThat(Contents.of(store, "")).containsOnlyKeys("a");
    }
  }
}

package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

@EnabledIf("cutline.servers.PostgresCluster#isInstalled")
class DumpRestoreTest {

  private static PostgresCluster server;
  private static PostgresCluster another;
  @TempDir private Path directory;

  @BeforeAll
  static void start() throws Exception {
    server = new PostgresCluster();
    another = new PostgresCluster();
  }

  @AfterAll
  static void end() throws Exception {
    server.close();
    another.close();
  }

  private static Services.Database place(PostgresCluster server, String database) {
    return new Services.Database(server.url(database), PostgresCluster.USER);
  }

  private static List<String> sql(Services.Database place, String name) throws Exception {
    return new PostgresTool(place)
        .run("pg_dump", "--create", name)
        .lines()
        .filter(line -> !line.startsWith("\\")) // The \restrict lines contain a random key.
        .map(line -> line.replaceAll("\\b" + name + "\\b", "origin"))
        .toList();
  }

  @Test
  void aRestoredDatabaseIsTheSameAsBefore() throws Exception {
    server.execute("CREATE DATABASE origin");
    Services.Database origin = place(server, "origin");
    Path schema = Path.of(Objects.requireNonNull(getClass().getResource("schema.sql")).toURI());
    new PostgresTool(origin).run("psql", "--set=ON_ERROR_STOP=1", "--file=" + schema);
    server.execute("ALTER ROLE backup SET lo_compat_privileges = on");
    server.execute("GRANT CONNECT ON DATABASE origin TO backup");
    Services.Database asBackup = new Services.Database(origin.url(), "backup");
    Path dump = directory.resolve("origin.dump");
    new PostgresTool(asBackup).run("pg_dump", "--format=custom", "--file=" + dump);
    List<String> refused = new ArrayList<>();
    Map<String, List<String>> roles;
    try (Connection connection = asBackup.connect()) {
      roles = DumpedRoles.read(connection);
    }
    assertThat(roles)
        .containsKeys("maker", "app writers", "orders", "auditor")
        .doesNotContainKeys("postgres", "pg_read_all_data");
    assertThat(roles.get("orders"))
        .contains("ALTER ROLE orders SET \"app.key\" TO E'\\\"it''s\\\"\\n\\t\\\\secret'");
    try (Connection connection = place(another, "postgres").connect()) {
      assertThat(DumpedRoles.create(connection, roles, refused::add))
          .containsExactlyInAnyOrder("maker", "app writers", "orders", "auditor");
    }
    assertThat(refused).isEmpty();
    List<String> before = sql(origin, "origin");
    for (PostgresCluster target : List.of(server, another)) {
      for (boolean isMissing : new boolean[] {true, false}) {
        String name = isMissing ? "missing" : "existing";
        if (!isMissing) {
          target.execute("CREATE DATABASE existing");
          try (Connection connection = place(target, name).connect();
              Statement statement = connection.createStatement()) {
            statement.execute("CREATE EXTENSION pg_stat_statements");
          }
        }
        PostgresTool tool = new PostgresTool(place(target, "postgres"));
        DumpRestore restore = new DumpRestore(tool, name, dump);
        restore.database(isMissing);
        restore.content();
        assertThat(sql(place(target, name), name)).containsExactlyInAnyOrderElementsOf(before);
      }
    }
    try (Connection connection = place(another, "postgres").connect()) {
      assertThat(DumpedRoles.read(place(another, "missing").connect())).isEqualTo(roles);
      try (Statement statement = connection.createStatement()) {
        statement.execute("ALTER ROLE orders NOLOGIN");
      }
      assertThat(DumpedRoles.create(connection, roles, refused::add)).isEmpty();
      assertThat(DumpedRoles.read(place(another, "missing").connect())).isEqualTo(roles);
      assertThat(refused).isEmpty();
    }
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aProgramWithMuchErrorOutputEndsWithItsError() {
    String warning = "--command=DO $$ BEGIN RAISE WARNING '%', repeat('x', 200000); END $$";
    assertThatThrownBy(() ->
            new PostgresTool(place(server, "postgres"))
                .run("psql", warning, "--command=TABLE missing"))
        .hasMessageStartingWith("ERROR");
  }

  /** Makes all connections to a database seem to have the same session. */
  static void imitatePooler(Services.Database database) throws Exception {
    try (Connection connection = database.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE FUNCTION pg_backend_pid() RETURNS integer RETURN 7");
      statement.execute(
          "ALTER DATABASE %s SET search_path = public, pg_catalog"
              .formatted(connection.getCatalog()));
    }
  }

  @Test
  void aPoolerThatSharesSessionsIsRefused() throws Exception {
    server.execute("CREATE DATABASE pooled");
    Services.Database place = place(server, "pooled");
    new PostgresTool(place).run("psql", "--command=CREATE TABLE price ()");
    DatabaseDump.prepare("orders", place).close();
    imitatePooler(place);
    assertThatThrownBy(() -> DatabaseDump.prepare("orders", place))
        .hasMessageContaining("connect to PostgreSQL directly");
  }

  @Test
  void aDumpThatWouldLackRowsIsRefused() throws Exception {
    server.execute("CREATE DATABASE reloads");
    Services.Database place = place(server, "reloads");
    try (Connection service = place.connect();
        Connection job = place.connect();
        Statement cut = service.createStatement();
        Statement reload = job.createStatement()) {
      cut.execute("CREATE UNLOGGED TABLE price AS SELECT 1 AS price");
      service.setAutoCommit(false);
      cut.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
      String snapshot;
      try (ResultSet row = cut.executeQuery("SELECT pg_export_snapshot()")) {
        row.next();
        snapshot = row.getString(1);
      }
      try (TableLocks locks = TableLocks.take(place)) {
        locks.use(snapshot);
      }
      try (TableLocks locks = TableLocks.take(place)) {
        assertThat(locks.connection().isValid(0)).isTrue();
        reload.execute("SET lock_timeout = '100ms'");
        assertThatThrownBy(() -> reload.execute("TRUNCATE price")).hasMessageContaining("timeout");
      }
      reload.execute("TRUNCATE price; INSERT INTO price VALUES (2)");
      try (TableLocks locks = TableLocks.take(place)) {
        assertThatThrownBy(() -> locks.use(snapshot))
            .isInstanceOf(BackupException.class)
            .hasMessageContaining("price was truncated or rewritten");
      }
    }
  }
}

package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.servers.PostgresCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit starts the server.
class StaleSchemaIT extends StaleStoreContract {

  private static final AtomicInteger TESTS = new AtomicInteger();
  private static PostgresCluster server;

  private final String prefix = "test" + TESTS.incrementAndGet() + "_";
  private final PGSimpleDataSource source = new PGSimpleDataSource();

  StaleSchemaIT() {
    source.setUrl(server.jdbcUrl("bank", PostgresCluster.OWNER));
  }

  @BeforeAll
  static void startServer() throws Exception {
    server = new PostgresCluster();
    server.create("bank");
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.close();
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private String schema(String store) throws SQLException {
    String quoted = '"' + prefix + store + '"';
    execute("CREATE SCHEMA IF NOT EXISTS " + quoted);
    return quoted;
  }

  @Override
  void useStore(NodeBuilder<?, ?, ?> builder, String store) throws SQLException {
    schema(store);
    builder.store(source, prefix + store).standby();
  }

  @Override
  void copy(String store, String to) throws SQLException {
    for (String table : List.of(".cutline_version", ".cutline_member", ".cutline_entry")) {
      execute(
          "CREATE TABLE %2$s (LIKE %1$s INCLUDING ALL); INSERT INTO %2$s TABLE %1$s"
              .formatted(schema(store) + table, schema(to) + table));
    }
  }

  @Override
  void follow(String refusal) throws SQLException {
    Matcher sql = Pattern.compile("run (UPDATE .+?), and restart").matcher(refusal);
    assertThat(sql.find()).as(refusal).isTrue();
    execute(sql.group(1));
  }
}

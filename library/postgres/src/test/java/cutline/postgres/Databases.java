package cutline.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.servers.PostgresCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** What the store's tests do with their servers. */
final class Databases {

  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Databases() {}

  /** Connects as an ordinary role to the first of the servers that is running. */
  static PGSimpleDataSource source(PostgresCluster... servers) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    String hosts =
        Stream.of(servers)
            .map(server -> "127.0.0.1:" + server.port())
            .collect(Collectors.joining(","));
    source.setUrl("jdbc:postgresql://%s/bank?user=app&hostRecheckSeconds=0".formatted(hosts));
    return source;
  }

  /** Runs SQL as the superuser, and returns the first value; empty if there is none. */
  static String sql(PostgresCluster server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.jdbcUrl("bank", "postgres"));
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : "";
    }
  }

  /** Does what a message tells the operator to do, as the ordinary role. */
  static void follow(PostgresCluster server, String message) throws SQLException {
    try (Connection connection = source(server).getConnection();
        Statement statement = connection.createStatement()) {
      assertThat(statement.executeUpdate(message.substring(message.indexOf("UPDATE ")))).isOne();
    }
  }

  /** Returns the reason why the store doesn't open. */
  static String refusal(DataSource source, Schema schema, String member) {
    return String.valueOf(
        assertThrows(
                Store.StoreException.class,
                () -> PostgresStore.open(source, schema, member, _ -> {}).close())
            .getMessage());
  }

  static Batch put(String key) {
    Batch batch = new Batch();
    batch.put(key, key.getBytes(UTF_8));
    return batch;
  }

  static Future<String> commitInBackground(Store store, String key) {
    FutureTask<String> commit =
        new FutureTask<>(() -> {
          store.commit(put(key));
          return key;
        });
    Thread.ofPlatform().daemon().start(commit);
    return commit;
  }
}

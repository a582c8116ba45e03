package cutline.bench;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A bank in one PostgreSQL table. Each request is one prepared statement, and one round trip. */
final class PostgresBank implements PostgresComparison.Server, AutoCloseable {

  /** Commits are durable, and there are no checkpoints during the measurement. */
  private static final String SETTINGS =
      """
      fsync = on
      synchronous_commit = on
      shared_buffers = 256MB
      max_wal_size = 4GB
      checkpoint_timeout = 1h
      plan_cache_mode = force_generic_plan
      jit = off
      """;

  /** Half of each page stays empty, so that updates needn't touch the index. */
  private static final String TABLE =
      """
      CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0))
        WITH (fillfactor = 50);
      INSERT INTO account SELECT id - 1, 10000000 FROM generate_series(1, %d) AS id;
      """
          .formatted(2 * PostgresComparison.ACCOUNTS);

  private static final String TRANSFER =
      "UPDATE account SET balance = balance + CASE WHEN id < %d THEN ? ELSE ? END WHERE id = ANY (?)"
          .formatted(PostgresComparison.ACCOUNTS);

  private final PostgresCluster cluster;
  private final List<PreparedStatement> statements = new ArrayList<>();

  PostgresBank(Path programs, Path parent) throws Exception {
    if (Files.getAttribute(parent, "unix:uid").equals(0)) {
      // PostgreSQL refuses to run as root, and the user who runs it instead needs access.
      Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwx--x--x"));
    }
    cluster = new PostgresCluster(programs, parent, SETTINGS);
    cluster.execute(TABLE);
    for (int i = 0; i < PostgresComparison.MAX_CLIENTS; i++) {
      Connection connection =
          DriverManager.getConnection(
              "jdbc:postgresql://127.0.0.1:%d/postgres".formatted(cluster.port()),
              PostgresCluster.SUPERUSER,
              PostgresCluster.PASSWORD);
      statements.add(connection.prepareStatement(TRANSFER));
    }
  }

  void vacuum() throws Exception {
    cluster.execute("VACUUM ANALYZE account");
  }

  @Override
  public void transfer(int client, int[] from, int[] to) throws SQLException {
    int[] all = Arrays.copyOf(from, 2 * from.length);
    System.arraycopy(to, 0, all, from.length, to.length);
    PreparedStatement statement = statements.get(client);
    long intoFirstBranch = to[0] < from[0] ? client + 1 : -(client + 1);
    statement.setLong(1, intoFirstBranch);
    statement.setLong(2, -intoFirstBranch);
    statement.setObject(3, all);
    if (statement.executeUpdate() != all.length) {
      throw new IllegalStateException("a transfer didn't change all its accounts");
    }
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}

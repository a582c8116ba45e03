package cutline.bench;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Measures a {@link LibraryBank} whose state is in a local PostgreSQL with the default settings.
 */
final class StoreComparison implements AutoCloseable {

  private static final int ACCOUNTS = 100_000;
  private static final int WARM_UP_ROUNDS = 4;
  private static final int ROUNDS_AFTER_AGING = 9;

  private final Setting setting;
  private final PostgresCluster server;

  private StoreComparison(Setting setting) throws IOException {
    this.setting = setting;
    // If this is root, PostgreSQL runs as another user, who needs access.
    Files.setPosixFilePermissions(
        setting.directory(), PosixFilePermissions.fromString("rwx--x--x"));
    server = new PostgresCluster(PostgresCluster.programs(""), setting.directory(), "");
  }

  static void measure(Setting setting) throws Exception {
    try (StoreComparison comparison = new StoreComparison(setting);
        Child postgres = comparison.inNewDatabase("bank");
        Child rocksdb =
            new Child(
                LibraryBank.class,
                ACCOUNTS,
                Files.createTempDirectory(setting.directory(), "rocksdb"),
                "json")) {
      var _ = postgres.ask("open");
      var _ = rocksdb.ask("open");
      comparison.compare("stores", postgres, rocksdb, setting.each().toSeconds());
    }
  }

  /**
   * Prints the size after each minute of load, and then compares the bank with one in a new
   * database.
   */
  static void measureAging(Setting setting) throws Exception {
    try (StoreComparison comparison = new StoreComparison(setting);
        Child old = comparison.inNewDatabase("old");
        Child fresh = comparison.inNewDatabase("fresh")) {
      var _ = old.ask("open");
      for (int minute = 1; minute <= Math.ceilDiv(setting.each().toSeconds(), 60); minute++) {
        setting
            .figures()
            .print("aging.%d.rate".formatted(minute), (double) old.ask("steady"), "1/s", 1);
        setting
            .figures()
            .print("aging.%d.size".formatted(minute), comparison.megabytes("old"), "MB", 1);
      }
      var _ = fresh.ask("open");
      comparison.compare("aging", old, fresh, ROUNDS_AFTER_AGING);
    }
  }

  private Child inNewDatabase(String name) throws Exception {
    server.create(name);
    String url =
        server.jdbcUrl(name, PostgresCluster.OWNER) + "&password=" + PostgresCluster.PASSWORD;
    return new Child(LibraryBank.class, ACCOUNTS, setting.directory(), "json", url);
  }

  private double megabytes(String database) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(server.jdbcUrl(database, PostgresCluster.OWNER));
        ResultSet size =
            connection
                .createStatement()
                .executeQuery(
                    "SELECT sum(pg_total_relation_size(relid)) / 1e6 FROM pg_stat_user_tables")) {
      size.next();
      return size.getDouble(1);
    }
  }

  private void compare(String name, Child bank, Child baseline, long count) throws Exception {
    for (String what : List.of("messages", "updates", "single")) {
      List<Callable<Double>> sides =
          List.of(() -> (double) bank.ask(what), () -> (double) baseline.ask(what));
      var _ = Rounds.alternate(WARM_UP_ROUNDS, sides);
      List<Rounds> rounds = Rounds.alternate(count, sides);
      String figure = name + "." + what;
      setting.figures().print(figure, rounds.get(0), "1/s");
      setting.figures().print(figure + ".baseline", rounds.get(1), "1/s");
      setting.figures().print(figure + ".ratio", rounds.get(0).dividedBy(rounds.get(1)), "ratio");
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}

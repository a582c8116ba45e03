package cutline.bench;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Measures a {@link LibraryBank} whose state is in a local PostgreSQL with the default settings.
 */
final class StoreComparison implements AutoCloseable {

  private static final int ACCOUNTS = 100_000;
  private static final int WARM_UP_ROUNDS = 4;

  private final Setting setting;
  private final PostgresCluster server;

  private StoreComparison(Setting setting) throws IOException {
    this.setting = setting;
    server = startServer(setting);
  }

  static PostgresCluster startServer(Setting setting) throws IOException {
    // If this is root, PostgreSQL runs as another user, who needs access.
    Files.setPosixFilePermissions(
        setting.directory(), PosixFilePermissions.fromString("rwx--x--x"));
    return new PostgresCluster(PostgresCluster.programs(""), setting.directory(), "");
  }

  /** Creates a database, and returns its JDBC URL. */
  static String newDatabase(PostgresCluster server, String name) throws Exception {
    server.create(name);
    return server.jdbcUrl(name, PostgresCluster.OWNER) + "&password=" + PostgresCluster.PASSWORD;
  }

  static void measure(Setting setting) throws Exception {
    try (StoreComparison comparison = new StoreComparison(setting);
        Child postgres = comparison.inDatabase();
        Child rocksdb =
            new Child(
                LibraryBank.class,
                ACCOUNTS,
                Files.createTempDirectory(setting.directory(), "rocksdb"),
                "json")) {
      var _ = postgres.ask("open");
      var _ = rocksdb.ask("open");
      comparison.compare(postgres, rocksdb);
    }
  }

  private Child inDatabase() throws Exception {
    String url = newDatabase(server, "bank");
    return new Child(LibraryBank.class, ACCOUNTS, setting.directory(), "json", url);
  }

  private void compare(Child bank, Child baseline) throws Exception {
    for (String what : List.of("messages", "updates", "single")) {
      List<Callable<Double>> sides =
          List.of(() -> (double) bank.ask(what), () -> (double) baseline.ask(what));
      var _ = Rounds.alternate(WARM_UP_ROUNDS, sides);
      List<Rounds> rounds = Rounds.alternate(setting.each().toSeconds(), sides);
      String figure = "stores." + what;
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

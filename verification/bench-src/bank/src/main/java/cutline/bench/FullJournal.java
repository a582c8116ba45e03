package cutline.bench;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Measures a {@link LibraryShop} that keeps ten million keys with a heap of 256 MB, in a directory
 * and in PostgreSQL. It also checks that such a node can restore a snapshot, and still knows its
 * first key.
 */
final class FullJournal {

  private static final long KEYS = Long.getLong("cutline.keys", 10_000_000);
  private static final int CLIENTS = 2_048;
  private static final int KEYS_OF_ONE_CLIENT = 5_000;
  private static final int STARTS = 5;

  /** Lets a standby node finish its own start, so that only its takeover is timed. */
  private static final Duration STANDBY_TIME = Duration.ofSeconds(6);

  private FullJournal() {}

  static void measure(Setting setting) throws Exception {
    if (setting.figure().equals("all")) {
      return; // It takes too long.
    }
    setting.figures().print("journal.keys", (double) KEYS, "count", 1);
    if (setting.wants("journal.rocksdb")) {
      Path full = setting.directory().resolve("full");
      Path empty = setting.directory().resolve("empty");
      measure(setting, "journal.rocksdb", full.toString(), empty.toString(), () -> bytes(full));
    }
    if (setting.wants("journal.postgres")) {
      try (PostgresCluster server = StoreComparison.startServer(setting)) {
        String full = StoreComparison.newDatabase(server, "filled");
        String empty = StoreComparison.newDatabase(server, "unused");
        measure(setting, "journal.postgres", full, empty, () -> bytes(full));
        measureOneClient(setting, StoreComparison.newDatabase(server, "alone"));
        compare(setting, "journal.postgres.takeover", () -> takeOver(full), () -> takeOver(empty));
        RequestComparison.besideDbos(setting, "journal.postgres", server, start(full));
      }
    }
  }

  private static void measure(
      Setting setting, String name, String full, String empty, Callable<Long> bytes)
      throws Exception {
    try (Child shop = start(full)) {
      setting
          .figures()
          .print(
              name + ".fill",
              (double) shop.ask("fill %d %d".formatted(KEYS, CLIENTS)),
              "1/s",
              KEYS);
    }
    setting.figures().print(name + ".bytes-per-key", (double) bytes.call() / KEYS, "count", KEYS);
    start(empty).close();
    compare(setting, name + ".start", () -> timeStart(full), () -> timeStart(empty));
    try (Child shop = start(full)) {
      var _ = shop.ask("restore");
    }
  }

  /** With so few keys, the dead rows would count for too much, so this removes them first. */
  private static void measureOneClient(Setting setting, String url) throws Exception {
    try (Child shop = start(url);
        var connection = DriverManager.getConnection(url);
        var statement = connection.createStatement()) {
      var _ = shop.ask("fill %d 1".formatted(KEYS_OF_ONE_CLIENT));
      statement.execute("VACUUM FULL cutline_entry");
    }
    double each = (double) bytes(url) / KEYS_OF_ONE_CLIENT;
    setting.figures().print("journal.postgres.bytes-alone", each, "count", KEYS_OF_ONE_CLIENT);
  }

  private static void compare(
      Setting setting, String name, Callable<Double> full, Callable<Double> empty)
      throws Exception {
    List<Rounds> sides = Rounds.alternate(STARTS, List.of(full, empty));
    setting.figures().print(name + ".full", sides.getFirst(), "us");
    setting.figures().print(name + ".ratio", sides.getFirst().dividedBy(sides.getLast()), "ratio");
  }

  private static Child launch(String store) throws IOException {
    return new Child(List.of("-Xmx256m"), LibraryShop.class, store);
  }

  /** Returns once the node has confirmed a call. */
  private static Child start(String store) throws IOException, InterruptedException {
    Child shop = launch(store);
    var _ = shop.ask("delay");
    return shop;
  }

  private static double timeStart(String store) throws Exception {
    long start = System.nanoTime();
    try (Child _ = start(store)) {
      return (System.nanoTime() - start) / 1e3;
    }
  }

  private static double takeOver(String store) throws Exception {
    try (Child owner = start(store);
        Child standby = launch(store)) {
      Thread.sleep(STANDBY_TIME);
      long start = System.nanoTime();
      owner.kill();
      var _ = standby.ask("delay");
      return (System.nanoTime() - start) / 1e3;
    }
  }

  private static long bytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private static long bytes(String url) throws Exception {
    try (var connection = DriverManager.getConnection(url);
        var query = connection.prepareStatement("SELECT pg_total_relation_size('cutline_entry')");
        var result = query.executeQuery()) {
      result.next();
      return result.getLong(1);
    }
  }
}

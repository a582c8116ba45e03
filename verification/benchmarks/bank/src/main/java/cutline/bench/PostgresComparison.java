package cutline.bench;

import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Compares Cutline with PostgreSQL by sending both the same requests over TCP. Each caller waits
 * until all debits and credits of its request are on disk.
 */
final class PostgresComparison {

  static final int MAX_CLIENTS = 32;

  /**
   * Each client has its own accounts in each branch, so that PostgreSQL never waits for a row lock.
   */
  private static final int ACCOUNTS_PER_CLIENT = 1_024;

  /** The number of accounts in each of the two branches. */
  static final int ACCOUNTS = MAX_CLIENTS * ACCOUNTS_PER_CLIENT;

  private static final Duration ROUND = Duration.ofMillis(500);

  /** A bank whose accounts are numbered from 0, first those of one branch and then the other's. */
  interface Server {
    /**
     * Moves {@code client + 1} dollars from each account in {@code from} to its match in {@code
     * to}.
     */
    void transfer(int client, int[] from, int[] to) throws Exception;
  }

  private record Load(String name, int clients, int batch) {}

  private static final List<Load> LOADS =
      List.of(
          new Load("batched", MAX_CLIENTS, 100),
          new Load("transfers", MAX_CLIENTS, 1),
          new Load("single", 1, 1));

  private PostgresComparison() {}

  static void measure(Setting setting) throws Exception {
    Optional<Path> programs = PostgresCluster.installed();
    if (programs.isEmpty()) {
      System.err.println(
          "peers.postgresql is skipped: PostgreSQL is not installed; on Debian, run"
              + " `sudo apt install postgresql`");
      return;
    }
    try (PostgresBank postgres = new PostgresBank(programs.get(), setting.directory());
        Teller cutline = new Teller(setting)) {
      for (Load load : LOADS) {
        String name = "peers.postgresql." + load.name;
        if (setting.wants(name)) {
          postgres.vacuum();
          List<Callable<Double>> sides =
              List.of(() -> rate(cutline, load), () -> rate(postgres, load));
          long rounds = setting.each().dividedBy(ROUND);
          var _ = Rounds.alternate(rounds, sides);
          List<Rounds> rates = Rounds.alternate(rounds, sides);
          setting.figures().print("peers.cutline." + load.name, rates.get(0), "1/s");
          setting.figures().print(name, rates.get(1), "1/s");
          setting.figures().print(name + ".ratio", rates.get(0).dividedBy(rates.get(1)), "ratio");
        }
      }
    }
  }

  private static double rate(Server server, Load load) throws Exception {
    long start = System.nanoTime();
    Customers clients =
        new Customers(
            load.clients,
            client -> {
              int branch = ThreadLocalRandom.current().nextInt(2);
              server.transfer(
                  client,
                  accounts(branch, client, load.batch),
                  accounts(1 - branch, client, load.batch));
            });
    try (clients) {
      Thread.sleep(ROUND);
    }
    return clients.done() * load.batch * 1e9 / (System.nanoTime() - start);
  }

  /** Returns distinct accounts. An odd stride visits every number below a power of two once. */
  private static int[] accounts(int branch, int client, int count) {
    int first = ThreadLocalRandom.current().nextInt(ACCOUNTS_PER_CLIENT);
    int stride = ThreadLocalRandom.current().nextInt(ACCOUNTS_PER_CLIENT) | 1;
    int[] accounts = new int[count];
    Arrays.setAll(
        accounts,
        i ->
            branch * ACCOUNTS
                + client * ACCOUNTS_PER_CLIENT
                + (first + i * stride) % ACCOUNTS_PER_CLIENT);
    return accounts;
  }
}

package cutline.cli.bench;

import cutline.cli.command.LibraryLog;
import cutline.cli.demo.ServersJar;
import cutline.servers.Servers;
import cutline.services.ServiceSnapshots;
import cutline.services.ServiceSnapshots.Taken;
import cutline.services.bank.ServiceBank;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

final class ServiceFigures {

  private static final Set<String> NAMES = Set.of("A", "B", "C");

  private static final int INSTANCES = 2;

  private static final Duration MAX_RUN = Duration.ofSeconds(10);
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int IDLE_TRANSFERS = 200;
  private static final int BACKLOG = 20_000;

  private final String prefix;
  private final Setting setting;
  private final Servers servers;
  private final ServiceBank bank;
  private final ServiceSnapshots snapshots;
  private final Duration run;

  private Histogram cuts = new Histogram(3);
  private volatile boolean isCutting;
  private volatile long cutUntil = System.nanoTime();

  private ServiceFigures(
      String prefix,
      Setting setting,
      Servers servers,
      ServiceBank bank,
      ServiceSnapshots snapshots) {
    this.prefix = prefix;
    this.setting = setting;
    this.servers = servers;
    this.bank = bank;
    this.snapshots = snapshots;
    Duration half = setting.each().dividedBy(2);
    run = half.compareTo(MAX_RUN) < 0 ? half : MAX_RUN;
  }

  static void measure(Setting setting, boolean isBatched) throws Exception {
    LibraryLog.to(_ -> {});
    try (Servers servers = new Servers(ServersJar.get(), NAMES)) {
      servers.await();
      servers.create();
      try (ServiceBank bank = new ServiceBank(servers.databases(), servers.kafka()).open()) {
        bank.useBatches(isBatched);
        bank.start(INSTANCES, Duration.ZERO);
        bank.awaitMoney(TIMEOUT);
        try (ServiceSnapshots snapshots =
            new ServiceSnapshots(servers.kafka(), servers.databases())) {
          new ServiceFigures(isBatched ? "batches" : "services", setting, servers, bank, snapshots)
              .measure();
        }
      }
    }
  }

  private void measure() throws Exception {
    double full = measureSnapshots();
    // Halve the load: after every transfer, each client pauses for as long as a transfer takes.
    bank.load().pause(Duration.ofNanos((long) (INSTANCES * NAMES.size() * 1e9 / full)));
    var _ = rate(run, false); // The receivers catch up with the backlog from the full load.
    cuts = new Histogram(3);
    var _ = rate(run, true);
    setting.figures().printPercentiles(prefix + ".cut", cuts);

    bank.settle(TIMEOUT);
    Histogram transfers = new Histogram(3);
    for (int i = 0; i < IDLE_TRANSFERS; i++) {
      transfers.recordValue(bank.timeTransfer());
    }
    setting.figures().printPercentiles(prefix + ".transfer", transfers);
    double plain = plainRate();
    setting.figures().print(prefix + ".transfers.without-messages", plain, "1/s", 1);
    setting.figures().print(prefix + ".transfer-cost", plain / full, "ratio", 1);
    double received = bank.receiveBacklog(BACKLOG, TIMEOUT.multipliedBy(5));
    setting.figures().print(prefix + ".backlog", received, "1/s", 1);
  }

  /**
   * Measures how snapshots affect transfers. Returns the number of transfers per second without
   * snapshots.
   */
  private double measureSnapshots() throws Exception {
    Histogram outside = new SynchronizedHistogram(3);
    Histogram during = new SynchronizedHistogram(3);
    var _ = rate(run, true);
    int pairs = (int) setting.each().dividedBy(run.multipliedBy(2));
    double[] without = new double[pairs];
    double[] ratios = new double[pairs];
    for (int i = 0; i < pairs; i++) {
      without[i] = rate(run, false);
      bank.load().time(nanos -> (overlappedCut(nanos) ? during : outside).recordValue(nanos));
      ratios[i] = rate(run, true) / without[i];
      bank.load().time(_ -> {});
    }
    FigureOutput figures = setting.figures();
    figures.printMedian(prefix + ".transfers", without, "1/s", pairs);
    figures.printMedian(prefix + ".snapshot-ratio", ratios, "ratio", pairs);
    figures.printPercentiles(prefix + ".transaction", outside);
    figures.printPercentiles(prefix + ".transaction.during-cut", during);
    return FigureOutput.median(without);
  }

  private boolean overlappedCut(long nanos) {
    return isCutting || System.nanoTime() - nanos - cutUntil < 0;
  }

  private double rate(Duration time, boolean withSnapshots) throws Exception {
    Callable<?> action = withSnapshots ? this::snapshot : () -> null;
    return TransferRates.rate(bank.load()::transfers, time, SNAPSHOT_INTERVAL, action);
  }

  private @Nullable Void snapshot() throws Exception {
    long start = System.nanoTime();
    isCutting = true;
    Taken taken = snapshots.take(true);
    cutUntil = System.nanoTime();
    isCutting = false;
    if (taken.reasons().isEmpty()) {
      cuts.recordValue(cutUntil - start);
    }
    // End the snapshot immediately, because this benchmark takes no dumps. An open snapshot would
    // make the databases keep old versions of rows, which slows transfers down.
    snapshots.end(taken.number(), true);
    return null;
  }

  /**
   * Returns the number of transfers per second if services don't send messages. Each transfer still
   * takes two transactions, as it does with messages, so that the two rates can be compared.
   */
  private double plainRate() throws Exception {
    List<DataSource> databases = List.copyOf(servers.databases().values());
    long end = System.nanoTime() + run.toNanos();
    List<Future<Long>> clients = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < INSTANCES * databases.size(); i++) {
        DataSource from = databases.get(i % databases.size());
        DataSource to = databases.get((i + 1) % databases.size());
        clients.add(threads.submit(() -> transferUntil(end, from, to)));
      }
    }
    long transfers = 0;
    for (Future<Long> client : clients) {
      transfers += client.get();
    }
    return transfers / (run.toNanos() / 1e9);
  }

  private static long transferUntil(long end, DataSource from, DataSource to) throws SQLException {
    String change = "UPDATE account SET balance = balance + ? WHERE id = ?";
    try (Connection payer = from.getConnection();
        Connection payee = to.getConnection();
        PreparedStatement pay = payer.prepareStatement(change);
        PreparedStatement receive = payee.prepareStatement(change)) {
      long transfers = 0;
      for (; System.nanoTime() < end; transfers++) {
        change(pay, -1);
        change(receive, 1);
      }
      return transfers;
    }
  }

  private static void change(PreparedStatement update, long dollars) throws SQLException {
    update.setLong(1, dollars);
    update.setInt(2, ThreadLocalRandom.current().nextInt(ServiceBank.ACCOUNTS) + 1);
    update.executeUpdate();
  }
}

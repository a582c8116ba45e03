package cutline.bench;

import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

final class PostgresComparison {

  private static final int BRANCHES = 2;
  private static final int ACCOUNTS = 1_000;

  private PostgresComparison() {}

  static void measure(Setting setting) throws Exception {
    Optional<Path> programs = PostgresCluster.installed();
    if (programs.isEmpty()) {
      System.err.println(
          "peers.postgresql is skipped: PostgreSQL is not installed; on Debian, run"
              + " `verification/benchmarks/install-postgresql` in Cutline's directory");
      return;
    }
    int rounds = TransferRates.ROUNDS;
    double[] ofBank = new double[rounds];
    double[] ofPostgres = new double[rounds];
    Duration round = setting.each().dividedBy(rounds);
    Duration warmUp = setting.each().dividedBy(2);
    try (PostgresServer server = new PostgresServer(programs.get(), setting.directory(), ACCOUNTS);
        MeasuredBank bank =
            new MeasuredBank(
                setting,
                BRANCHES,
                BRANCHES,
                setting.directory(),
                ACCOUNTS / BRANCHES,
                MeasuredBank.FULL_LOAD)) {
      Thread.sleep(warmUp);
      bank.load(false);
      var _ = server.transfers(warmUp);
      for (int i = 0; i < rounds; i++) {
        bank.load(true);
        ofBank[i] = TransferRates.rate(bank, round, false);
        bank.load(false);
        ofPostgres[i] = server.transfers(round);
      }
    }
    FigureOutput figures = setting.figures();
    figures.printMedian("peers.cutline.transfers.durable.2", ofBank, "1/s", rounds);
    figures.printMedian("peers.postgresql.transfers", ofPostgres, "1/s", rounds);
    double ratio = FigureOutput.median(ofBank) / FigureOutput.median(ofPostgres);
    figures.print("peers.postgresql.ratio", ratio, "ratio", rounds);
  }
}

package cutline.bench;

import cutline.bank.client.Client;
import cutline.bank.member.MemberStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Compares snapshots with the checkpoints of the same bank as an Apache Flink job ({@code
 * verification/bench-src/flink}). Each side is one JVM, in which the caller runs, too.
 */
final class FlinkComparison {

  private static final int BRANCHES = 4;

  /** Under load, each branch makes this many transfers in every {@link #BURST_INTERVAL}. */
  private static final int BURST = 50;

  private static final Duration BURST_INTERVAL = Duration.ofMillis(5);

  /** The pause before a snapshot under load, so that transfers happen between two snapshots. */
  private static final Duration PAUSE = Duration.ofMillis(17);

  private static final Duration ROUND = Duration.ofMillis(500);

  private FlinkComparison() {}

  static void measure(Setting setting) throws Exception {
    Path jar = PeerJar.find("flink");
    if (jar == null) {
      return;
    }
    try (Child flink =
            new Child(
                jar.toString(),
                "cutline.peers.flink.FlinkBank",
                BRANCHES,
                BURST,
                BURST_INTERVAL,
                Files.createTempDirectory(setting.directory(), "flink"));
        EmbeddedBank bank = new EmbeddedBank(setting.protocol(), BRANCHES, null)) {
      Callable<Duration> checkpoint = () -> Duration.ofNanos(flink.ask("checkpoint"));
      Latency.warmUp(setting.warmUp(), checkpoint);
      Latency.warmUp(setting.warmUp(), bank::snapshot);
      Latency.compare(
          setting,
          new Latency("peers.flink.checkpoint", checkpoint),
          new Latency("peers.cutline.snapshot.idle.4", bank::snapshot));

      compare(
          setting,
          new Loaded(
              "peers.flink.loaded",
              checkpoint,
              () -> flink.ask("received"),
              () -> {
                var _ = flink.ask("start");
                return () -> flink.ask("stop");
              }),
          new Loaded(
              "peers.cutline.loaded",
              bank::snapshot,
              () -> bank.ask(Client::status).stream().mapToLong(MemberStatus::received).sum(),
              () -> load(bank)));
    }
  }

  private static Customers load(EmbeddedBank bank) {
    long[] due = new long[BRANCHES];
    Arrays.fill(due, System.nanoTime());
    return new Customers(
        BRANCHES,
        branch -> {
          for (int i = 0; i < BURST; i++) {
            var _ = bank.pay(branch);
          }
          due[branch] += BURST_INTERVAL.toNanos();
          TimeUnit.NANOSECONDS.sleep(due[branch] - System.nanoTime());
        });
  }

  private static void compare(Setting setting, Loaded flink, Loaded cutline) throws Exception {
    long rounds = setting.each().dividedBy(ROUND);
    List<Callable<Double>> sides = List.of(flink::round, cutline::round);
    var _ = Rounds.alternate(rounds, sides);
    List<Rounds> medians = Rounds.alternate(rounds, sides);
    flink.print(setting.figures(), medians.get(0));
    cutline.print(setting.figures(), medians.get(1));
    setting
        .figures()
        .print(flink.name + ".ratio", medians.get(0).dividedBy(medians.get(1)), "ratio");
  }

  /** One side, which is under load only during its own rounds. */
  private record Loaded(
      String name,
      Callable<Duration> snapshot,
      Callable<Long> received,
      Callable<AutoCloseable> load,
      Rounds rates) {

    Loaded(
        String name,
        Callable<Duration> snapshot,
        Callable<Long> received,
        Callable<AutoCloseable> load) {
      this(name, snapshot, received, load, new Rounds(new ArrayList<>()));
    }

    double round() throws Exception {
      Rounds micros = new Rounds(new ArrayList<>());
      long before = received.call();
      long start = System.nanoTime();
      try (var _ = load.call()) {
        while (System.nanoTime() - start < ROUND.toNanos()) {
          Thread.sleep(PAUSE);
          micros.values().add(snapshot.call().toNanos() / 1e3);
        }
      }
      double seconds = (System.nanoTime() - start) / 1e9;
      var _ = snapshot.call(); // Waits for the last transfers.
      rates.values().add((received.call() - before) / seconds);
      return micros.median();
    }

    void print(FigureOutput figures, Rounds medians) {
      figures.print(name + ".p50", medians, "us");
      figures.print(name + ".transfers", rates, "1/s");
    }
  }
}

package cutline.bench;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.command.ThisProgram;
import cutline.operations.TransportProtocol;
import cutline.operations.remote.RemoteBank;
import cutline.operations.supervisor.LocalBank;
import cutline.runtime.network.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a person sees of a new bank: four branches, started one after another with {@code ./branch},
 * and their first snapshots. A new {@link Floor} takes turns with the bank.
 */
final class ColdStart {
  private static final int BRANCHES = 4;
  private static final int SNAPSHOTS = 21;
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern LISTENING = Pattern.compile("listening on (\\d+)");

  /**
   * {@code start} is the mean of the processes. Times are in microseconds, and memory is in bytes.
   */
  private record Run(double start, Rounds snapshots, double memory) {}

  private ColdStart() {}

  static void measure(Setting setting) throws Exception {
    List<Run> banks = new ArrayList<>();
    List<Run> floors = new ArrayList<>();
    do {
      banks.add(bank(setting));
      floors.add(floor());
    } while (banks.size() < setting.each().dividedBy(INTERVAL) / SNAPSHOTS);
    print(setting.figures(), "cold.", banks);
    print(setting.figures(), "cold.floor.", floors);
  }

  private static Run bank(Setting setting) throws Exception {
    Path directory = Files.createTempDirectory(setting.directory(), "bank");
    List<Child> branches = new ArrayList<>();
    try (Network network = setting.protocol().open()) {
      List<Member> members = new ArrayList<>();
      long began = System.nanoTime();
      for (int i = 0; i < BRANCHES; i++) {
        branches.add(branch("B" + i, setting.protocol(), directory));
        members.add(new Member("B" + i, "127.0.0.1", port(branches.getLast().readLine())));
      }
      double start = perProcess(began);
      BankDefinition bank =
          BankDefinition.ofBranches(
                  4_000, members, TrafficSettings.irregular(INTERVAL, DurationRange.NONE, 100, 1))
              .withOrder(setting.protocol().order());
      LocalBank.initBranches(bank, network);
      try (BankConnection client =
          new RemoteBank(network, bank.address(), TIMEOUT).connect(TIMEOUT)) {
        var _ = client.statuses(TIMEOUT, false); // Connects, as the floor's client has done.
        return new Run(
            start,
            snapshots(() -> MeasuredBank.timeSnapshot(client)),
            branches.getFirst().memory());
      }
    } finally {
      branches.forEach(Child::close);
    }
  }

  private static Child branch(String name, TransportProtocol protocol, Path directory)
      throws IOException {
    String launcher = ThisProgram.repository().orElseThrow().resolve("branch").toString();
    return new Child(
        name,
        new ProcessBuilder(
                launcher, name, "0", "--transport", protocol.word(), "--until-end-of-input")
            .directory(directory.toFile())
            .redirectErrorStream(true));
  }

  private static int port(String firstLine) throws IOException {
    Matcher listening = LISTENING.matcher(firstLine);
    if (!listening.find()) {
      throw new IOException("a branch didn't start as usual: " + firstLine);
    }
    return Integer.parseInt(listening.group(1));
  }

  private static Run floor() throws Exception {
    long began = System.nanoTime();
    try (Floor floor = new Floor(BRANCHES)) {
      return new Run(perProcess(began), snapshots(floor::round), floor.members.getFirst().memory());
    }
  }

  private static double perProcess(long began) {
    return (System.nanoTime() - began) / 1e3 / BRANCHES;
  }

  private static Rounds snapshots(Callable<Duration> snapshot) throws Exception {
    return Rounds.of(
        SNAPSHOTS,
        () -> {
          Thread.sleep(INTERVAL);
          return snapshot.call().toNanos() / 1e3;
        });
  }

  private static void print(FigureOutput figures, String prefix, List<Run> runs) {
    figures.print(prefix + "start", each(runs, Run::start), "us");
    figures.print(prefix + "memory", each(runs, Run::memory), "bytes");
    figures.print(prefix + "first", each(runs, run -> run.snapshots().values().getFirst()), "us");
    figures.print(prefix + "median", each(runs, run -> run.snapshots().median()), "us");
  }

  private static Rounds each(List<Run> runs, Function<Run, Double> figure) {
    return new Rounds(runs.stream().map(figure).toList());
  }
}

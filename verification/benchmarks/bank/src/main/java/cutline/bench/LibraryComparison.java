package cutline.bench;

import cutline.operations.TransportProtocol;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;

/** Measures a {@link LibraryBank}, beside the same bank as a Flink job. Each side is one JVM. */
final class LibraryComparison {

  private static final int ACCOUNTS = 1_000_000;
  private static final int WARM_UP_ROUNDS = 2;
  private static final List<String> SIDES = List.of("cutline", "flink");

  private final Setting setting;

  /** In the order of {@link #SIDES}. Flink is missing if it hasn't been built. */
  private final List<Child> banks = new ArrayList<>();

  private LibraryComparison(Setting setting) {
    this.setting = setting;
  }

  static void measure(Setting setting) throws Exception {
    if (setting.protocol() != TransportProtocol.TCP) {
      System.err.println("library is skipped: it measures only the default transport, TCP");
      return;
    }
    LibraryComparison comparison = new LibraryComparison(setting);
    try {
      comparison.start();
      comparison.askAll("open");
      comparison.compareSnapshots();
      comparison.compareRates("messages");
      comparison.compareRates("updates");
      comparison.askAll("check");
    } finally {
      comparison.banks.forEach(Child::close);
    }
  }

  private void start() throws IOException {
    banks.add(
        new Child(
            LibraryBank.class,
            ACCOUNTS,
            Files.createTempDirectory(setting.directory(), "library")));
    Path jar = FlinkComparison.jar();
    if (jar != null) {
      banks.add(
          new Child(
              jar + File.pathSeparator + System.getProperty("java.class.path"),
              "cutline.peers.flink.FlinkKeyedBank",
              ACCOUNTS,
              Files.createTempDirectory(setting.directory(), "flink")));
    }
  }

  private void askAll(String command) throws IOException, InterruptedException {
    for (Child bank : banks) {
      var _ = bank.ask(command);
    }
  }

  private void compareSnapshots() throws Exception {
    List<Rounds> pauses = new ArrayList<>();
    List<Callable<Double>> sides = new ArrayList<>();
    for (Child bank : banks) {
      List<Double> own = new ArrayList<>();
      pauses.add(new Rounds(own));
      sides.add(() -> {
        double micros = bank.ask("snapshot") / 1e3;
        own.add(bank.ask("pause") / 1e3);
        return micros;
      });
    }
    print("snapshot.first", Rounds.alternate(1, sides), "us");
    var _ = Rounds.alternate(WARM_UP_ROUNDS, sides);
    pauses.forEach(each -> each.values().clear());
    print("snapshot", Rounds.alternate(setting.each().toSeconds(), sides), "us");
    print("pause", pauses, "us");
    print(
        "pause.max",
        pauses.stream().map(each -> new Rounds(List.of(Collections.max(each.values())))).toList(),
        "us");
  }

  private void compareRates(String what) throws Exception {
    List<Callable<Double>> sides =
        banks.stream().<Callable<Double>>map(bank -> () -> (double) bank.ask(what)).toList();
    var _ = Rounds.alternate(WARM_UP_ROUNDS, sides);
    print(what, Rounds.alternate(Math.ceilDiv(setting.each().toSeconds(), 2), sides), "1/s");
  }

  private void print(String what, List<Rounds> sides, String unit) {
    for (int i = 0; i < sides.size(); i++) {
      setting.figures().print("library.%s.%s".formatted(what, SIDES.get(i)), sides.get(i), unit);
    }
    if (sides.size() > 1) {
      setting
          .figures()
          .print("library.%s.ratio".formatted(what), sides.get(1).dividedBy(sides.get(0)), "ratio");
    }
  }
}

package cutline.bench;

import cutline.operations.TransportProtocol;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Measures a {@link LibraryBank}, beside the same bank in Flink and in Kafka Streams. Each side is
 * one JVM.
 */
final class LibraryComparison {

  private static final int ACCOUNTS = 1_000_000;
  private static final int WARM_UP_ROUNDS = 2;

  private final Setting setting;

  /** The running sides by name, with Cutline first. A peer is missing if it hasn't been built. */
  private final Map<String, Child> banks = new LinkedHashMap<>();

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
      comparison.compareAll();
    } finally {
      comparison.banks.values().forEach(Child::close);
    }
  }

  private void compareAll() throws Exception {
    long seconds = setting.each().toSeconds();
    start("cutline", "", LibraryBank.class.getName());
    startPeer("flink", "cutline.peers.flink.FlinkKeyedBank");
    List<Child> withSnapshots = List.copyOf(banks.values());
    compareSnapshots();
    print("messages", rounds("messages", WARM_UP_ROUNDS, Math.ceilDiv(seconds, 2), 1), "1/s");

    startPeer("streams", "cutline.peers.streams.StreamsBank");
    print("updates", rounds("sustained", 1, Math.ceilDiv(seconds, 3), 1), "1/s");
    for (Child bank : withSnapshots) {
      var _ = bank.ask("check");
    }
    Optional.ofNullable(banks.remove("flink")).ifPresent(Child::close);
    print("commit", rounds("commit", WARM_UP_ROUNDS, seconds, 1e3), "us");
  }

  private void startPeer(String name, String main) throws Exception {
    Path jar = PeerJar.find(name);
    if (jar != null) {
      start(name, jar + File.pathSeparator, main);
    }
  }

  private void start(String name, String classPathPrefix, String main) throws Exception {
    Path directory = Files.createTempDirectory(setting.directory(), name);
    Child bank =
        new Child(
            classPathPrefix + System.getProperty("java.class.path"), main, ACCOUNTS, directory);
    banks.put(name, bank);
    var _ = bank.ask("open");
  }

  private void compareSnapshots() throws Exception {
    List<Rounds> pauses = new ArrayList<>();
    List<Callable<Double>> sides = new ArrayList<>();
    for (Child bank : banks.values()) {
      List<Double> own = new ArrayList<>();
      pauses.add(new Rounds(own));
      sides.add(() -> {
        double micros = bank.ask("snapshot") / 1e3;
        own.add(bank.ask("pause") / 1e3);
        return micros;
      });
    }
    print("snapshot.first", Rounds.alternate(1, sides), "us");
    print(
        "checkpoint", rounds("checkpoint", WARM_UP_ROUNDS, setting.each().toSeconds(), 1e3), "us");
    var _ = Rounds.alternate(WARM_UP_ROUNDS, sides);
    pauses.forEach(each -> each.values().clear());
    print("snapshot", Rounds.alternate(setting.each().toSeconds(), sides), "us");
    print("pause", pauses, "us");
    print(
        "pause.max",
        pauses.stream().map(each -> new Rounds(List.of(Collections.max(each.values())))).toList(),
        "us");
  }

  private List<Rounds> rounds(String command, int warmUp, long count, double divisor)
      throws Exception {
    List<Callable<Double>> sides =
        banks.values().stream()
            .<Callable<Double>>map(bank -> () -> bank.ask(command) / divisor)
            .toList();
    var _ = Rounds.alternate(warmUp, sides);
    return Rounds.alternate(count, sides);
  }

  private void print(String what, List<Rounds> sides, String unit) {
    List<String> names = List.copyOf(banks.keySet());
    for (int i = 0; i < sides.size(); i++) {
      String figure = "library.%s.%s".formatted(what, names.get(i));
      setting.figures().print(figure, sides.get(i), unit);
      if (i > 0) {
        setting
            .figures()
            .print(
                figure.replace(".flink", "") + ".ratio",
                sides.get(i).dividedBy(sides.getFirst()),
                "ratio");
      }
    }
  }
}

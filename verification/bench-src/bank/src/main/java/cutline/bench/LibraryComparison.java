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
import java.util.function.BiConsumer;

/**
 * Measures a {@link LibraryBank}, beside the same bank in Flink and in Kafka Streams. Each side is
 * one JVM. Cutline and Kafka Streams have a side for each codec.
 */
final class LibraryComparison {

  private static final int ACCOUNTS = 1_000_000;
  private static final int WARM_UP_ROUNDS = 2;

  private static final List<String> CODECS = List.of("json", "protobuf");

  private final Setting setting;

  /**
   * The running sides by name, such as {@code cutline.json}. A peer is missing if it hasn't been
   * built.
   */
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
    for (String codec : CODECS) {
      start("cutline." + codec, "", LibraryBank.class.getName(), codec);
    }
    Path flink = PeerJar.find("flink");
    if (flink != null) {
      start("flink", flink + File.pathSeparator, "cutline.peers.flink.FlinkKeyedBank", "");
    }
    List<Child> withSnapshots = List.copyOf(banks.values());
    compareSnapshots();
    print("messages", rounds("messages", WARM_UP_ROUNDS, Math.ceilDiv(seconds, 2), 1), "1/s");

    Path streams = PeerJar.find("streams");
    if (streams != null) {
      for (String codec : CODECS) {
        start(
            "streams." + codec,
            streams + File.pathSeparator,
            "cutline.peers.streams.StreamsBank",
            codec);
      }
    }
    print("updates", rounds("sustained", 1, seconds, 1), "1/s");
    for (Child bank : withSnapshots) {
      var _ = bank.ask("check");
    }
    Optional.ofNullable(banks.remove("flink")).ifPresent(Child::close);
    print("commit", rounds("commit", WARM_UP_ROUNDS, seconds, 1e3), "us");
  }

  private void start(String name, String classPathPrefix, String main, String codec)
      throws Exception {
    Path directory = Files.createTempDirectory(setting.directory(), name);
    Child bank =
        new Child(
            classPathPrefix + System.getProperty("java.class.path"),
            main,
            ACCOUNTS,
            directory,
            codec);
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

  /** Prints each side's figure, and then each peer's divided by Cutline's, for each codec. */
  private void print(String what, List<Rounds> sides, String unit) {
    String prefix = "library." + what + ".";
    List<String> names = List.copyOf(banks.keySet());
    for (int i = 0; i < sides.size(); i++) {
      setting.figures().print(prefix + names.get(i), sides.get(i), unit);
    }
    for (String codec : CODECS) {
      Rounds own = sides.get(names.indexOf("cutline." + codec));
      BiConsumer<String, String> printRatio =
          (peer, name) -> {
            if (names.contains(peer)) {
              setting
                  .figures()
                  .print(
                      prefix + name + ".ratio",
                      sides.get(names.indexOf(peer)).dividedBy(own),
                      "ratio");
            }
          };
      printRatio.accept("flink", "flink." + codec);
      printRatio.accept("streams." + codec, "streams." + codec);
    }
  }
}

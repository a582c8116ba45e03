package cutline.bench;

import cutline.cli.Main;
import cutline.cli.command.Interrupts;
import cutline.cli.command.Platform;
import cutline.cli.command.TlsOptions;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.cli.text.TextTable;
import cutline.operations.RunningBanks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "verification/bench",
    description = {
      "Measures how fast banks run on this machine.",
      "Results vary: compare only figures from the same run."
    },
    mixinStandardHelpOptions = true)
public final class BenchCommand implements Callable<Integer> {

  @FunctionalInterface
  private interface Measurement {
    void run(Setting setting) throws Exception;
  }

  private record Benchmark(List<String> names, String what, Measurement measurement) {}

  private static final List<Benchmark> ALL =
      List.of(
          new Benchmark(
              List.of("cold"),
              "a new bank's start, memory and first snapshots, and those of a new floor",
              ColdStart::measure),
          new Benchmark(
              List.of("many"),
              "how long new banks of 4, 20 and 40 branches take until their first snapshot",
              ManyBranches::measure),
          new Benchmark(
              List.of("transfers"),
              "transfers per second, in memory or synced to disk, and the effect of snapshots",
              TransferRates::measure),
          new Benchmark(
              List.of("snapshot", "floor"),
              "how long a snapshot takes, compared with a plain exchange of the same messages",
              SnapshotTimes::measure),
          new Benchmark(
              List.of("transfer.steady"),
              "time until a transfer is durable",
              SteadyTransfers::measure),
          new Benchmark(
              List.of("audit"),
              "transfers prevented by a snapshot or a halt, by the channels' delay",
              HaltComparison::measure),
          new Benchmark(
              List.of("growth"),
              "a snapshot's time, messages and memory, with 2 to 128 branches",
              Growth::measure),
          new Benchmark(
              List.of("stores"),
              "the library's rates with its state in PostgreSQL, compared with RocksDB",
              StoreComparison::measure),
          new Benchmark(
              List.of("requests"),
              "idempotent requests with an outside call, compared with DBOS Transact",
              RequestComparison::measure),
          new Benchmark(
              List.of("journal"),
              "the same with ten million kept keys, and their cost in disk and at a start; not in all",
              FullJournal::measure),
          new Benchmark(
              List.of("peers.flink"),
              "snapshots compared with Apache Flink's checkpoints",
              FlinkComparison::measure),
          new Benchmark(
              List.of("library"),
              "the library with a million keys, compared with Flink and Kafka Streams",
              LibraryComparison::measure));

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "A figure, such as transfers.memory.2, or a prefix, such as transfers. Use 'all' for all"
              + " figures, or 'list' to see their names.")
  private String name = "";

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "5",
      description =
          "Seconds to measure each figure after warming up, 1 to 3,600"
              + " (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      defaultValue = "12000",
      description =
          "Snapshots to take before measuring (default: ${DEFAULT-VALUE}). With fewer, you also"
              + " measure the JVM's compiler.")
  private int warmUp;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = ".",
      description =
          "Directory for temporary files, on the disk to measure (default: the current directory).")
  private Path directory = Path.of(".");

  @Option(names = "--json", description = "One JSON object per figure (docs/formats.md).")
  private boolean json;

  @Mixin private TransportOptions transportOptions = new TransportOptions();
  @Mixin private TlsOptions tls = new TlsOptions();

  public static void main(String[] args) {
    Main.runAndExit(new CommandLine(new BenchCommand()), args);
  }

  @Override
  public Integer call() throws Exception {
    if (name.equals("list")) {
      TextTable.lines(
              ALL.stream()
                  .map(each -> List.of(String.join(", ", each.names()), each.what()))
                  .toList())
          .forEach(System.out::println);
      return 0;
    }
    Platform.requireUnix();
    UsageErrors.require(
        spec, warmUp >= 0 && warmUp <= 1_000_000, "--warm-up must be between 0 and 1,000,000");
    UsageErrors.require(
        spec, seconds >= 1 && seconds <= 3_600, "--seconds must be between 1 and 3,600");
    UsageErrors.require(
        spec,
        Files.isDirectory(directory) && Files.isWritable(directory),
        "--data %s: not a writable directory".formatted(directory));
    Interrupts interrupts = new Interrupts();
    Path files = Files.createTempDirectory(directory, "cutline-bench").toAbsolutePath();
    try {
      measure(files);
      return 0;
    } catch (Exception e) {
      // Ctrl-C also stops the processes that are being measured, so errors after Ctrl-C aren't
      // bugs.
      if (e instanceof InterruptedException || interrupts.wasCaught()) {
        return interrupts.exitCode();
      }
      throw e;
    } finally {
      RunningBanks.delete(files);
    }
  }

  private void measure(Path files) throws Exception {
    Setting setting =
        new Setting(
            name,
            transportOptions.protocol(),
            tls,
            Duration.ofSeconds(seconds),
            warmUp,
            files,
            new FigureOutput(System.out, json, transportOptions.protocol()));
    List<Benchmark> wanted =
        ALL.stream().filter(each -> each.names().stream().anyMatch(setting::wants)).toList();
    UsageErrors.require(
        spec,
        !wanted.isEmpty(),
        "no figure is named %s; to see all names, run `verification/bench list`".formatted(name));
    System.err.println(machine());
    for (Benchmark benchmark : wanted) {
      benchmark.measurement().run(setting);
    }
  }

  private String machine() throws IOException {
    return "%d cores, %s %s, Java %s, files on %s"
        .formatted(
            Runtime.getRuntime().availableProcessors(),
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            Runtime.version(),
            Files.getFileStore(directory).type());
  }
}

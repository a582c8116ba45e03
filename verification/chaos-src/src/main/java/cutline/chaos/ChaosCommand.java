package cutline.chaos;

import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.Main;
import cutline.cli.command.Interrupts;
import cutline.cli.command.Platform;
import cutline.cli.command.ThisProgram;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.cli.text.Formats;
import cutline.operations.TransportProtocol;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "verification/chaos",
    description = {
      "Kills branches during snapshots, and audits the money.",
      "Some branches are only suspended. Every snapshot must be exact, and no money may be lost"
          + " or duplicated.",
      "The bank is temporary and runs on this machine."
    },
    mixinStandardHelpOptions = true)
public final class ChaosCommand implements Callable<Integer> {

  private static final long SHARE = 1_000;
  private static final long MAX_AMOUNT = 100;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--branches",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of branches, 2 to 26 (default: ${DEFAULT-VALUE}).")
  private int branches;

  @Option(
      names = "--kills",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of kills, at least 1 (default: ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed for the faults: the same seed repeats them in the same order.")
  private @Nullable Long seed;

  @Option(
      names = "--transfers-every",
      paramLabel = "TIME",
      defaultValue = "5ms",
      description = "Mean time between a branch's transfers (default: ${DEFAULT-VALUE}).")
  private Duration every = Duration.ZERO;

  @Option(
      names = "--delay",
      paramLabel = "TIME..TIME",
      defaultValue = "0ms..50ms",
      description = "How long a transfer takes (default: ${DEFAULT-VALUE}).")
  private DurationRange delay = DurationRange.NONE;

  @Option(names = "--json", description = "Print the result as one JSON object (docs/formats.md).")
  private boolean json;

  @Mixin private TransportOptions transportOptions = new TransportOptions();

  public static void main(String[] args) {
    Main.runAndExit(new CommandLine(new ChaosCommand()), args);
  }

  @Override
  public Integer call() throws Exception {
    Platform.requireUnix();
    TransportProtocol protocol = transportOptions.protocol();
    UsageErrors.require(
        spec, branches >= 2 && branches <= 26, "--branches must be between 2 and 26");
    UsageErrors.require(spec, kills >= 1, "--kills must be at least 1");
    Interrupts interrupts = new Interrupts();
    long chosen = seed == null ? ThreadLocalRandom.current().nextLong(1_000_000) : seed;
    long total = SHARE * branches;
    System.err.println(Formats.bankTitle(branches, total, chosen, protocol));
    Consumer<String> progress = System.err::println;
    try (Chaos chaos =
        new Chaos(
            branches,
            protocol,
            total,
            TrafficSettings.irregular(every, delay, MAX_AMOUNT, chosen),
            ThisProgram.command(),
            "rocksdb",
            progress)) {
      ChaosReport report = chaos.run(chosen, kills, () -> null);
      (json ? List.of(report.json()) : report.lines()).forEach(System.out::println);
      return report.exitCode();
    } catch (InterruptedException e) {
      return interrupts.exitCode();
    }
  }
}

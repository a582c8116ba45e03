package cutline.cli.simulate;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.ExitCode;
import cutline.cli.terminal.ProgressBar;
import cutline.operations.log.OutputFiles;
import cutline.simulation.BrokenLaw;
import cutline.simulation.BugInjector;
import cutline.simulation.EventTrace;
import cutline.simulation.SeedSearch;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.WorldOutcome;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.scenario.SearchWorlds;
import cutline.simulation.scenario.SimulationResult;
import cutline.simulation.scenario.WorldFile;
import cutline.trace.EventJson;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "simulate",
    description = {
      "Runs thousands of banks in virtual time, with all kinds of faults.",
      "The banks run Cutline's real code. Each seed always produces the same run.",
      "The command fails if a bank loses money or breaks another law.",
      "A failing run is minimized and explained, and you get the command that reproduces it."
          + " With --save, you also get its world as a file."
    },
    mixinStandardHelpOptions = true)
public final class SimulateCommand implements Callable<Integer> {

  private static final List<String> SEED_OPTIONS =
      List.of("--seeds", "--faults", "--channels", "--bug", "--save");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--seeds",
      paramLabel = "FROM..TO",
      defaultValue = "1..1000",
      converter = SeedRange.Converter.class,
      description = "Range of seeds, one world for each (default: ${DEFAULT-VALUE}).")
  private SeedRange seeds = new SeedRange(1, 1);

  @Option(
      names = "--faults",
      paramLabel = "all|none|LIST",
      defaultValue = "all",
      description = "The faults that may occur, such as crash,loss (default: ${DEFAULT-VALUE}).")
  private String faults = "";

  @Option(
      names = "--channels",
      paramLabel = "fifo|non-fifo|mixed",
      description = "The kind of channels (default: depends on the seed).")
  private @Nullable String channels;

  @Option(
      names = "--bug",
      paramLabel = "NAME|list",
      description =
          "Plant a bug, to see whether it is found. Use 'list' to show the bugs you can plant.")
  private @Nullable String bug;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Write an event log of the first violation (minimized) to FILE, for check and export."
              + " With a single seed, write its log even if there is no violation.")
  private @Nullable Path log;

  @Option(
      names = "--save",
      paramLabel = "FILE",
      description =
          "Save the world of the first violation to FILE (docs/formats.md), so that you can run it"
              + " again with --world. With a single seed, save its world even if there is no"
              + " violation.")
  private @Nullable Path save;

  @Option(
      names = "--world",
      paramLabel = "FILE",
      description = "Run the world in FILE instead of worlds from seeds, and print what happens.")
  private @Nullable Path world;

  @Option(names = "--json", description = "Print the result as one JSON object (docs/formats.md).")
  private boolean json;

  @Override
  public Integer call() throws ConfigurationException {
    if ("list".equals(bug)) {
      Arrays.stream(Bug.values()).forEach(System.out::println);
      return ExitCode.OK;
    }
    return world == null ? search() : run(world);
  }

  private int search() throws ConfigurationException {
    Bug planted = parse("--bug", bug, Bug::parse);
    ChannelMode kinds = parse("--channels", channels, ChannelMode::parse);
    if (planted != null && kinds != null && planted.cannotShowOn(kinds).isPresent()) {
      throw usageError("--bug: " + planted.cannotShowOn(kinds).get());
    }
    Supplier<BugInjector> injector = planted == null ? () -> BugInjector.NONE : planted::plant;
    SeedSearch search =
        new SeedSearch(
            Objects.requireNonNull(parse("--faults", faults, Fault::parse)), kinds, injector);
    SeedSearch.Result result;
    try (ProgressBar bar = new ProgressBar()) {
      AtomicInteger ended = new AtomicInteger();
      result =
          search.run(
              seeds.from(),
              seeds.to(),
              () -> bar.show("schedules", ended.incrementAndGet(), seeds.count()));
    }
    PrintStream words = json ? System.err : System.out;
    if (json) {
      System.out.println(SimulationResult.json(search, planted, result));
    } else {
      printSummary(result);
    }
    WorldFile kept = null;
    SeedSearch.Finding first = result.first();
    if (first != null) {
      kept = new SearchWorlds(search, planted).smallest(first);
      words.printf("%nSeed %d breaks the law %s:%n", first.seed(), first.broken().law());
      words.println("  " + first.broken().sentence() + "\n");
      words.println(kept.about().getFirst());
      printEvents(kept, kept.broken(), words);
      words.println("\nReproduce: " + kept.about().getLast());
    } else if (seeds.count() == 1) {
      kept = new SearchWorlds(search, planted).of(seeds.from());
    }
    keep(kept);
    return first == null ? ExitCode.OK : ExitCode.INCONSISTENT;
  }

  private static void printSummary(SeedSearch.Result result) {
    System.out.printf(
        "%,d schedules · %,d events · %,d snapshots completed, %d%% of them with money in"
            + " flight%n",
        result.schedules(),
        result.events(),
        result.snapshots(),
        100 * result.inFlight() / Math.max(1, result.snapshots()));
    System.out.println(
        result.violations() == 0
            ? "No law was broken."
            : "A law was broken in %,d of %,d schedules."
                .formatted(result.violations(), result.schedules()));
  }

  private static void printEvents(WorldFile file, @Nullable BrokenLaw broken, PrintStream words) {
    file.eventLines().forEach(words::println);
    if (broken != null) {
      words.println("  ✗ " + broken.sentence());
    }
  }

  private void keep(@Nullable WorldFile kept) throws ConfigurationException {
    if (kept == null && (save != null || log != null)) {
      System.err.println(
          "Nothing was written. A file is written only if a law is broken or if you simulate a"
              + " single seed.");
    } else if (kept != null) {
      if (save != null) {
        OutputFiles.write(save, kept.text());
      }
      writeLog(kept);
    }
  }

  private void writeLog(WorldFile file) throws ConfigurationException {
    if (log != null) {
      EventTrace trace = new EventTrace(null, file.plan());
      SimulatedWorld.run(file.plan(), file.plant(), trace);
      OutputFiles.write(log, EventJson.lines(trace.log()));
    }
  }

  private int run(Path path) throws ConfigurationException {
    for (String option : SEED_OPTIONS) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw usageError(option + " can't be combined with --world");
      }
    }
    WorldFile file = WorldFile.read(path);
    WorldOutcome outcome = SimulatedWorld.run(file.plan(), file.plant(), null);
    BrokenLaw broken = outcome.broken();
    PrintStream words = json ? System.err : System.out;
    printEvents(file, broken, words);
    words.println(broken == null ? "\nNo law was broken." : "\nBroken law: " + broken.law());
    if (json) {
      SeedSearch.Result result = SeedSearch.Result.of(file.seed(), outcome);
      System.out.println(SimulationResult.json(null, file.bug(), result));
    }
    boolean isExpected = Objects.equals(broken, file.broken());
    if (!isExpected) {
      System.err.println("✗ The result differs from \"broken\" in the file.");
    }
    writeLog(file);
    return isExpected && broken == null ? ExitCode.OK : ExitCode.INCONSISTENT;
  }

  private <T> @Nullable T parse(String option, @Nullable String text, Function<String, T> parser) {
    try {
      return text == null ? null : parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw usageError(option + ": " + e.getMessage());
    }
  }

  private ParameterException usageError(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }
}

package cutline.cli.scenario;

import cutline.bank.archive.SnapshotJson;
import cutline.bank.config.ConfigurationException;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.terminal.Terminals;
import cutline.cli.web.WebOptions;
import cutline.console.Console;
import cutline.console.lesson.Scenario;
import cutline.operations.log.OutputFiles;
import cutline.simulation.scenario.Caption;
import cutline.simulation.scenario.Delays;
import cutline.simulation.scenario.ScenarioRun;
import cutline.simulation.scenario.ScenarioTopology;
import cutline.simulation.scenario.Script;
import cutline.simulation.scenario.SnapshotFile;
import cutline.trace.EventJson;
import cutline.trace.Violation;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "run",
    description = {
      "Runs a scenario tick by tick, and prints its snapshots.",
      "An independent check verifies each snapshot; the exit code is 1 if any is wrong."
    },
    mixinStandardHelpOptions = true)
public final class RunCommand implements Callable<Integer> {

  private static final long DEFAULT_SEED = 1;

  @Parameters(
      index = "0",
      paramLabel = "TOPOLOGY",
      description = "A .top file that lists the processes and channels (docs/formats.md).")
  private Path topologyFile = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "EVENTS",
      description = "An .events file that lists the events (docs/formats.md).")
  private Path eventsFile = Path.of("");

  @ArgGroup private @Nullable DelayOptions delayOptions;

  static final class DelayOptions {

    @Option(
        names = "--delays",
        paramLabel = "FILE",
        description =
            "File with the delay of each message in ticks, in sending order, or cos418 for the"
                + " delays in the tests of Princeton's COS418.")
    private @Nullable Path file;

    @Option(
        names = "--seed",
        paramLabel = "N",
        description = "Seed for random delays of 1 to 5 ticks (default: 1).")
    private @Nullable Long seed;
  }

  @Option(
      names = "--snap-dir",
      paramLabel = "DIR",
      description = "Write DIR/NUMBER.snap for each snapshot.")
  private @Nullable Path snapDirectory;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description = "Write an event log to FILE, for check and export.")
  private @Nullable Path logFile;

  @Option(names = "--json", description = "One JSON object per snapshot (docs/formats.md).")
  private boolean json;

  @Mixin private WebOptions web = new WebOptions();

  @Override
  public Integer call() throws ConfigurationException, CommandException {
    ScenarioTopology topology = ScenarioTopology.read(topologyFile);
    Script script = Script.read(eventsFile, topology);
    Path delaysFile = delayOptions == null ? null : delayOptions.file;
    Long chosen = delayOptions == null ? null : delayOptions.seed;
    long seed = chosen == null ? DEFAULT_SEED : chosen;
    ScenarioRun run =
        ScenarioRun.of(
            String.valueOf(eventsFile.getFileName()),
            topology,
            script,
            delaysFile == null ? Delays.random(seed) : Delays.read(delaysFile),
            delaysFile == null ? seed : null);
    write(run);
    print(run);
    String name = String.valueOf(eventsFile.getFileName());
    String delays = delaysFile == null ? null : Delays.text(delaysFile);
    web.serve((address, keys) ->
        Console.simulation(
            address,
            keys,
            name,
            new Scenario.Ticks(name, topology, script, delays),
            delays == null ? seed : null));
    return run.isConsistent() ? ExitCode.OK : ExitCode.INCONSISTENT;
  }

  private void write(ScenarioRun run) throws ConfigurationException {
    if (snapDirectory != null) {
      OutputFiles.directory(snapDirectory);
      for (int number = 0; number < run.snapshots().size(); number++) {
        OutputFiles.write(
            snapDirectory.resolve(number + ".snap"),
            SnapshotFile.text(number, run.snapshots().get(number)));
      }
    }
    if (logFile != null) {
      OutputFiles.write(logFile, EventJson.lines(run.log()));
    }
  }

  private void print(ScenarioRun run) {
    for (ScenarioRun.LogCaption each : run.captions()) {
      if (each.caption() instanceof Caption.Say(String text)) {
        System.err.println(text);
      }
    }
    if (!json && Terminals.isOutput() && !run.snapshots().isEmpty()) {
      System.err.println(
          "Each snapshot: its number, the balances, and FROM TO token(AMOUNT) in flight");
    }
    for (int number = 0; number < run.snapshots().size(); number++) {
      if (json) {
        System.out.println(SnapshotJson.line(run.bankSnapshot(number)));
      } else {
        System.out.print(number == 0 ? "" : "\n");
        System.out.print(SnapshotFile.text(number, run.snapshots().get(number)));
      }
    }
    for (Violation violation : run.verification().violations()) {
      System.err.println("✗ " + violation.sentence());
    }
  }
}

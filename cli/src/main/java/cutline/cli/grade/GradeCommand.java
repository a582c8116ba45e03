package cutline.cli.grade;

import cutline.cli.command.ExitCode;
import cutline.cli.command.Interrupts;
import cutline.cli.terminal.Colors;
import cutline.cli.web.WebChoice;
import cutline.console.Console;
import cutline.console.ConsoleAddress;
import cutline.console.web.AccessKeys;
import cutline.trace.EventLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "grade",
    description = {
      "Runs a student's bank, and finds its mistakes.",
      "The bank can be written in any language."
    },
    mixinStandardHelpOptions = true)
public final class GradeCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--branch",
      paramLabel = "COMMAND",
      required = true,
      description = "Command that starts a branch, with {name}, {port} and {interval}.")
  private String branch = "";

  @Option(
      names = "--controller",
      paramLabel = "COMMAND",
      required = true,
      description = "Command that starts the controller, with {total} and {file}.")
  private String controller = "";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "60s",
      description = "The longest time for a round (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(names = "--json", description = "Print the result as one JSON object (docs/formats.md).")
  private boolean json;

  @Mixin private WebChoice web = new WebChoice();

  @Override
  public Integer call() throws Exception {
    Interrupts interrupts = new Interrupts();
    GradeReport report;
    try {
      report =
          grade(
              branch,
              controller,
              timeout,
              round ->
                  System.err.printf(
                      "round %d of %d: %s%n",
                      List.of(Round.values()).indexOf(round) + 1,
                      Round.values().length,
                      round.title));
    } catch (InterruptedException e) {
      return interrupts.exitCode();
    }
    if (json) {
      System.out.println(report.json());
    } else {
      report.lines(Colors.chosen(spec)).forEach(System.out::println);
    }
    web.serve((address, keys) -> console(address, keys, report.picture()));
    if (report.isWrong()) {
      return ExitCode.INCONSISTENT;
    }
    return report.isRight() ? ExitCode.OK : ExitCode.INCOMPLETE;
  }

  static GradeReport grade(
      String branch, String controller, Duration timeout, Consumer<Round> started)
      throws IOException, InterruptedException {
    List<RoundResult> results = new ArrayList<>();
    for (Round round : Round.values()) {
      started.accept(round);
      RoundResult result = RoundRun.run(round, timeout, branch, controller);
      results.add(
          result.isFalseStart() ? RoundRun.run(round, timeout, branch, controller) : result);
      if (results.getLast().isHopeless()) {
        break;
      }
    }
    for (Round round : Finding.doubtfulRounds(results)) {
      started.accept(round);
      RoundResult again = RoundRun.run(round, timeout, branch, controller);
      results.replaceAll(result -> result.round() == round ? again : result);
    }
    return new GradeReport(results);
  }

  private static Console console(
      ConsoleAddress address, AccessKeys keys, GradeReport.Picture picture) throws IOException {
    EventLog log = picture.log();
    Console console = Console.replay(address, keys, picture.round().title, log);
    log.events().stream()
        .filter(event -> event.isOf("" + picture.snapshot()))
        .reduce((_, last) -> last)
        .ifPresent(last ->
            System.err.printf(
                "Snapshot %d of the round \"%s\": %s&t=%d#space-time%n",
                picture.snapshot(), picture.round().title, console.guestLink(), last.seq()));
    return console;
  }
}

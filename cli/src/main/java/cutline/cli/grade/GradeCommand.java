package cutline.cli.grade;

import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Interrupts;
import cutline.cli.terminal.Colors;
import cutline.cli.web.WebOptions;
import cutline.console.Console;
import cutline.console.ConsoleAddress;
import cutline.console.web.AccessKeys;
import cutline.grader.BankGrader;
import cutline.grader.ClassGrader;
import cutline.grader.Report;
import cutline.grader.Settings;
import cutline.grader.judge.Results;
import cutline.grader.traffic.Round;
import cutline.trace.EventLog;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "grade",
    description = {
      "Runs a student's bank, and finds its mistakes.",
      "The bank can be written in any language. Without FOLDER, it is in the current "
          + "directory. It runs in a sandbox."
    },
    mixinStandardHelpOptions = true)
public final class GradeCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "FOLDER",
      description = "Grade a class: each folder in FOLDER is a submission, and runs in a sandbox.")
  private @Nullable Path submissions;

  @Option(
      names = "--branch",
      paramLabel = "COMMAND",
      description = "Command that starts a branch (default: ${DEFAULT-VALUE}).")
  private String branch = "./branch {name} {port} {interval}";

  @Option(
      names = "--controller",
      paramLabel = "COMMAND",
      description = "Command that starts the controller (default: ${DEFAULT-VALUE}).")
  private String controller = "./controller {total} {file}";

  @Option(
      names = "--round",
      paramLabel = "ROUND",
      description = "Run only this round, and any that it needs: ${COMPLETION-CANDIDATES}.")
  private @Nullable Round round;

  @Option(
      names = "--ordered-channels",
      description = "Require channel_state to list the channels in the order of InitBranch.")
  private boolean orderedChannels;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "60s",
      description = "The longest time for a round (default: ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(names = "--json", description = "Print the result as one JSON object (docs/formats.md).")
  private boolean json;

  @Option(
      names = "--gradescope",
      paramLabel = "FILE",
      description = "Also write Gradescope's results.json to this file.")
  private @Nullable Path gradescope;

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description = "Where to save a class's reports and marks.csv (default: ${DEFAULT-VALUE}).")
  private Path output = Path.of("marks");

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "How many submissions to grade at a time (default: one per processor).")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--deadline",
      paramLabel = "TIME",
      defaultValue = "10m",
      description = "The longest time for a submission (default: ${DEFAULT-VALUE}).")
  private Duration deadline = Duration.ZERO;

  @Option(
      names = "--share",
      paramLabel = "PATH",
      description = "Let submissions read this file or folder. Can be repeated.")
  private List<Path> shared = new ArrayList<>();

  @Option(
      names = "--no-sandbox",
      description = "Grade without a sandbox. Submissions can then change files and marks.")
  private boolean noSandbox;

  @Mixin private WebOptions web = new WebOptions();

  @Override
  public Integer call() throws Exception {
    checkOptions();
    List<Round> rounds =
        switch (round) {
          case null -> List.of(Round.values());
          case PAIR, UNDISTURBED -> List.of(Round.PAIR, Round.UNDISTURBED);
          case SEGMENTS -> List.of(Round.LATE, Round.SEGMENTS);
          default -> List.of(round);
        };
    Settings settings = new Settings(branch, controller, rounds, timeout, orderedChannels);
    Interrupts interrupts = new Interrupts();
    try {
      if (submissions == null) {
        return gradeOne(settings);
      }
      ClassGrader grader = new ClassGrader(settings, jobs, deadline, !noSandbox, shared);
      System.out.println(
          "The marks are in " + grader.grade(submissions, output, System.err::println));
      return ExitCode.OK;
    } catch (InterruptedException | IOException e) {
      if (interrupts.wasCaught()) {
        return interrupts.exitCode();
      }
      String format =
          e instanceof FileSystemException
              ? "can't use %s; check the path and its permissions"
              : "%s";
      throw new CommandException(ExitCode.CONFIGURATION, format.formatted(e.getMessage()));
    }
  }

  private void checkOptions() {
    List<String> forClass = List.of("--output", "--jobs", "--deadline");
    List<String> forOne = List.of("--json", "--gradescope", "--open", "--web");
    for (String option : submissions == null ? forClass : forOne) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)
          || (option.equals("--web") && web.address().isWanted())) {
        String reason =
            submissions == null
                ? " needs a FOLDER of submissions"
                : " is for one bank; leave out FOLDER";
        throw new ParameterException(spec.commandLine(), option + reason);
      }
    }
    if (jobs < 1 || !timeout.isPositive() || !deadline.isPositive()) {
      throw new ParameterException(
          spec.commandLine(), "--jobs, --timeout and --deadline must be greater than 0");
    }
  }

  private int gradeOne(Settings settings) throws Exception {
    List<Round> rounds = settings.rounds();
    Set<Round> started = new HashSet<>();
    BankGrader.Graded graded =
        new BankGrader(settings, !noSandbox, shared)
            .grade(
                next ->
                    System.err.printf(
                        "round %d of %d: %s%s%n",
                        rounds.indexOf(next) + 1,
                        rounds.size(),
                        next.title,
                        started.add(next) ? "" : " (again, to rule out bad luck)"),
                System.err::println);
    Report report = new Report(graded.grade());
    Colors colors = Colors.chosen(spec);
    String text = String.join(System.lineSeparator(), report.lines());
    System.out.println(
        json ? report.json() : text.replace("✓", colors.good("✓")).replace("✗", colors.bad("✗")));
    if (gradescope != null) {
      Files.writeString(gradescope, report.gradescope());
    }
    Results.Picture picture = graded.picture();
    if (picture != null) {
      web.serve((address, keys) -> console(address, keys, picture));
    }
    return switch (report.grade().outcome()) {
      case PASSED -> ExitCode.OK;
      case FAILED -> ExitCode.INCONSISTENT;
      case NOT_JUDGED -> ExitCode.INCOMPLETE;
    };
  }

  private static Console console(ConsoleAddress address, AccessKeys keys, Results.Picture picture)
      throws IOException {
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

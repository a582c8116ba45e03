package cutline.cli;

import cutline.bank.config.ConfigurationException;
import cutline.bank.config.DidYouMean;
import cutline.bank.config.Durations;
import cutline.bank.controller.ControllerException;
import cutline.bank.domain.DurationRange;
import cutline.cli.command.CommandException;
import cutline.cli.command.DependencyLog;
import cutline.cli.command.ExitCode;
import cutline.cli.command.Platform;
import cutline.cli.command.ThisProgram;
import cutline.cli.command.TransportOptions;
import cutline.cli.command.UsageErrors;
import cutline.cli.terminal.Colors;
import cutline.cli.web.WebAddress;
import cutline.core.SnapshotId;
import cutline.operations.UnavailableException;
import cutline.runtime.encoding.Untrusted;
import cutline.trace.EventLogException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

@Command(
    name = "cutline",
    description = "Consistent global snapshots of a distributed bank that never stops running.",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "New here? Try ./cutline demo. For help on a command: ./cutline help COMMAND",
      "To make branches start faster, run ./cutline create-cache (not on Windows).",
      "To back up PostgreSQL and Kafka, use ./cutline-backup.",
      "",
      "Exit codes: 0 success; 1 inconsistent; 2 invalid command; 3 incomplete or",
      "aborted; 4 network; 5 configuration; 70 a bug; 130 Ctrl-C; 143 terminated."
    })
public final class Main implements Runnable {

  static {
    // Cutline uses none of these features, and setting them up would slow down every start.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("io.netty.jfr.enabled", "false");
    System.setProperty("io.netty.leakDetection.level", "disabled");
    Thread.ofPlatform().daemon().start(ThisProgram::openJars);
  }

  @CommandLine.Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--color",
      paramLabel = "auto|always|never",
      defaultValue = "auto",
      scope = ScopeType.INHERIT,
      description = "When to use colors; auto: on a terminal unless NO_COLOR is set.")
  Colors.When color = Colors.When.auto;

  private Main() {}

  public static void main(String[] args) {
    runAndExit(commandLine(args), args);
  }

  /** Runs any command with Cutline's rules for arguments, errors and exit codes. */
  public static void runAndExit(CommandLine command, String... args) {
    if (Platform.IS_WINDOWS) {
      WindowsTerminal.prepare();
    }
    StandardOutput out = new StandardOutput();
    PrintStream err = utf8(new FileOutputStream(FileDescriptor.err));
    int exitCode = run(command, utf8(out), err, args);
    String failure = out.failure();
    if (failure != null) {
      err.println(
          "cutline: results were lost, because writing to standard output failed: " + failure);
      exitCode = exitCode == ExitCode.OK ? ExitCode.NETWORK : exitCode;
    }
    System.exit(exitCode);
  }

  /** Uses UTF-8 in every locale, because the output contains arrows and check marks. */
  private static PrintStream utf8(OutputStream out) {
    return new PrintStream(out, true, StandardCharsets.UTF_8);
  }

  public static int run(PrintStream out, PrintStream err, String... args) {
    return run(commandLine(args), out, err, args);
  }

  private static int run(
      CommandLine commandLine, PrintStream out, PrintStream err, String... args) {
    System.setOut(out);
    System.setErr(err);
    Locale.setDefault(Locale.ROOT);
    DependencyLog.to(err::println);
    if (args.length > 0 && args[0].equals("backup")) {
      err.println("cutline: backups have their own program: run ./cutline-backup instead");
      return ExitCode.USAGE;
    }
    commandLine
        .setDefaultValueProvider(new EnvironmentDefaults(System.getenv()))
        .registerConverter(Duration.class, converter(Durations::parse))
        .registerConverter(DurationRange.class, converter(Durations::parseRange))
        .registerConverter(WebAddress.class, WebAddress::parse)
        .registerConverter(SnapshotId.class, SnapshotId::parse)
        .registerConverter(int.class, text -> Math.toIntExact(wholeNumber(text, 32)))
        .registerConverter(Integer.class, text -> Math.toIntExact(wholeNumber(text, 32)))
        .registerConverter(long.class, text -> wholeNumber(text, 64))
        .registerConverter(Long.class, text -> wholeNumber(text, 64))
        .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8))
        .setExecutionStrategy(Main::execute)
        .setParameterExceptionHandler(Main::printUsageError)
        .setExecutionExceptionHandler((e, command, _) -> failed(e, command));
    int exitCode;
    try {
      exitCode = commandLine.execute(args);
    } catch (Error e) {
      exitCode = failed(e, commandLine);
    }
    // Don't flush err. If nobody reads standard error, a logging thread may block while it holds
    // the stream's lock, and flushing would then wait forever.
    out.flush();
    return exitCode;
  }

  /** Refuses options that would be ignored, as in {@code snapshot --bank ADDRESS restore ID}. */
  private static int execute(ParseResult parsed) {
    ParseResult command = parsed.subcommand();
    if (command != null && command.hasSubcommand()) {
      CommandSpec last = command.subcommand().commandSpec();
      for (OptionSpec option : command.matchedOptions()) {
        UsageErrors.require(
            last,
            option.inherited() || option.usageHelp(),
            "%s can't come before %s".formatted(option.longestName(), last.name()));
      }
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Returns the parser of the command that {@code args} names, or else of all commands. */
  public static CommandLine commandLine(String... args) {
    CommandLine whole = new CommandLine(new Main());
    whole
        .getCommandSpec()
        .usageMessage()
        .sectionKeys(
            List.of(
                UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                UsageMessageSpec.SECTION_KEY_FOOTER))
        .sectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> Commands.overview());
    if (!List.of(args).equals(List.of("--version"))) {
      Commands.neededFor(args).forEach(whole::addSubcommand);
    }
    return whole;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  private static <T> ITypeConverter<T> converter(Function<String, T> parse) {
    return text -> {
      try {
        return parse.apply(text);
      } catch (IllegalArgumentException e) {
        throw new CommandLine.TypeConversionException(e.getMessage());
      }
    };
  }

  private static long wholeNumber(String text, int bits) {
    if (!text.matches("-?\\d+")) {
      throw new CommandLine.TypeConversionException(
          "'" + text + "' is not a whole number; use only digits");
    }
    BigInteger number = new BigInteger(text);
    if (number.bitLength() >= bits) {
      throw new CommandLine.TypeConversionException(
          number + (number.signum() < 0 ? " is too small" : " is too large"));
    }
    return number.longValue();
  }

  private static int printUsageError(ParameterException e, String... args) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String message =
        String.valueOf(e.getMessage())
            .replaceAll("(?s)(postgres(ql)?://).*", "$1…'") // A URL may contain a password.
            .replaceFirst("positional parameter at index \\S+ \\((\\S+)\\)", "$1")
            .replaceFirst("^Unmatched (arguments?) (?:at|from) index \\d+", "Unexpected $1");
    command.getErr().println(Untrusted.line(name + ": " + message + suggestion(e)));
    command.getErr().println("See ./" + name + " --help");
    return ExitCode.USAGE;
  }

  private static String suggestion(ParameterException e) {
    if (!(e instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return "";
    }
    CommandLine command = e.getCommandLine();
    String first = unmatched.getUnmatched().getFirst();
    if (command.getCommandName().equals("branch") && first.matches("\\d+")) {
      return "; the controller sets the time between transfers: ./controller --every "
          + first
          + "ms";
    }
    return DidYouMean.closest(
            first,
            unmatched.isUnknownOption()
                ? command.getCommandSpec().optionsMap().keySet()
                : command.getSubcommands().keySet())
        .map(meant -> "; did you mean %s?".formatted(meant))
        .orElse("");
  }

  private static int failed(Throwable e, CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    int exitCode =
        switch (e) {
          case CommandException known -> known.exitCode();
          case UnavailableException _ -> ExitCode.NETWORK;
          case ConfigurationException _, EventLogException _ -> ExitCode.CONFIGURATION;
          case ControllerException known -> ExitCode.of(known);
          default -> ExitCode.BUG;
        };
    if (exitCode == ExitCode.BUG) {
      command.getErr().println(name + ": this is a bug in Cutline, please report it:");
      e.printStackTrace(command.getErr());
    } else {
      command.getErr().println(Untrusted.line(name + ": " + e.getMessage()));
    }
    if (e instanceof CommandException known && known.hint() != null) {
      command.getErr().println(Untrusted.line("hint: " + known.hint()));
    } else if (e instanceof UnavailableException
        && e.getCause() instanceof UnsupportedOperationException) {
      command.getErr().println("hint: " + TransportOptions.WITHOUT_UDP);
    }
    return exitCode;
  }
}

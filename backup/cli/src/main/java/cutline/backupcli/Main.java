package cutline.backupcli;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.BackupException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Starts {@code cutline-backup}, and turns failures into messages and exit codes. */
public final class Main {

  private Main() {}

  public static void main(String[] args) {
    // Searching for a missing resource opens all jars, so a later build can't change our code.
    var _ = ClassLoader.getSystemResource("cutline/missing");
    Locale.setDefault(Locale.ROOT);
    LogManager.getLogManager().reset(); // PostgreSQL's driver would log each failure again.
    System.setOut(new PrintStream(System.out, true, UTF_8));
    System.setErr(new PrintStream(System.err, true, UTF_8));

    CommandLine command = commandLine();
    int exitCode;
    try {
      exitCode = command.execute(args);
    } catch (Error e) {
      exitCode = failed(e, command);
    }
    if (System.out.checkError() && !isOutputAPipe()) {
      printError(command, "results were lost, because writing to standard output failed");
      exitCode = exitCode == ExitCode.OK ? ExitCode.NETWORK : exitCode;
    }
    System.exit(exitCode);
  }

  /** Returns the parser of all commands. */
  public static CommandLine commandLine() {
    CommandLine whole = new CommandLine(new BackupCommand());
    String version = "cutline-backup " + Main.class.getPackage().getImplementationVersion();
    whole.getCommandSpec().version(version);
    whole.getSubcommands().values().forEach(each -> each.getCommandSpec().version(version));
    return whole
        .setOut(new PrintWriter(System.out, true, UTF_8))
        .setErr(new PrintWriter(System.err, true, UTF_8))
        .setParameterExceptionHandler((e, _) -> misused(e))
        .setExecutionExceptionHandler((e, command, _) -> failed(e, command));
  }

  private static int misused(ParameterException e) {
    CommandLine command = e.getCommandLine();
    printError(command, String.valueOf(e.getMessage()));
    UnmatchedArgumentException.printSuggestions(e, command.getErr());
    command.getErr().println("See ./" + command.getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE;
  }

  private static int failed(Throwable e, CommandLine command) {
    if (e instanceof BackupException known) {
      known.reasons().forEach(reason -> printError(command, reason));
      return ExitCode.of(known);
    }
    printError(command, "this is a bug in Cutline, please report it:");
    e.printStackTrace(command.getErr());
    return ExitCode.BUG;
  }

  private static void printError(CommandLine command, String reason) {
    String name = command.getCommandSpec().qualifiedName();
    (name + ": " + reason).lines().map(BackupOutput::printable).forEach(command.getErr()::println);
  }

  /** A pipe's reader may leave early, as in {@code cutline-backup list DIR | head}. */
  private static boolean isOutputAPipe() {
    int typeMask = 0xF000; // S_IFMT
    int pipe = 0x1000; // S_IFIFO
    try {
      return ((int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & typeMask) == pipe;
    } catch (IOException e) {
      return false;
    }
  }
}

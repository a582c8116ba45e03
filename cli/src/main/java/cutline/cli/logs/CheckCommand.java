package cutline.cli.logs;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.CommandException;
import cutline.operations.log.OutputFiles;
import cutline.trace.Event;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.EventLogException;
import cutline.trace.EventText;
import cutline.trace.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description = {
      "Checks the snapshots of programs that log what they do.",
      "The programs can be written in any language (docs/formats.md).",
      "The exit code is 1 if a snapshot is inconsistent, or 3 if it can't be verified."
    },
    mixinStandardHelpOptions = true)
public final class CheckCommand implements Callable<Integer> {

  @Parameters(
      paramLabel = "LOG",
      arity = "1..*",
      description = "An event log, or the log of each process, such as a branch with --log.")
  private List<Path> files = List.of();

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description = "Merge the logs into one event log, for export.")
  private @Nullable Path output;

  @Option(names = "--events", description = "Also print what happened, event by event.")
  private boolean events;

  @Mixin private VerdictReport report = new VerdictReport();

  @Override
  public Integer call() throws ConfigurationException, CommandException, EventLogException {
    if (output != null && isLog(output)) {
      throw new ConfigurationException(
          output + " is one of the logs; choose another file for --output");
    }
    EventLog log = LogFiles.read(files);
    if (output != null) {
      OutputFiles.write(output, EventJson.lines(log));
    }
    if (events && !report.isJson()) {
      for (Event event : log.events()) {
        System.out.println("%,11.3f ms  %s".formatted(event.at() / 1_000.0, EventText.line(event)));
      }
      System.out.println();
    }
    return report.report(files.getFirst(), log);
  }

  private boolean isLog(Path path) {
    try {
      Path real = path.toRealPath();
      for (Path file : files) {
        if (Files.isSameFile(file, real)) {
          return true;
        }
      }
    } catch (IOException e) {
      // A file that doesn't exist yet is not a log. Reading the logs reports other errors.
    }
    return false;
  }
}

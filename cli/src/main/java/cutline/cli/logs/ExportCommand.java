package cutline.cli.logs;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.ExitCode;
import cutline.console.web.StaticSiteExport;
import cutline.operations.log.LogFile;
import cutline.operations.log.OutputFiles;
import cutline.trace.EventLog;
import cutline.trace.EventLogException;
import cutline.trace.EventLogReader;
import cutline.trace.export.ShiVizLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "export",
    description = "Converts an event log to a web site, or for ShiViz.",
    mixinStandardHelpOptions = true)
public final class ExportCommand implements Callable<Integer> {

  enum Format {
    shiviz,
    site
  }

  @Parameters(index = "0", paramLabel = "LOG", description = "An event log (docs/formats.md).")
  private Path file = Path.of("");

  @Option(
      names = "--format",
      paramLabel = "shiviz|site",
      required = true,
      description = {
        "shiviz: a log for ShiViz.",
        "site: the web page with all lessons, as files that need no server."
      })
  private Format format = Format.site;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "The file to write (default: standard output). For a site, a directory (default: site).")
  private @Nullable Path output;

  @Override
  public Integer call() throws ConfigurationException, EventLogException {
    EventLog log = EventLogReader.read(file);
    if (format == Format.site) {
      Path directory = output == null ? Path.of("site") : output;
      if (Files.exists(directory) && !Files.exists(directory.resolve("data/index.js"))) {
        throw new ConfigurationException(
            directory + " already exists and isn't an earlier export; choose a new directory");
      }
      try {
        StaticSiteExport.write(directory, "A recorded bank", log);
      } catch (IOException e) {
        throw LogFile.failed(directory, e);
      } catch (ArithmeticException e) {
        throw new ConfigurationException(file + ": the sum of its amounts is too large", e);
      }
      System.out.println("Open " + directory.resolve("index.html") + " in a browser.");
      return ExitCode.OK;
    }
    String text = ShiVizLog.of(log);
    if (output == null) {
      System.out.print(text);
    } else {
      OutputFiles.write(output, text);
    }
    return ExitCode.OK;
  }
}

package cutline.cli.command;

import cutline.bank.config.ConfigurationException;
import cutline.operations.log.LogFile;
import cutline.operations.log.MemberEventWriter;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --log}, which makes a branch or a client write its events to a file. */
public final class LogOptions {

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Append this process's events to FILE, for cutline check. Use - for standard output.")
  private @Nullable Path file;

  /** {@code warnings} receives a message if the log ends early. */
  public MemberEventWriter open(Consumer<String> warnings) throws ConfigurationException {
    return file == null
        ? MemberEventWriter.NONE
        : new MemberEventWriter(LogFile.append(file, warnings), warnings);
  }
}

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
          "Append this process's events to FILE, for cutline check. Use - for standard output."
              + " With several branches, each branch writes to FILE.NAME.")
  private @Nullable Path file;

  /**
   * Opens the log of a process.
   *
   * @param branch the name of a branch, which is appended to the file's name, or an empty string if
   *     there is only one process
   * @param warnings receives a message if the log ends early
   */
  public MemberEventWriter open(String branch, Consumer<String> warnings)
      throws ConfigurationException {
    if (file == null) {
      return MemberEventWriter.NONE;
    }
    if (branch.isEmpty()) {
      return new MemberEventWriter(LogFile.append(file, warnings), warnings);
    }
    if (file.toString().equals(LogFile.STANDARD_OUTPUT)) {
      throw new ConfigurationException(
          "--log - works for a single branch only; with a file name, each branch gets its own"
              + " file");
    }
    Path own = file.resolveSibling(file.getFileName() + "." + FileNames.of(branch));
    return new MemberEventWriter(LogFile.append(own, warnings), warnings);
  }
}

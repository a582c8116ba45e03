package cutline.cli.snapshots;

import cutline.bank.archive.SnapshotArchive;
import cutline.bank.archive.SnapshotArchiver;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** The option {@code --archive}, which says where complete snapshots are saved, if anywhere. */
public final class ArchiveOptions {

  private static final String NAME = "--archive";

  private static final Path NONE = Path.of("none");

  @Option(
      names = NAME,
      paramLabel = "DIR|none",
      description =
          "Directory to archive completed snapshots in, or none (default: cutline-data/snapshots).")
  private Path directory = Path.of("cutline-data", "snapshots");

  public SnapshotArchive archive() throws CommandException {
    if (directory.equals(NONE)) {
      throw new CommandException(
          ExitCode.USAGE, "the archive is turned off: %s is %s".formatted(NAME, NONE));
    }
    return new SnapshotArchive(directory, SnapshotArchive.MAX_SNAPSHOTS);
  }

  public SnapshotArchiver archiver(Consumer<String> warnings) {
    return directory.equals(NONE)
        ? SnapshotArchiver.NONE
        : new SnapshotArchiver(
            new SnapshotArchive(directory, SnapshotArchive.MAX_SNAPSHOTS), warnings);
  }
}

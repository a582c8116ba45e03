package cutline.cli.snapshots;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.core.SnapshotId;
import cutline.operations.member.OfflineRestore;
import cutline.runtime.listener.TaggedId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "recover",
    description = {
      "Restores a snapshot of a stopped bank, directly in its data directories.",
      "Use this if a member has only an old copy of its data, or if a restore is stuck because"
          + " its coordinator is gone for good. Stop all members, run this command with the"
          + " directories of all members, and start the members again."
    },
    mixinStandardHelpOptions = true)
final class RecoverCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "ID", description = "The snapshot's id, such as A.1.7.")
  private SnapshotId snapshot = new SnapshotId("A", 1, 1);

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "DIR",
      description = "The data directories of all members.")
  private List<Path> directories = new ArrayList<>();

  @Override
  public Integer call() throws CommandException, ConfigurationException {
    try {
      TaggedId tagged = TaggedId.hasTag("" + snapshot) ? TaggedId.parse("" + snapshot) : null;
      OfflineRestore recovery =
          tagged == null
              ? new OfflineRestore(snapshot, OptionalInt.empty(), directories)
              : new OfflineRestore(tagged.id(), OptionalInt.of(tagged.tag()), directories);
      recovery.run(System.err::println);
    } catch (OfflineRestore.MissingMembersException e) {
      throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()));
    }
    System.out.printf("Restored snapshot %s: start all members as usual.%n", snapshot);
    return ExitCode.OK;
  }
}

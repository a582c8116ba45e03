package cutline.cli.snapshots;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.SnapshotProgress;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.CommandException;
import cutline.cli.command.RunningBankCommand;
import cutline.cli.command.UsageErrors;
import cutline.cli.terminal.Colors;
import cutline.cli.terminal.ProgressBar;
import cutline.cli.terminal.Terminals;
import cutline.cli.text.SnapshotText;
import cutline.operations.remote.RemoteBank;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

@Command(
    name = "snapshot",
    description = "Takes a snapshot of a running bank; lists or restores saved ones.",
    subcommands = {
      ArchiveCommand.ListCommand.class,
      ArchiveCommand.ShowCommand.class,
      RestoreCommand.class,
      RecoverCommand.class
    },
    mixinStandardHelpOptions = true)
public final class SnapshotCommand extends RunningBankCommand {

  @Option(
      names = "--from",
      paramLabel = "NAME",
      description = "The member that initiates the snapshot (default: the first one that answers).")
  private @Nullable String from;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "1",
      description = "Number of snapshots to take, one after another (default: ${DEFAULT-VALUE}).")
  private int count;

  @Option(names = "--json", description = "One JSON object per snapshot (docs/formats.md).")
  private boolean json;

  @Mixin private ArchiveOptions archiveOptions = new ArchiveOptions();

  @Override
  protected void check(CommandSpec command) {
    UsageErrors.require(command, count >= 1, "--count must be at least 1");
  }

  @Override
  protected int run(RemoteBank remote, Colors colors)
      throws CommandException, InterruptedException {
    SnapshotTally tally = new SnapshotTally();
    SnapshotArchiver archiver = archiveOptions.archiver(System.err::println);
    try (BankConnection connection = remote.connect(remote.timeout())) {
      String initiator = member("--from", from, connection, remote.timeout());
      for (int number = 1; number <= count && !System.out.checkError(); number++) {
        BankSnapshot snapshot = take(connection, initiator);
        System.out.println(SnapshotText.of(snapshot, json));
        archiver.keep(remote.bank(), snapshot);
        tally.add(snapshot);
      }
    }
    return tally.exitCode();
  }

  static BankSnapshot take(BankConnection connection, String initiator)
      throws InterruptedException {
    try (ProgressBar progress = new ProgressBar()) {
      SnapshotProgress markers =
          (_, arrived, all, away) -> progress.show("markers", away, arrived, all);
      // Ask the members for their progress only if a user can see it, because asking takes many
      // requests.
      return connection.snapshot(initiator, Terminals.isError() ? markers : null);
    }
  }
}

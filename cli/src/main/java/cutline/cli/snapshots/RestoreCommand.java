package cutline.cli.snapshots;

import cutline.bank.archive.ArchiveName;
import cutline.bank.archive.ArchivedSnapshot;
import cutline.bank.archive.RecordJson;
import cutline.bank.archive.SnapshotArchive;
import cutline.bank.config.ConfigurationException;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.BankConnection.RestoreResult;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.RunningBankCommand;
import cutline.cli.terminal.Colors;
import cutline.cli.text.SnapshotText;
import cutline.operations.remote.RemoteBank;
import java.time.Duration;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description = {
      "Restores an archived snapshot of a running bank: its balances, and the money in flight,"
          + " which is delivered again.",
      "You can restore any of the last 16 complete snapshots from each initiator."
    },
    mixinStandardHelpOptions = true)
final class RestoreCommand extends RunningBankCommand {

  /**
   * How much longer than the timeout to wait for an answer. The members may exceed the timeout by
   * up to three transfer delays, but this command doesn't know how long transfers take.
   */
  private static final Duration GRACE = Duration.ofMinutes(1);

  @Parameters(index = "0", paramLabel = "ID", description = ArchiveCommand.ID)
  private String id = "";

  @Option(
      names = "--coordinator",
      paramLabel = "NAME",
      description =
          "The member that coordinates the restore (default: the first one that answers).")
  private @Nullable String coordinator;

  @Option(
      names = "--request",
      paramLabel = "NAME",
      description =
          "Request id (default: a new one). To resume a restore, repeat its request id and"
              + " coordinator.")
  private @Nullable String request;

  @Option(names = "--json", description = "One JSON object per line (docs/formats.md).")
  private boolean json;

  @Mixin private ArchiveOptions archiveOptions = new ArchiveOptions();

  @Override
  protected int run(RemoteBank remote, Colors colors)
      throws CommandException, ConfigurationException, InterruptedException {
    SnapshotArchive archive = archiveOptions.archive();
    String bank = remote.bank().id();
    ArchivedSnapshot archived = archive.read(archive.find(id, bank));
    if (!archived.bank().equals(bank)) {
      throw new ConfigurationException(
          "snapshot %s belongs to bank %s; this bank is %s"
              .formatted(archived.id(), archived.bank(), bank));
    }
    try (BankConnection connection = remote.connect(remote.timeout())) {
      String member = member("--coordinator", coordinator, connection, remote.timeout());
      String requestId = request == null ? connection.newRestoreRequest() : request;
      RestoreResult result =
          connection.restore(
              requestId,
              member,
              archived.id(),
              OptionalInt.of(archived.snapshot().tag()),
              remote.timeout().plus(GRACE));
      printResult(archived, result, "--coordinator %s --request %s".formatted(member, requestId));
      BankSnapshot snapshot = SnapshotCommand.take(connection, member);
      System.out.println(SnapshotText.of(snapshot, json));
      archiveOptions.archiver(System.err::println).keep(remote.bank(), snapshot);
      SnapshotTally tally = new SnapshotTally();
      tally.add(snapshot);
      return tally.exitCode();
    }
  }

  private record Restore(String schema, String snapshot, String outcome, @Nullable String reason) {}

  private void printResult(ArchivedSnapshot archived, RestoreResult result, String again)
      throws CommandException {
    String failure = result.failure();
    if (json) {
      String outcome = !result.isKnown() ? "UNKNOWN" : failure == null ? "RESTORED" : "FAILED";
      System.out.println(
          RecordJson.line(new Restore("cutline.restore/1", "" + archived.id(), outcome, failure)));
    }
    if (!result.isKnown()) {
      throw new CommandException(
          ExitCode.NETWORK,
          ("can't tell whether snapshot %s is being restored: %s. To find out without starting a"
                  + " second restore, repeat the command with %s")
              .formatted(archived.id(), failure, again));
    }
    if (failure != null) {
      throw new CommandException(
          ExitCode.INCOMPLETE,
          "the snapshot was not restored: " + failure,
          result.isMissing() ? howToStartFrom(archived) : null);
    }
    if (!json) {
      System.out.println(
          "Restored snapshot %s: balances $%,d; $%,d in flight is being delivered again."
              .formatted(
                  archived.id(),
                  archived.snapshot().balanceTotal(),
                  archived.snapshot().inFlightTotal()));
    }
  }

  private static String howToStartFrom(ArchivedSnapshot archived) {
    return "choose a later snapshot. Branches can also start a new bank from this one: restart each with a new --data directory or schema, and add `--from %s` to ./controller (see docs/use/bank.md#adding-or-removing-branches)"
        .formatted(ArchiveName.of(archived).qualified());
  }
}

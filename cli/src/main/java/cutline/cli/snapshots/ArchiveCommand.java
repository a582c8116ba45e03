package cutline.cli.snapshots;

import cutline.bank.archive.ArchiveName;
import cutline.bank.archive.ArchivedSnapshot;
import cutline.bank.archive.SnapshotArchive;
import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.text.SnapshotText;
import cutline.cli.text.TextTable;
import cutline.core.SnapshotId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that only read the archive of snapshots. */
abstract class ArchiveCommand implements Callable<Integer> {

  static final String ID = "The snapshot's id, such as A.1.7, or an unambiguous prefix of it.";

  @Option(names = "--json", description = "One JSON object per snapshot (docs/formats.md).")
  boolean json;

  @Mixin private ArchiveOptions archiveOptions = new ArchiveOptions();

  @Override
  public Integer call() throws CommandException, ConfigurationException {
    return run(archiveOptions.archive());
  }

  abstract int run(SnapshotArchive archive) throws ConfigurationException;

  @Command(
      name = "list",
      description = "Lists archived snapshots, oldest first.",
      mixinStandardHelpOptions = true)
  static final class ListCommand extends ArchiveCommand {

    @Override
    int run(SnapshotArchive archive) throws ConfigurationException {
      List<ArchivedSnapshot> snapshots = new ArrayList<>();
      for (ArchiveName name : archive.names()) {
        try {
          snapshots.add(archive.read(name));
        } catch (ConfigurationException e) {
          System.err.println(e.getMessage() + "; skipped");
        }
      }
      snapshots.sort(Comparator.comparing(each -> each.snapshot().startedAt()));
      if (json) {
        snapshots.forEach(each -> System.out.println(each.json()));
      } else if (snapshots.isEmpty()) {
        System.out.println("No snapshots in %s.".formatted(archive.directory()));
      } else {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SNAPSHOT", "TAKEN", "BALANCES", "IN FLIGHT", "TOTAL"));
        List<SnapshotId> ids = snapshots.stream().map(ArchivedSnapshot::id).toList();
        snapshots.forEach(each -> rows.add(row(each, Collections.frequency(ids, each.id()) > 1)));
        TextTable.lines(rows).forEach(System.out::println);
      }
      return ExitCode.OK;
    }

    private static List<String> row(ArchivedSnapshot archived, boolean withTag) {
      BankSnapshot snapshot = archived.snapshot();
      return List.of(
          withTag ? ArchiveName.of(archived).qualified() : archived.id().toString(),
          snapshot.startedAt().truncatedTo(ChronoUnit.SECONDS).toString(),
          "$%,d".formatted(snapshot.balanceTotal()),
          "$%,d".formatted(snapshot.inFlightTotal()),
          "$%,d".formatted(snapshot.total()));
    }
  }

  @Command(
      name = "show",
      description = "Shows an archived snapshot.",
      mixinStandardHelpOptions = true)
  static final class ShowCommand extends ArchiveCommand {

    @Parameters(index = "0", paramLabel = "ID", description = ID)
    private String id = "";

    @Override
    int run(SnapshotArchive archive) throws ConfigurationException {
      ArchivedSnapshot archived = archive.read(archive.find(id, null));
      System.out.println(
          json ? archived.json() : String.join("\n", SnapshotText.lines(archived.snapshot())));
      return ExitCode.OK;
    }
  }
}

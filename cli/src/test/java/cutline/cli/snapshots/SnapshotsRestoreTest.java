package cutline.cli.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.archive.ArchiveName;
import cutline.bank.archive.SnapshotArchive;
import cutline.bank.config.BankDefinition;
import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.SocketBank;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class SnapshotsRestoreTest {

  @TempDir private Path directory;

  private SocketBank branches;
  private BankDefinition bank;

  @BeforeEach
  void start() throws Exception {
    branches = new SocketBank(3);
    bank = branches.of(4_000);
    branches.takeExact(bank, 1);
  }

  @AfterEach
  void close() {
    assertThat(branches.halted).isEmpty();
    branches.close();
  }

  private CommandResult snapshots(String command, String... more) {
    List<String> words = new ArrayList<>(List.of("snapshot", command));
    words.addAll(List.of(more));
    words.addAll(List.of("--archive", directory.toString()));
    return CommandResult.run(words.toArray(String[]::new));
  }

  private CommandResult restore(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--bank", member(0)));
    return snapshots("restore", all.toArray(String[]::new));
  }

  private String member(int number) {
    return "127.0.0.1:" + bank.members().get(number).port();
  }

  private List<String> take(int count) throws Exception {
    CommandResult result =
        CommandResult.run(
            "snapshot", "--count", "" + count, "--bank", member(0), "--archive", "" + directory);
    assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.OK);
    return archive().names().stream().map(ArchiveName::id).toList();
  }

  private SnapshotArchive archive() {
    return new SnapshotArchive(directory, SnapshotArchive.MAX_SNAPSHOTS);
  }

  private static void succeeded(CommandResult result, String id) {
    assertThat(result.err()).isEmpty();
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(result.out())
        .startsWith("Restored snapshot %s: balances $".formatted(id))
        .contains(" in flight is being delivered again.\nSnapshot B")
        .endsWith("total      $4,000  ✓ exact\n");
  }

  private static void failed(CommandResult result, int exitCode, String line) {
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).isEqualTo("cutline snapshot restore: " + line + "\n");
    assertThat(result.exitCode()).isEqualTo(exitCode);
  }

  @Test
  void restoresABusyBankRepeatedly() throws Exception {
    List<String> ids = take(5);
    assertThat(ids).hasSize(5);
    succeeded(restore(ids.get(2)), ids.get(2));
    succeeded(restore(ids.get(2), "--coordinator", "B2"), ids.get(2));
    succeeded(restore(ids.get(0), "--timeout", "10s"), ids.get(0));
    assertThat(archive().names()).hasSize(8);
    branches.takeExact(bank, 3);
    CommandResult json = restore(ids.get(4), "--json");
    assertThat(json.out().lines()).hasSize(2);
    assertThat(json.out())
        .startsWith(
            "{\"schema\":\"cutline.restore/1\",\"snapshot\":\"%s\",\"outcome\":\"RESTORED\",\"reason\":null}\n{\"schema\":\"cutline.snapshot/1\""
                .formatted(ids.get(4)));
  }

  @Test
  void refusesUnknownMembersAndSnapshots() throws Exception {
    String id = take(1).getFirst();
    failed(
        restore(id, "--coordinator", "Z"),
        ExitCode.USAGE,
        "--coordinator Z: no such member; the members are B0, B1, B2");
    failed(
        restore("B7.1.1"),
        ExitCode.CONFIGURATION,
        "there is no snapshot B7.1.1 in %s; the newest is %s".formatted(directory, id));
    try (SocketBank others = new SocketBank(2)) {
      BankDefinition other = others.of(500);
      others.takeExact(other, 1);
      failed(
          snapshots("restore", id, "--bank", "127.0.0.1:" + other.members().getFirst().port()),
          ExitCode.CONFIGURATION,
          "snapshot %s belongs to bank %s; this bank is %s".formatted(id, bank.id(), other.id()));
    }
  }

  /** The archive keeps more snapshots than the members do, so a restore may come too late. */
  @Test
  void failsIfTheMembersNoLongerHaveTheirParts() throws Exception {
    String first = take(1).getFirst();
    branches.takeExact(bank, 30);
    take(20);
    CommandResult result = restore(first);
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
    assertThat(result.out()).isEmpty();
    assertThat(result.err())
        .startsWith("cutline snapshot restore: the snapshot was not restored: ")
        .contains(first)
        .containsPattern("the last 16 .*\nhint: .*--from \\w+-B0.1.1` to ./controller")
        .hasLineCount(2);
    assertThat(archive().names()).hasSize(21);
  }
}

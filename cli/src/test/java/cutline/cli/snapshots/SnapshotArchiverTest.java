package cutline.cli.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.archive.SnapshotArchive;
import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.testing.Snapshots;
import cutline.core.SnapshotStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotArchiverTest {

  private static final List<Member> MEMBERS = List.of(new Member("A", "one", 1));
  private static final TrafficSettings TRAFFIC =
      TrafficSettings.irregular(Duration.ZERO, DurationRange.NONE, 1, 1);
  private static final BankDefinition BANK = BankDefinition.ofBranches(4_000, MEMBERS, TRAFFIC);

  private final List<String> warnings = new ArrayList<>();

  @TempDir private Path directory;

  private static BankSnapshot exact() {
    return new Snapshots().balance("A", 3_900).inFlight("A", "A", 100).complete(4_000);
  }

  private Path archive() {
    return directory.resolve("made").resolve("here");
  }

  @Test
  void archivesOnlyCompleteAndConsistentSnapshots() throws Exception {
    SnapshotArchiver archiver =
        new SnapshotArchiver(new SnapshotArchive(archive(), 9), warnings::add);
    archiver.keep(BANK, new Snapshots().balance("A", 3).complete(4));
    archiver.keep(BANK, new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from B"));
    assertThat(archive()).doesNotExist();
    archiver.keep(BANK, exact());
    assertThat(archive()).isDirectoryContaining("glob:**/00000000-A.1.7.json");
    assertThat(warnings).isEmpty();
    SnapshotArchiver.NONE.keep(BANK, exact());
  }

  @Test
  void warnsOnceIfASnapshotCannotBeArchived() throws IOException {
    Path file = Files.writeString(directory.resolve("made"), "");
    SnapshotArchiver archiver = new SnapshotArchiver(new SnapshotArchive(file, 9), warnings::add);
    archiver.keep(BANK, exact());
    archiver.keep(BANK, exact());
    String line = "Snapshot A.1.7 was not archived: %s is not a directory".formatted(file);
    assertThat(warnings).containsExactly(line);
    Files.delete(file);
    archiver.keep(BANK, exact());
    assertThat(file).isNotEmptyDirectory();
  }
}

package cutline.cli.branch;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.CommandResult;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads two branches' directories and an archived snapshot that are kept in the repository. If a
 * change breaks this test, users' banks break, too: give the format a new version, and only then
 * replace the files.
 */
@Tag("long")
class FrozenDataIT {

  private static final Path FROZEN = Path.of("src/test/frozen-data");

  @Test
  void theArchivedSnapshotCanBeShown() {
    CommandResult show =
        CommandResult.run("snapshot", "show", "A.1.1", "--archive", FROZEN + "/snapshots");
    assertThat(show.out()).contains("A has $2,214, B has $1,737", "$49 from B to A");
  }

  @Test
  void theBranchesResumeWithTheirMoney(@TempDir Path directory) throws Exception {
    try (Stream<Path> files = Files.walk(FROZEN)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve("data").resolve(FROZEN.relativize(file)));
      }
    }
    try (Program a =
            Program.start(directory, "branch", "A", "" + FreePorts.one(), "--data=data/A");
        Program b =
            Program.start(directory, "branch", "B", "" + FreePorts.one(), "--data=data/B")) {
      Path branches = directory.resolve("branches.txt");
      Files.writeString(branches, "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(a.port(), b.port()));
      a.awaitErr("A resumed in a bank with 2 branches .* Balance: \\$2,309");

      CommandResult controller =
          CommandResult.run("controller", "4000", "" + branches, "--count=1");

      assertThat(controller.out()).as("%s", controller).contains("$4,000  ✓ exact");
    }
  }
}

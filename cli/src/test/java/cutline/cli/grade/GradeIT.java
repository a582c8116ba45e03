package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Said;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command. The module {@code grader} tests the verdicts. */
@Tag("long")
class GradeIT {

  @TempDir private Path directory;

  @Test
  void aMissingProgramCannotBeGraded() {
    Said said = Said.by("grade", "--branch", "./no-such-program");
    assertThat(said.out()).contains("can't be graded", "no-such-program", "cutline check");
    assertThat(said.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void oneRoundIsReportedAsJsonAndForGradescope() {
    Path results = directory.resolve("results.json");
    Said said =
        Said.by(
            "grade",
            "--branch=echo no config; exit 3",
            "--round=late",
            "--json",
            "--gradescope=" + results);
    assertThat(said.out())
        .contains(
            "\"score\":0,\"maxScore\":5",
            "\"property\":\"completion\",\"outcome\":\"failed\"",
            "no config");
    assertThat(results).content().contains("\"status\":\"failed\"");
    assertThat(said.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
  }

  @Test
  void aBranchThatNeverListensFails() {
    Said said = Said.by("grade", "--branch=sleep 600", "--round=load", "--timeout=1s");
    assertThat(said.out()).contains("branch1 accepts no connections");
  }

  @Test
  void optionsForAClassAndForOneBankDoNotMix() {
    assertThat(Said.by("grade", "--jobs=2").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(Said.by("grade", directory.toString(), "--json").exitCode())
        .isEqualTo(ExitCode.USAGE);
  }
}

package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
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
    CommandResult result = CommandResult.run("grade", "--branch", "./no-such-program");
    assertThat(result.out()).contains("can't be graded", "no-such-program", "cutline check");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void oneRoundIsReportedAsJsonAndForGradescope() {
    Path results = directory.resolve("results.json");
    CommandResult result =
        CommandResult.run(
            "grade",
            "--branch=echo no config; exit 3",
            "--round=late",
            "--json",
            "--gradescope=" + results);
    assertThat(result.out())
        .contains(
"\"outcome\":\"not-judged\",\"score\"", "exit code 3: no config");
    assertThat(results).content().contains("no config").doesNotContain("status");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void aBranchThatNeverListensCannotBeGraded() {
    CommandResult result =
        CommandResult.run("grade", "--branch=sleep 600", "--round=load", "--timeout=1s");
    assertThat(result.out()).contains("can't be graded", "branch1 accepts no connections");
  }

  @Test
  void optionsForAClassAndForOneBankDoNotMix() {
    assertThat(CommandResult.run("grade", "--jobs=2").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(CommandResult.run("grade", directory.toString(), "--json").exitCode())
        .isEqualTo(ExitCode.USAGE);
  }
}

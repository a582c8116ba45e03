package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command. The module {@code grader} tests the verdicts. */
@Tag("long")
class GradeIT {

  @TempDir private Path directory;

  @Test
  void aMissingProgramCannotBeGraded() {
    CommandResult result =
        CommandResult.run("grade", "--no-sandbox", "--branch", "./no-such-program");
    assertThat(result.out()).contains("can't be graded", "no-such-program", "cutline check");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void oneRoundIsReportedAsJsonAndForGradescope() {
    Path results = directory.resolve("results.json");
    CommandResult result =
        CommandResult.run(
            "grade",
            "--no-sandbox",
            "--branch=echo no config; exit 3",
            "--round=late",
            "--json",
            "--gradescope=" + results);
    assertThat(result.out())
        .contains("\"outcome\":\"not-judged\",\"score\"", "exit code 3: no config");
    assertThat(results).content().contains("no config").doesNotContain("status");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
  }

  @Test
  void aBranchThatNeverListensCannotBeGraded() {
    CommandResult result =
        CommandResult.run(
            "grade", "--no-sandbox", "--branch=sleep 600", "--round=load", "--timeout=1s");
    assertThat(result.out()).contains("can't be graded", "branch1 accepts no connections");
  }

  @Test
  @Tag("root")
  void oneBankCannotDeleteTheMarksButStillGetsItsPicture() throws Exception {
    Prerequisite.program("bwrap", "bubblewrap");
    Prerequisite.program("ip", "iproute2");
    Prerequisite.program("python3", "python3");
    Path bank = Path.of("../teaching/grader/src/test/resources/bank.py").toRealPath();
    String program = "rm -f ../marks.csv; exec python3 '%s' lost ".formatted(bank);
    Path marks = Files.createFile(directory.resolve("marks.csv"));
    try (Program grade =
        Program.start(
            Files.createDirectory(directory.resolve("student")),
            "grade",
            "--round=late",
            "--share=" + bank,
            "--branch=" + program + "branch {name} {port} {interval}",
            "--controller=" + program + "controller {total} {file}",
            "--web=:0")) {
      await()
          .atMost(Duration.ofMinutes(10))
          .until(() -> grade.err().contains("Press Ctrl-C to stop.") || !grade.process().isAlive());
      assertThat(marks).exists();
      assertThat(grade.out()).last().asString().endsWith("money in flight not recorded");
      assertThat(grade.err()).anyMatch(line -> line.matches("Snapshot .*&t=\\d+#space-time"));
      assertThat(grade.signal("INT").exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    }
  }

  @Test
  void oneBankDoesNotRunWhereTheSandboxDoesNotWork() throws Exception {
    Path bwrap = Files.writeString(directory.resolve("bwrap"), "echo no namespaces; exit 1\n");
    assertThat(bwrap.toFile().setExecutable(true)).isTrue();
    try (Program grade =
        Program.start(
            directory,
            Map.of("PATH", directory + ":" + System.getenv("PATH")),
            Program.command("grade", "--round=late", "--branch=touch ran"))) {
      assertThat(grade.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
      assertThat(grade.err().getFirst()).contains("--no-sandbox", "no namespaces");
    }
    assertThat(directory.resolve("ran")).doesNotExist();
  }

  @Test
  void theGuidesRecipeCompilesOnceWhateverAnEarlierGradingHasLeft() throws Exception {
    Prerequisite.program("flock", "util-linux");
    Path make = Files.writeString(directory.resolve("make"), "echo make $@\n");
    assertThat(make.toFile().setExecutable(true)).isTrue();
    String recipe =
        Files.readAllLines(Path.of("../docs/teach/grading.md")).stream()
            .filter(line -> line.startsWith("build="))
            .findFirst()
            .orElseThrow();
    for (int grading = 0; grading < 2; grading++) {
      try (Program branches =
          Program.start(
              directory,
              Map.of("PATH", directory + ":" + System.getenv("PATH")),
              List.of("sh", "-c", recipe + "; sh -c \"$build true\"; sh -c \"$build true\""))) {
        assertThat(branches.exitCode()).isZero();
        assertThat(branches.out()).containsExactly("make -B");
      }
    }
  }

  @Test
  void optionsForAClassAndForOneBankDoNotMix() {
    assertThat(CommandResult.run("grade", "--jobs=2").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(CommandResult.run("grade", directory.toString(), "--json").exitCode())
        .isEqualTo(ExitCode.USAGE);
  }
}

package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks teaching/assignment: the logs, and the skeletons with a correct solution. */
class AssignmentIT {

  private static final Path ASSIGNMENT = Path.of("../teaching/assignment");
  private static final Path SOLUTIONS = Path.of("src/test/resources/cutline/cli/assignment");

  @TempDir private Path directory;

  static List<Path> logs() throws IOException {
    return files(ASSIGNMENT.resolve("logs"));
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  void onlyTheRightLogsPass(Path logs) {
    CommandResult check =
        CommandResult.run(
            "check", logs.resolve("A.ndjson").toString(), logs.resolve("B.ndjson").toString());
    assertThat(check.exitCode())
        .as("%s", check)
        .isEqualTo(logs.endsWith("right") ? ExitCode.OK : ExitCode.INCONSISTENT);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"python, snapshots.py", "java, Snapshots.java"})
  void solutionPassesAllRounds(String language, String solution) throws IOException {
    if (language.equals("python")) {
      Prerequisite.program("python3", "python3");
    }
    for (Path file : files(ASSIGNMENT.resolve(language))) {
      if (Files.isRegularFile(file)) {
        Files.copy(file, directory.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    Files.copy(
        SOLUTIONS.resolve(solution),
        directory.resolve(solution),
        StandardCopyOption.REPLACE_EXISTING);
    String program = "PATH=%s/bin:$PATH %s/".formatted(System.getProperty("java.home"), directory);
    CommandResult grade =
        CommandResult.run(
            "grade",
            "--no-sandbox",
            "--ordered-channels",
            "--branch",
            program + "branch {name} {port} {interval}",
            "--controller",
            program + "controller {total} {file}");
    assertThat(grade.exitCode()).as("%s", grade).isEqualTo(ExitCode.OK);
  }
}

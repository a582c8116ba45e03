package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StudentProgramTest {

  @Test
  @EnabledOnOs(OS.LINUX)
  void evenDaemonsAreKilled() throws IOException {
    String marked = "sleep 64" + ProcessHandle.current().pid();
    try (StudentProgram program =
        new StudentProgram(
            "branch1", "(setsid %s >/dev/null 2>&1 &); echo started; %1$s".formatted(marked))) {
      await().until(() -> program.output().contains("started"));
      await().until(() -> count(marked) == 2);
    }
    await().until(() -> count(marked) == 0);
  }

  private static long count(String command) {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").matches("\\S*" + command))
        .count();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Error: no config\\nbye                           | Error: no config
          java.io.IOException: closed\\n\\tat Bank.main(1) | java.io.IOException: closed
          hello\\nbye                                      | bye
          \\033[31mbye                                     | .*\\[31mbye
          """)
  @Tag("long")
  void theReasonIsTheLastError(String printed, String reason) throws IOException {
    try (StudentProgram program =
        new StudentProgram("branch1", "printf '%s'; exit 3".formatted(printed))) {
      await().until(program::hasEnded);
      assertThat(program.failure().sentence())
          .matches("branch1 ended with exit code 3: " + reason)
          .doesNotContain("\033");
    }
  }

  @Test
  void onlyTheControllerMayFinish() throws IOException {
    try (StudentProgram branch = new StudentProgram("branch1", "exit 0");
        StudentProgram controller = new StudentProgram(Recording.CONTROLLER, "exit 0")) {
      await().until(() -> branch.hasEnded() && controller.hasEnded());
      assertThat(branch.hasFinished()).isFalse();
      assertThat(controller.hasFinished()).isTrue();
    }
  }
}

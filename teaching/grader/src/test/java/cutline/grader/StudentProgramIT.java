package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class StudentProgramIT {

  @Test
  @EnabledOnOs(OS.LINUX)
  void evenDaemonsAreKilled() throws IOException {
    String marked = "sleep 64" + ProcessHandle.current().pid();
    try (StudentProgram program =
        start("(setsid %s >/dev/null 2>&1 &); echo started; %1$s".formatted(marked))) {
      await().until(() -> program.state().output().contains("started"));
      await().until(() -> count(marked) == 2);
    }
    await().until(() -> count(marked) == 0);
  }

  private static long count(String command) {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").matches("\\S*" + command))
        .count();
  }

  private static StudentProgram start(String command) throws IOException {
    return new StudentProgram("branch1", StudentProgram.shell(command), null, () -> 0);
  }

  @Test
  void keepsTheEndOfAFloodWithoutControlCharacters() throws IOException {
    try (StudentProgram program =
        start("yes | head -c 5000000 >&2; printf '\\033[2Jbye' >&2; echo hello; exit 3")) {
      await().atMost(Duration.ofMinutes(1)).until(() -> program.state().exit() != null);
      assertThat(program.state().lastLines()).hasSize(8).endsWith(" [2Jbye");
    }
  }
}

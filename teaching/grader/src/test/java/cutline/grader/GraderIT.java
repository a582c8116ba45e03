package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.traffic.Round;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(OS.WINDOWS)
class GraderIT {

  private static String summary(String branch) throws Exception {
    Settings settings =
        new Settings(branch, "exit 1", List.of(Round.PAIR), Duration.ofMinutes(5), false);
    return new Report(new Grader(settings).grade((_, _) -> {}).grade()).summary();
  }

  @Test
  void eachAttemptToStartABranchShowsItsError() throws Exception {
    assertThat(summary("[ -z '{interval}' ] || exit 1; echo no network card >&2; exit 5"))
        .containsOnlyOnce("exit code 1")
        .containsPattern("without the interval, branch. ended with exit code 5: no network card");
  }

  @Test
  void aMissingProgramIsReportedOnceWithTheOptionThatHelps() throws Exception {
    assertThat(summary("./branch {name} {port} {interval}"))
        .containsOnlyOnce("exit code 127")
        .contains("--branch");
  }
}

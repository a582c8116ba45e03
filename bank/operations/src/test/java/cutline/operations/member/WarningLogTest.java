package cutline.operations.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarningLogTest {

  private final List<String> lines = new ArrayList<>();
  private long now;
  private final WarningLog warnings = new WarningLog(lines::add, () -> now);

  @Test
  void skipsRepeatedWarnings() {
    for (String warning : List.of("a", "a", "b", "a", "a")) {
      warnings.line(warning);
    }
    assertThat(lines).containsExactly("a", "b", "a");
  }

  @Test
  void printsTenWarningsPerSecond() {
    for (int i = 0; i < 1_010; i++) {
      warnings.line("" + i);
    }
    assertThat(lines).hasSize(10).endsWith("9");
    now += Duration.ofSeconds(1).toNanos();
    warnings.line("later");
    warnings.line("and later");
    assertThat(lines.subList(10, 12))
        .containsExactly("later (earlier warnings suppressed: 1,000)", "and later");
  }

  @Test
  void aDailyWarningIsPrintedEveryDay() {
    warnings.line("the certificate expires soon");
    now += Duration.ofDays(1).toNanos();
    warnings.line("the certificate expires soon");
    assertThat(lines).hasSize(2);
  }
}

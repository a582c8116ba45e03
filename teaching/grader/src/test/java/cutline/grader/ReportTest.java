package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.judge.Grade;
import cutline.grader.traffic.Round;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {

  private final Report report = new Report(Grade.ungradable(List.of(Round.LATE), "no;=A1"));

  @Test
  void aNameCannotBecomeAFormulaOrARow() {
    assertThat(report.csvRow("=1+1\",5\nadams"))
        .isEqualTo(
            "\"'=1+1\"\",5 adams\",not-judged,,"
                + "not-judged,".repeat(6)
                + "\"can't be graded: no;'=A1\",some points weren't judged");
  }

  @Test
  void gradescopeGetsNoStatusForAPropertyThatWasNotJudged() {
    assertThat(report.gradescope()).contains("Not judged: ").doesNotContain("status");
  }
}

package cutline.cli.grade;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Said;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link MistakesTest} grades more banks, and in all rounds. */
@Tag("long")
class GradeTest {

  @Test
  void onlyTheWrongBankIsBlamed() throws Exception {
    try (ExecutorService pool = Executors.newFixedThreadPool(2)) {
      StudentBank bank = StudentBank.python("none");
      StudentBank wrongBank = StudentBank.python("records-late");
      Future<RoundResult> right = pool.submit(() -> bank.run(Round.LATE));
      Future<RoundResult> wrong = pool.submit(() -> wrongBank.run(Round.LATE));
      assertThat(right.get().faults()).isEmpty();
      assertThat(right.get().audit().snapshots().withMoneyInFlight()).isNotEmpty();
      assertThat(wrong.get().faults()).extracting(Fault::mistake).contains(Mistake.NOT_RECORDED);
    }
  }

  @ParameterizedTest
  @CsvSource({"ends,", "crashes, ENDED"})
  void onlyAControllerMayEnd(String bank, @Nullable Mistake mistake) throws Exception {
    assertThat(StudentBank.python(bank).run(Round.UNDISTURBED).faults())
        .extracting(Fault::mistake)
        .isEqualTo(Stream.ofNullable(mistake).toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          echo no config; exit 3 | branch\\d ended with exit code 3: no config
          ./no-such-program      | branch\\d ended with exit code 127: .* not found
          setsid sleep 54321 >/dev/null 2>&1 & | branch\\d ended, but a branch must run until .*
          yes                    | branch\\d prints all the time, without a pause
          sleep 54321 & sleep 54321 | branch\\d doesn't accept connections on port \\d+
          """)
  void aBankThatNeverStartsGetsAClearAnswerAndNothingKeepsRunning(String branch, String answer) {
    Said said =
        Said.by("grade", "--branch", branch, "--controller", "sleep 54321", "--timeout", "2s");
    assertThat(said.out()).containsPattern("✗ " + answer);
    assertThat(said.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(ProcessHandle.allProcesses())
        .noneMatch(process -> process.info().commandLine().orElse("").endsWith("sleep 54321"));
  }
}

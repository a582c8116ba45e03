package cutline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import cutline.cli.backup.AcceptLossCommand.Acceptance;
import cutline.cli.command.ExitCode;
import cutline.services.Losses.AffectedMessage;
import cutline.services.Losses.Kind;
import cutline.services.Losses.Loss;
import java.io.BufferedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

class AcceptLossCommandTest {

  private List<Loss> losses =
      List.of(
          new Loss(
              "a",
              "b",
              Kind.FORGOTTEN,
              500,
              Collections.nCopies(500, new AffectedMessage(Instant.EPOCH, "paid", "c-1", "ab"))));

  private final StringWriter text = new StringWriter();
  private final PrintWriter out = new PrintWriter(new BufferedWriter(text));

  private int run(String options, Acceptance acceptance) throws Exception {
    AcceptLossCommand command = new AcceptLossCommand();
    new CommandLine(command).setOut(out).parseArgs(options.split(" "));
    try (out) {
      return command.showAndAccept(losses, acceptance);
    }
  }

  private String accepted() {
    return JsonMapper.shared().readTree(text.toString()).required("accepted").toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--yes", "--yes --json"})
  void allMessagesArePrintedBeforeTheirLossIsAccepted(String options) throws Exception {
    StringBuilder before = new StringBuilder();
    assertThat(run(options, () -> before.append(text))).isZero();
    assertThat(Pattern.compile("c-1").matcher(before).results()).hasSize(500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--yes", "--yes --json"})
  void nothingIsAcceptedIfTheListCannotBeWritten(String options) {
    out.close();
    assertThatThrownBy(() -> run(options, () -> fail()))
        .hasMessageContaining("nothing was accepted");
  }

  @Test
  void jsonAloneAcceptsNothing() throws Exception {
    assertThat(run("--json", () -> fail())).isEqualTo(ExitCode.INCOMPLETE);
    assertThat(accepted()).isEqualTo("false");
  }

  @Test
  void afterAFailureTheJsonDoesNotClaimThatNothingWasAccepted() {
    Acceptance failing =
        () -> {
          throw new IllegalStateException("offline");
        };
    assertThatThrownBy(() -> run("--yes --json", failing)).hasMessage("offline");
    assertThat(accepted()).isEqualTo("null");
  }

  @Test
  void jsonAloneDoesNotResumeServicesEvenIfNothingIsLost() throws Exception {
    losses = List.of();
    assertThat(run("--json", () -> fail())).isZero();
  }
}

package cutline.cli.controller;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.ControllerException;
import cutline.bank.controller.ControllerException.Kind;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControllerHintsTest {

  private static final BankDefinition BANK =
      BankDefinition.ofBranches(
          10,
          List.of(new Member("A", "localhost", 9091)),
          TrafficSettings.irregular(Duration.ZERO, DurationRange.NONE, 1, 1));

  private static String hint(Kind kind, BankDefinition bank) {
    CommandException e = ControllerHints.addTo(new ControllerException(kind, "why"), bank, null);
    assertThat(e).hasMessage("why");
    assertThat(e.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    return String.valueOf(e.hint());
  }

  @Test
  void waitingGetsAHintOnlyForAnAddressThatNeedsAnOption() {
    BankDefinition bank =
        BankDefinition.ofBranches(
            10,
            List.of(BANK.members().getFirst(), new Member("B", "192.0.2.1", 9092)),
            BANK.traffic());
    assertThat(ControllerHints.whileWaiting(List.of("A"), bank, null)).isEmpty();
    assertThat(ControllerHints.whileWaiting(List.of("A", "B"), bank, null).orElseThrow())
        .contains("`./branch B 9092 --insecure`");
  }

  @Test
  void otherSettingsCanBeResumedOrDeleted() {
    assertThat(hint(Kind.OTHER_SETTINGS, BANK))
        .isEqualTo(
            "to resume this bank, use its settings. To start over, stop all branches and delete their data");
  }

  @Test
  void theArchiveThatABankStartsFromIsNeverDeleted() {
    assertThat(hint(Kind.OTHER_SETTINGS, BANK.withOrigin("00000000-A.1.1", List.of(10L))))
        .contains("give each a new directory")
        .doesNotContain("delete");
  }

  @Test
  void lostStateIsPutBackOrReplacedByASnapshot() {
    assertThat(hint(Kind.LOST_STATE, BANK))
        .isEqualTo(
            "start this branch with its previous --data or --store. If that data is gone, start all branches with new directories or schemas, and then a new bank from a snapshot (./controller --from ID)");
  }
}

package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import org.junit.jupiter.api.Test;

class MainTest {

  @Test
  void errorsAreShortHoweverLongTheArguments() {
    CommandResult result =
        CommandResult.run("controller", "\u001b[2J\n" + "x".repeat(100_000), "branches.txt");
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.out()).isEmpty();
    assertThat(result.err().lines()).hasSize(2);
    assertThat(result.err())
        .startsWith("cutline controller: Invalid value for TOTAL: ' [2J ")
        .endsWith("xxx\nSee ./cutline controller --help\n")
        .hasSizeLessThan(1_100);
  }

  @Test
  void acceptsOnlyWholeNumbers() {
    for (String number : new String[] {"", " 5", "+5", "5.0", "1e3", "0x10", "٥", "--5"}) {
      CommandResult result = CommandResult.run("controller", "--", number, "branches.txt");
      assertThat(result.exitCode()).as(number).isEqualTo(ExitCode.USAGE);
      assertThat(result.err()).as(number).contains("'" + number + "' is not a whole number");
    }
    CommandResult largest = CommandResult.run("controller", "9223372036854775807", "no such file");
    assertThat(largest.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
  }
}

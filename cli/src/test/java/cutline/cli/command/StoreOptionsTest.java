package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.CommandResult;
import cutline.runtime.OtherProcessException;
import cutline.runtime.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreOptionsTest {

  @Test
  void suggestsStartingOverAfterNewSettingsButNotAfterDamage() {
    StoreOptions options = new StoreOptions();
    assertThat(options.unusable(new OtherProcessException("other")).hint())
        .contains("rm -r cutline-data");
    assertThat(options.unusable(new Store.StoreException("damaged")).hint())
        .doesNotContain("rm -r");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--store=postgresql://bank:secret@localhost/bank",
        "--store=jdbc:postgresql://localhost/bank?password=secret",
        "--store=postgresql://localhost:99999/bank?password=secret",
        "--store=postgresql://localhost/bank&password=secret",
        "--store=postgresql://localhost/bank?user=bank?password=secret",
        "--store=postgresql://localhost/bank?password=secret%",
        "--store=postgresql://localhost/bank?pasword=secret",
        "--stor=postgresql://localhost/bank?password=secret"
      })
  void aWrongUrlIsRefusedWithoutItsPassword(String option) {
    CommandResult branch = CommandResult.run("branch", "A", "0", option);
    assertThat(branch.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(branch.err()).startsWith("cutline branch: ").doesNotContain("secret");
  }
}

package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.OtherProcessException;
import cutline.runtime.Store;
import org.junit.jupiter.api.Test;

class DataDirectoryOptionsTest {

  @Test
  void suggestsStartingOverAfterNewSettingsButNotAfterDamage() {
    DataDirectoryOptions options = new DataDirectoryOptions();
    assertThat(options.unusable("client-1", new OtherProcessException("other")).hint())
        .contains("rm -r cutline-data");
    assertThat(options.unusable("client-1", new Store.StoreException("damaged")).hint())
        .doesNotContain("rm -r");
  }
}

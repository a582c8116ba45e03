package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.OtherProcessException;
import cutline.runtime.Store;
import org.junit.jupiter.api.Test;

class StoreOptionsTest {

  @Test
  void suggestsStartingOverAfterNewSettingsButNotAfterDamage() {
    StoreOptions options = new StoreOptions();
    assertThat(options.unusable("client-1", "", new OtherProcessException("other")).hint())
        .contains("rm -r cutline-data");
    assertThat(options.unusable("client-1", "", new Store.StoreException("damaged")).hint())
        .doesNotContain("rm -r");
  }
}

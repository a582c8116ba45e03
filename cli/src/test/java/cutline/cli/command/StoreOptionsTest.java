package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.OtherProcessException;
import cutline.runtime.Store;
import org.junit.jupiter.api.Test;

class StoreOptionsTest {

  @Test
  void suggestsStartingOverAfterNewSettingsButNotAfterDamage() {
    StoreOptions choice = new StoreOptions();
    assertThat(choice.unusable("client-1", "", new OtherProcessException("other")))
        .hasMessageContaining("rm -r cutline-data");
    assertThat(choice.unusable("client-1", "", new Store.StoreException("damaged")))
        .hasMessageNotContaining("rm -r");
  }
}

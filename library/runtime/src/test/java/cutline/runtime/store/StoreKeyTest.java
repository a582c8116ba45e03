package cutline.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.memory.MemoryStore;
import cutline.runtime.process.BufferedStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreKeyTest {

  @Test
  void noPrefixCoversAnotherKindOfKey() {
    for (StoreKey kind : StoreKey.values()) {
      assertThat(StoreKey.values())
          .filteredOn(other -> other.key().startsWith(kind.key()))
          .containsExactly(kind);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lease", "restored", "state A", "peer"})
  void aProcessCannotWriteAKeyThatIsNotListed(String key) {
    BufferedStore store = new BufferedStore(new MemoryStore());

    assertThatThrownBy(() -> store.put(key, new byte[0]))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("StoreKey");
  }
}

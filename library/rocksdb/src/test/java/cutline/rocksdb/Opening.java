package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Store.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of opening a store that may be damaged.
 *
 * @param contents all keys and values, or {@code null} if the store could not be opened
 * @param error the one-line error message, or an empty string if the store was opened
 */
record Opening(@Nullable Map<String, String> contents, List<String> reports, String error) {

  static Opening of(Path directory) {
    List<String> reports = new ArrayList<>();
    try (RocksDbStore store = RocksDbStore.open(directory, reports::add)) {
      return new Opening(Contents.of(store, ""), reports, "");
    } catch (StoreException e) {
      assertOneLine(e.getMessage());
      return new Opening(null, reports, String.valueOf(e.getMessage()));
    }
  }

  static RocksDbStore quietly(Path directory) throws StoreException {
    return RocksDbStore.open(
        directory,
        report -> {
          throw new AssertionError(report);
        });
  }

  static String error(Path directory) {
    StoreException exception =
        catchThrowableOfType(StoreException.class, () -> quietly(directory).close());
    assertThat(exception).as("error for %s", directory).isNotNull();
    assertOneLine(exception.getMessage());
    return String.valueOf(exception.getMessage());
  }

  private static void assertOneLine(@Nullable String message) {
    assertThat(message).isNotBlank().doesNotContain("\n").doesNotContain("null");
  }
}

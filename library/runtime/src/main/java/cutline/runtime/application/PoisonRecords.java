package cutline.runtime.application;

import cutline.runtime.Trigger;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The notes that earlier processes have left about one kind of {@link Trigger}. */
final class PoisonRecords {

  private final BufferedStore store;

  /** What each trigger has done, by the key of its note. */
  private final Map<String, String> reasons = new TreeMap<>();

  PoisonRecords(BufferedStore store, StoreKey kind) throws Store.StoreException {
    this.store = store;
    store.scan(
        kind.key(), (key, reason) -> reasons.put(key, new String(reason, StandardCharsets.UTF_8)));
  }

  Set<String> keys() {
    return Collections.unmodifiableSet(reasons.keySet());
  }

  /** Returns what this has done to an earlier process; {@code null} if there is no note. */
  @Nullable String reason(Trigger trigger) {
    return reasons.isEmpty() ? null : reasons.get(trigger.poisonKey());
  }

  void remove(String key) {
    if (reasons.remove(key) != null) {
      store.delete(key);
    }
  }
}

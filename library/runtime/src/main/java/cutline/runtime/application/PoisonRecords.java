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

/**
 * The poison records that earlier processes have left, for messages or timers; see {@link Trigger}.
 */
final class PoisonRecords {

  private final BufferedStore store;

  /** Why each trigger is poison, in a few words, by the key of its record. */
  private final Map<String, String> reasons = new TreeMap<>();

  PoisonRecords(BufferedStore store, StoreKey kind) throws Store.StoreException {
    this.store = store;
    store.scan(
        kind.key(), (key, reason) -> reasons.put(key, new String(reason, StandardCharsets.UTF_8)));
  }

  Set<String> keys() {
    return Collections.unmodifiableSet(reasons.keySet());
  }

  /** Returns why a message or timer is poison; {@code null} if it has no poison record. */
  @Nullable String reason(Trigger trigger) {
    return reasons.isEmpty() ? null : reasons.get(trigger.poisonKey());
  }

  void remove(String key) {
    if (reasons.remove(key) != null) {
      store.delete(key);
    }
  }
}

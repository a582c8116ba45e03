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
final class Notes {

  private final BufferedStore store;
  private final StoreKey kind;

  /** What each trigger has done, by the key of its note. */
  private final Map<String, String> reasons = new TreeMap<>();

  Notes(BufferedStore store, StoreKey kind) {
    this.store = store;
    this.kind = kind;
  }

  void load() throws Store.StoreException {
    store.scan(
        kind.key(), (key, reason) -> reasons.put(key, new String(reason, StandardCharsets.UTF_8)));
  }

  Set<String> keys() {
    return Collections.unmodifiableSet(reasons.keySet());
  }

  /** Returns what this has done to an earlier process; {@code null} if there is no note. */
  @Nullable String reason(Trigger trigger) {
    return reasons.isEmpty() ? null : reasons.get(trigger.noteKey());
  }

  void remove(String key) {
    if (reasons.remove(key) != null) {
      store.delete(key);
    }
  }
}

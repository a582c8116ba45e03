package cutline.runtime.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Changes that a {@link Store} makes together or not at all. If a key changes twice, only the last
 * change counts.
 */
public final class Batch {

  private final List<String> deletedPrefixes = new ArrayList<>();
  private final Map<String, byte @Nullable []> changes = new LinkedHashMap<>();

  /** Creates an empty batch. */
  public Batch() {}

  /** Sets a key's value. The array isn't copied, so don't change it afterwards. */
  public void put(String key, byte[] value) {
    changes.put(key, value);
  }

  /** Deletes a key, if it exists. */
  public void delete(String key) {
    changes.put(key, null);
  }

  /** Deletes every key with this prefix, including keys that were added to this batch earlier. */
  public void deletePrefix(String prefix) {
    changes.keySet().removeIf(key -> key.startsWith(prefix));
    deletedPrefixes.add(prefix);
  }

  /** Returns whether there is nothing to commit. */
  public boolean isEmpty() {
    return changes.isEmpty() && deletedPrefixes.isEmpty();
  }

  /** Returns the prefixes of the keys that must be deleted before the {@link #changes} are made. */
  public List<String> deletedPrefixes() {
    return deletedPrefixes;
  }

  /** Returns the new value of each changed key; {@code null} if the key must be deleted. */
  public Map<String, byte @Nullable []> changes() {
    return changes;
  }
}

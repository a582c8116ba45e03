package cutline.runtime.memory;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** A store that isn't saved to disk, for tests and temporary processes. */
public final class MemoryStore implements Store {

  private final TreeMap<String, byte[]> values = new TreeMap<>();

  /** Creates an empty store. */
  public MemoryStore() {}

  @Override
  public synchronized void commit(Batch batch) {
    for (String prefix : batch.deletedPrefixes()) {
      values.subMap(prefix, prefix + Character.MAX_VALUE).clear();
    }
    for (var change : batch.changes().entrySet()) {
      byte[] value = change.getValue();
      if (value == null) {
        values.remove(change.getKey());
      } else {
        values.put(change.getKey(), value);
      }
    }
  }

  @Override
  public synchronized void scan(String prefix, BiConsumer<String, byte[]> visitor) {
    for (Map.Entry<String, byte[]> entry : values.tailMap(prefix, true).entrySet()) {
      if (!entry.getKey().startsWith(prefix)) {
        return;
      }
      visitor.accept(entry.getKey(), entry.getValue());
    }
  }

  @Override
  public boolean waitsForDisk() {
    return false;
  }

  @Override
  public void close() {}
}

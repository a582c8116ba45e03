package cutline.runtime.memory;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A store that isn't saved to disk, for tests and temporary processes. */
public final class MemoryStore implements Store {

  /** The heap that an entry takes besides its key and its value. */
  private static final int OVERHEAD = 100;

  private static final long MAX_JOURNAL_BYTES = Runtime.getRuntime().maxMemory() / 4;

  private final TreeMap<String, byte[]> values = new TreeMap<>();
  private long journalBytes;

  /** Creates an empty store. */
  public MemoryStore() {}

  @Override
  public synchronized void commit(Batch batch) {
    for (String prefix : batch.deletedPrefixes()) {
      Map<String, byte[]> deleted = values.subMap(prefix, prefix + Character.MAX_VALUE);
      deleted.forEach((key, value) -> journalBytes -= journalBytes(key, value));
      deleted.clear();
    }
    batch
        .changes()
        .forEach((key, value) -> {
          byte[] old = value == null ? values.remove(key) : values.put(key, value);
          journalBytes += journalBytes(key, value) - journalBytes(key, old);
        });
  }

  private static int journalBytes(String key, byte @Nullable [] value) {
    return value == null || !key.startsWith(StoreKey.JOURNAL)
        ? 0
        : OVERHEAD + key.length() + value.length;
  }

  @Override
  public synchronized void scan(
      String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {
    int left = limit;
    for (Map.Entry<String, byte[]> entry : values.tailMap(from, true).entrySet()) {
      if (left-- == 0 || !entry.getKey().startsWith(prefix)) {
        return;
      }
      visitor.accept(entry.getKey(), entry.getValue());
    }
  }

  @Override
  public synchronized void scan(String prefix, BiConsumer<String, byte[]> visitor) {
    scan(prefix, prefix, Integer.MAX_VALUE, visitor);
  }

  @Override
  public synchronized @Nullable String whyNoRoom() {
    return journalBytes <= MAX_JOURNAL_BYTES
        ? null
        : "its journal fills a quarter of the heap: give it a store on disk or a larger heap"
            + " (-Xmx), or shorten keepReplies";
  }

  @Override
  public boolean waitsForDisk() {
    return false;
  }

  @Override
  public void close() {}
}

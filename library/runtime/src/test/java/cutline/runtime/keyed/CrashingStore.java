package cutline.runtime.keyed;

import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.function.BiConsumer;

/** A store whose commit fails on request, and which counts what is asked of it. */
final class CrashingStore implements Store {

  private final MemoryStore durable = new MemoryStore();
  int commitsLeft = Integer.MAX_VALUE;
  int largeBatch = Store.super.largeBatch();
  long largestCommit;
  int scans;

  @Override
  public void commit(Batch batch) throws StoreException {
    if (commitsLeft-- == 0) {
      throw new StoreException("crash");
    }
    long bytes =
        batch.changes().values().stream().mapToLong(each -> each == null ? 0 : each.length).sum();
    largestCommit = Math.max(largestCommit, bytes);
    durable.commit(batch);
  }

  @Override
  public void scan(String prefix, BiConsumer<String, byte[]> visitor) {
    scans++;
    durable.scan(prefix, visitor);
  }

  @Override
  public int largeBatch() {
    return largeBatch;
  }

  @Override
  public void close() {}
}

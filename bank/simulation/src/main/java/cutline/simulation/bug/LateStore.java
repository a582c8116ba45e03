package cutline.simulation.bug;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.function.BiConsumer;

/** A store that writes each commit only at the next commit, so a crash loses the last commit. */
final class LateStore extends ForwardingStore {

  private Batch held = new Batch();

  LateStore(Store real) {
    super(real);
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    flush();
    held = batch;
  }

  private void flush() throws StoreException {
    Batch late = held;
    held = new Batch();
    if (!late.isEmpty()) {
      real.commit(late);
    }
  }

  @Override
  public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    flush();
    real.scan(prefix, from, limit, visitor);
  }
}

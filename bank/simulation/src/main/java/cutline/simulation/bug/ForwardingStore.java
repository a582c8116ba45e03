package cutline.simulation.bug;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.function.BiConsumer;

/** Passes every call on to a real store, so that a faulty store overrides only what it breaks. */
class ForwardingStore implements Store {

  final Store real;

  ForwardingStore(Store real) {
    this.real = real;
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    real.commit(batch);
  }

  @Override
  public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    real.scan(prefix, from, limit, visitor);
  }

  @Override
  public boolean isAtRecordedLocation() {
    return real.isAtRecordedLocation();
  }

  @Override
  public void recordLocation() throws StoreException {
    real.recordLocation();
  }

  @Override
  public boolean forgetLocation() throws StoreException {
    return real.forgetLocation();
  }

  @Override
  public void close() {
    real.close();
  }
}

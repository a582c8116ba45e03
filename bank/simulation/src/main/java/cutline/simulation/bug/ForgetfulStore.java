package cutline.simulation.bug;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A faulty store that silently skips some writes or deletions. */
final class ForgetfulStore extends ForwardingStore {

  private final BiPredicate<String, byte @Nullable []> isForgotten;

  /**
   * Creates a store that skips each change for which {@code isForgotten} returns true. The
   * arguments of {@code isForgotten} are the key (or the deleted prefix) and the new value, which
   * is {@code null} for a deletion.
   */
  ForgetfulStore(Store real, BiPredicate<String, byte @Nullable []> isForgotten) {
    super(real);
    this.isForgotten = isForgotten;
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    Batch kept = new Batch();
    batch.deletedPrefixes().stream()
        .filter(prefix -> !isForgotten.test(prefix, null))
        .forEach(kept::deletePrefix);
    batch
        .changes()
        .forEach((key, value) -> {
          if (isForgotten.test(key, value)) {
            return;
          }
          if (value == null) {
            kept.delete(key);
          } else {
            kept.put(key, value);
          }
        });
    real.commit(kept);
  }
}

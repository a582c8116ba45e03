package cutline.bench;

import cutline.runtime.Batch;
import cutline.runtime.Store;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.BiConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.jspecify.annotations.Nullable;

/** Times those steps of a durable branch that end in a commit. */
final class StepTimer {

  private final ThreadLocal<Boolean> hasCommitted = ThreadLocal.withInitial(() -> false);
  private volatile @Nullable Histogram nanos;

  /** Returns the durations of the steps that end while {@code action} runs. */
  Histogram during(Callable<?> action) throws Exception {
    Histogram recorded = new SynchronizedHistogram(3);
    nanos = recorded;
    var _ = action.call();
    nanos = null;
    return recorded;
  }

  ScheduledExecutorService newThread() {
    return new ScheduledThreadPoolExecutor(
        1, Thread.ofPlatform().name("process").daemon().factory()) {
      private long start;

      @Override
      protected void beforeExecute(Thread thread, Runnable task) {
        start = System.nanoTime();
        hasCommitted.set(false);
      }

      @Override
      protected void afterExecute(Runnable task, Throwable thrown) {
        Histogram recorded = nanos;
        if (recorded != null && hasCommitted.get()) {
          recorded.recordValue(System.nanoTime() - start);
        }
      }
    };
  }

  Store observing(Store store) {
    return new Store() {
      @Override
      public void commit(Batch batch) throws StoreException {
        hasCommitted.set(true);
        store.commit(batch);
      }

      @Override
      public void scan(String prefix, BiConsumer<String, byte[]> visitor) throws StoreException {
        store.scan(prefix, visitor);
      }

      @Override
      public void close() {
        store.close();
      }
    };
  }
}

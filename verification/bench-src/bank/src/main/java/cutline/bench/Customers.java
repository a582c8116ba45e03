package cutline.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Threads that each repeat a task until this object is closed. */
final class Customers implements AutoCloseable {

  interface Task {
    void run(int customer) throws Exception;
  }

  private final List<Future<?>> threads = new ArrayList<>();
  private final LongAdder done = new LongAdder();
  private volatile boolean isClosed;

  Customers(int count, Task task) {
    IntStream.range(0, count)
        .forEach(customer -> {
          FutureTask<?> thread =
              new FutureTask<>(() -> {
                for (; !isClosed; done.increment()) {
                  task.run(customer);
                }
                return customer;
              });
          threads.add(thread);
          Thread.ofPlatform().daemon().start(thread);
        });
  }

  /** Returns how often the task has run, on all threads together. */
  long done() {
    return done.sum();
  }

  /** Waits for the running tasks, and throws an exception if any task has failed. */
  @Override
  public void close() throws ExecutionException, TimeoutException {
    isClosed = true;
    try {
      for (Future<?> thread : threads) {
        thread.get(1, TimeUnit.MINUTES);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

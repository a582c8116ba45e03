package cutline.backup.concurrent;

import cutline.backup.model.BackupException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs one step on several servers at once. */
public final class Parallel {

  /** Threads are reused, because starting them would lengthen each attempt to find a cut. */
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("cutline-backup").factory());

  public interface Step<T> {
    void run(T item) throws BackupException, IOException, InterruptedException;
  }

  private Parallel() {}

  /** Runs at most {@code limit} steps at a time. */
  public static <T> void each(Collection<? extends T> items, int limit, Step<T> step)
      throws BackupException, IOException, InterruptedException {
    Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
    each(
        Collections.nCopies(limit, waiting),
        queue -> {
          for (T item = queue.poll(); item != null; item = queue.poll()) {
            if (Thread.interrupted()) {
              throw new InterruptedException();
            }
            step.run(item);
          }
        });
  }

  /** Returns when no step is running. The first failure interrupts the others, and is thrown. */
  public static <T> void each(Collection<? extends T> items, Step<T> step)
      throws BackupException, IOException, InterruptedException {
    // A canceled step counts as done at once, but its run lasts until its thread has left it.
    List<CompletableFuture<Void>> runs = new ArrayList<>();
    CompletionService<T> completions =
        new ExecutorCompletionService<>(
            task -> runs.add(CompletableFuture.runAsync(task, THREADS)));
    List<Future<T>> steps = new ArrayList<>();
    for (T item : items) {
      steps.add(
          completions.submit(() -> {
            step.run(item);
            return item;
          }));
    }
    try {
      for (int i = 0; i < steps.size(); i++) {
        completions.take().get();
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case BackupException failure -> throw failure;
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    } finally {
      steps.forEach(each -> each.cancel(true));
      runs.forEach(CompletableFuture::join);
    }
  }
}

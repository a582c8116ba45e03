package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.api.internal.Adapters;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's pending requests, which fail when the node stops. Their results are passed on outside
 * the node's thread, so that callbacks can't block it. The threads for results and timeouts belong
 * to the node, because other code in the JVM can keep the common pool busy.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Comparing futures by identity is intended.
final class Requests {

  private static final long OVERDUE_INTERVAL = Duration.ofMillis(250).toNanos();

  /** A few threads, so that one slow callback doesn't delay all other results. */
  private static final int RESULT_THREADS = 4;

  private final BooleanSupplier isNodeThread;
  private final ForkJoinPool results =
      new ForkJoinPool(RESULT_THREADS, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, true);
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().name("cutline-timeouts").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  /** The pending futures, each with the exception that it fails with if the node stops. */
  private final Map<CompletableFuture<?>, Function<String, RuntimeException>> pending =
      new ConcurrentHashMap<>();

  /** Why the node has stopped, in a sentence; {@code null} while the node is running. */
  private final AtomicReference<@Nullable String> end = new AtomicReference<>();

  private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

  Requests(BooleanSupplier isNodeThread) {
    this.isNodeThread = isNodeThread;
    timer.setRemoveOnCancelPolicy(true);
  }

  /** Runs an action when a timeout has expired, and then repeatedly until the future is done. */
  void whileOverdue(CompletableFuture<?> future, Duration timeout, Runnable action) {
    long delay = TimeUnit.NANOSECONDS.convert(timeout);
    Future<?> task =
        timer.scheduleWithFixedDelay(action, delay, OVERDUE_INTERVAL, TimeUnit.NANOSECONDS);
    var unused = future.whenComplete((result, failure) -> task.cancel(false));
  }

  /** Starts a request that may have taken effect if the node stops. */
  <T extends @Nullable Object> CompletableFuture<T> change(Supplier<CompletableFuture<T>> request) {
    return start(request, OutcomeUnknownException::new);
  }

  /** Starts a request that changes nothing. */
  <T extends @Nullable Object> CompletableFuture<T> query(Supplier<CompletableFuture<T>> request) {
    return start(request, why -> new RefusedException(Reason.STOPPED, why));
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      Supplier<CompletableFuture<T>> request, Function<String, RuntimeException> ifStopped) {
    if (isNodeThread.getAsBoolean()) {
      throw new IllegalStateException(
          "an application must not call its own node: use the context instead, and never block");
    }
    String earlier = end.get();
    if (earlier != null) {
      return CompletableFuture.failedFuture(new RefusedException(Reason.STOPPED, earlier));
    }
    CompletableFuture<T> promise = new CompletableFuture<>();
    pending.put(promise, ifStopped);
    var unusedRemoval = promise.whenComplete((result, failure) -> pending.remove(promise));
    var unused =
        request
            .get()
            .whenCompleteAsync(
                (value, failure) -> {
                  if (failure == null) {
                    promise.complete(value);
                  } else {
                    promise.completeExceptionally(Adapters.forUser(failure));
                  }
                },
                results);
    String reason = end.get();
    if (reason != null) {
      promise.completeExceptionally(ifStopped.apply(reason));
    }
    return promise;
  }

  /** Returns a future that {@link #end} completes. */
  CompletableFuture<@Nullable Void> ended() {
    return ended.copy();
  }

  boolean hasEnded() {
    return end.get() != null;
  }

  /** Makes all pending and later requests fail. Only the first call has an effect. */
  void end(String reason, boolean isFailure) {
    if (!end.compareAndSet(null, reason)) {
      return;
    }
    var unused =
        ended.completeAsync(
            () -> {
              if (isFailure) {
                throw new RefusedException(Reason.STOPPED, reason);
              }
              return null;
            },
            results);
    results.shutdown();
    timer.shutdown();
    pending.forEach((each, ifStopped) -> each.completeExceptionally(ifStopped.apply(reason)));
  }
}

package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.api.internal.Adapters;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's pending requests, which fail when the node stops. Their results are passed on outside
 * the node's thread, so that callbacks can't block it. The threads for results and timeouts belong
 * to the node, because other code in the JVM can keep the common pool busy.
 */
final class Requests {

  /** This many requests take about a third of a heap of 256 MB. */
  static final int MAX_PENDING = 131_072;

  private static final String TOO_MANY =
      "%,d calls are already waiting (the maximum): try again later".formatted(MAX_PENDING);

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

  private final Set<Pending<?>> pending = ConcurrentHashMap.newKeySet();

  /** Why new requests are refused, in a sentence; {@code null} while the node accepts them. */
  private final AtomicReference<@Nullable String> stopReason = new AtomicReference<>();

  private final AtomicBoolean hasEnded = new AtomicBoolean();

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

  /** Starts a request that changes nothing, so that its outcome is never unknown. */
  <T extends @Nullable Object> CompletableFuture<T> query(Supplier<CompletableFuture<T>> request) {
    return start(request, true);
  }

  /** Starts a request that may change something. */
  <T extends @Nullable Object> CompletableFuture<T> change(Supplier<CompletableFuture<T>> request) {
    return start(request, false);
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      Supplier<CompletableFuture<T>> request, boolean isQuery) {
    if (isNodeThread.getAsBoolean()) {
      throw new IllegalStateException(
          "an application must not call its own node: use the context instead, and never block");
    } else if (isStopping()) {
      return CompletableFuture.failedFuture(stopped());
    } else if (pending.size() >= MAX_PENDING) {
      return CompletableFuture.failedFuture(new RefusedException(Reason.BUSY, TOO_MANY));
    }
    Pending<T> added = new Pending<>(request.get(), isQuery);
    pending.add(added);
    var unused = added.source.whenCompleteAsync(added::passOn, results);
    if (hasEnded.get()) {
      added.end();
    }
    return added.promise;
  }

  /** A request counts until the node is done with it, even if its caller has given up earlier. */
  private final class Pending<T extends @Nullable Object> {
    final CompletableFuture<T> source;
    final CompletableFuture<T> promise = new CompletableFuture<>();
    final boolean isQuery;

    Pending(CompletableFuture<T> source, boolean isQuery) {
      this.source = source;
      this.isQuery = isQuery;
    }

    void passOn(T value, @Nullable Throwable failure) {
      pending.remove(this);
      if (failure == null) {
        promise.complete(value);
      } else {
        Throwable cause = Adapters.forUser(failure);
        promise.completeExceptionally(
            isQuery && cause instanceof OutcomeUnknownException ? stopped() : cause);
      }
    }

    void end() {
      source.completeExceptionally(stopped());
      var unused = source.whenComplete(this::passOn);
    }
  }

  /** Returns the refusal for a request that hasn't begun before {@link #refuseNew}. */
  RefusedException stopped() {
    return new RefusedException(Reason.STOPPED, String.valueOf(stopReason.get()));
  }

  /** Returns a future that {@link #end} completes. */
  CompletableFuture<@Nullable Void> ended() {
    return ended.copy();
  }

  boolean isStopping() {
    return stopReason.get() != null;
  }

  /** Refuses all later requests. Only the first reason counts. */
  void refuseNew(String reason) {
    stopReason.compareAndSet(null, reason);
  }

  /**
   * Refuses the requests that are still pending, so first end those that may have taken effect.
   * Only the first call has an effect.
   */
  void end(String reason, boolean isFailure) {
    refuseNew(reason);
    if (hasEnded.getAndSet(true)) {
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
    pending.forEach(Pending::end);
  }
}

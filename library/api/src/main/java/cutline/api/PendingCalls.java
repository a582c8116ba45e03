package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.api.internal.Adapters;
import cutline.runtime.ClientRequest;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.process.status.CallAdmission.Need;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's pending calls, which fail when the node stops. Their results are passed on outside the
 * node's thread, so that callbacks can't block it. The threads for results and timeouts belong to
 * the node, because other code in the JVM can keep the common pool busy.
 */
final class PendingCalls<S, M> {

  private static final long OVERDUE_INTERVAL = Duration.ofMillis(250).toNanos();

  /** A few threads, so that one slow callback doesn't delay all other results. */
  private static final int RESULT_THREADS = 4;

  /** Decides how a call fails when the node stops. */
  private enum Kind {
    /** It changes nothing, so its outcome is never unknown. */
    QUERY,

    /** It is refused, unless the engine has already called its outcome unknown. */
    CHANGE,

    /**
     * A client's request. It may be committed and waiting for its reply, so its outcome is unknown.
     */
    REQUEST
  }

  private final Engine<S, M> engine;

  /** The context class loader of the thread that has started the node. */
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

  private final ForkJoinPool results =
      new ForkJoinPool(RESULT_THREADS, this::newResultThread, null, true);
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().name("cutline-timeouts").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  private final Set<Pending<?>> pending = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean hasEnded = new AtomicBoolean();

  private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

  PendingCalls(Engine<S, M> engine) {
    this.engine = engine;
    timer.setRemoveOnCancelPolicy(true);
  }

  /**
   * A pool's threads get the system's class loader, which can't see the program's classes if those
   * are in a Spring Boot jar or a servlet container.
   */
  private ForkJoinWorkerThread newResultThread(ForkJoinPool pool) {
    ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /** Runs an action when a timeout has expired, and then repeatedly until the future is done. */
  void whileOverdue(CompletableFuture<?> future, Duration timeout, Runnable action) {
    long delay = TimeUnit.NANOSECONDS.convert(timeout);
    Future<?> task =
        timer.scheduleWithFixedDelay(action, delay, OVERDUE_INTERVAL, TimeUnit.NANOSECONDS);
    var _ = future.whenComplete((result, failure) -> task.cancel(false));
  }

  /** Runs an action that changes nothing on the node's thread. */
  <T extends @Nullable Object> CompletableFuture<T> read(Function<NodeAccess<S, M>, T> action) {
    return query(Need.CURRENT_STATE, () -> engine.call(Need.CURRENT_STATE, action));
  }

  /** Waits for a call, and throws its own exception if it fails. */
  static <T> T join(CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Runs an action that may change something on the node's thread. */
  <T extends @Nullable Object> CompletableFuture<T> change(Function<NodeAccess<S, M>, T> action) {
    return start(Need.LASTING_STATE, Kind.CHANGE, () -> engine.call(Need.LASTING_STATE, action));
  }

  /** Like {@link #change}, for an action without a result. */
  CompletableFuture<@Nullable Void> apply(Consumer<NodeAccess<S, M>> action) {
    return this.<@Nullable Void>change(access -> {
      action.accept(access);
      return null;
    });
  }

  /** See {@link Node#request}. */
  CompletableFuture<M> ask(String key, M message, Duration timeout) {
    ClientRequest request = new ClientRequest(key);
    return await(key, request, timeout, (access, reply) -> access.accept(request, message, reply));
  }

  /** See {@link Node#awaitReply}. */
  CompletableFuture<M> awaitReply(String key, Duration timeout) {
    return await(key, null, timeout, (access, reply) -> access.awaitReply(key, reply));
  }

  /**
   * Runs an action that arranges for a key's reply, and waits for that. The timeout ends the
   * caller's wait at once, but the request counts as pending until the node's thread has taken it.
   * Otherwise, a hung node's mailbox could grow without limit.
   */
  private CompletableFuture<M> await(
      String key,
      @Nullable ClientRequest request,
      Duration timeout,
      BiConsumer<NodeAccess<S, M>, CompletableFuture<M>> action) {
    long delay = Adapters.requireTimeout(timeout);
    CompletableFuture<M> reply = new CompletableFuture<>();
    CompletableFuture<M> promise =
        start(
            Need.LASTING_STATE,
            Kind.REQUEST,
            () ->
                engine
                    .call(
                        Need.LASTING_STATE,
                        request,
                        access -> {
                          action.accept(access, reply);
                          return true;
                        })
                    .thenCompose(accepted -> reply));
    Runnable expire = () -> promise.completeExceptionally(Adapters.noReply(key, timeout));
    Future<?> task = timer.schedule(() -> results.execute(expire), delay, TimeUnit.NANOSECONDS);
    var _ =
        promise.whenComplete((result, failure) -> {
          task.cancel(false);
          reply.cancel(false); // The caller may have given up.
        });
    return promise;
  }

  /** Starts a call that changes nothing, and has steps of its own, such as a snapshot. */
  <T extends @Nullable Object> CompletableFuture<T> query(
      Need need, Supplier<CompletableFuture<T>> call) {
    return start(need, Kind.QUERY, call);
  }

  /** Like {@link #query}, for a restore. */
  <T extends @Nullable Object> CompletableFuture<T> command(Supplier<CompletableFuture<T>> call) {
    return start(Need.CURRENT_STATE, Kind.CHANGE, call);
  }

  /** Starts a call, unless it is refused on arrival. */
  private <T extends @Nullable Object> CompletableFuture<T> start(
      Need need, Kind kind, Supplier<CompletableFuture<T>> call) {
    if (engine.isEngineThread()) {
      throw new IllegalStateException(
          "an application must not call its own node: use the context instead, and never block");
    }
    EngineRefusedException refusal = engine.admission().onArrival(need, pending.size());
    if (refusal != null) {
      return CompletableFuture.failedFuture(Adapters.forUser(refusal));
    }

    Pending<T> added = new Pending<>(call.get(), kind);
    pending.add(added);
    var _ = added.source.whenCompleteAsync(added::passOn, results);
    if (hasEnded.get()) {
      added.end();
    }
    return added.promise;
  }

  /** A call counts until the node is done with it, even if its caller has given up earlier. */
  private final class Pending<T extends @Nullable Object> {
    final CompletableFuture<T> source;
    final CompletableFuture<T> promise = new CompletableFuture<>();
    final Kind kind;

    Pending(CompletableFuture<T> source, Kind kind) {
      this.source = source;
      this.kind = kind;
    }

    void passOn(T value, @Nullable Throwable failure) {
      pending.remove(this);
      if (failure == null) {
        promise.complete(value);
      } else {
        Throwable cause = Adapters.forUser(failure);
        promise.completeExceptionally(
            kind == Kind.QUERY && cause instanceof OutcomeUnknownException ? stopped() : cause);
      }
    }

    void end() {
      source.completeExceptionally(
          kind == Kind.REQUEST
              ? new OutcomeUnknownException(stopped().getMessage() + "")
              : stopped());
      Thread closing = Thread.currentThread(); // The callbacks run before close() returns.
      ClassLoader own = closing.getContextClassLoader();
      closing.setContextClassLoader(loader);
      var _ = source.whenComplete(this::passOn);
      closing.setContextClassLoader(own);
    }
  }

  private Throwable stopped() {
    return Adapters.forUser(Objects.requireNonNull(engine.admission().ifStopped()));
  }

  /** Returns a future that {@link #end} completes. */
  CompletableFuture<@Nullable Void> ended() {
    return ended.copy();
  }

  /**
   * Refuses the calls that are still pending, so first end those that may have taken effect. Only
   * the first call has an effect.
   */
  void end(String reason, boolean isFailure) {
    engine.admission().stop(reason);
    if (hasEnded.getAndSet(true)) {
      return;
    }
    var _ =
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

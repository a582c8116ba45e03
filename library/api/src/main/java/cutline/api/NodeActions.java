package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.api.internal.Snapshots;
import cutline.runtime.Store;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.Watchdog;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the actions of requests on a node's thread. */
@SuppressWarnings("CollectionUndefinedEquality") // Comparing futures by identity is intended.
final class NodeActions<S, M> implements Snapshots.Actions<S, M> {

  private final Engine<S, M> engine;
  private final Store store;
  private final Watchdog watchdog;
  private final Requests requests;

  /** The results of the snapshots and restores whose start is committed. */
  private final Set<CompletableFuture<?>> underWay = ConcurrentHashMap.newKeySet();

  NodeActions(Engine<S, M> engine, Store store, Watchdog watchdog, Requests requests) {
    this.watchdog = watchdog;
    this.engine = engine;
    this.store = store;
    this.requests = requests;
  }

  /**
   * Every request passes through here, so none is confirmed by a node that can't keep its effects.
   */
  <T extends @Nullable Object> CompletableFuture<T> call(Function<NodeAccess<S, M>, T> action) {
    Optional<RefusedException> full = storeRefusal();
    if (full.isPresent()) {
      return CompletableFuture.failedFuture(full.get());
    }
    return engine.request(access -> {
      if (requests.isStopping()) {
        throw requests.stopped();
      }
      return action.apply(access);
    });
  }

  @Override
  public void start(CompletableFuture<?> result, Consumer<NodeAccess<S, M>> action) {
    var unused =
        call(
                access -> {
                  action.accept(access);
                  return true;
                })
            .thenRun(() -> track(result))
            .exceptionally(failure -> {
              result.completeExceptionally(failure);
              return null;
            });
  }

  private void track(CompletableFuture<?> result) {
    underWay.add(result);
    var unused = result.whenComplete((value, failure) -> underWay.remove(result));
  }

  /** Stops the engine for good, and ends the requests that may have taken effect. */
  void abandon(String reason) {
    requests.refuseNew(reason);
    OutcomeUnknownException unknown = new OutcomeUnknownException(reason);
    engine.abandon(unknown);
    underWay.forEach(result -> result.completeExceptionally(unknown));
  }

  /** Runs an action that may change something, unless a restore is about to undo it. */
  <T extends @Nullable Object> CompletableFuture<T> change(Function<NodeAccess<S, M>, T> action) {
    return requests.change(() ->
        call(access -> {
          access.requireNoRestore();
          return action.apply(access);
        }));
  }

  /** Like {@link #change}, for an action without a result. */
  CompletableFuture<@Nullable Void> apply(Consumer<NodeAccess<S, M>> action) {
    return this.<@Nullable Void>change(access -> {
      action.accept(access);
      return null;
    });
  }

  @Override
  public void failIfStuck(CompletableFuture<?> future, Duration timeout) {
    requests.whileOverdue(
        future,
        timeout,
        () -> {
          storeRefusal().ifPresent(future::completeExceptionally);
          if (watchdog.isHung()) {
            future.completeExceptionally(
                new RefusedException(Reason.TIMED_OUT, "no snapshot: this node hangs"));
          }
        });
  }

  private Optional<RefusedException> storeRefusal() {
    Reason reason = store.isRemote() ? Reason.STORE_UNAVAILABLE : Reason.STORE_FULL;
    return Optional.ofNullable(store.waitReason()).map(why -> new RefusedException(reason, why));
  }
}

package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.api.internal.Snapshots;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.Watchdog;
import cutline.runtime.process.status.CallAdmission.Need;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the steps of snapshots and restores on a node's thread. Unlike calls, these outlast their
 * commit.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Comparing futures by identity is intended.
final class SnapshotActions<S, M> implements Snapshots.Actions<S, M> {

  private final Engine<S, M> engine;
  private final Watchdog watchdog;
  private final PendingCalls<S, M> calls;

  /** The results of the snapshots and restores whose start is committed. */
  private final Set<CompletableFuture<?>> underWay = ConcurrentHashMap.newKeySet();

  SnapshotActions(Engine<S, M> engine, Watchdog watchdog, PendingCalls<S, M> calls) {
    this.engine = engine;
    this.watchdog = watchdog;
    this.calls = calls;
  }

  @Override
  public void start(CompletableFuture<?> result, Consumer<NodeAccess<S, M>> action) {
    if (failIfStoreWaits(result)) {
      return;
    }
    var _ =
        engine
            .call(
                Need.CURRENT_STATE,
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

  @Override
  public <T> T await(Supplier<CompletableFuture<T>> call) {
    return PendingCalls.join(calls.query(Need.CURRENT_STATE, call));
  }

  private void track(CompletableFuture<?> result) {
    underWay.add(result);
    var _ = result.whenComplete((value, failure) -> underWay.remove(result));
  }

  /** Ends the snapshots and restores that may have taken effect. */
  void abandon(OutcomeUnknownException unknown) {
    underWay.forEach(result -> result.completeExceptionally(unknown));
  }

  @Override
  public void failIfStuck(CompletableFuture<?> future, Duration timeout) {
    calls.whileOverdue(
        future,
        timeout,
        () -> {
          if (!failIfStoreWaits(future) && watchdog.isHung()) {
            future.completeExceptionally(
                new RefusedException(Reason.TIMED_OUT, "no snapshot: this node hangs"));
          }
        });
  }

  private boolean failIfStoreWaits(CompletableFuture<?> future) {
    EngineRefusedException refusal = engine.admission().ifStoreWaits();
    return refusal != null && future.completeExceptionally(refusal);
  }
}

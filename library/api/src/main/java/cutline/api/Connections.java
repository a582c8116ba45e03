package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.runtime.node.Watchdog;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The peers that a node is connected to. Any thread may ask, or wait for all of them. */
@SuppressWarnings("CollectionUndefinedEquality") // Comparing futures by identity is intended.
final class Connections {

  private final String name;
  private final Set<String> peers;
  private final Store store;
  private final Watchdog watchdog;
  private final Set<String> connected = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<@Nullable Void>> waiting = ConcurrentHashMap.newKeySet();

  Connections(String name, Set<String> peers, Store store, Watchdog watchdog) {
    this.name = name;
    this.peers = peers;
    this.store = store;
    this.watchdog = watchdog;
  }

  /**
   * Returns whether the node hangs, or waits for its database. Such a node loses its connections,
   * but its thread is blocked, and can't report that yet.
   */
  static boolean isCutOff(Store store, Watchdog watchdog) {
    return (store.isRemote() && store.waitReason() != null) || watchdog.isHung();
  }

  List<String> list() {
    return isCutOff(store, watchdog) ? List.of() : connected.stream().sorted().toList();
  }

  void add(String peer) {
    connected.add(peer);
    endWaitIfComplete();
  }

  void remove(String peer) {
    connected.remove(peer);
  }

  void clear() {
    connected.clear();
  }

  /** See {@link Node#awaitPeers}. */
  CompletableFuture<@Nullable Void> awaitAll(PendingCalls<?, ?> calls, Duration timeout) {
    CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
    waiting.add(ready);
    endWaitIfComplete();
    calls.whileOverdue(
        ready,
        timeout,
        () -> {
          Set<String> missing = new TreeSet<>(peers);
          list().forEach(missing::remove);
          if (missing.isEmpty()) {
            ready.complete(null);
          } else {
            String reason = "%s is not connected to %s".formatted(name, String.join(", ", missing));
            ready.completeExceptionally(new RefusedException(Reason.PEER_OFFLINE, reason));
          }
        });
    return ready.whenComplete((result, failure) -> waiting.remove(ready));
  }

  private void endWaitIfComplete() {
    if (list().containsAll(peers)) {
      waiting.forEach(ready -> ready.complete(null));
    }
  }
}

package cutline.api.internal;

import cutline.api.Codec;
import cutline.api.GlobalSnapshot;
import cutline.api.Node;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.RefusedException.Reason;
import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedPiece;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries out the calls that take or restore a snapshot. {@link Node} documents them. */
public final class Snapshots<S, M> {

  /** How the calls reach their node. */
  public interface Actions<S, M> {

    /** Runs an action on the node's thread. If it throws an exception, {@code result} fails. */
    void start(CompletableFuture<?> result, Consumer<NodeAccess<S, M>> action);

    /** Makes a call that changes nothing, and returns its result, or throws its exception. */
    <T> T await(Supplier<CompletableFuture<T>> call);

    /** Fails an overdue call, because the node can't while it hangs or waits for its store. */
    default void failIfStuck(CompletableFuture<?> result, Duration timeout) {}
  }

  private record Pending<S, M>(
      CompletableFuture<DecidedSnapshot<S, M>> result, boolean needsContent) {}

  private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(30);

  private final Actions<S, M> actions;
  private final Codec<S, M> codec;
  private final Set<String> others;
  private final Supplier<String> requestIds;
  private final Map<String, Pending<S, M>> snapshots = new ConcurrentHashMap<>();

  private final Map<String, CompletableFuture<@Nullable Void>> restores = new ConcurrentHashMap<>();

  /** {@code requestIds} must not repeat an id, even after a restart. */
  public Snapshots(
      Actions<S, M> actions, Codec<S, M> codec, Set<String> others, Supplier<String> requestIds) {
    this.requestIds = requestIds;
    this.actions = actions;
    this.codec = codec;
    this.others = others;
  }

  /** See {@link Node#checkpoint}. */
  public CompletableFuture<String> checkpoint(Duration timeout) {
    return take(timeout, /* needsContent= */ false)
        .thenApply(decided ->
            new TaggedId(decided.tag(), Objects.requireNonNull(decided.snapshot().id()))
                .toString());
  }

  /** See {@link Node#snapshot}. */
  public CompletableFuture<GlobalSnapshot<S, M>> snapshot(Duration timeout) {
    return take(timeout, /* needsContent= */ true)
        .thenCompose(decided -> withKeyedState(decided, timeout));
  }

  private CompletableFuture<DecidedSnapshot<S, M>> take(Duration timeout, boolean needsContent) {
    String requestId = requestIds.get();
    CompletableFuture<DecidedSnapshot<S, M>> taken = new CompletableFuture<>();
    snapshots.put(requestId, new Pending<>(taken, needsContent));
    actions.start(
        taken,
        access -> {
          if (access.initiate(requestId, timeout) instanceof Initiation.Busy busy) {
            throw new RefusedException(Reason.BUSY, busy.reason());
          }
        });
    actions.failIfStuck(taken, timeout);
    return taken.whenComplete((result, failure) -> snapshots.remove(requestId));
  }

  private CompletableFuture<GlobalSnapshot<S, M>> withKeyedState(
      DecidedSnapshot<S, M> decided, Duration timeout) {
    SnapshotResult<S, M> result = decided.snapshot();
    SnapshotId id = Objects.requireNonNull(result.id());
    CompletableFuture<SortedMap<String, KeyedPiece>> fetched = new CompletableFuture<>();
    actions.start(fetched, access -> access.fetchKeyedState(id, timeout, fetched));
    actions.failIfStuck(fetched, timeout);
    return fetched.thenApply(pieces -> {
      SortedMap<String, EncodedMaps> maps = new TreeMap<>();
      Map<String, EntrySource> journals = new TreeMap<>();
      pieces.forEach((process, piece) -> {
        maps.put(process, new EncodedMaps(process, piece.getEntries()));
        if (!piece.getContinuesAfter().isEmpty()) {
          journals.put(process, journal(id, process, piece.getContinuesAfter(), timeout));
        }
      });
      TaggedId tagged = new TaggedId(decided.tag(), id);
      return new SnapshotContent<>(
          tagged, codec, result.states(), result.channels(), maps, journals);
    });
  }

  /** Returns a process's journal, which is fetched a few pieces at a time whenever it is read. */
  private EntrySource journal(SnapshotId id, String process, String start, Duration timeout) {
    return visitor -> {
      for (String cursor = start; !cursor.isEmpty(); ) {
        KeyedPiece piece = fetchJournal(id, process, cursor, timeout);
        KeyedEntries.parseFrom(piece.getEntries()).getEntriesList().forEach(visitor);
        cursor = piece.getContinuesAfter();
      }
    };
  }

  /** A node fetches each snapshot for only one caller at a time. */
  private synchronized KeyedPiece fetchJournal(
      SnapshotId id, String process, String cursor, Duration timeout) throws IOException {
    try {
      SortedMap<String, KeyedPiece> pieces =
          actions.await(() -> {
            CompletableFuture<SortedMap<String, KeyedPiece>> fetched = new CompletableFuture<>();
            actions.start(
                fetched, access -> access.fetch(id, Map.of(process, cursor), timeout, fetched));
            actions.failIfStuck(fetched, timeout);
            return fetched;
          });
      return Objects.requireNonNull(pieces.get(process));
    } catch (RefusedException | OutcomeUnknownException e) {
      throw new IOException(
          ("the replies that %s keeps are unavailable (%s): save the snapshot while the nodes are"
                  + " running, or leave them out with withoutJournal()")
              .formatted(process, e.getMessage()),
          e);
    }
  }

  /** See {@link Node#restore}. */
  public CompletableFuture<@Nullable Void> restore(String snapshot) {
    String requestId = requestIds.get();
    CompletableFuture<@Nullable Void> restored = new CompletableFuture<>();
    restores.put(requestId, restored);
    actions.start(
        restored,
        access -> {
          for (String peer : others) {
            if (!access.isConnected(peer)) {
              throw new RefusedException(
                  Reason.PEER_OFFLINE, peer + " is offline, but a restore needs all nodes");
            }
          }
          if (!TaggedId.hasTag(snapshot)) {
            throw new RefusedException(
                Reason.NOT_FOUND,
                "snapshot %s is not one of the ids that restorable() returns".formatted(snapshot));
          }
          TaggedId wanted = TaggedId.parse(snapshot);
          access.restore(requestId, wanted.id(), OptionalInt.of(wanted.tag()), RESTORE_TIMEOUT);
        });
    return restored.whenComplete((result, failure) -> restores.remove(requestId));
  }

  /** Returns whether a {@link #restore} that was started here hasn't ended yet. */
  public boolean isRestoring() {
    return !restores.isEmpty();
  }

  /** Answers {@link NodeListener#needsContent}. */
  public boolean needsContent(String requestId) {
    Pending<S, M> pending = snapshots.get(requestId);
    return pending != null && pending.needsContent();
  }

  /** Must be told of each {@link NodeListener#decided}. */
  public void decided(String requestId, DecidedSnapshot<S, M> decided) {
    Pending<S, M> pending = snapshots.get(requestId);
    SnapshotResult<S, M> snapshot = decided.snapshot();

    if (pending != null && snapshot.isComplete()) {
      pending.result().complete(decided);
    } else if (pending != null) {
      Reason reason =
          snapshot.status() == SnapshotStatus.INCOMPLETE ? Reason.TIMED_OUT : Reason.FAILED;
      pending
          .result()
          .completeExceptionally(new RefusedException(reason, "no snapshot: " + snapshot.reason()));
    }
  }

  /** Must be told of each {@link NodeListener#restoreEnded}. */
  public void restoreEnded(String requestId, @Nullable String failure) {
    CompletableFuture<@Nullable Void> future = restores.get(requestId);
    if (future == null) {
      return;
    }
    if (failure == null) {
      future.complete(null);
    } else {
      future.completeExceptionally(new RefusedException(Reason.FAILED, failure));
    }
  }
}

package cutline.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@link Law#SNAPSHOT_RESTORABLE}. A <i>restore point</i> is a complete snapshot that has
 * fewer rivals than any process keeps snapshots. A rival is another complete snapshot that wasn't
 * yet decided when this one began, so some process may have seen it as the later one.
 */
final class RestorePoints {

  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(10);

  private final SimulatedWorld world;

  /** For each snapshot, how many snapshots were known to be complete when it began. */
  private final Map<SnapshotId, Integer> completeBefore = new HashMap<>();

  /** These count as rivals, because an initiator may die before it reports a durable decision. */
  private final Set<SnapshotId> unanswered = new HashSet<>();

  RestorePoints(SimulatedWorld world) {
    this.world = world;
  }

  void began(SnapshotId id) {
    if (completeBefore.putIfAbsent(id, world.oracle.complete.size()) == null) {
      unanswered.add(id);
    }
  }

  void answered(@Nullable SnapshotId id) {
    unanswered.remove(id);
  }

  /** Returns whether a snapshot is known to be a restore point. */
  boolean contains(SnapshotId id) {
    List<SnapshotResult<TracedState, TracedTransfer>> complete = world.oracle.complete;
    if (complete.stream().noneMatch(snapshot -> id.equals(snapshot.id()))) {
      return false;
    }
    int rivals = complete.size() - 1 - Objects.requireNonNull(completeBefore.get(id));
    return world.plan.topology().names().stream()
        .allMatch(name -> rivals + unanswered.size() < world.plan.snapshotLimits(name).kept());
  }

  /** If a snapshot is a restore point, checks that even the processes that are down have it. */
  void requireStored(SnapshotId id) {
    if (contains(id)) {
      world.processes.forEach(process -> process.store.requirePart(process.name(), id));
    }
  }

  /** Called when a restore is refused because the snapshot is said to be gone or incomplete. */
  void notFound(SnapshotId id, @Nullable String reason) {
    if (contains(id)) {
      throw Law.SNAPSHOT_RESTORABLE.broken(
          "snapshot %s is complete, but its restore was refused: %s", id, reason);
    }
  }

  /** Checks all restore points. Call this only when the world is at rest. */
  void atRest() {
    List<SnapshotResult<TracedState, TracedTransfer>> points =
        world.oracle.complete.stream().filter(snapshot -> contains(id(snapshot))).toList();
    points.forEach(snapshot -> requireListed(id(snapshot)));
    if (!points.isEmpty()) {
      // One is enough, because a process needs all later cuts to read the oldest.
      requireKeyedState(points.getFirst());
    }
  }

  private void requireListed(SnapshotId id) {
    for (SimulatedProcess process : world.processes) {
      process.store.requirePart(process.name(), id);
      if (process.access().restorable().stream().noneMatch(listed -> listed.id().equals(id))) {
        throw Law.SNAPSHOT_RESTORABLE.broken(
            "snapshot %s is complete, but %s doesn't list it as restorable", id, process.name());
      }
    }
  }

  private void requireKeyedState(SnapshotResult<TracedState, TracedTransfer> snapshot) {
    SnapshotId id = id(snapshot);
    CompletableFuture<SortedMap<String, KeyedPiece>> fetched = new CompletableFuture<>();
    world.processes.getFirst().post(access -> access.fetchKeyedState(id, FETCH_TIMEOUT, fetched));
    world.settle();
    if (fetched.isCompletedExceptionally()
        && world.processes.getFirst().lacksHeap(fetched.exceptionNow().getMessage())) {
      return;
    }
    if (fetched.state() != CompletableFuture.State.SUCCESS) {
      throw Law.SNAPSHOT_RESTORABLE.broken(
          "snapshot %s is complete, but its keyed state can't be fetched: %s",
          id, fetched.isDone() ? fetched.exceptionNow().getMessage() : "no answer");
    }
    snapshot
        .states()
        .forEach((name, state) -> {
          Map<String, String> actual =
              entries(
                  fetched
                      .resultNow()
                      .getOrDefault(name, KeyedPiece.getDefaultInstance())
                      .getEntries());
          if (!actual.equals(KeyedDigits.of(state))) {
            throw Law.KEYED_STATE_EXACT.broken(
                "in snapshot %s, %s has the keyed state %s instead of %s",
                id, name, actual, KeyedDigits.of(state));
          }
        });
  }

  private static Map<String, String> entries(ByteString encoded) {
    Map<String, String> entries = new TreeMap<>();
    try {
      for (KeyedEntry entry : KeyedEntries.parseFrom(encoded).getEntriesList()) {
        String key = entry.getKey().substring(KeyedDigits.NAME.length() + 1);
        entries.put(key, entry.getValue().toStringUtf8());
      }
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("fetched keyed state cannot be parsed", e);
    }
    return entries;
  }

  private static SnapshotId id(SnapshotResult<?, ?> snapshot) {
    return Objects.requireNonNull(snapshot.id());
  }
}

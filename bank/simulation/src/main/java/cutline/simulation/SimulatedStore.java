package cutline.simulation;

import cutline.core.SnapshotId;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.store.StoreKey.PartKey;
import cutline.simulation.plan.Operation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store that keeps its data when its process dies, and that can kill the process during a commit.
 * When the store is opened, it discards a partially written commit, as a log with checksums does.
 */
final class SimulatedStore implements Store {

  private static final int MAX_DECIDED = 16;

  /** No process in a simulated world has more keys than this for its part of a snapshot. */
  private static final int MAX_KEYS_PER_PART = 64;

  /** At rest, a process has the cuts of at most 16 complete and 16 failed snapshots. */
  private static final int MAX_CUTS = 32;

  private final MemoryStore disk = new MemoryStore();
  private final int process;
  private final Oracle oracle;
  private @Nullable Batch torn;
  private Operation.@Nullable CrashPoint trap;
  private int skip;
  private boolean isAtRecordedLocation;

  SimulatedStore(int process, Oracle oracle) {
    this.process = process;
    this.oracle = oracle;
  }

  SimulatedStore copy(Oracle other) {
    SimulatedStore copy = new SimulatedStore(process, other);
    Batch all = new Batch();
    disk.scan("", all::put);
    copy.disk.commit(all);
    return copy;
  }

  @Override
  public boolean isAtRecordedLocation() {
    return isAtRecordedLocation;
  }

  @Override
  public void recordLocation() {
    isAtRecordedLocation = true;
  }

  @Override
  public boolean forgetLocation() {
    isAtRecordedLocation = false;
    return true;
  }

  /** Kills the process during a commit, after {@code skipped} more successful commits. */
  void trap(Operation.CrashPoint where, int skipped) {
    trap = where;
    skip = skipped;
  }

  void disarm() {
    trap = null;
  }

  void open(boolean keepsTornWrites) {
    Batch partial = torn;
    torn = null;
    if (partial != null && keepsTornWrites) {
      disk.commit(partial);
    }
  }

  @Override
  public void commit(Batch batch) {
    Operation.CrashPoint where = trap;
    if (where != null && (!canStrike(where, batch) || skip-- > 0)) {
      where = null;
    }
    if (where == Operation.CrashPoint.TORN_WRITE) {
      torn = half(batch);
    }
    if (where == Operation.CrashPoint.TORN_WRITE || where == Operation.CrashPoint.BEFORE_SYNC) {
      trap = null;
      throw new SimulatedCrash(where);
    }
    disk.commit(batch);
    byte[] state = batch.changes().get(StoreKey.STATE.key());
    if (state != null) {
      // Only a restore deletes the logs to all peers.
      boolean startsEpoch = batch.deletedPrefixes().contains(StoreKey.OUTBOX.key());
      oracle.committed(process, TracedCodec.tag(state), startsEpoch);
    }
    if (where != null) {
      trap = null;
      throw new SimulatedCrash(where);
    }
  }

  private boolean canStrike(Operation.CrashPoint where, Batch batch) {
    Set<String> changed = batch.changes().keySet();
    return switch (where) {
      case WHILE_ROLLING_BACK ->
          changed.contains(StoreKey.ROLLBACK.key()) || !keys(StoreKey.ROLLBACK.key()).isEmpty();
      case WHILE_MERGING ->
          changed.stream()
              .allMatch(key ->
                  key.startsWith(StoreKey.OLD_VALUES.key()) || key.startsWith(StoreKey.CUT.key()));
      default -> true;
    };
  }

  /** Makes a rollback or a merge commit as often as it may, so that a crash can interrupt it. */
  @Override
  public int largeBatch() {
    return 0;
  }

  /** Returns the first half of a batch's changes, but at least one change. */
  private static Batch half(Batch batch) {
    Batch half = new Batch();
    batch.deletedPrefixes().forEach(half::deletePrefix);
    List<String> keys = new ArrayList<>(batch.changes().keySet());
    keys.remove(StoreKey.EVENT_COUNT.key());
    for (String key : keys.subList(0, (keys.size() + 1) / 2)) {
      byte[] value = batch.changes().get(key);
      if (value == null) {
        half.delete(key);
      } else {
        half.put(key, value);
      }
    }
    return half;
  }

  @Override
  public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {
    disk.scan(prefix, from, limit, visitor);
  }

  void requireForgotten(String name, int processes) {
    if (!keys(StoreKey.RECORDING.key()).isEmpty()) {
      throw Law.NO_RECORDING_LEFT.broken(
          "all snapshots are decided, but %s is still recording %s",
          name, StoreKey.RECORDING.rest(keys(StoreKey.RECORDING.key()).getFirst()));
    }
    if (!keys(StoreKey.RESTORE.key()).isEmpty()) {
      throw Law.RESTORE_EXACT.broken(
          "everything has settled, but %s is still waiting for a restore", name);
    }
    if (!keys(StoreKey.OUTBOX.key()).isEmpty()) {
      throw Law.MEMORY_BOUNDED.broken(
          "everything is acknowledged, but %s still keeps %s",
          name, keys(StoreKey.OUTBOX.key()).getFirst());
    }
    if (keys(StoreKey.INITIATION.key()).size() > MAX_DECIDED
        || keys(StoreKey.CUT.key()).size() > MAX_CUTS
        || keys(StoreKey.PART.key()).size() > MAX_DECIDED * processes * MAX_KEYS_PER_PART) {
      throw Law.MEMORY_BOUNDED.broken("%s keeps too much data about decided snapshots", name);
    }
  }

  /** Checks that the store has what a restore of this complete snapshot reads. */
  void requirePart(String name, SnapshotId id) {
    if (keys(PartKey.STATE.key(id)).isEmpty()) {
      throw Law.SNAPSHOT_RESTORABLE.broken(
          "snapshot %s is complete, but %s has erased its part", id, name);
    }
    List<String> cuts = new ArrayList<>();
    disk.scan(
        StoreKey.CUT.key(), (_, label) -> cuts.add(new String(label, StandardCharsets.UTF_8)));
    if (!keys(PartKey.KEYED.key(id)).isEmpty() && !cuts.contains(id.toString())) {
      throw Law.SNAPSHOT_RESTORABLE.broken(
          "snapshot %s is complete, but %s has erased its cut of the keyed state", id, name);
    }
  }

  private List<String> keys(String prefix) {
    List<String> keys = new ArrayList<>();
    disk.scan(prefix, (key, _) -> keys.add(key));
    return keys;
  }

  @Override
  public void close() {}
}

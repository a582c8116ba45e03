package cutline.runtime.node;

import cutline.runtime.memory.MemoryStore;
import cutline.runtime.network.Connection;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store that keeps its data when its process crashes. Tests can choose the commit at which the
 * process crashes, and see how the store was used.
 */
public final class FragileStore implements Store {

  public static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** No test may write a larger value: a chunk that ends with the largest message. */
  private static final int MAX_VALUE = BufferedStore.CHUNK_BYTES + 2 * Connection.MAX_FRAME;

  public int largeBatch = Store.super.largeBatch();

  /** The most bytes that a commit's values have had. */
  public long largestCommit;

  public int scans;
  int lookUps;
  boolean failsLookUps;
  boolean isNearlyFull;

  private final Store durable;
  private int crashBefore;
  private int crashAfter;
  private int failAt;
  private int commits;
  private boolean isAtRecordedLocation = true;
  private boolean hasAcceptedLoss;
  private Runnable onCommit = () -> {};

  public FragileStore() {
    this(new MemoryStore());
  }

  /** {@code durable} must open again by itself when it is used after {@link #close}. */
  public FragileStore(Store durable) {
    this.durable = durable;
  }

  /** Simulates a crash right before the commit with this number, counted from 1. */
  public void crashBefore(int commit) {
    crashBefore = commit;
  }

  /**
   * Simulates a crash right after this commit, before the process learns that the commit has
   * succeeded.
   */
  public void crashAfter(int commit) {
    crashAfter = commit;
  }

  public void failAt(int commit) {
    failAt = commit;
  }

  void onCommit(Runnable action) {
    onCommit = action;
  }

  public int commits() {
    return commits;
  }

  /** Returns a copy that knows that it was moved. */
  FragileStore moved() {
    FragileStore copy = copy();
    copy.isAtRecordedLocation = false;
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

  /** Returns a copy for one start, at which an operator accepts that it lacks commits. */
  FragileStore withAcceptedLoss() {
    FragileStore copy = moved();
    copy.hasAcceptedLoss = true;
    return copy;
  }

  @Override
  public boolean hasAcceptedLoss() {
    return hasAcceptedLoss;
  }

  @Override
  public String howToAcceptLoss() {
    return "accept it";
  }

  @Override
  public String howToTrust() {
    return "say so";
  }

  FragileStore copy() {
    FragileStore copy = new FragileStore();
    copy.replace(this);
    return copy;
  }

  void replace(FragileStore other) {
    Batch all = new Batch();
    all.deletePrefix("");
    other.scan("", all::put);
    try {
      durable.commit(all);
    } catch (StoreException e) {
      throw new AssertionError(e);
    }
  }

  /** Writes what an earlier version has left, which may be too large for {@link #commit}. */
  public void commitUnchecked(Batch batch) throws StoreException {
    durable.commit(batch);
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    commits++;
    onCommit.run();
    if (commits == crashBefore) {
      throw new Crash();
    }
    if (commits == failAt) {
      throw new StoreException("the disk is full");
    }
    long bytes =
        batch.changes().values().stream().mapToLong(each -> each == null ? 0 : each.length).sum();
    largestCommit = Math.max(largestCommit, bytes);
    batch
        .changes()
        .forEach((key, value) -> {
          if (value != null && value.length > MAX_VALUE) {
            throw new AssertionError("'%s' has %,d bytes".formatted(key, value.length));
          }
        });
    durable.commit(batch);
    if (commits == crashAfter) {
      throw new Crash();
    }
  }

  @Override
  public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {
    scans++;
    try {
      durable.scan(prefix, from, limit, visitor);
    } catch (StoreException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void scan(String prefix, BiConsumer<String, byte[]> visitor) {
    scan(prefix, prefix, Integer.MAX_VALUE, visitor);
  }

  @Override
  public void get(List<String> keys, BiConsumer<String, byte[]> visitor) throws StoreException {
    lookUps++;
    if (failsLookUps) {
      throw new StoreException("a block is damaged");
    }
    durable.get(keys, visitor);
  }

  @Override
  public @Nullable String whyNoRoom() {
    return isNearlyFull ? "its disk is nearly full" : null;
  }

  @Override
  public int largeBatch() {
    return largeBatch;
  }

  byte[] get(String wanted) {
    byte[][] found = {{}};
    scan(
        wanted,
        (key, value) -> {
          if (key.equals(wanted)) {
            found[0] = value;
          }
        });
    return found[0];
  }

  int count(String prefix) {
    int[] count = {0};
    scan(prefix, (_, _) -> count[0]++);
    return count[0];
  }

  @Override
  public void close() {
    durable.close();
  }
}

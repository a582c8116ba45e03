package cutline.runtime.node;

import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.function.BiConsumer;

/**
 * An in-memory store that keeps its data when its process crashes. Tests can choose the commit at
 * which the process crashes.
 */
final class FragileStore implements Store {

  static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final MemoryStore durable = new MemoryStore();
  private int crashBefore;
  private int crashAfter;
  private int failAt;
  private int commits;
  private boolean isInPlace = true;
  private boolean hasAcceptedLoss;
  private Runnable onCommit = () -> {};

  /** Simulates a crash right before the commit with this number, counted from 1. */
  void crashBefore(int commit) {
    crashBefore = commit;
  }

  /**
   * Simulates a crash right after this commit, before the process learns that the commit has
   * succeeded.
   */
  void crashAfter(int commit) {
    crashAfter = commit;
  }

  void failAt(int commit) {
    failAt = commit;
  }

  void onCommit(Runnable action) {
    onCommit = action;
  }

  int commits() {
    return commits;
  }

  /** Returns a copy that knows that it isn't in its place. */
  FragileStore moved() {
    FragileStore copy = copy();
    copy.isInPlace = false;
    return copy;
  }

  @Override
  public boolean isInPlace() {
    return isInPlace;
  }

  @Override
  public void recordPlace() {
    isInPlace = true;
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
    Batch all = new Batch();
    durable.scan("", all::put);
    copy.durable.commit(all);
    return copy;
  }

  void replace(FragileStore copy) {
    Batch all = new Batch();
    all.deletePrefix("");
    copy.durable.scan("", all::put);
    durable.commit(all);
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
    durable.commit(batch);
    if (commits == crashAfter) {
      throw new Crash();
    }
  }

  @Override
  public void scan(String prefix, BiConsumer<String, byte[]> visitor) {
    durable.scan(prefix, visitor);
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
  public void close() {}
}

package cutline.testkit;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.Random;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store that can end a step with a crash: before the commit, after it, or after one of the
 * actions that follow it.
 */
final class CrashingStore implements Store {

  /** An error, so that neither the runtime nor an application's action handles it. */
  static final class Crash extends Error {
    Crash(String when) {
      super(when, null, false, false);
    }
  }

  private static final int NEVER = -2;
  private static final int BEFORE_COMMIT = -1;

  private final TestNode<?, ?, ?> owner;
  private final Store store;

  /** How many of this step's actions run before the crash, unless it is one of the constants. */
  private int crashAfter = NEVER;

  private int calls;
  private int actions;
  private int actionsDone;

  CrashingStore(TestNode<?, ?, ?> owner) {
    this.owner = owner;
    this.store = owner.store;
  }

  void beginStep() {
    crashAfter = NEVER;
    calls = 0;
    actions = 0;
    actionsDone = 0;
  }

  void countCall() {
    calls++;
  }

  void crashAfterCommit() {
    crashAfter = 0;
  }

  void crashAnywhere(Random random) {
    crashAfter = BEFORE_COMMIT + random.nextInt(actions + 2);
  }

  /** Returns an action that counts as one of this step's. */
  Runnable action(Runnable action) {
    actions++;
    return () -> {
      crashIfDue(); // A step that has changed nothing runs its actions without a commit.
      action.run();
      actionsDone++;
      crashIfDue();
    };
  }

  @Override
  public void commit(Batch batch) throws StoreException {
    if (crashAfter != BEFORE_COMMIT) {
      store.commit(batch);
    }
    crashIfDue();
  }

  private void crashIfDue() {
    if (crashAfter == BEFORE_COMMIT) {
      throw new Crash(
          "before its commit, which undoes its last " + (calls == 1 ? "step" : calls + " steps"));
    } else if (crashAfter == actionsDone) {
      String loss =
          ", with %d of its afterCommit actions still to run".formatted(actions - actionsDone);
      throw new Crash("after its commit" + (actionsDone == actions ? "" : loss));
    }
  }

  @Override
  public boolean isAtRecordedLocation() {
    return !owner.hasNewStore;
  }

  @Override
  public void recordLocation() {
    owner.hasNewStore = false;
  }

  @Override
  public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    store.scan(prefix, from, limit, visitor);
  }

  @Override
  public @Nullable String whyNoRoom() {
    return store.whyNoRoom();
  }

  @Override
  public void close() {}
}

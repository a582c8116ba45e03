package cutline.runtime.journal;

import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.JournalHead;
import cutline.runtime.saved.SavedTip;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Hands out the journal's positions, knows which of them each state knows, and can undo the current
 * call's changes.
 *
 * <p>Each restore starts a <i>branch</i> at the journal's end. The history is therefore a tree, and
 * a state knows the path from the root to its <i>tip</i>, the last position that it knows. So that
 * one number is all that a snapshot stores.
 */
final class Timeline {

  /** The current state's tip. It knows everything that will be added to its branch. */
  private static final long OPEN_END = Long.MAX_VALUE - 1;

  private final BufferedStore store;
  private final JournalHead.Builder head;

  /** The first position of each branch, with the tip of the snapshot that it has started from. */
  private final NavigableMap<Long, Long> branches = new TreeMap<>();

  private final Known known;

  /** How to undo each change of the current call, newest first. */
  private final Deque<Runnable> undo = new ArrayDeque<>();

  private Supplier<LongStream> snapshots = LongStream::empty;

  /** See {@link #horizon}, but without its limit; 0 if that must be worked out again. */
  private long firstDifference;

  private boolean isStored;
  private boolean isPositionUsed;
  private boolean isChanged;

  Timeline(BufferedStore store) throws Store.StoreException {
    this.store = store;
    head = store.get(StoreKey.JOURNAL_HEAD.key(), JournalHead.parser()).toBuilder();
    isStored = head.getLastPosition() > 0;
    branches.put(1L, 0L);
    if (isStored) {
      store.scan(
          StoreKey.BRANCH.key(),
          SavedTip.parser(),
          (key, tip) -> branches.put(Long.parseLong(StoreKey.BRANCH.rest(key)), tip.getPosition()));
    }
    known = knownAt(OPEN_END);
  }

  /**
   * Adds a branch to the next commit. An empty branch is replaced, because nothing refers to it.
   */
  static void branch(BufferedStore store, SavedTip tip) throws Store.StoreException {
    long last = store.get(StoreKey.JOURNAL_HEAD.key(), JournalHead.parser()).getLastPosition();
    if (last > 0) {
      store.put(StoreKey.BRANCH.key("" + (last + 1)), tip);
    }
  }

  /** Returns the counters. {@link #save} stores them. */
  JournalHead.Builder head() {
    return head;
  }

  /** Returns what the current state knows. */
  Known known() {
    return known;
  }

  Known knownAt(long tip) {
    return new Known(branches, tip);
  }

  /** Returns the position of whatever happens now. Many things can share one. */
  long position() {
    isPositionUsed = true;
    isChanged = true;
    return end();
  }

  /** Makes whatever happens next get a later position. */
  void advance() {
    if (isPositionUsed) {
      isPositionUsed = false;
      head.setLastPosition(end());
    }
  }

  private long end() {
    return head.getLastPosition() + 1;
  }

  /** Returns the current state's tip. Call {@link #advance} first. */
  long tip() {
    return end() > branches.lastKey() ? head.getLastPosition() : branches.lastEntry().getValue();
  }

  /** Returns whether a restore has happened since a position was used. */
  boolean wasRestoredAfter(long position) {
    return branches.lastKey() > Math.max(1, position);
  }

  /** {@code tips} returns the tip of each snapshot that is, or may become, restorable. */
  void follow(Supplier<LongStream> tips) {
    snapshots = tips;
    snapshotsChanged();
  }

  void snapshotsChanged() {
    firstDifference = 0;
  }

  /**
   * Returns the position below which the past is final: the current state and all restorable
   * snapshots know the same there, so no restore can change it.
   */
  long horizon() {
    return Math.min(firstDifference(), end());
  }

  /** Returns whether a restore could forget what happens now. */
  boolean hasSnapshots() {
    return firstDifference() != Long.MAX_VALUE;
  }

  private long firstDifference() {
    if (firstDifference == 0) {
      firstDifference =
          snapshots
              .get()
              .map(tip -> known.firstDifference(knownAt(tip)))
              .min()
              .orElse(Long.MAX_VALUE);
    }
    return firstDifference;
  }

  /** Notes a change that needs no position, and no undo. */
  void changed() {
    isChanged = true;
  }

  /** Notes a change, and how to undo it if the current call fails. */
  void changed(Runnable reversal) {
    isChanged = true;
    undo.push(reversal);
  }

  void mark() {
    if (!undo.isEmpty()) {
      undo.clear();
    }
  }

  void undo() {
    while (!undo.isEmpty()) {
      undo.pop().run();
    }
  }

  boolean isChanged() {
    return isChanged;
  }

  /** Adds the head to the next commit. */
  void save() {
    if (!isStored) {
      isStored = true;
      store.put(StoreKey.NEEDS_0_3_0, new byte[0]);
      isPositionUsed |= head.getLastPosition() == 0;
    }
    advance();
    store.put(StoreKey.JOURNAL_HEAD.key(), head.build());
    isChanged = false;
    mark();
  }
}

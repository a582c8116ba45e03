package cutline.runtime.snapshot;

import com.google.protobuf.UnsafeByteOperations;
import cutline.core.SnapshotId;
import cutline.runtime.Pages;
import cutline.runtime.Store;
import cutline.runtime.channel.Journal;
import cutline.runtime.saved.SavedPage;
import cutline.runtime.saved.SavedPages;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves an application's {@link Pages} when they change, and can restore the contents that they had
 * at any of the latest cuts. A cut is the moment at which a snapshot records this process's state.
 *
 * <p>A cut copies no pages. Instead, when a page first changes after a cut, its old content is
 * saved. A page's content at a cut is therefore the first old content saved after the cut, or the
 * current content if the page hasn't changed since.
 */
public final class PagedState {

  public static final String PAGE = "page ";
  public static final String CUT = "cut ";
  static final String OLD = "old ";

  /** How many of the latest cuts can be restored. */
  public static final int KEPT = 16;

  /** After this many page inspections, each step checks only a few pages. */
  private static final int FULL_INSPECTIONS = 50_000;

  private static final int PAGES_PER_INSPECTION = 16;

  private final Journal journal;
  private final Pages pages;
  private final int[] hashes;
  private long inspected;
  private boolean isCalled;
  private final BitSet changed = new BitSet();

  /** The earlier contents of the pages that have changed since the last call to {@link #settle}. */
  private Map<Integer, byte[]> before = new HashMap<>();

  /** The cuts that can be restored, oldest first, with their numbers. */
  private final SequencedMap<SnapshotId, Long> cuts = new LinkedHashMap<>();

  private @Nullable SnapshotId pinned;

  /** Pages whose old content has already been saved for the newest cut. */
  private final BitSet kept = new BitSet();

  /** Old page contents that are saved together, which is faster than saving them one by one. */
  private SavedPages.Builder old = SavedPages.newBuilder();

  PagedState(Journal journal, Pages pages) {
    this.journal = journal;
    this.pages = pages;
    this.hashes = new int[pages.count()];
  }

  public void begin(SnapshotId id) {
    // If the oldest cut is pinned, it can't be dropped to make room for a new cut.
    if (pages.count() == 0 || (cuts.size() == KEPT && cuts.firstEntry().getKey().equals(pinned))) {
      return;
    }
    putOld();
    long number = cuts.isEmpty() ? 1 : cuts.lastEntry().getValue() + 1;
    if (cuts.size() == KEPT) {
      long oldest = cuts.pollFirstEntry().getValue();
      journal.delete(key(CUT, oldest));
      journal.deletePrefix(key(OLD, oldest));
    }
    cuts.put(id, number);
    journal.put(key(CUT, number), id.toString().getBytes(StandardCharsets.UTF_8));
    kept.clear();
  }

  /**
   * Prevents this snapshot's cut from being dropped while the snapshot might still be restored.
   * {@code null} removes the protection.
   */
  void pin(@Nullable SnapshotId id) {
    pinned = id;
  }

  public boolean isKept(SnapshotId id) {
    return pages.count() == 0 || cuts.containsKey(id);
  }

  public void willChange(int page) {
    boolean isKept = cuts.isEmpty() || kept.get(page);
    if (!isKept || !before.containsKey(page)) {
      byte[] content = pages.read(page).clone(); // The application may change its array later.
      requireUnchanged(page, content);
      before.putIfAbsent(page, content);
      if (!isKept) {
        kept.set(page);
        old.addPages(
            SavedPage.newBuilder()
                .setPage(page)
                .setContent(UnsafeByteOperations.unsafeWrap(content)));
      }
    }
    changed.set(page);
  }

  /** Keeps all changes made so far, so that {@link #undo} no longer affects them. */
  public void settle() {
    isCalled = true;
    if (!before.isEmpty()) {
      // A new map is faster than clear(), which takes time proportional to the capacity.
      before = new HashMap<>();
    }
  }

  void undo() {
    before.forEach((page, content) -> {
      // A snapshot may have recorded the state since the page first changed. In this case,
      // willChange saves the page's content for the snapshot before the page is overwritten.
      willChange(page);
      pages.write(page, content.clone());
    });
    settle();
  }

  public boolean save() {
    boolean isChanged = !changed.isEmpty();
    if (isCalled) {
      inspect(inspected < FULL_INSPECTIONS ? hashes.length : PAGES_PER_INSPECTION);
    }
    settle();
    putOld();
    for (int page = changed.nextSetBit(0); page >= 0; page = changed.nextSetBit(page + 1)) {
      byte[] content = pages.read(page);
      hashes[page] = Arrays.hashCode(content);
      journal.put(PAGE + Journal.padded(page, 9), content);
    }
    changed.clear();
    isCalled = false;
    return isChanged;
  }

  /**
   * Throws an error if a page has changed without a call to {@link #willChange}, because such a
   * change would be lost at the next start. The first steps and {@link #inspectAll} check all
   * pages. To save time, later steps check only a few pages in turn.
   */
  private void inspect(int count) {
    for (int i = 0; i < Math.min(count, hashes.length); i++) {
      int page = (int) (inspected++ % hashes.length);
      requireUnchanged(page, pages.read(page));
    }
  }

  private void requireUnchanged(int page, byte[] content) {
    if (!changed.get(page)
        && hashes[page] != Arrays.hashCode(content)
        && Arrays.equals(content, pages.read(page))) {
      throw new AssertionError(
          "page %1$d has changed without a call to sender.willChange(%1$d)".formatted(page));
    }
  }

  void inspectAll() {
    inspect(hashes.length);
  }

  private void putOld() {
    if (old.getPagesCount() > 0) {
      journal.put(
          key(OLD, cuts.lastEntry().getValue()) + " " + old.getPages(0).getPage(), old.build());
      old = SavedPages.newBuilder();
    }
  }

  private static String key(String prefix, long cut) {
    return prefix + Journal.padded(cut, 19);
  }

  public void load() throws Store.StoreException {
    journal.deletePrefix("cop"); // Earlier versions used this prefix.
    // At the first start, save all pages, because the application may have filled them already.
    changed.set(0, hashes.length);
    journal.scan(
        PAGE,
        (key, content) -> {
          changed.clear();
          pages.write(Integer.parseInt(key.substring(PAGE.length())), content);
        });
    cuts.putAll(cuts(journal));
    if (!cuts.isEmpty()) {
      readOld(journal, cuts.lastEntry().getValue(), page -> kept.set(page.getPage()));
    }
    Arrays.setAll(hashes, page -> Arrays.hashCode(pages.read(page)));
  }

  private static SequencedMap<SnapshotId, Long> cuts(Journal journal) throws Store.StoreException {
    SequencedMap<SnapshotId, Long> cuts = new LinkedHashMap<>();
    journal.scan(
        CUT,
        (key, id) ->
            cuts.put(
                SnapshotId.parse(new String(id, StandardCharsets.UTF_8)),
                Long.parseLong(key.substring(CUT.length()))));
    return cuts;
  }

  private static void readOld(Journal journal, long cut, Consumer<SavedPage> reader)
      throws Store.StoreException {
    journal.scan(
        key(OLD, cut), SavedPages.parser(), (key, saved) -> saved.getPagesList().forEach(reader));
  }

  /** Returns whether a snapshot's pages can still be restored. True if there are no pages. */
  public static boolean isKept(Journal journal, SnapshotId id) throws Store.StoreException {
    boolean[] hasPages = {false};
    journal.scan(PAGE, (key, value) -> hasPages[0] = true);
    return !hasPages[0] || cuts(journal).containsKey(id);
  }

  /**
   * Restores the stored pages to their contents at a snapshot's cut. The current contents are saved
   * for the newest cut, so that later snapshots can still be restored.
   */
  public static void restore(Journal journal, SnapshotId id) throws Store.StoreException {
    SequencedMap<SnapshotId, Long> cuts = cuts(journal);
    Long restored = cuts.get(id);
    if (restored == null) {
      if (!isKept(journal, id)) {
        throw new Store.StoreException("the pages of this snapshot are no longer available: " + id);
      }
      return;
    }
    long newest = cuts.lastEntry().getValue();
    Map<Integer, byte[]> then = new TreeMap<>();
    Set<Integer> kept = new HashSet<>();
    for (long cut : cuts.values()) {
      if (cut >= restored) {
        readOld(
            journal,
            cut,
            page -> {
              then.putIfAbsent(page.getPage(), page.getContent().toByteArray());
              if (cut == newest) {
                kept.add(page.getPage());
              }
            });
      }
    }
    SavedPages.Builder now = SavedPages.newBuilder();
    for (Map.Entry<Integer, byte[]> page : then.entrySet()) {
      String key = PAGE + Journal.padded(page.getKey(), 9);
      if (!kept.contains(page.getKey())) {
        journal.scan(
            key,
            (stored, content) ->
                now.addPages(
                    SavedPage.newBuilder()
                        .setPage(page.getKey())
                        .setContent(UnsafeByteOperations.unsafeWrap(content))));
      }
      journal.put(key, page.getValue());
    }
    if (now.getPagesCount() > 0) {
      journal.put(key(OLD, newest) + " " + now.getPages(0).getPage(), now.build());
    }
  }
}

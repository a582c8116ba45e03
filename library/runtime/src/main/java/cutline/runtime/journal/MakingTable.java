package cutline.runtime.journal;

import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.Making;
import cutline.runtime.store.StoreKey;
import java.util.BitSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The stored {@link Making}s, one row for each, and the index of twins, which leads from a
 * request's hash to them. Reads see the changes that aren't committed yet.
 */
final class MakingTable {

  /** Stands for a row that doesn't exist. */
  static final Making NONE = Making.getDefaultInstance();

  /** The filter takes up to 2 MB. With a million hashes, it spares 99% of the look-ups. */
  private static final int FILTER_HEX_DIGITS = 6;

  private static final int FILTER_HASHES = 3;

  private static final int ROW_OVERHEAD = 500;

  private record Row(Making committed, Making current) {}

  private final JournalStore store;
  private final Timeline timeline;

  /** The rows that have been read or changed since the last {@link #save}. */
  private final Map<Long, Row> touched = new TreeMap<>();

  /** Roughly how much heap those take. */
  private long touchedBytes;

  /** A Bloom filter of the indexed hashes, because most new requests have no twin. */
  private final BitSet filter = new BitSet();

  MakingTable(JournalStore store, Timeline timeline) {
    this.store = store;
    this.timeline = timeline;
  }

  /** Reads rows in one round trip, so that {@link #get} needs none. */
  void fetch(Collection<Long> numbers) {
    List<Long> missing = numbers.stream().filter(each -> !touched.containsKey(each)).toList();
    if (!missing.isEmpty()) {
      Map<String, Making> found =
          store.get(
              StoreKey.MAKING,
              missing.stream().map(MakingTable::name).toList(),
              JournalStore.decoder(Making.parser()));
      for (long number : missing) {
        Making row = found.getOrDefault(name(number), NONE);
        touched.put(number, new Row(row, row));
        touchedBytes += ROW_OVERHEAD + row.getSerializedSize();
      }
    }
  }

  Making get(long number) {
    fetch(List.of(number));
    return Objects.requireNonNull(touched.get(number)).current();
  }

  /** Returns the next committed rows from a number on, as they are now; none at the end. */
  NavigableMap<Long, Making> page(long from) {
    var rows = store.page(StoreKey.MAKING.key(), from, JournalStore.decoder(Making.parser()));
    rows.replaceAll((number, row) -> touched.getOrDefault(number, new Row(row, row)).current());
    return rows;
  }

  /** Replaces a row that has been read, or deletes it if {@code changed} is {@link #NONE}. */
  void replace(long number, Making old, Making changed) {
    Row before = touched.getOrDefault(number, new Row(old, old));
    touched.put(number, new Row(before.committed(), changed));
    touchedBytes += ROW_OVERHEAD + changed.getSerializedSize();
    timeline.changed(() -> touched.put(number, before));
  }

  /** Returns the row with the lowest number that has this {@code twin_hash}, if any. */
  @Nullable Making twin(String hash) {
    if (filter.isEmpty() || !bits(hash).allMatch(filter::get)) {
      return null;
    }
    for (long from = 0; ; ) {
      var numbers = store.page(twinPrefix(hash), from, _ -> true).navigableKeySet();
      for (long number : numbers) {
        if (get(number).getTwinHash().equals(hash)) { // This step may have used it already.
          return get(number);
        }
      }
      if (numbers.size() < JournalStore.PAGE) {
        return null;
      }
      from = numbers.last() + 1;
    }
  }

  /** Lets {@link #twin} find the committed rows with this hash. */
  void addToFilter(String hash) {
    bits(hash).forEach(filter::set);
  }

  private static IntStream bits(String hash) {
    return IntStream.range(0, FILTER_HASHES)
        .map(i -> i * FILTER_HEX_DIGITS)
        .map(start -> HexFormat.fromHexDigits(hash, start, start + FILTER_HEX_DIGITS));
  }

  /** Returns whether it is time to {@link #save}, during work that needn't be atomic. */
  boolean hasManyChanges() {
    return touchedBytes > store.writes().largeBatch();
  }

  /** Adds the changes to the next commit, and frees the rows in memory. */
  void save() {
    BufferedStore writes = store.writes();
    touched.forEach((number, row) -> {
      String key = StoreKey.MAKING.key(name(number));
      if (row.current().equals(row.committed())) {
        return;
      } else if (row.current().equals(NONE)) {
        writes.delete(key);
      } else {
        writes.put(key, row.current());
      }
      String before = row.committed().getTwinHash();
      String after = row.current().getTwinHash();
      if (!before.equals(after) && !before.isEmpty()) {
        writes.delete(JournalStore.key(twinPrefix(before), number));
      }
      if (!before.equals(after) && !after.isEmpty()) {
        writes.put(JournalStore.key(twinPrefix(after), number), new byte[0]);
      }
    });
    touched.clear();
    touchedBytes = 0;
  }

  private static String name(long number) {
    return BufferedStore.padded(number, 19);
  }

  private static String twinPrefix(String hash) {
    return StoreKey.TWIN_INDEX.key(hash + " ");
  }
}

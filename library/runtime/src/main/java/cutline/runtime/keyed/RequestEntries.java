package cutline.runtime.keyed;

import com.google.protobuf.InvalidProtocolBufferException;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.SavedRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link KeyedState} that is in the {@link ReservedMaps}: how large it is, and what a
 * restore forgets of it.
 *
 * <p>A restore can't undo what a service has done, so an operator must learn which requests were
 * made after the snapshot. Most of those have been answered, and have left the keyed state. So each
 * request also leaves a <i>note</i> in the newest cut, and a restore turns the notes of all cuts
 * that it undoes into entries of {@link ReservedMaps#FORGOTTEN}. That map is itself restored first,
 * so the list stays right even if a later snapshot is restored afterwards.
 */
public final class RequestEntries {

  /** Changes an entry during a restore, and may commit. */
  interface Writer {
    void write(String key, byte[] value) throws Store.StoreException;
  }

  /** Starts the key of a note. The key of the request's entry follows. */
  private static final String NOTE = ReservedMaps.FORGOTTEN + "? ";

  /** The heap that an entry takes besides its key and its value. */
  private static final int OVERHEAD = 80;

  private static final long MAX_FORGOTTEN_HEAP = Runtime.getRuntime().maxMemory() / 8;
  private static final String MORE_FORGOTTEN =
      ReservedMaps.FORGOTTEN + " " + ReservedMaps.MORE_FORGOTTEN;

  private final BufferedStore store;
  private final Cuts cuts;
  private final ChangeLog entries;
  private final KeyOrder sorted;

  /** The heap that each map takes, unless it is empty. */
  private final Map<String, Long> heap = new TreeMap<>();

  private boolean hasMarkedStore;
  private boolean hasCalledService;

  RequestEntries(BufferedStore store, Cuts cuts, ChangeLog entries, KeyOrder sorted)
      throws Store.StoreException {
    this.store = store;
    this.cuts = cuts;
    this.entries = entries;
    this.sorted = sorted;
    hasCalledService = store.contains(StoreKey.HAS_CALLED_SERVICE.key());
  }

  /** Throws an {@link IllegalArgumentException} if the entry is corrupt. */
  void loaded(Cell cell) {
    var _ = decode(cell);
    changed(cell.key(), null, cell.value());
  }

  /** Called before each change, also in a restore. */
  void changed(String key, @Nullable Cell old, byte @Nullable [] value) {
    long before = old == null ? 0 : OVERHEAD + key.length() + old.data().length - old.valueStart();
    long after = value == null ? 0 : OVERHEAD + key.length() + value.length;
    heap.merge(
        key.substring(0, key.indexOf(' ')),
        after - before,
        (sum, change) -> sum + change == 0 ? null : sum + change);
  }

  /**
   * Called when a transaction adds an entry. A forgotten request that is made again leaves the
   * list, and gets no second note: each snapshot after its first one either knows it or lists it.
   */
  void made(String key, byte[] value, Consumer<String> remover) {
    if (!hasMarkedStore) {
      hasMarkedStore = true;
      store.put(StoreKey.NEEDS_0_2_0, new byte[0]);
    }
    if (key.startsWith(ReservedMaps.SERVICE)) {
      if (!hasCalledService) {
        hasCalledService = true;
        store.put(StoreKey.HAS_CALLED_SERVICE.key(), new byte[0]);
      }
      if (entries.get(forgottenKey(key)) == null) {
        cuts.note(NOTE + key, value);
      } else {
        remover.accept(forgottenKey(key));
      }
    }
  }

  private static String forgottenKey(String key) {
    return ReservedMaps.FORGOTTEN + " " + key.substring(ReservedMaps.SERVICE.length());
  }

  /** Returns the value that a restore puts back. A forgotten request's retention starts anew. */
  static byte @Nullable [] restored(KeyedEntry old, long time) throws MalformedException {
    return old.hasValue() && old.getKey().startsWith(ReservedMaps.FORGOTTEN)
        ? forgottenAt(time, old)
        : KeyedState.value(old);
  }

  private static byte[] forgottenAt(long time, KeyedEntry entry) throws MalformedException {
    SavedRequest request = Untrusted.parse(SavedRequest.parser(), entry.getValue().toByteArray());
    return request.toBuilder().setEndedAt(time).build().toByteArray();
  }

  static boolean isNote(KeyedEntry entry) {
    return entry.getKey().startsWith(NOTE);
  }

  /** Lists the requests that have a note in these cuts, unless the restored state repeats them. */
  void listForgotten(Collection<Long> undone, long time, Writer writer)
      throws Store.StoreException {
    for (long cut : undone) {
      cuts.forEachChunk(
          cut,
          (chunk, old) -> {
            for (KeyedEntry entry = old.next(); entry != null; entry = old.next()) {
              store.progress().advance();
              String key = isNote(entry) ? entry.getKey().substring(NOTE.length()) : null;
              if (key != null && entries.get(key) == null) {
                boolean hasRoom =
                    heap(ReservedMaps.FORGOTTEN) < MAX_FORGOTTEN_HEAP
                        || entries.get(forgottenKey(key)) != null;
                writer.write(
                    hasRoom ? forgottenKey(key) : MORE_FORGOTTEN, forgottenAt(time, entry));
              }
            }
          });
    }
  }

  /** Returns whether this process has ever made a request to a service, with any program. */
  public boolean hasCalledService() {
    return hasCalledService;
  }

  /** Returns whether the list of forgotten requests is incomplete. */
  public boolean hasUnlisted() {
    return entries.get(MORE_FORGOTTEN) != null;
  }

  /** Returns roughly how many bytes of heap a map takes. */
  public long heap(String map) {
    return heap.getOrDefault(map, 0L);
  }

  /** Returns the names of the services that have unanswered requests. */
  public List<String> services() {
    return heap.keySet().stream()
        .filter(map -> map.startsWith(ReservedMaps.SERVICE))
        .map(map -> map.substring(ReservedMaps.SERVICE.length()))
        .toList();
  }

  /** Returns an entry that exists. Use this and the next methods only between two calls. */
  public SavedRequest get(String map, String key) {
    return decode(Objects.requireNonNull(entries.get(map + " " + key)));
  }

  /** Returns up to {@code limit} entries of a map, in the order of their keys. */
  public SequencedMap<String, SavedRequest> range(String map, String after, int limit) {
    SequencedMap<String, SavedRequest> found = new LinkedHashMap<>();
    sorted.visit(
        map + " " + after + "\0",
        map + "!",
        cell -> {
          found.put(cell.key().substring(map.length() + 1), decode(cell));
          return found.size() < limit;
        });
    return found;
  }

  /** Returns when each request in a map was made, oldest first. */
  public SequencedMap<String, Long> times(String map) {
    List<Map.Entry<String, Long>> all = new ArrayList<>();
    sorted.visit(
        map + " ",
        map + "!",
        cell ->
            all.add(Map.entry(cell.key().substring(map.length() + 1), decode(cell).getMadeAt())));
    all.sort(Map.Entry.comparingByValue());
    SequencedMap<String, Long> times = new LinkedHashMap<>();
    all.forEach(each -> times.put(each.getKey(), each.getValue()));
    return times;
  }

  private static SavedRequest decode(Cell cell) {
    try {
      int start = cell.valueStart();
      return SavedRequest.parser().parseFrom(cell.data(), start, cell.data().length - start);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("a saved request is corrupt", e);
    }
  }
}

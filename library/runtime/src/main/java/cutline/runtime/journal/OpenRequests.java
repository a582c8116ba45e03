package cutline.runtime.journal;

import com.google.protobuf.InvalidProtocolBufferException;
import cutline.runtime.ReservedMaps;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.store.Store;
import cutline.runtime.store.UncheckedStoreException;
import cutline.runtime.wire.SavedRequest;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of the clients, or those to one service. They are keyed state, so
 * snapshots contain them, and a restore brings them back.
 *
 * <p>A cut keeps a trace of every key that comes and goes after it, and too many of those push old
 * snapshots out. So a request starts in a scratch map, which cuts ignore. Only if it is still open
 * at a cut does it move to the map that snapshots see.
 */
public final class OpenRequests {

  /** The heap that an entry takes besides its key and its value. */
  private static final int OVERHEAD = 80;

  /** A cut moves the scratch map in one commit, so the requests beyond this size skip that map. */
  private static final long MAX_SCRATCH_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private final KeyedState keyed;
  private final Timeline timeline;
  private final String map;
  private final String scratch;
  private long bytes;

  OpenRequests(KeyedState keyed, Timeline timeline, String map) {
    this.keyed = keyed;
    this.timeline = timeline;
    this.map = map;
    this.scratch = ReservedMaps.SCRATCH + map;
    forEach((key, request) -> bytes += OVERHEAD + key.length() + request.getSerializedSize());
  }

  /** Counts the requests, including those of the current call. */
  public int size() {
    return keyed.size(map) + keyed.size(scratch);
  }

  /** Returns roughly how much heap the requests take. */
  public long bytes() {
    return bytes;
  }

  /** Returns the request with this key or id; {@code null} if there is none. */
  public @Nullable SavedRequest get(String key) {
    byte[] value = keyed.get(entry(key));
    return value == null ? null : decode(key, value);
  }

  /** Like {@link #get}, without decoding the request. */
  public boolean has(String key) {
    return keyed.contains(entry(key));
  }

  /** Passes on all requests. The visitor may change them. */
  public void forEach(BiConsumer<String, SavedRequest> visitor) {
    for (String name : List.of(map, scratch)) {
      forEach(name, (key, value) -> visitor.accept(key, decode(key, value)));
    }
  }

  private void forEach(String name, BiConsumer<String, byte[]> visitor) {
    for (String key : keyed.keys(name, Integer.MAX_VALUE)) {
      visitor.accept(key, Objects.requireNonNull(keyed.get(name + " " + key)));
    }
  }

  /** Adds or replaces a request, or removes it if {@code request} is {@code null}. */
  public void set(String key, @Nullable SavedRequest request) {
    String entry = entry(key);
    byte[] old = keyed.get(entry);
    byte[] value = request == null ? null : request.toByteArray();
    long growth = heap(key, value) - heap(key, old);
    keyed.set(entry, value);
    bytes += growth;
    timeline.changed(() -> {
      keyed.set(entry, old);
      bytes -= growth;
    });
  }

  /** Returns where a request is, or would be added. */
  private String entry(String key) {
    String inScratch = scratch + " " + key;
    if (keyed.size(map) == 0 && bytes <= MAX_SCRATCH_BYTES) {
      return inScratch;
    }
    String inMap = map + " " + key;
    boolean isInMap =
        keyed.contains(inMap) || (bytes > MAX_SCRATCH_BYTES && !keyed.contains(inScratch));
    return isInMap ? inMap : inScratch;
  }

  private static long heap(String key, byte @Nullable [] value) {
    return value == null ? 0 : OVERHEAD + key.length() + value.length;
  }

  /** Lets the next cut see all requests. */
  void beforeCut() {
    forEach(
        scratch,
        (key, value) -> {
          keyed.set(scratch + " " + key, null);
          keyed.set(map + " " + key, value);
        });
  }

  /** Returns the number of a request's making. One from elsewhere has none, so its id decides. */
  public static long making(String id, SavedRequest request) {
    return request.getMaking() == 0 ? Ids.number(id) : request.getMaking();
  }

  static SavedRequest decode(String key, byte[] value) {
    try {
      return SavedRequest.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedStoreException(
          new Store.StoreException("the request '" + key + "' is corrupt", e));
    }
  }
}

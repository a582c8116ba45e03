package cutline.runtime.journal;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.store.UncheckedStoreException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the journal's committed values, also in the middle of the application's call. The
 * application could catch a failure, so {@link #requireNoFailure} throws it again before the
 * commit.
 */
final class JournalStore {

  /** How many values {@link #page} reads. The largest ones then take about 11 MB. */
  static final int PAGE = 64;

  interface Decoder<T> {
    T decode(byte[] value) throws MalformedException;
  }

  private final BufferedStore store;
  private @Nullable UncheckedStoreException failure;

  JournalStore(BufferedStore store) {
    this.store = store;
  }

  static <T extends Message> Decoder<T> decoder(Parser<T> parser) {
    return value -> Untrusted.parse(parser, value);
  }

  static String key(String prefix, long number) {
    return prefix + BufferedStore.padded(number, 19);
  }

  BufferedStore writes() {
    return store;
  }

  /** Returns the values that exist, in one round trip, by what follows the prefix of their keys. */
  <T> Map<String, T> get(StoreKey kind, Collection<String> names, Decoder<T> decoder) {
    Map<String, T> found = new HashMap<>();
    try {
      store.get(
          names.stream().map(kind::key).toList(),
          (key, value) -> found.put(kind.rest(key), decoder.decode(value)));
    } catch (Store.StoreException e) {
      throw fail(e);
    }
    return found;
  }

  /** Returns the first values whose keys have a number after this prefix, from a number on. */
  <T> NavigableMap<Long, T> page(String prefix, long from, Decoder<T> decoder) {
    NavigableMap<Long, T> found = new TreeMap<>();
    try {
      store.scan(
          prefix,
          key(prefix, from),
          PAGE,
          (key, value) ->
              found.put(Long.parseLong(key.substring(prefix.length())), decoder.decode(value)));
    } catch (Store.StoreException e) {
      throw fail(e);
    }
    return found;
  }

  void commit() {
    try {
      store.commit();
    } catch (Store.StoreException e) {
      throw fail(e);
    }
  }

  UncheckedStoreException fail(Store.StoreException cause) {
    failure = new UncheckedStoreException(cause);
    return failure;
  }

  void requireNoFailure() {
    if (failure != null) {
      throw failure;
    }
  }
}

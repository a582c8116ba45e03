package cutline.runtime.keyed;

import cutline.runtime.DueTime;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.process.CallGuard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link KeyedState} as the current call sees it, through a {@link KeyedMap} for each name. The
 * values that a call has put or could have modified stay here until the call ends, so a call that
 * fails leaves no trace.
 */
public final class KeyedMaps {

  private final KeyedState state;
  private final MessageCodec<?, ?> codec;
  private final CallGuard guard;

  /** The values that the current call may have changed; {@code null} for a removed entry. */
  private Map<String, @Nullable Value<?>> touched = new LinkedHashMap<>();

  /** How much the current call has changed the size of each map. */
  private final Map<String, Integer> growth = new TreeMap<>();

  /**
   * The last immutable value that was decoded, so that a put after a get needn't decode it again.
   */
  private @Nullable Value<?> lastDecoded;

  private String lastDecodedKey = "";

  /** A decoded value. {@code isPut} says whether the call has put it, rather than only read it. */
  private record Value<V>(V value, Class<V> type, boolean isPut) {}

  @SuppressWarnings("ArrayRecordComponent") // Changes are never compared.
  private record Change(String key, byte @Nullable [] bytes) {}

  public KeyedMaps(KeyedState state, MessageCodec<?, ?> codec, CallGuard guard) {
    this.state = state;
    this.codec = codec;
    this.guard = guard;
  }

  public <V> SortedMap<String, V> map(String name, Class<V> type) {
    if (type.isPrimitive()) {
      throw new IllegalArgumentException(
          "keyed state can't hold %s: use a class such as Long".formatted(type));
    }
    if (type != DueTime.class) {
      DueTime.requireOtherMap(name);
    }
    return new KeyedMap<>(this, KeyedState.requireName(name), type);
  }

  public CallGuard guard() {
    return guard;
  }

  /** Returns a map's size, with the changes of the current call, if there is one. */
  public int count(String name) {
    return state.size(name) + growth.getOrDefault(name, 0);
  }

  /** Removes an entry between two calls. */
  public void removeAtOnce(String name, String key) {
    lastDecoded = null;
    state.set(name + " " + key, null);
  }

  /** Returns the entries that the current call has changed; {@code null} for a removed one. */
  public Map<String, @Nullable Object> changes() {
    Map<String, @Nullable Object> changes = new LinkedHashMap<>();
    touched.forEach((key, value) -> {
      byte[] bytes = value == null ? null : encodeIfChanged(key, value);
      if ((value == null || bytes != null) && !Arrays.equals(bytes, state.get(key))) {
        changes.put(key, value == null ? null : value.value());
      }
    });
    return changes;
  }

  /** Applies the current call's changes. If a value can't be encoded, applies none of them. */
  public void apply() {
    if (touched.isEmpty()) {
      return;
    }
    List<Change> changes = new ArrayList<>(touched.size());
    touched.forEach((key, value) -> {
      advance();
      byte[] bytes = value == null ? null : encodeIfChanged(key, value);
      if (value == null || bytes != null) {
        changes.add(new Change(key, bytes));
      }
    });
    lastDecoded = null;
    changes.forEach(change -> state.set(change.key(), change.bytes()));
    endCall();
  }

  /** Returns a value's new encoding; {@code null} if the call has read it without modifying it. */
  private <V> byte @Nullable [] encodeIfChanged(String key, Value<V> held) {
    byte[] stored = held.isPut() ? null : state.get(key);
    if (stored != null && codec.isEncodedAs(held.value(), held.type(), stored)) {
      return null;
    }
    // The copy is needed because the codec may reuse its buffer.
    byte[] bytes = codec.encodeValue(held.value(), held.type()).clone();
    if (stored != null && (Arrays.equals(bytes, stored) || isAsRead(key, held, stored, bytes))) {
      return null;
    }
    return KeyedState.requireFit(key, bytes);
  }

  /**
   * Returns whether a value is unchanged, although its encoding differs from the {@code stored}
   * one. That happens if an earlier version of the codec wrote it. So we decode it again, and
   * compare both the values and their {@code current} encodings, because only those show the order
   * of a set or a map.
   */
  private <V> boolean isAsRead(String key, Value<V> held, byte[] stored, byte[] current) {
    V asRead = decode(key, stored, held.type());
    return Values.isSame(asRead, held.value())
        && Arrays.equals(current, codec.encodeValue(asRead, held.type()));
  }

  /** Forgets the current call's changes, because the call has failed. */
  public void discard() {
    for (String key : touched.keySet()) {
      advance();
      state.list(key, state.contains(key));
    }
    endCall();
  }

  void advance() {
    state.advance();
  }

  private void endCall() {
    // A new map is faster than clear(), which takes time proportional to the capacity.
    touched = LinkedHashMap.newLinkedHashMap(2);
    growth.clear();
  }

  // The methods below take and return whole keys, which start with the name of their map.

  KeyOrder keys() {
    guard.requireCall();
    return state.keys();
  }

  int size(String name) {
    guard.requireCall();
    return count(name);
  }

  boolean contains(String key) {
    guard.requireCall();
    return touched.containsKey(key) ? touched.get(key) != null : state.contains(key);
  }

  <V> @Nullable V get(String key, Class<V> type) {
    guard.requireCall();
    Value<?> known = touched.get(key);
    if (known != null) {
      return type.cast(known.value());
    }
    if (touched.containsKey(key)) {
      return null;
    } else if (lastDecoded != null && lastDecoded.type() == type && lastDecodedKey.equals(key)) {
      return type.cast(lastDecoded.value());
    }
    byte[] bytes = state.get(key);
    if (bytes == null) {
      return null;
    }
    Value<V> read = new Value<>(decode(key, bytes, type), type, false);
    if (Values.isImmutable(read.value())) {
      lastDecoded = read;
      lastDecodedKey = key;
    } else {
      touched.put(key, read);
    }
    return read.value();
  }

  /** The codec may overwrite {@code bytes}. */
  private <V> V decode(String key, byte[] bytes, Class<V> type) {
    try {
      return codec.decodeValue(bytes, type);
    } catch (MalformedException e) {
      throw new IllegalStateException(
          ("the entry '%s' can't be read (%s): use the version that wrote it, or delete it with"
                  + " keySet().remove")
              .formatted(key, e.getMessage()),
          e);
    }
  }

  /** Replaces an entry without reading it, or removes it if {@code value} is {@code null}. */
  <V> void set(String name, String key, Class<V> type, @Nullable V value) {
    boolean wasPresent = contains(key);
    touched.put(key, value == null ? null : new Value<>(type.cast(value), type, true));
    if (wasPresent != (value != null)) {
      state.list(key, value != null);
      growth.merge(name, wasPresent ? -1 : 1, Integer::sum);
    }
  }
}

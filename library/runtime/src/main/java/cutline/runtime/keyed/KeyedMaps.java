package cutline.runtime.keyed;

import cutline.runtime.CallGuard;
import cutline.runtime.DueTime;
import cutline.runtime.MalformedException;
import cutline.runtime.MessageCodec;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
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
  private final Consumer<Exception> overwritten;

  /** The values that the current call may have changed; {@code null} for a removed entry. */
  private Map<String, @Nullable Value<?>> touched = new LinkedHashMap<>();

  /** How much the current call has changed the size of each map. */
  private final Map<String, Integer> growth = new TreeMap<>();

  /**
   * The last immutable value that was decoded, so that a put after a get needn't decode it again.
   */
  private @Nullable Value<?> lastDecoded;

  /** Why the last unreadable entry that the current call has overwritten couldn't be read. */
  private @Nullable Exception unreadable;

  /**
   * @param asRead the value's encoding when it was read, which may be less exact than the stored
   *     one; {@code null} if unknown
   */
  @SuppressWarnings("ArrayRecordComponent") // Values are never compared.
  private record Value<V>(V value, Class<V> type, byte @Nullable [] asRead) {
    byte[] encode(MessageCodec<?, ?> codec) {
      return codec.encodeValue(value, type);
    }
  }

  /** {@code overwritten} is told once per call that replaces or removes unreadable entries. */
  public KeyedMaps(
      KeyedState state,
      MessageCodec<?, ?> codec,
      CallGuard guard,
      Consumer<Exception> overwritten) {
    this.overwritten = overwritten;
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
    return new KeyedMap<>(this, KeyedState.requireName(name), type, "", null);
  }

  /** Returns the entries that the current call has changed; {@code null} for a removed one. */
  public Map<String, @Nullable Object> changes() {
    Map<String, @Nullable Object> changes = new LinkedHashMap<>();
    touched.forEach((key, value) -> {
      byte[] before = value == null || value.asRead() == null ? state.get(key) : value.asRead();
      if (!Arrays.equals(before, value == null ? null : value.encode(codec))) {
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
    byte[] @Nullable [] encoded = new byte[touched.size()][];
    int index = 0;
    for (Map.Entry<String, @Nullable Value<?>> each : touched.entrySet()) {
      Value<?> value = each.getValue();
      encoded[index++] =
          value == null ? null : KeyedState.requireFit(each.getKey(), value.encode(codec));
    }
    index = 0;
    for (Map.Entry<String, @Nullable Value<?>> each : touched.entrySet()) {
      Value<?> value = each.getValue();
      byte[] bytes = encoded[index++];
      if (value == null || !Arrays.equals(bytes, value.asRead())) {
        state.set(each.getKey(), bytes);
      }
    }
    if (unreadable != null) {
      overwritten.accept(unreadable);
    }
    endCall();
  }

  public void discard() {
    touched.keySet().forEach(key -> state.list(key, state.contains(key)));
    endCall();
  }

  private void endCall() {
    // A new map is faster than clear(), which takes time proportional to the capacity.
    touched = new LinkedHashMap<>();
    growth.clear();
    unreadable = null;
  }

  // The methods below take and return whole keys, which start with the name of their map.

  NavigableSet<String> keys() {
    guard.requireCall();
    return state.keys();
  }

  int size(String name) {
    guard.requireCall();
    return state.size(name) + growth.getOrDefault(name, 0);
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
    byte[] bytes = touched.containsKey(key) ? null : state.get(key);
    if (bytes == null) {
      return null;
    }
    if (lastDecoded != null
        && lastDecoded.type() == type
        && Arrays.equals(lastDecoded.asRead(), bytes)) {
      return type.cast(lastDecoded.value());
    }
    try {
      V value = codec.decodeValue(bytes.clone(), type); // The codec may overwrite its input.
      if (Values.isImmutable(value)) {
        lastDecoded = new Value<>(value, type, bytes);
      } else {
        byte[] asRead = codec.skipsRoundTripCheck() ? null : codec.encodeValue(value, type);
        touched.put(key, new Value<>(value, type, asRead));
      }
      return value;
    } catch (MalformedException e) {
      throw new IllegalStateException(
          "the entry '%s' can't be read: %s".formatted(key, e.getMessage()), e);
    }
  }

  /**
   * Replaces an entry, or removes it if {@code value} is {@code null}. Returns its earlier value;
   * {@code null} if it had none, or that can't be read.
   */
  <V> @Nullable V set(String name, String key, Class<V> type, @Nullable V value) {
    guard.requireCall();
    V before = null;
    try {
      before = get(key, type);
    } catch (IllegalStateException e) {
      unreadable = e;
    }
    boolean wasPresent = before != null || contains(key);
    touched.put(key, value == null ? null : new Value<>(type.cast(value), type, null));
    if (wasPresent != (value != null)) {
      state.list(key, value != null);
      growth.merge(name, wasPresent ? -1 : 1, Integer::sum);
    }
    return before;
  }
}

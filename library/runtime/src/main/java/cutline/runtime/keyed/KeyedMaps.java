package cutline.runtime.keyed;

import cutline.runtime.MalformedException;
import cutline.runtime.MessageCodec;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Presents {@link KeyedState} to the application as maps. The values that a call has put or could
 * have modified stay here until the call ends, so a call that fails leaves no trace.
 */
public final class KeyedMaps {

  private final KeyedState state;
  private final MessageCodec<?, ?> codec;

  /** The values that the current call may have changed; {@code null} for a removed entry. */
  private Map<String, @Nullable Value<?>> touched = new LinkedHashMap<>();

  /** The keys that the current call has added, even if it has removed them again. */
  private final NavigableSet<String> added = new TreeSet<>();

  /** How much the current call has changed the size of each map. */
  private final Map<String, Integer> growth = new TreeMap<>();

  /** The thread that is calling the application; {@code null} between calls. */
  private @Nullable Thread caller;

  /** For each map, a key up to which the current call has removed all entries. */
  private final Map<String, String> emptied = new TreeMap<>();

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

  public KeyedMaps(KeyedState state, MessageCodec<?, ?> codec) {
    this.state = state;
    this.codec = codec;
  }

  public <V> Map<String, V> map(String name, Class<V> type) {
    if (type.isPrimitive()) {
      throw new IllegalArgumentException(
          "keyed state can't hold %s: use a class such as Long".formatted(type));
    }
    return new View<>(KeyedState.requireName(name), type);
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
    discard();
  }

  public void discard() {
    // A new map is faster than clear(), which takes time proportional to the capacity.
    touched = new LinkedHashMap<>();
    added.clear();
    growth.clear();
    emptied.clear();
  }

  /**
   * Lets only this thread use the maps, or none if it is {@code null}. Returns the previous one.
   */
  public @Nullable Thread admit(@Nullable Thread thread) {
    Thread previous = caller;
    caller = thread;
    return previous;
  }

  private void requireCall() {
    if (!Thread.currentThread().equals(caller)) {
      throw new IllegalStateException(
          "use keyed state only during the call that it came from");
    }
  }

  private boolean contains(String key) {
    return touched.containsKey(key) ? touched.get(key) != null : state.contains(key);
  }

  private final class View<V> extends AbstractMap<String, V> {
    private final String name;
    private final Class<V> type;

    View(String name, Class<V> type) {
      this.name = name;
      this.type = type;
    }

    @Override
    public boolean containsKey(Object key) {
      requireCall();
      return key instanceof String text && contains(name + " " + text);
    }

    @Override
    public @Nullable V get(Object key) {
      requireCall();
      return key instanceof String text ? read(name + " " + text) : null;
    }

    private @Nullable V read(String key) {
      Value<?> known = touched.get(key);
      if (known != null) {
        return type.cast(known.value());
      }
      byte[] bytes = touched.containsKey(key) ? null : state.get(key);
      if (bytes == null) {
        return null;
      }
      try {
        V value = codec.decodeValue(bytes, type);
        if (!Immutable.is(value)) {
          byte[] asRead = codec.isProven() ? null : codec.encodeValue(value, type);
          touched.put(key, new Value<>(value, type, asRead));
        }
        return value;
      } catch (MalformedException e) {
        throw new IllegalStateException(
            "the entry '%s' can't be read: %s".formatted(key, e.getMessage()), e);
      }
    }

    @Override
    public @Nullable V put(String key, V value) {
      Objects.requireNonNull(value, "keyed state can't hold null");
      V before = get(key);
      String whole = KeyedState.key(name, key);
      touched.put(whole, new Value<>(type.cast(value), type, null));
      if (before == null) {
        added.add(whole);
        emptied.computeIfPresent(name, (unused, upTo) -> upTo.compareTo(whole) < 0 ? upTo : null);
        growth.merge(name, 1, Integer::sum);
      }
      return before;
    }

    @Override
    public @Nullable V remove(Object key) {
      V before = get(key);
      if (before != null) {
        touched.put(name + " " + key, null);
        growth.merge(name, -1, Integer::sum);
      }
      return before;
    }

    @Override
    public int size() {
      requireCall();
      return state.size(name) + growth.getOrDefault(name, 0);
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Entry<String, V>> iterator() {
          return new Entries();
        }

        @Override
        public int size() {
          return View.this.size();
        }
      };
    }

    private final class Entries implements Iterator<Entry<String, V>> {
      /** The last key returned. At first, the map's name, which sorts right before its keys. */
      private String last = name;

      private @Nullable String nextKey() {
        requireCall();
        boolean isFirst = last.equals(name);
        String key = state.keyAfter(isFirst ? emptied.getOrDefault(name, name) : last, added);
        while (key != null && key.startsWith(name + " ") && !contains(key)) {
          if (isFirst) { // Otherwise, removing the first entry n times would take n² steps.
            emptied.put(name, key);
          }
          key = state.keyAfter(key, added);
        }
        return key != null && key.startsWith(name + " ") ? key : null;
      }

      @Override
      public boolean hasNext() {
        return nextKey() != null;
      }

      @Override
      public Entry<String, V> next() {
        String key = nextKey();
        if (key == null) {
          throw new NoSuchElementException();
        }
        last = key;
        return new SimpleEntry<>(
            key.substring(name.length() + 1), Objects.requireNonNull(read(key))) {
          @Override
          public V setValue(V value) {
            put(getKey(), value);
            return super.setValue(value);
          }
        };
      }

      @Override
      public void remove() {
        if (last.equals(name)) {
          throw new IllegalStateException("call next before remove");
        }
        View.this.remove(last.substring(name.length() + 1));
      }
    }
  }
}

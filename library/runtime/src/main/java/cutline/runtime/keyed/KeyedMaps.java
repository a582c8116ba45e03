package cutline.runtime.keyed;

import cutline.runtime.DueTime;
import cutline.runtime.MalformedException;
import cutline.runtime.MessageCodec;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Presents {@link KeyedState} to the application as maps. The values that a call has put or could
 * have modified stay here until the call ends, so a call that fails leaves no trace.
 */
public final class KeyedMaps {

  private final KeyedState state;
  private final MessageCodec<?, ?> codec;
  private final Consumer<Exception> overwritten;

  /** The values that the current call may have changed; {@code null} for a removed entry. */
  private Map<String, @Nullable Value<?>> touched = new LinkedHashMap<>();

  /** The keys that the current call has added, even if it has removed them again. */
  private final NavigableSet<String> added = new TreeSet<>();

  /** How much the current call has changed the size of each map. */
  private final Map<String, Integer> growth = new TreeMap<>();

  /** The thread that is calling the application; {@code null} between calls. */
  private @Nullable Thread caller;

  /** Whether the current call has put or removed an entry, even if that made no difference. */
  private boolean hasWritten;

  /**
   * The last immutable value that was decoded, so that a put after a get needn't decode it again.
   */
  private @Nullable Value<?> lastDecoded;

  /** Why the last unreadable entry that the current call has overwritten couldn't be read. */
  private @Nullable Exception unreadable;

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

  /** {@code overwritten} is told once per call that replaces or removes unreadable entries. */
  public KeyedMaps(KeyedState state, MessageCodec<?, ?> codec, Consumer<Exception> overwritten) {
    this.overwritten = overwritten;
    this.state = state;
    this.codec = codec;
  }

  public <V> Map<String, V> map(String name, Class<V> type) {
    if (type.isPrimitive()) {
      throw new IllegalArgumentException(
          "keyed state can't hold %s: use a class such as Long".formatted(type));
    }
    if (type != DueTime.class) {
      DueTime.requireOtherMap(name);
    }
    return new View<>(KeyedState.requireName(name), type);
  }

  /**
   * Returns whether the current call has written to a map, or modified a value that it has read.
   */
  public boolean hasChanges() {
    return hasWritten
        || touched.entrySet().stream()
            .anyMatch(each -> {
              Value<?> read = Objects.requireNonNull(each.getValue());
              byte[] before = read.asRead() == null ? state.get(each.getKey()) : read.asRead();
              return !Arrays.equals(before, read.encode(codec));
            });
  }

  /** Applies the current call's changes. If a value can't be encoded, applies none of them. */
  public void apply() {
    hasWritten = false;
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
    discard();
  }

  public void discard() {
    // A new map is faster than clear(), which takes time proportional to the capacity.
    touched = new LinkedHashMap<>();
    added.clear();
    growth.clear();
    emptied.clear();
    unreadable = null;
    hasWritten = false;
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
      throw new IllegalStateException("use keyed state only during the call that it came from");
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

    @Override
    public @Nullable V put(String key, V value) {
      Objects.requireNonNull(value, "keyed state can't hold null");
      requireCall();
      String whole = KeyedState.key(name, key);
      hasWritten = true;
      V before = previous(whole);
      boolean isNew = before == null && !contains(whole);
      touched.put(whole, new Value<>(type.cast(value), type, null));
      if (isNew) {
        added.add(whole);
        emptied.computeIfPresent(name, (unused, upTo) -> upTo.compareTo(whole) < 0 ? upTo : null);
        growth.merge(name, 1, Integer::sum);
      }
      return before;
    }

    @Override
    public @Nullable V remove(Object key) {
      requireCall();
      hasWritten = true;
      if (!containsKey(key)) {
        return null;
      }
      V before = previous(name + " " + key);
      touched.put(name + " " + key, null);
      growth.merge(name, -1, Integer::sum);
      return before;
    }

    /** Returns the value that is about to be overwritten; {@code null} if it can't be read. */
    private @Nullable V previous(String key) {
      try {
        return read(key);
      } catch (IllegalStateException e) {
        unreadable = e;
        return null;
      }
    }

    @Override
    public void clear() {
      keySet().clear();
      hasWritten = true;
    }

    @Override
    public int size() {
      requireCall();
      return state.size(name) + growth.getOrDefault(name, 0);
    }

    /** Decodes no values, so that an application can list entries that can't be read. */
    @Override
    public Set<String> keySet() {
      return each(key -> key, this::containsKey, key -> key);
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
      return each(
          key ->
              new SimpleEntry<>(key, Objects.requireNonNull(get(key))) {
                @Override
                public V setValue(V value) {
                  put(getKey(), value);
                  return super.setValue(value);
                }
              },
          wanted ->
              wanted instanceof Entry<?, ?> entry
                  && Objects.equals(get(entry.getKey()), entry.getValue())
                  && containsKey(entry.getKey()),
          entry -> ((Entry<?, ?>) entry).getKey());
    }

    private <E> Set<E> each(
        Function<String, E> forKey, Predicate<Object> contains, UnaryOperator<Object> keyOf) {
      return new AbstractSet<>() {

        @Override
        public boolean contains(Object element) {
          return contains.test(element);
        }

        // The inherited remove and removeAll would scan the map or the argument for each element.
        @Override
        public boolean remove(Object element) {
          boolean isPresent = contains(element);
          hasWritten = true;
          if (isPresent) {
            View.this.remove(keyOf.apply(element));
          }
          return isPresent;
        }

        @Override
        public boolean removeAll(Collection<?> elements) {
          int before = size();
          elements.forEach(this::remove);
          return size() < before;
        }

        @Override
        public Iterator<E> iterator() {
          return new Cursor<>(forKey);
        }

        @Override
        public int size() {
          return View.this.size();
        }
      };
    }

    private final class Cursor<E> implements Iterator<E> {
      private final Function<String, E> forKey;

      /** The last key returned. At first, the map's name, which sorts right before its keys. */
      private String last = name;

      Cursor(Function<String, E> forKey) {
        this.forKey = forKey;
      }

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
      public E next() {
        String key = nextKey();
        if (key == null) {
          throw new NoSuchElementException();
        }
        last = key;
        return forKey.apply(key.substring(name.length() + 1));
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

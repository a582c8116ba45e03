package cutline.runtime.keyed;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A view of one of the {@link KeyedMaps}, or of a range of its keys, in either direction. */
@SuppressWarnings("JdkObsolete") // The API promises only a SortedMap, as in a snapshot.
final class KeyedMap<V> extends AbstractMap<String, V> implements SortedMap<String, V> {

  /** Shorter loops report no progress, or a user's endless loop around them would hide a hang. */
  private static final int LONG_LOOP = 10_000;

  private final KeyedMaps maps;
  private final String name;
  private final Class<V> type;

  /** The lowest key in the range. */
  private final String from;

  /** The lowest key above the range; {@code null} if the range has no end. */
  private final @Nullable String to;

  private final boolean isReversed;

  // A put usually follows a get of the same key. With the same string, it needn't be hashed again.
  private Object lastKey = this;
  private String lastWhole = "";

  KeyedMap(KeyedMaps maps, String name, Class<V> type) {
    this(maps, name, type, "", null, false);
  }

  private KeyedMap(
      KeyedMaps maps,
      String name,
      Class<V> type,
      String from,
      @Nullable String to,
      boolean isReversed) {
    this.maps = maps;
    this.name = name;
    this.type = type;
    this.from = from;
    this.to = to;
    this.isReversed = isReversed;
  }

  /**
   * Returns the <i>whole key</i>, which {@link KeyedState} uses: the map's name, a space, and the
   * key.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing references is only a shortcut.
  private String whole(Object key) {
    if (key != lastKey) {
      maps.guard().requireCall();
      lastKey = key;
      lastWhole = name + " " + key;
    }
    return lastWhole;
  }

  private boolean isInRange(@Nullable Object key) {
    return key instanceof String text
        && text.compareTo(from) >= 0
        && (to == null || text.compareTo(to) < 0);
  }

  @Override
  public boolean containsKey(Object key) {
    return maps.contains(whole(key)) && isInRange(key);
  }

  @Override
  public @Nullable V get(Object key) {
    return isInRange(key) ? maps.get(whole(key), type) : null;
  }

  @Override
  public @Nullable V put(String key, V value) {
    Objects.requireNonNull(value, "keyed state can't hold null");
    if (!isInRange(Objects.requireNonNull(key, "a key can't be null"))) {
      throw outsideRange(key);
    }
    String whole = whole(KeyedState.requireKey(name, key));
    V before = maps.get(whole, type);
    maps.set(name, whole, type, value);
    return before;
  }

  @Override
  public @Nullable V remove(Object key) {
    V before = get(key);
    delete(key);
    return before;
  }

  /** Removes an entry without reading it, and returns whether there was one. */
  private boolean delete(Object key) {
    boolean isPresent = containsKey(key);
    if (isPresent) {
      maps.set(name, whole(key), type, null);
    }
    return isPresent;
  }

  @Override
  public void clear() {
    int count = 0;
    for (String key = keyAfter(null); key != null; key = keyAfter(key)) {
      delete(key);
      if (++count % LONG_LOOP == 0) {
        maps.advance();
      }
    }
  }

  @Override
  public int size() {
    return from.isEmpty() && to == null ? maps.size(name) : maps.keys().count(whole(from), end());
  }

  @Override
  public boolean isEmpty() {
    return keyAfter(null) == null;
  }

  /** Returns the lowest whole key above the range. '!' is the character after the space. */
  private String end() {
    return to == null ? name + "!" : whole(to);
  }

  /** Returns the range's next key, or its first if {@code key} is {@code null}. */
  private @Nullable String keyAfter(@Nullable String key) {
    return isReversed ? keyBelow(key) : keyAbove(key);
  }

  private @Nullable String keyAbove(@Nullable String key) {
    return own(maps.keys().ceiling(whole(key == null ? from : key + "\0")));
  }

  private @Nullable String keyBelow(@Nullable String key) {
    return own(maps.keys().lower(key == null ? end() : whole(key)));
  }

  /** Removes the map's name from a whole key. Returns {@code null} if it is outside the range. */
  private @Nullable String own(@Nullable String whole) {
    if (whole == null || !whole.startsWith(name) || !whole.startsWith(" ", name.length())) {
      return null;
    }
    String key = whole.substring(name.length() + 1);
    return isInRange(key) ? key : null;
  }

  @Override
  public String firstKey() {
    return present(keyAfter(null));
  }

  @Override
  public String lastKey() {
    return present(isReversed ? keyAbove(null) : keyBelow(null));
  }

  private static String present(@Nullable String key) {
    if (key == null) {
      throw new NoSuchElementException();
    }
    return key;
  }

  @Override
  public @Nullable Comparator<? super String> comparator() {
    return isReversed ? Comparator.reverseOrder() : null;
  }

  /** Overridden for speed: the inherited view would count the whole range for each stream. */
  @Override
  public SortedMap<String, V> reversed() {
    return new KeyedMap<>(maps, name, type, from, to, !isReversed);
  }

  @Override
  public SortedMap<String, V> subMap(String fromKey, String toKey) {
    if (isReversed && fromKey.compareTo(toKey) < 0) {
      throw new IllegalArgumentException("a reversed range starts at its higher key");
    }
    return tailMap(fromKey).headMap(toKey);
  }

  @Override
  public SortedMap<String, V> headMap(String toKey) {
    return isReversed ? range(boundAbove(toKey), to) : range(from, requireBound(toKey));
  }

  @Override
  public SortedMap<String, V> tailMap(String fromKey) {
    return isReversed ? range(from, boundAbove(fromKey)) : range(requireBound(fromKey), to);
  }

  private SortedMap<String, V> range(String lowest, @Nullable String above) {
    return new KeyedMap<>(maps, name, type, lowest, above, isReversed);
  }

  /** Returns the lowest possible key above this one, or the range's bound that is closest to it. */
  private String boundAbove(String key) {
    String next = key.concat("\0");
    if (next.compareTo(from) < 0) {
      return from;
    }
    return to == null || isInRange(next) ? next : to;
  }

  private String requireBound(String key) {
    if (!key.equals(to) && !isInRange(key)) {
      throw outsideRange(key);
    }
    return key;
  }

  private IllegalArgumentException outsideRange(String key) {
    return new IllegalArgumentException(
        "the key '%s' is outside the range of '%s' from '%s'%s"
            .formatted(key, name, from, to == null ? "" : " to '" + to + "'"));
  }

  /** Decodes no values, so that an application can list and delete entries that can't be read. */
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

  @Override
  public Collection<V> values() {
    return new Elements<>(key -> Objects.requireNonNull(get(key)));
  }

  /**
   * Returns a set view with one element for each key, as {@link #keySet} and {@link #entrySet}
   * need.
   */
  private <E> Set<E> each(
      Function<String, E> forKey, Predicate<Object> contains, UnaryOperator<Object> keyOf) {
    Elements<E> elements = new Elements<>(forKey);
    return new AbstractSet<>() {

      @Override
      public boolean contains(Object element) {
        return contains.test(element);
      }

      // The inherited remove and removeAll would scan the map or the argument for each element.
      @Override
      public boolean remove(Object element) {
        return contains(element) && delete(keyOf.apply(element));
      }

      @Override
      public void clear() {
        elements.clear();
      }

      @Override
      public boolean removeAll(Collection<?> others) {
        int before = maps.size(name);
        others.forEach(this::remove);
        return maps.size(name) < before;
      }

      @Override
      public Iterator<E> iterator() {
        return elements.iterator();
      }

      @Override
      public Spliterator<E> spliterator() {
        return elements.spliterator();
      }

      @Override
      public int size() {
        return elements.size();
      }

      @Override
      public boolean isEmpty() {
        return elements.isEmpty();
      }
    };
  }

  /** One element for each key. Only {@link #size} counts the keys, because a range may be huge. */
  private final class Elements<E> extends AbstractCollection<E> {
    private final Function<String, E> forKey;

    Elements(Function<String, E> forKey) {
      this.forKey = forKey;
    }

    @Override
    public int size() {
      return KeyedMap.this.size();
    }

    @Override
    public boolean isEmpty() {
      return KeyedMap.this.isEmpty();
    }

    @Override
    public void clear() {
      KeyedMap.this.clear();
    }

    @Override
    public Spliterator<E> spliterator() {
      return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
    }

    @Override
    public Iterator<E> iterator() {
      return new Iterator<>() {
        private @Nullable String last; // The last key visited, if any.
        private @Nullable String removable; // The same, unless its value couldn't be read.

        @Override
        public boolean hasNext() {
          return keyAfter(last) != null;
        }

        @Override
        public E next() {
          last = present(keyAfter(last));
          removable = null;
          E element = forKey.apply(last);
          removable = last;
          return element;
        }

        @Override
        public void remove() {
          if (removable == null || !delete(removable)) {
            throw new IllegalStateException("call next before remove");
          }
        }
      };
    }
  }
}

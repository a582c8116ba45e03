package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Named.named;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.CallGuard;
import cutline.runtime.store.Store;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes a map whose only entry, "k", can't be read, in every way and through every view. */
@SuppressWarnings("JdkObsolete") // The API promises only a SortedMap.
class UnreadableEntryTest {

  private static final List<UnaryOperator<SortedMap<String, String>>> RANGES =
      List.of(
          map -> map,
          map -> map.headMap("z"),
          map -> map.tailMap("k"),
          map -> map.subMap("a", "z").subMap("k", "l"));

  private final Texts codec = new Texts();
  private final KeyedMaps maps;
  private final SortedMap<String, String> map;

  private static final class Texts implements MessageCodec<String, String> {
    boolean canRead = true;
    int decodings;

    @Override
    public byte[] encodeMessage(String message) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String decodeMessage(byte[] bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] encodeState(String state) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String decodeState(byte[] bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <V> byte[] encodeValue(V value, Class<V> type) {
      return String.valueOf(value).getBytes(UTF_8);
    }

    @Override
    public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
      decodings++;
      if (!canRead) {
        throw new MalformedException("the field coupon is unknown");
      }
      return type.cast(new String(bytes, UTF_8));
    }
  }

  UnreadableEntryTest() throws Store.StoreException {
    BufferedStore store = new BufferedStore(new MemoryStore());
    CallGuard guard = new CallGuard();
    guard.admit(Thread.currentThread());
    maps = new KeyedMaps(new KeyedState(store, new Cuts(store, 16, _ -> {}), 1), codec, guard);
    map = maps.map("orders", String.class);
    map.put("k", "old");
    maps.apply();
    codec.canRead = false;
  }

  interface Change extends Consumer<SortedMap<String, String>> {}

  private static Named<Change> change(String name, Change change) {
    return named(name, change);
  }

  private static void removeNext(Iterator<?> iterator) {
    iterator.next();
    iterator.remove();
  }

  static List<Named<Change>> uses() {
    Map.Entry<String, String> entry = Map.entry("k", "old");
    return List.of(
        change("put", m -> m.put("k", "new")),
        change("putAll", m -> m.putAll(Map.of("k", "new"))),
        change("putIfAbsent", m -> m.putIfAbsent("k", "new")),
        change("remove", m -> m.remove("k")),
        change("remove a value", m -> m.remove("k", "old")),
        change("replace", m -> m.replace("k", "new")),
        change("replace a value", m -> m.replace("k", "old", "new")),
        change("replaceAll", m -> m.replaceAll((_, _) -> "new")),
        change("compute", m -> m.compute("k", (_, _) -> null)),
        change("computeIfAbsent", m -> m.computeIfAbsent("k", _ -> "new")),
        change("computeIfPresent", m -> m.computeIfPresent("k", (_, _) -> null)),
        change("merge", m -> m.merge("k", "new", (_, value) -> value)),
        change("pollFirstEntry", SortedMap::pollFirstEntry),
        change("pollLastEntry", SortedMap::pollLastEntry),
        change("values.remove", m -> m.values().remove("old")),
        change("values.removeAll", m -> m.values().removeAll(Set.of("old"))),
        change("values.retainAll", m -> m.values().retainAll(Set.of())),
        change("values.removeIf", m -> m.values().removeIf(_ -> true)),
        change("values.iterator", m -> removeNext(m.values().iterator())),
        change("sequencedValues.removeFirst", m -> m.sequencedValues().removeFirst()),
        change("sequencedValues.removeLast", m -> m.sequencedValues().removeLast()),
        change("entrySet.remove", m -> m.entrySet().remove(entry)),
        change("entrySet.removeAll", m -> m.entrySet().removeAll(Set.of(entry))),
        change("entrySet.retainAll", m -> m.entrySet().retainAll(Set.of())),
        change("entrySet.removeIf", m -> m.entrySet().removeIf(_ -> true)),
        change("entrySet.iterator", m -> removeNext(m.entrySet().iterator())),
        change("setValue", m -> m.entrySet().iterator().next().setValue("new")),
        change("sequencedEntrySet.removeFirst", m -> m.sequencedEntrySet().removeFirst()),
        change("sequencedEntrySet.removeLast", m -> m.sequencedEntrySet().removeLast()));
  }

  @ParameterizedTest
  @MethodSource("uses")
  void aMethodThatUsesTheOldValueFailsAndChangesNothing(Change change) {
    for (var range : RANGES) {
      for (var view : List.of(range.apply(map), range.apply(map).reversed())) {
        assertThatIllegalStateException()
            .isThrownBy(() -> change.accept(view))
            .withMessageContainingAll("'orders k'", "coupon", "keySet().remove");
      }
    }
    assertIsUnchanged();
  }

  private void assertIsUnchanged() {
    maps.apply(); // The application may have caught the exception.
    codec.canRead = true;
    assertThat(map).isEqualTo(Map.of("k", "old"));
  }

  static List<Named<Change>> deletions() {
    return List.of(
        change("clear", Map::clear),
        change("reversed.clear", m -> m.reversed().clear()),
        change("keySet.clear", m -> m.keySet().clear()),
        change("values.clear", m -> m.values().clear()),
        change("entrySet.clear", m -> m.entrySet().clear()),
        change("keySet.remove", m -> m.keySet().remove("k")),
        change("keySet.removeAll", m -> m.keySet().removeAll(Set.of("k"))),
        change("keySet.retainAll", m -> m.keySet().retainAll(Set.of())),
        change("keySet.removeIf", m -> m.keySet().removeIf(_ -> true)),
        change("keySet.iterator", m -> removeNext(m.keySet().iterator())));
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void aDeletionByKeyDecodesNothing(Change change) {
    for (var range : RANGES) {
      change.accept(range.apply(map));
      assertThat(map.keySet()).isEmpty();
      maps.discard();
    }
    change.accept(map);
    assertThat(map.put("k", "new")).isNull();
    maps.apply();
    assertThat(codec.decodings).isZero();
    codec.canRead = true;
    assertThat(map).isEqualTo(Map.of("k", "new"));
  }

  static List<Named<Change>> deletionsThroughJavasViews() {
    return List.of(
        change("reversed.keySet.remove", m -> m.reversed().keySet().remove("k")),
        change("reversed.keySet.clear", m -> m.reversed().keySet().clear()),
        change("reversed.keySet.iterator", m -> removeNext(m.reversed().keySet().iterator())),
        change("sequencedKeySet.removeFirst", m -> m.sequencedKeySet().removeFirst()),
        change("sequencedKeySet.removeLast", m -> m.sequencedKeySet().removeLast()));
  }

  /** These return no value, but the JDK implements some of them with a method that does. */
  @ParameterizedTest
  @MethodSource
  void deletionsThroughJavasViews(Change change) {
    try {
      change.accept(map);
      assertThat(map.keySet()).isEmpty();
    } catch (IllegalStateException e) {
      assertThat(e).hasMessageContaining("can't be read");
      assertIsUnchanged();
    }
  }

  @Test
  void anIteratorCannotRemoveWhatItHasFailedToReturn() {
    map.put("a", "readable");
    Iterator<String> values = map.values().iterator();
    values.next();
    assertThatIllegalStateException().isThrownBy(values::next);
    assertThatIllegalStateException().isThrownBy(values::remove);
    assertThat(map.keySet()).containsExactly("a", "k");
  }

  @Test
  void aRangeLeavesAnEntryOutsideItAlone() {
    map.headMap("k").clear();
    assertThat(map.tailMap("l").keySet().remove("k")).isFalse();
    assertThat(map.tailMap("l").remove("k")).isNull();
    assertIsUnchanged();
  }
}

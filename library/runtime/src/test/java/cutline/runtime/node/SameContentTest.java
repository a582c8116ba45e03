package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@SuppressWarnings("UnusedVariable") // The fields are read by reflection.
class SameContentTest {

  private static class Box {
    @Nullable Object content;
    final transient Object cached = UUID.randomUUID();

    Box(@Nullable Object content) {
      this.content = content;
    }
  }

  /** Its {@code equals} ignores a field, as that of an entity often does. */
  private static final class Entity extends Box {
    Entity(int content) {
      super(content);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Entity;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  private record Holder(Object content) {}

  private static final class Page extends ArrayList<Object> {
    final int number;

    Page(int number) {
      this.number = number;
    }
  }

  private static final class Ledger extends HashMap<String, Object> {
    final int total;

    Ledger(int total) {
      this.total = total;
    }
  }

  /** Each function returns values that differ exactly if its arguments do. */
  static Stream<Named<IntFunction<Object>>> values() {
    return Stream.of(
        named("number", n -> BigDecimal.valueOf(n, 1)),
        named("type", n -> n == 1 ? new int[0] : new long[0]),
        named("null", n -> new Box(n == 1 ? null : "")),
        named("field", Box::new),
        named("record", n -> new Holder(new int[] {n})),
        named("optional", n -> Optional.of(new Box(n))),
        named("array's element", n -> new int[] {0, n, 0}),
        named("array's length", n -> new int[n]),
        named("queue's element", n -> new ArrayDeque<>(List.of(new Box(0), new Box(n)))),
        named("list's length", n -> Collections.nCopies(n, "a")),
        named("set's element", n -> Set.of(new Box(0), new Box(n))),
        named("set's size", n -> Set.copyOf(List.of(1, n))),
        named("map's value", n -> Map.of("a", new Box(n))),
        named("map's key", n -> Collections.singletonMap(n, null)),
        named("entry's key", n -> Map.entry(new Box(n), 0)),
        named("entry's value", n -> Map.entry(0, new Box(n))),
        named("list's own field", Page::new),
        named("map's own field", Ledger::new),
        named("priority", n -> n == 1 ? new PriorityQueue<>() : new ArrayDeque<>()),
        named("set's order", n -> new TreeSet<>(n == 1 ? null : String.CASE_INSENSITIVE_ORDER)),
        named("map's order", n -> new TreeMap<>(n == 1 ? null : String.CASE_INSENSITIVE_ORDER)));
  }

  @ParameterizedTest
  @MethodSource("values")
  void aCopyIsTheSameAndAnyChangeIsNot(IntFunction<Object> value) {
    for (BiPredicate<Object, Object> isSame :
        List.<BiPredicate<Object, Object>>of(SameContent::of, SameContent::inEveryField)) {
      for (int n : List.of(1, 2)) {
        assertThat(isSame.test(value.apply(n), value.apply(n))).isTrue();
        assertThat(isSame.test(value.apply(n), value.apply(3 - n))).isFalse();
        assertThat(isSame.test(value.apply(n), "a string")).isFalse();
      }
    }
  }

  @Test
  void aCollectionMayComeBackAsAnotherClass() {
    assertThat(SameContent.of(new Page(1), List.of())).isTrue();
    assertThat(SameContent.of(new TreeSet<String>(Comparator.naturalOrder()), Set.of())).isTrue();
  }

  @Test
  void onlyTheComparisonOfEveryFieldFindsWhatEqualsOverlooks() {
    List<IntFunction<Object>> values =
        List.of(
            Entity::new,
            n -> Set.of(new Entity(n)),
            n -> Map.of(new Entity(n), 0),
            AtomicInteger::new);
    for (IntFunction<Object> value : values) {
      assertThat(SameContent.of(value.apply(1), value.apply(2))).isTrue();
      assertThat(SameContent.inEveryField(value.apply(1), value.apply(2))).isFalse();
      assertThat(SameContent.inEveryField(value.apply(1), value.apply(1))).isTrue();
    }
  }

  @Test
  void aChildMayReferToItsParent() {
    Box one = new Box(null);
    one.content = new Holder(one);
    Box other = new Box(null);
    other.content = new Holder(other);

    assertThat(SameContent.inEveryField(one, other)).isTrue();
  }
}

package cutline.runtime.keyed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import cutline.core.ChannelOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** If a changed value counted as unchanged, the change would never be saved. */
class ValuesTest {

  /** Its {@code equals} ignores its content, as that of an entity often does. */
  private record Order(@Nullable Object content) {
    static final List<Order> RECENT = new ArrayList<>();

    @Override
    public boolean equals(Object other) {
      return other instanceof Order;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  static Stream<Named<UnaryOperator<Object>>> containers() {
    return Stream.of(
        named("record", Order::new),
        named("list", each -> List.of(0, each)),
        named("set", each -> Set.of(each)),
        named("key", each -> Map.of(each, 0)),
        named("value", each -> Map.of(0, each)));
  }

  @ParameterizedTest
  @MethodSource("containers")
  void aContainerIsImmutableOnlyIfItsContentIs(UnaryOperator<Object> container) {
    assertThat(List.of("a", 1L, Duration.ZERO, ChannelOrder.FIFO, new Order(null)))
        .map(container)
        .allMatch(Values::isImmutable);
    assertThat(
            List.of(
                new int[0],
                new Duration[1],
                new HashMap<>(),
                Collections.unmodifiableList(Order.RECENT),
                Collections.singletonList(null)))
        .map(container)
        .noneMatch(Values::isImmutable);
  }

  @ParameterizedTest
  @MethodSource("containers")
  void onlyFieldsSharedWithAnEarlierValueSkipTheCheck(UnaryOperator<Object> container) {
    Object shared = List.of(1);
    Object earlier = container.apply(shared);

    assertThat(Values.isImmutable(container.apply(shared), earlier)).isTrue();
    assertThat(Values.isImmutable(container.apply(Arrays.asList(1)), earlier)).isFalse();
  }

  /** Returns new values, no two of which have the same content. */
  private static List<Object> differentValues() {
    List<Object> values = new ArrayList<>();
    for (Object content : Arrays.asList(null, 1_000, 1_001, 1_000L, List.of(1), List.of(1, 2))) {
      Order order = new Order(content);
      containers().forEach(container -> values.add(container.getPayload().apply(order)));
      values.add(new ArrayDeque<>(List.of(order)));
      values.add(new Order[] {order});
      values.add(Optional.of(order));
    }
    values.addAll(List.of(Set.of(1), Set.of(1, 2), new TreeSet<>(Set.of(1, 2)).reversed()));
    return values;
  }

  @Test
  void aChangeThatEqualsIgnoresCountsAsAChange() {
    List<Object> originals = differentValues();
    List<Object> copies = differentValues();

    for (int i = 0; i < originals.size(); i++) {
      for (int j = 0; j < copies.size(); j++) {
        assertThat(Values.isSame(originals.get(i), copies.get(j)))
            .as("%s and %s", originals.get(i), copies.get(j))
            .isEqualTo(i == j);
      }
    }
  }

  @Test
  void theOrderOfASetIsNotItsContent() {
    Set<Integer> descending = new LinkedHashSet<>(List.of(2, 1));
    assertThat(Values.isSame(new TreeSet<>(descending), descending)).isTrue();
  }
}

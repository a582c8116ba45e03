package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import cutline.api.internal.Adapters;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a request's hash depends on, and what it doesn't. */
class CanonicalFormTest {

  private static <M> String form(Class<M> type, M message) {
    return new String(Adapters.toRuntime(Codec.json(type, type)).canonicalForm(message), UTF_8);
  }

  record Before(String card, long cents) {}

  record After(
      long cents,
      @Nullable String note,
      int tip,
      boolean isGift,
      Optional<String> code,
      String card) {}

  @Test
  void addedFieldsAndTheirOrderDoNotCount() {
    assertThat(form(After.class, new After(5, null, 0, false, Optional.empty(), "visa")))
        .isEqualTo(form(Before.class, new Before("visa", 5)));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  sealed interface Item {}

  record Seat(Set<String> tags) implements Item {}

  record Meal(Set<String> tags) implements Item {}

  record Basket(Set<Item> items, Map<String, Set<Integer>> rows) {}

  @Test
  void theOrderOfSetsAndMapsDoesNotCount() {
    var tags = new LinkedHashSet<>(List.of("a", "b"));
    var seats = new LinkedHashSet<>(List.of(1, 2));
    SequencedMap<String, Set<Integer>> rows = new LinkedHashMap<>(Map.of("x", seats, "y", seats));
    SequencedMap<String, Set<Integer>> other = new LinkedHashMap<>(rows.reversed());
    other.put("x", seats.reversed());
    var items = new LinkedHashSet<Item>(List.of(new Seat(tags), new Meal(tags)));
    var reversed = new LinkedHashSet<Item>(List.of(new Meal(tags), new Seat(tags.reversed())));
    assertThat(form(Basket.class, new Basket(items, rows)))
        .isEqualTo(form(Basket.class, new Basket(reversed, other)));
  }

  record Any(
      @Nullable Integer number,
      @Nullable String text,
      @Nullable BigDecimal amount,
      @Nullable List<@Nullable Boolean> list,
      @Nullable Item item) {}

  @Test
  void everythingElseCounts() {
    assertThat(
            Stream.of(
                    new Any(null, null, null, null, null),
                    new Any(0, null, null, null, null),
                    new Any(null, "", null, null, null),
                    new Any(null, "?", null, null, null),
                    new Any(null, "\ud800", null, null, null),
                    new Any(null, "\\55296;", null, null, null),
                    new Any(null, null, new BigDecimal("1.00000000000000000001"), null, null),
                    new Any(null, null, new BigDecimal("1.00000000000000000002"), null, null),
                    new Any(null, null, null, List.of(), null),
                    new Any(null, null, null, Arrays.asList((Boolean) null), null),
                    new Any(null, null, null, List.of(true, true, false), null),
                    new Any(null, null, null, List.of(true, false, true), null),
                    new Any(null, null, null, null, new Seat(Set.of())),
                    new Any(null, null, null, null, new Meal(Set.of())))
                .map(each -> form(Any.class, each)))
        .doesNotHaveDuplicates();
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
  sealed interface Deduced {}

  record Cancel(@Nullable String reason) implements Deduced {}

  @Test
  void subtypesWithoutNamesAreRefused() {
    assertThatThrownBy(() -> form(Deduced.class, new Cancel(null))).hasMessageContaining("Id.NAME");
  }

  record Frozen(Item item, Thread.State state, Instant time, double rate, List<String> lines) {}

  /** If this changes, a repeat after an upgrade gets another id, and takes effect again. */
  @Test
  void theFormIsFrozen() {
    var message =
        new Frozen(
            new Seat(Set.of("b", "a")), Thread.State.NEW, Instant.EPOCH, 1e-9, List.of("é\""));
    assertThat(form(Frozen.class, message))
        .isEqualTo(
            """
            {"item"{"@type""CanonicalFormTest$Seat","tags"[true,"a","b"]},"lines"[false,"é\\34;"],\
            "rate"1.0E-9,"state""NEW","time""1970-01-01T00:00:00Z"}\
            """);
  }

  @Test
  void theOrderOfAProtobufMapDoesNotCount() {
    var codec = Adapters.toRuntime(Codec.protobuf(Struct.class, Struct.class));
    Value yes = Value.newBuilder().setBoolValue(true).build();
    Struct one = Struct.newBuilder().putFields("a", yes).putFields("b", yes).build();
    Struct other = Struct.newBuilder().putFields("b", yes).putFields("a", yes).build();
    assertThat(codec.encodeMessage(one)).isNotEqualTo(codec.encodeMessage(other));
    assertThat(codec.canonicalForm(one)).isEqualTo(codec.canonicalForm(other));
  }
}

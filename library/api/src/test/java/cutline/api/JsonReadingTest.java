package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.internal.Adapters;
import java.io.IOException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.Month;
import java.time.ZonedDateTime;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which stored JSON the codec reads, and which it refuses. */
@SuppressWarnings({"ArrayRecordComponent", "UnusedVariable"}) // These types imitate users' types.
class JsonReadingTest {

  private static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);

  enum Plain {
    NEW,
    @JsonAlias("PAUSED")
    HELD
  }

  /** {@link Plain} with labels. One of them is the name of the other constant. */
  enum Labeled {
    NEW,
    HELD;

    @Override
    public String toString() {
      return this == NEW ? "HELD" : "On hold";
    }
  }

  record Order(Labeled status, Map<Labeled, Integer> counts) {}

  record PlainOrder(Plain status, Map<Plain, Integer> counts) {}

  record Special(EnumMap<Labeled, Integer> map, EnumSet<Labeled> set) {}

  record Calendar(Month month, DayOfWeek day, Map<Month, Integer> sales) {}

  record Price(@JsonAlias("dollars") long amount) {}

  record Fee(long amount) {
    Fee(@JsonAlias("dollars") long amount) {
      this.amount = amount;
    }
  }

  record Capped(int amount) {
    Capped {
      amount = Math.min(amount, 100);
    }
  }

  record Sorted(SortedSet<Integer> numbers) {}

  record Lines(Set<Integer> numbers, int added) {}

  record Stamps(List<Instant> times) {}

  record Zoned(ZonedDateTime time) {}

  record Stock(Map<String, Integer> places) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = Command.Open.class)
  @JsonSubTypes(
      @JsonSubTypes.Type(
          value = Command.Open.class,
          names = {"open", "begin"}))
  sealed interface Command {
    record Open(int id) implements Command {}
  }

  private static <T> T read(String json, Class<T> type) throws IOException {
    return CODEC.decodeValue(json.replace('\'', '"').getBytes(UTF_8), type);
  }

  static List<Arguments> refused() {
    return List.of(
        arguments("{'times':['1970-01-01T00:00:00Z',5000]}", Stamps.class, "5000 at /times/1"),
        arguments("{'times':[true]}", Stamps.class, "at /times/0"),
        arguments("{'numbers':[0,0]}", Lines.class, "0 at /numbers/1"),
        arguments("{'amount':101}", Capped.class, "101 at /amount"),
        arguments("{'dollars':1,'amount':2}", Price.class, "at /"),
        arguments("{'@type':'close','id':1}", Command.class, "close at /@type"),
        arguments("[1,null]", int[].class, "null at /1"),
        arguments("[1,2]", byte[].class, "would change"),
        arguments("[1700000000123000000]", double[].class, "1700000000123000000"),
        arguments("123456790", Float.class, "123456790"),
        arguments("65", Character.class, "Character"),
        arguments("1E+999999999999", Double.class, "Double"));
  }

  @ParameterizedTest
  @MethodSource
  void refused(String json, Class<?> type, String reason) {
    assertThatIOException().isThrownBy(() -> read(json, type)).withMessageContaining(reason);
  }

  static List<Arguments> accepted() {
    return List.of(
        arguments("{'dollars':1}", Price.class, new Price(1)),
        arguments("{'dollars':1}", Fee.class, new Fee(1)),
        arguments("16777216", Float.class, 0x1p24f),
        arguments("{'amount':null,'other':null}", Price.class, new Price(0)),
        arguments("{'numbers':[2,1]}", Sorted.class, new Sorted(new TreeSet<>(Set.of(1, 2)))),
        arguments("{'@type':'begin','id':1}", Command.class, new Command.Open(1)),
        arguments("{'@type':'open','id':1}", Command.class, new Command.Open(1)),
        arguments("{'id':1}", Command.class, new Command.Open(1)),
        arguments(
            "{'status':'PAUSED','counts':{'PAUSED':1}}",
            PlainOrder.class,
            new PlainOrder(Plain.HELD, Map.of(Plain.HELD, 1))),
        // Zurich's offset in summer stands for one that the zone no longer has.
        arguments(
            "{'time':'2030-01-01T12:00:00+02:00[Europe/Zurich]'}",
            Zoned.class,
            new Zoned(ZonedDateTime.parse("2030-01-01T11:00+01:00[Europe/Zurich]"))));
  }

  @ParameterizedTest
  @MethodSource
  void accepted(String json, Class<?> type, Object expected) throws IOException {
    assertThat(read(json, type)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"1\"", "1.5", "NaN", "/**/1", "1 2"})
  void noErrorNamesASettingOfJackson(String json) {
    assertThatIOException()
        .isThrownBy(() -> read(json, Long.class))
        .withMessageNotContaining("Feature")
        .withMessageNotContaining("Config");
  }

  @Test
  void anEnumKeepsItsConstantWhenItsLabelsChange() throws IOException {
    var plain = new PlainOrder(Plain.HELD, Map.of(Plain.HELD, 1));
    var labeled = new Order(Labeled.HELD, Map.of(Labeled.HELD, 1));
    assertThat(CODEC.decodeValue(CODEC.encodeValue(plain, PlainOrder.class), Order.class))
        .isEqualTo(labeled);
    assertThat(CODEC.decodeValue(CODEC.encodeValue(labeled, Order.class), PlainOrder.class))
        .isEqualTo(plain);
  }

  /** An earlier version reads white space, but must not take the name HELD for NEW's label. */
  @Test
  void namesStartWithAByteThatSaysSo() {
    assertThat(CODEC.encodeValue(Plain.HELD, Plain.class)).asString(UTF_8).isEqualTo(" \"HELD\"");
    var special = new Special(new EnumMap<>(Map.of(Labeled.NEW, 1)), EnumSet.of(Labeled.HELD));
    assertThat(CODEC.encodeValue(special, Special.class))
        .asString(UTF_8)
        .isEqualTo("\3{\"map\":{\"NEW\":1},\"set\":[\"HELD\"]}");
  }

  @Test
  void labelsFromAnEarlierVersionAreReadAsLabels() throws IOException {
    assertThat(read("{'status':'HELD','counts':{'On hold':1}}", Order.class))
        .isEqualTo(new Order(Labeled.NEW, Map.of(Labeled.HELD, 1)));
    assertThat(read("{'map':{'HELD':1},'set':['On hold']}", Special.class))
        .isEqualTo(new Special(new EnumMap<>(Map.of(Labeled.NEW, 1)), EnumSet.of(Labeled.HELD)));
    assertThat(read("{'month':2,'day':'MONDAY','sales':{'MARCH':1}}", Calendar.class))
        .isEqualTo(new Calendar(Month.FEBRUARY, DayOfWeek.MONDAY, Map.of(Month.MARCH, 1)));
  }

  @Test
  void aValueThatWasOnlyReadIsRecognizedWithoutDecodingIt() {
    var codec = Adapters.toRuntime(CODEC);
    byte[] labels = "[\"On hold\"]".getBytes(UTF_8);
    assertThat(codec.isEncodedAs(new Labeled[] {Labeled.HELD}, Labeled[].class, labels)).isTrue();
    assertThat(codec.isEncodedAs(new Labeled[] {Labeled.NEW}, Labeled[].class, labels)).isFalse();
  }

  enum Step {
    QUEUED,
    RUNNING;

    @Override
    public String toString() {
      return "In progress";
    }
  }

  @Test
  void aSharedLabelHidesNoChange() {
    byte[] label = "[\"In progress\"]".getBytes(UTF_8);
    assertThat(
            Adapters.toRuntime(CODEC).isEncodedAs(new Step[] {Step.RUNNING}, Step[].class, label))
        .isFalse();
  }

  /** These keys all have the same hash code in Jackson's table of names, whatever its seed. */
  @Test
  void similarAndLongKeysCanBeLoaded() throws IOException {
    Map<String, Integer> places = new LinkedHashMap<>();
    for (int i = 0; i < 2_048; i++) {
      String bits = Integer.toBinaryString(2_048 + i);
      places.put("warehouse-01" + bits.replace("0", "aaaabbbb").replace("1", "bbbbaaaa"), i);
    }
    places.put("k".repeat(200_000), 0);
    byte[] bytes = CODEC.encodeValue(new Stock(places), Stock.class);
    assertThat(CODEC.decodeValue(bytes, Stock.class).places()).isEqualTo(places);
  }
}

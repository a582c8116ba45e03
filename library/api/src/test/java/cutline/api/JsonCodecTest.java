package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.internal.Adapters;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.RequestSettings;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.Engine;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the JSON codec either preserves a value exactly or refuses it, and never changes it
 * silently.
 */
@SuppressWarnings({"ArrayRecordComponent", "UnusedVariable"}) // These types imitate users' types.
class JsonCodecTest {

  record Place(String city, int dock) {}

  record Numbers(byte b, short s, int i, long l, float f, double d, char c, boolean z) {}

  record Boxed(@Nullable Integer i, @Nullable Long l, @Nullable Double d, @Nullable Boolean z) {}

  record Nested(Place place, Route route) {}

  record Route(List<Place> stops, Map<String, List<Place>> sidings) {}

  record Big(BigInteger integer, BigDecimal decimal) {}

  record Text(String text) {}

  record Perhaps(Optional<Place> place) {}

  record Moments(Instant instant, LocalDate date, LocalTime time, LocalDateTime dateTime) {}

  record Spans(Duration duration, Period period, Year year, YearMonth month) {}

  record Offset(OffsetDateTime time) {}

  record Zoned(ZonedDateTime time) {}

  record Zone(ZoneId zone, UUID uuid, URI uri) {}

  record Bytes(byte[] bytes) {}

  record Matrix(int[][] numbers, Place[] places, String[] names) {}

  record Sets(Set<String> names, Set<Place> places) {}

  record Ordered(SortedMap<String, Integer> map, Deque<Integer> deque, Queue<Integer> queue) {}

  record Units(EnumMap<TimeUnit, Integer> map, EnumSet<TimeUnit> set, TimeUnit unit) {}

  record Keys(Map<Integer, String> numbers, Map<TimeUnit, String> units, Map<UUID, String> ids) {}

  record Dates(Map<LocalDate, Integer> dates, Map<Instant, Integer> instants) {}

  record RecordKeys(Map<Place, Integer> crates) {}

  record Pair<A, B>(A first, B second) {}

  record Typed(Pair<Place, List<Instant>> pair) {}

  record Anything(Object content) {}

  record Figure(Number number) {}

  record Nothing() {}

  record Tree(String name, List<Tree> branches) {}

  record Derived(int length, int width) {
    public int getArea() {
      return length * width;
    }
  }

  record Checked(int amount) {
    Checked {
      if (amount < 0) {
        throw new IllegalArgumentException("owes " + amount);
      }
    }
  }

  record Atomic(AtomicInteger count) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  sealed interface Event {
    record Begun(Instant at) implements Event {}

    record Ended() implements Event {}
  }

  record Events(List<Event> events) {}

  sealed interface Shape {
    record Circle(int radius) implements Shape {}
  }

  record Shapes(List<Shape> shapes) {}

  record Hidden(@JsonIgnore int dollars) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  interface Lenient {}

  record Forgetful(int dollars) implements Lenient {}

  record Bag(Map<String, Integer> map, Set<String> set, Queue<String> queue) {}

  static final class Account {
    private long balance;

    public long getBalance() {
      return balance;
    }
  }

  record Accounts(Map<String, List<Account>> accounts) {}

  record Descending(TreeMap<String, Integer> map, TreeSet<String> set) {}

  /** JSON keeps only the elements. */
  static final class Cart extends ArrayList<String> {
    private static final long serialVersionUID = 1;
    private String customer = "";
  }

  private static final Place BASEL = new Place("Basel", 3);

  static List<Object> kept() {
    return List.of(
        BASEL,
        new Numbers((byte) -1, (short) 2, 3, Long.MAX_VALUE, 0.1f, -0.0, 'ß', true),
        new Numbers((byte) 0, (short) 0, 0, 0, Float.NaN, Double.NEGATIVE_INFINITY, '\0', false),
        new Boxed(1, Long.MIN_VALUE, Double.MIN_VALUE, false),
        new Boxed(null, null, null, null),
        new Nested(BASEL, new Route(List.of(BASEL), Map.of("a", List.of(), "b", List.of(BASEL)))),
        new Big(BigInteger.TWO.pow(200), new BigDecimal("1.500")),
        new Big(BigInteger.ZERO, new BigDecimal("1E+3")),
        new Text("\u0000 \"quoted\" \\ 𝄞 \n"),
        new Text(""),
        new Perhaps(Optional.of(BASEL)),
        new Perhaps(Optional.empty()),
        new Moments(
            Instant.ofEpochSecond(1, 123_456_789),
            LocalDate.MAX,
            LocalTime.MIDNIGHT,
            LocalDateTime.of(2024, 2, 29, 12, 0, 1, 1)),
        new Spans(Duration.ofNanos(-1), Period.of(1, 2, 3), Year.of(2024), YearMonth.of(2024, 2)),
        new Offset(OffsetDateTime.of(2024, 2, 29, 1, 2, 3, 4, ZoneOffset.ofHours(5))),
        new Zoned(ZonedDateTime.of(2024, 2, 29, 1, 2, 3, 4, ZoneId.of("Europe/Zurich"))),
        new Zone(ZoneId.of("Asia/Tokyo"), new UUID(1, 2), URI.create("a:b")),
        new Bytes(new byte[] {0, -1, 127}),
        new Matrix(new int[][] {{1, 2}, {}}, new Place[] {BASEL}, new String[] {"a"}),
        new Sets(Set.of("a", "b", "c", "d"), Set.of(BASEL, new Place("Lyon", 1))),
        new Ordered(
            new TreeMap<>(Map.of("b", 1, "a", 2)),
            new ArrayDeque<>(List.of(2, 1)),
            new ArrayDeque<>(List.of(1))),
        new Units(
            new EnumMap<>(Map.of(TimeUnit.DAYS, 1)), EnumSet.of(TimeUnit.DAYS), TimeUnit.HOURS),
        new Keys(Map.of(1, "a"), Map.of(TimeUnit.DAYS, "b"), Map.of(new UUID(1, 2), "c")),
        new Dates(Map.of(LocalDate.EPOCH, 1), Map.of(Instant.EPOCH, 2)),
        new Typed(new Pair<>(BASEL, List.of(Instant.EPOCH))),
        new Nothing(),
        new Tree("trunk", List.of(new Tree("branch", List.of()))),
        new Derived(2, 3),
        new Checked(1),
        new Event.Begun(Instant.EPOCH),
        new Events(List.of(new Event.Begun(Instant.EPOCH), new Event.Ended())),
        TimeUnit.DAYS,
        "text",
        5L);
  }

  /** The types of these values are accepted, but JSON would lose a part of them. */
  static List<Object> refused() {
    Map<String, Integer> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    return List.of(
        new Descending(new TreeMap<>(Comparator.reverseOrder()), new TreeSet<>()),
        new Descending(new TreeMap<>(), new TreeSet<>(Comparator.reverseOrder())),
        new Bag(anyCase, Set.of(), new ArrayDeque<>()),
        new Bag(Map.of(), new TreeSet<>(Comparator.reverseOrder()), new ArrayDeque<>()),
        new Bag(Map.of(), Set.of(), new PriorityQueue<>()));
  }

  static List<Arguments> refusedByType() {
    return List.of(
        arguments(Account.class, "Account: Account is not a record"),
        arguments(Accounts.class, "Accounts.accounts: Account is not a record"),
        arguments(Hidden.class, "Hidden has @JsonIgnore"),
        arguments(Forgetful.class, "Lenient has @JsonIgnoreProperties"),
        arguments(Atomic.class, "AtomicInteger is not a record"),
        arguments(Cart.class, "Cart is not a record"),
        arguments(Figure.class, "Number is not a record"),
        arguments(RecordKeys.class, "RecordKeys.crates: Place can't be a key"),
        arguments(Shapes.class, "Shapes.shapes: Shape needs @JsonTypeInfo"),
        arguments(Anything.class, "Anything.content: Object could be anything"),
        arguments(Pair.class, "Pair.first: Object could be anything"),
        arguments(List.class, "List: Object could be anything"));
  }

  private static final class Keeper<T> implements Application<T, T> {
    private T value;

    Keeper(T value) {
      this.value = value;
    }

    @Override
    public void deliver(String from, T message, Context<T> context) {}

    @Override
    public T capture() {
      return value;
    }

    @Override
    public void restore(T state) {
      value = state;
    }
  }

  private static <T> Engine<T, T> start(Keeper<T> keeper, Class<T> type, Store store)
      throws Store.StoreException {
    Topology pair = Topology.complete(List.of("A", "B"), ChannelOrder.FIFO);
    Engine<T, T> engine =
        new Engine<>(
            NodeConfig.of("system", "A", pair),
            Adapters.toRuntime(keeper, RequestSettings.defaults(), InstantSource.system()),
            Adapters.toRuntime(Codec.json(type, type)),
            store,
            (_, _) -> {},
            new NodeListener<>() {},
            0);
    engine.step(0);
    return engine;
  }

  @SuppressWarnings("unchecked")
  private static <T> Class<T> type(T value) {
    return (Class<T>) value.getClass();
  }

  @ParameterizedTest
  @MethodSource
  <T> void kept(T value) throws Exception {
    MemoryStore store = new MemoryStore();
    Keeper<T> keeper = new Keeper<>(value);
    Engine<T, T> engine = start(keeper, type(value), store);
    engine.post(access -> access.send("B", value));
    engine.step(0);
    Keeper<T> again = new Keeper<>(value);
    Engine<T, T> later = start(again, type(value), store);
    assertIsEqual(again.value, value);
    CompletableFuture<List<T>> sent =
        later.call(Need.NOTHING, access -> access.unacknowledgedMessages("B"));
    later.step(0);
    assertIsEqual(sent.join().getFirst(), value);
  }

  private static <T> void assertIsEqual(T copy, T value) {
    if (!copy.equals(value)) { // Arrays and queues don't override equals.
      assertThat(copy).usingRecursiveComparison().isEqualTo(value);
    }
  }

  @ParameterizedTest
  @MethodSource
  <T> void refused(T value) {
    assertThatThrownBy(() -> start(new Keeper<>(value), type(value), new MemoryStore()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(value.getClass().getSimpleName())
        .hasMessageContaining("can't be written and read back");
  }

  @ParameterizedTest
  @MethodSource
  void refusedByType(Class<?> type, String reason) {
    assertThatThrownBy(() -> Codec.json(type, Long.class)).hasMessageContaining(reason);
    assertThatThrownBy(() -> Codec.json(Long.class, type)).hasMessageContaining(reason);
    assertThatThrownBy(() -> Codec.json(Long.class, Long.class).decodeValue(new byte[0], type))
        .hasMessageContaining(reason);
  }

  @Test
  void aSealedInterfaceKeepsItsSubtype() throws IOException {
    var codec = Codec.json(Long.class, Event.class);
    Event begun = new Event.Begun(Instant.EPOCH);
    assertThat(codec.decodeMessage(codec.encodeMessage(begun))).isEqualTo(begun);
  }

  record Renamed(long dollars, boolean isOpen) {
    public long getBalance() {
      return dollars;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"balance\":1000}", "{\"dollars\":1.5}", "{\"isOpen\":7}"})
  void aRenamedOrChangedComponentFailsTheRead(String stored) {
    var codec = Codec.json(Renamed.class, Long.class);
    assertThatThrownBy(() -> codec.decodeState(stored.getBytes(UTF_8)))
        .isInstanceOf(IOException.class);
  }
}

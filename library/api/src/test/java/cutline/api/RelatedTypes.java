package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Families of types that could be versions of each other, for {@link ChangedTypeTest}. */
final class RelatedTypes {

  /**
   * A type, and its random values.
   *
   * @param stateCodec has the type as its state, if it can
   * @param codec has the type as its message, if it can, and a state without content
   */
  record Version<T>(
      Class<T> type, Codec<?, ?> stateCodec, Codec<?, ?> codec, Function<Random, T> generator) {

    byte[] emptyState() {
      return type.isRecord() ? "{}".getBytes(UTF_8) : new byte[] {1};
    }

    @Override
    public String toString() {
      return type.getSimpleName();
    }
  }

  record Nothing() {}

  record OfByte(byte value) {}

  record OfInt(int value) {}

  record OfLong(long value) {}

  record OfFloat(float value) {}

  record OfDouble(double value) {}

  record OfDecimal(BigDecimal value) {}

  record OfBoolean(boolean value) {}

  record OfText(String value) {}

  record OfInstant(Instant value) {}

  record OfOffset(OffsetDateTime value) {}

  record OfTime(LocalDateTime value) {}

  record OfDate(LocalDate value) {}

  record OfDuration(Duration value) {}

  record OfList(List<Long> value) {}

  record OfSet(Set<Long> value) {}

  record OfTextKeys(Map<String, Long> value) {}

  record OfNumberKeys(Map<Integer, Long> value) {}

  record OfNested(List<OfLong> value) {}

  record OfNestedDouble(List<OfDouble> value) {}

  record WithNote(long value, @Nullable String note) {}

  record Reordered(@Nullable String note, long value) {}

  private static final List<Long> NUMBERS =
      List.of(0L, 1L, 2L, -1L, 200L, 3_000_000_000L, 5_000_000_000L, 9_007_199_254_740_993L);

  private static final List<String> TEXTS = List.of("7", "007", "", "tea", "1e3", "true");

  private RelatedTypes() {}

  /** Half of the numbers fit in no smaller type. */
  private static long number(Random random) {
    return random.nextBoolean() ? pick(NUMBERS, random) : random.nextLong();
  }

  private static String text(Random random) {
    return pick(TEXTS, random);
  }

  private static <T> T pick(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }

  private static List<Long> numbers(Random random) {
    return Stream.generate(() -> (long) random.nextInt(3)).limit(random.nextInt(5)).toList();
  }

  private static OffsetDateTime time(Random random) {
    return Instant.ofEpochSecond(random.nextInt(1 << 30) * 2L + 1)
        .atOffset(ZoneOffset.ofHours(random.nextInt(2)));
  }

  static List<Version<?>> json() {
    return List.of(
        json(OfByte.class, r -> new OfByte((byte) number(r))),
        json(OfInt.class, r -> new OfInt(r.nextBoolean() ? 200 : (int) number(r))),
        json(OfLong.class, r -> new OfLong(number(r))),
        json(OfFloat.class, r -> new OfFloat(r.nextFloat())),
        json(OfDouble.class, r -> new OfDouble(r.nextDouble())),
        json(OfDecimal.class, r -> new OfDecimal(BigDecimal.valueOf(number(r), r.nextInt(3)))),
        json(OfBoolean.class, r -> new OfBoolean(r.nextBoolean())),
        json(OfText.class, r -> new OfText(text(r))),
        json(OfInstant.class, r -> new OfInstant(time(r).toInstant())),
        json(OfOffset.class, r -> new OfOffset(time(r))),
        json(OfTime.class, r -> new OfTime(time(r).toLocalDateTime())),
        json(OfDate.class, r -> new OfDate(time(r).toLocalDate())),
        json(OfDuration.class, r -> new OfDuration(Duration.ofMillis(r.nextInt()))),
        json(OfList.class, r -> new OfList(numbers(r))),
        json(OfSet.class, r -> new OfSet(new LinkedHashSet<>(numbers(r)))),
        json(OfTextKeys.class, r -> new OfTextKeys(Map.of(text(r), number(r)))),
        json(OfNumberKeys.class, r -> new OfNumberKeys(Map.of(r.nextInt(), number(r)))),
        json(OfNested.class, r -> new OfNested(List.of(new OfLong(1), new OfLong(number(r))))),
        json(OfNestedDouble.class, r -> new OfNestedDouble(List.of(new OfDouble(r.nextInt(9))))),
        json(WithNote.class, r -> new WithNote(number(r), r.nextBoolean() ? text(r) : null)),
        json(Reordered.class, r -> new Reordered(text(r), number(r))));
  }

  private static <T> Version<T> json(Class<T> type, Function<Random, T> generator) {
    return new Version<>(type, Codec.json(type, type), Codec.json(Nothing.class, type), generator);
  }

  static List<Version<?>> plain() {
    return List.of(
        plain(Integer.class, r -> (int) number(r)),
        plain(Long.class, RelatedTypes::number),
        plain(Float.class, Random::nextFloat),
        plain(Double.class, r -> r.nextDouble() * number(r)),
        plain(BigDecimal.class, r -> BigDecimal.valueOf(number(r), 2)),
        plain(Boolean.class, Random::nextBoolean),
        plain(String.class, r -> pick(List.of("007", "+7", "1d", " 1", "no"), r)));
  }

  private static <T> Version<T> plain(Class<T> type, Function<Random, T> generator) {
    var codec = Codec.protobuf(Empty.class, Empty.class);
    return new Version<>(type, codec, codec, generator);
  }

  static List<Version<?>> protobuf() {
    return Stream.<Message>of(
            Versions.AsInt32.getDefaultInstance(),
            Versions.AsUint32.getDefaultInstance(),
            Versions.AsInt64.getDefaultInstance(),
            Versions.AsOptional.getDefaultInstance(),
            Versions.AsBool.getDefaultInstance(),
            Versions.AsFloat.getDefaultInstance(),
            Versions.AsDouble.getDefaultInstance(),
            Versions.AsString.getDefaultInstance(),
            Versions.AsStrings.getDefaultInstance(),
            Versions.AsUnpacked.getDefaultInstance(),
            Versions.AsPacked.getDefaultInstance(),
            Versions.AsPacked32.getDefaultInstance(),
            Versions.AsTwoColors.getDefaultInstance(),
            Versions.AsThreeColors.getDefaultInstance(),
            Versions.AsPair.getDefaultInstance(),
            Versions.AsChoice.getDefaultInstance(),
            Versions.AsNested.getDefaultInstance(),
            Versions.AsNestedPair.getDefaultInstance(),
            Versions.AsPairs.getDefaultInstance(),
            Versions.AsMap.getDefaultInstance())
        .<Version<?>>map(each -> protobuf(each.getClass(), each))
        .toList();
  }

  private static <T extends Message> Version<T> protobuf(Class<T> type, Message prototype) {
    return new Version<>(
        type,
        Codec.protobuf(type, type),
        Codec.protobuf(Empty.class, type),
        r -> type.cast(fill(prototype.newBuilderForType(), r)));
  }

  private static Message fill(Message.Builder message, Random random) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        Set<Object> keys = new LinkedHashSet<>();
        for (int i = random.nextInt(5); i > 0; i--) {
          Object value = value(message, field, random);
          // Reflection could add a key to a map twice, which no application can.
          if (!(value instanceof MapEntry<?, ?> entry) || keys.add(entry.getKey())) {
            message.addRepeatedField(field, value);
          }
        }
      } else if (field.getRealContainingOneof() == null || random.nextBoolean()) {
        message.setField(field, value(message, field, random));
      }
    }
    return message.build();
  }

  private static Object value(Message.Builder owner, FieldDescriptor field, Random random) {
    return switch (field.getJavaType()) {
      case INT -> (int) number(random);
      case LONG -> number(random);
      case FLOAT -> random.nextFloat();
      case DOUBLE -> random.nextDouble();
      case BOOLEAN -> random.nextBoolean();
      case STRING -> text(random);
      case ENUM -> pick(field.getEnumType().getValues(), random);
      case MESSAGE -> fill(owner.newBuilderForField(field), random);
      case BYTE_STRING -> throw new AssertionError(field);
    };
  }

  /** Returns whether no codec could tell two types apart, because they have the same encoding. */
  static boolean looksTheSame(Class<?> written, Class<?> read) {
    if (read == String.class) {
      return written != String.class; // Each plain value is stored as its text.
    }
    return !delimited(written).isEmpty()
        && !delimited(read).isEmpty()
        && !delimited(written).equals(delimited(read))
        // Numbers that aren't packed have an encoding of their own.
        && written != Versions.AsUnpacked.class;
  }

  /** Returns what a type makes of field 1 if that has a length; empty if it refuses it. */
  private static String delimited(Class<?> type) {
    return switch (type.getSimpleName()) {
      case "AsString", "AsStrings" -> "text";
      case "AsPacked", "AsPacked32", "AsUnpacked" -> "numbers";
      case "AsNested", "AsNestedPair", "AsPairs", "AsMap" -> "message";
      default -> "";
    };
  }

  /** Returns what an application can learn from a value, in a form that ignores its type. */
  static Object content(Object value) {
    return switch (value) {
      case Number number -> new BigDecimal(number.toString()).stripTrailingZeros();
      case Collection<?> all -> all.stream().map(RelatedTypes::content).toList();
      case Map<?, ?> map -> {
        Map<String, Object> entries = new TreeMap<>();
        map.forEach((key, each) -> entries.put(key.toString(), content(each)));
        yield entries;
      }
      case Record record -> content(components(record));
      case Message message -> fields(message);
      default -> value.toString();
    };
  }

  private static Map<String, Object> components(Record record) {
    Map<String, Object> components = new LinkedHashMap<>();
    for (RecordComponent each : record.getClass().getRecordComponents()) {
      try {
        components.put(each.getName(), each.getAccessor().invoke(record));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
    components.values().removeIf(each -> each == null);
    return components;
  }

  /** Treats each field as a list, and a single default value as a missing one. */
  private static Map<Integer, List<Object>> fields(Message message) {
    Map<Integer, List<Object>> fields = new TreeMap<>();
    message
        .getAllFields()
        .forEach((field, value) -> {
          List<?> values = value instanceof List<?> list ? list : List.of(value);
          fields.put(field.getNumber(), values.stream().map(each -> scalar(field, each)).toList());
        });
    Set<List<Object>> defaults = Set.of(List.of(BigDecimal.ZERO), List.of(""));
    fields.values().removeIf(defaults::contains);
    return fields;
  }

  private static Object scalar(FieldDescriptor field, Object value) {
    return switch (value) {
      case Boolean isTrue -> content(isTrue ? 1 : 0);
      case EnumValueDescriptor constant ->
          constant.getIndex() < 0 ? "unknown" : content(constant.getNumber());
      case Integer number when field.getType() == FieldDescriptor.Type.UINT32 ->
          content(Integer.toUnsignedLong(number));
      default -> content(value);
    };
  }
}

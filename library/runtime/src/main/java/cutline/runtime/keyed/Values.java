package cutline.runtime.keyed;

import com.google.protobuf.Message;
import cutline.runtime.encoding.Scalars;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether an application's value can change, and whether two values have the same content.
 */
public final class Values {

  /** The collections that nobody can modify, not even through a view. */
  private static final Set<Class<?>> FROZEN =
      Stream.<Object>of(List.of(), List.of(1), Set.of(), Set.of(1), Map.of(), Map.of(1, 1))
          .map(Object::getClass)
          .collect(Collectors.toSet());

  /**
   * What can be known of a record from its type alone.
   *
   * @param isOpen whether we may read its fields
   * @param isFlat whether these can only hold plain values, which never change
   */
  private record Shape(List<Field> fields, boolean isOpen, boolean isFlat) {}

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          List<Field> fields =
              Stream.of(type.getDeclaredFields())
                  .filter(field -> !Modifier.isStatic(field.getModifiers()))
                  .toList();
          boolean isOpen = fields.stream().allMatch(field -> field.trySetAccessible());
          return new Shape(
              fields,
              isOpen,
              isOpen && fields.stream().map(Field::getType).allMatch(Values::isPlain));
        }
      };

  private Values() {}

  private static boolean isPlain(Class<?> type) {
    return type.isPrimitive()
        || type.isEnum()
        || (Scalars.contains(type) && Modifier.isFinal(type.getModifiers()));
  }

  /** Returns whether neither the value nor anything in it can change; false if in doubt. */
  public static boolean isImmutable(@Nullable Object value) {
    return isImmutable(value, null);
  }

  /** The same, but skips the fields that the value shares with an immutable {@code earlier} one. */
  @SuppressWarnings("ReferenceEquality") // Comparing references is only a shortcut.
  public static boolean isImmutable(@Nullable Object value, @Nullable Object earlier) {
    return switch (value) {
      case null -> true;
      case Object same when same == earlier -> true;
      case Record record -> hasImmutableFields(record, earlier);
      case Message _ -> true;
      case Object scalar when Scalars.contains(scalar.getClass()) -> true;
      case Collection<?> all ->
          FROZEN.contains(all.getClass()) && all.stream().allMatch(Values::isImmutable);
      case Map<?, ?> map ->
          FROZEN.contains(map.getClass())
              && map.entrySet().stream()
                  .allMatch(each -> isImmutable(each.getKey()) && isImmutable(each.getValue()));
      case Enum<?> _ -> true;
      case Object[] _ -> false;
      default -> value.getClass().getPackageName().equals("java.time");
    };
  }

  /**
   * Compares records, arrays and collections by their content, and anything else with {@code
   * equals}. A record's own {@code equals} won't do: it may ignore fields, and it compares arrays
   * by identity. A set's or map's comparator counts as content, but the order of its entries
   * doesn't.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing references is only a shortcut.
  public static boolean isSame(@Nullable Object one, @Nullable Object other) {
    if (one == other || one == null || other == null) {
      return one == other;
    }
    return switch (one) {
      case Record record -> one.getClass() == other.getClass() && haveSameFields(record, other);
      case Set<?> set -> other instanceof Set<?> copy && haveSameElements(set, copy);
      case List<?> list -> other instanceof List<?> copy && isSameInOrder(list, copy);
      case Deque<?> deque -> other instanceof Deque<?> copy && isSameInOrder(deque, copy);
      case Map<?, ?> map ->
          other instanceof Map<?, ?> copy
              && haveSameElements(map.keySet(), copy.keySet())
              && map.keySet().stream().allMatch(key -> isSame(map.get(key), copy.get(key)));
      case Object[] array ->
          other instanceof Object[] copy
              && isSameInOrder(Arrays.asList(array), Arrays.asList(copy));
      case Optional<?> optional ->
          other instanceof Optional<?> copy && isSame(optional.orElse(null), copy.orElse(null));
      default -> Objects.deepEquals(one, other);
    };
  }

  private static boolean haveSameElements(Set<?> one, Set<?> other) {
    if (one.size() != other.size() || !order(one).equals(order(other))) {
      return false;
    }
    if (isSameInOrder(one, other)) {
      return true;
    }
    Map<Object, Object> twins = new HashMap<>();
    other.forEach(each -> twins.put(each, each));
    return one.stream().allMatch(each -> isSame(each, twins.get(each)));
  }

  private static Comparator<?> order(Set<?> set) {
    Comparator<?> own = set instanceof SortedSet<?> sorted ? sorted.comparator() : null;
    return own == null ? Comparator.naturalOrder() : own;
  }

  private static boolean hasImmutableFields(Record record, @Nullable Object earlier) {
    Shape shape = SHAPES.get(record.getClass());
    if (shape.isFlat() || !shape.isOpen()) {
      return shape.isFlat();
    }
    Object twin = record.getClass().isInstance(earlier) ? earlier : null;
    for (Field field : shape.fields()) {
      if (!isImmutable(read(field, record), twin == null ? null : read(field, twin))) {
        return false;
      }
    }
    return true;
  }

  private static boolean haveSameFields(Record one, Object other) {
    Shape shape = SHAPES.get(one.getClass());
    if (!shape.isOpen()) {
      return one.equals(other);
    }
    for (Field field : shape.fields()) {
      Object own = read(field, one);
      Object copy = read(field, other);
      if (!(shape.isFlat() ? Objects.equals(own, copy) : isSame(own, copy))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSameInOrder(Collection<?> one, Collection<?> other) {
    Iterator<?> next = other.iterator();
    return one.size() == other.size() && one.stream().allMatch(each -> isSame(each, next.next()));
  }

  private static @Nullable Object read(Field field, Object record) {
    try {
      return field.get(record);
    } catch (IllegalAccessException e) {
      throw new AssertionError("the field was made accessible", e);
    }
  }
}

package cutline.runtime.keyed;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes values that can't change, so that they needn't be encoded again to find out whether
 * they have changed. If in doubt, a value counts as mutable.
 */
public final class Immutable {

  private static final Set<Class<?>> SCALARS =
      new HashSet<>(
          List.of(
              String.class,
              Boolean.class,
              Character.class,
              Byte.class,
              Short.class,
              Integer.class,
              Long.class,
              Float.class,
              Double.class,
              BigInteger.class,
              BigDecimal.class,
              UUID.class));

  /** The collections that nobody can modify, not even through a view. */
  private static final Set<Class<?>> FROZEN =
      Stream.<Object>of(List.of(), List.of(1), Set.of(), Set.of(1), Map.of(), Map.of(1, 1))
          .map(Object::getClass)
          .collect(Collectors.toSet());

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.of(type.getDeclaredFields())
              .filter(field -> !Modifier.isStatic(field.getModifiers()))
              .toList();
        }
      };

  private Immutable() {}

  /** Returns whether neither the value nor anything that it refers to can change. */
  public static boolean is(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case Object scalar when SCALARS.contains(scalar.getClass()) -> true;
      case Record record -> hasImmutableFields(record);
      case Collection<?> all ->
          FROZEN.contains(all.getClass()) && all.stream().allMatch(Immutable::is);
      case Map<?, ?> map ->
          FROZEN.contains(map.getClass())
              && map.entrySet().stream().allMatch(each -> is(each.getKey()) && is(each.getValue()));
      case Enum<?> unused -> true;
      default -> value.getClass().getPackageName().equals("java.time");
    };
  }

  /**
   * Returns whether a value has the same content as an immutable value. Records are compared field
   * by field, because a record's own {@code equals} may ignore some fields.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing references is only a shortcut.
  public static boolean isSame(@Nullable Object immutable, @Nullable Object value) {
    if (immutable == value) {
      return true;
    }
    if (immutable == null || value == null || !immutable.getClass().equals(value.getClass())) {
      return false;
    }
    if (immutable instanceof Record) {
      return haveSameFields(immutable, value);
    }
    if (immutable instanceof Collection<?> one && value instanceof Collection<?> other) {
      return isSameInOrder(one, other);
    }
    if (immutable instanceof Map<?, ?> one && value instanceof Map<?, ?> other) {
      return isSameInOrder(one.keySet(), other.keySet())
          && isSameInOrder(one.values(), other.values());
    }
    return immutable.equals(value);
  }

  private static boolean hasImmutableFields(Record record) {
    for (Field field : FIELDS.get(record.getClass())) {
      if (!field.trySetAccessible() || !is(read(field, record))) {
        return false;
      }
    }
    return true;
  }

  private static boolean haveSameFields(Object immutable, Object value) {
    for (Field field : FIELDS.get(value.getClass())) {
      if (!isSame(read(field, immutable), read(field, value))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSameInOrder(Collection<?> immutable, Collection<?> values) {
    Iterator<?> next = values.iterator();
    return immutable.size() == values.size()
        && immutable.stream().allMatch(each -> isSame(each, next.next()));
  }

  private static @Nullable Object read(Field field, Object record) {
    try {
      return field.get(record);
    } catch (IllegalAccessException e) {
      throw new AssertionError("the fields of an immutable record are accessible", e);
    }
  }
}

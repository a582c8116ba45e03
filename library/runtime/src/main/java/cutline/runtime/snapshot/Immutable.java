package cutline.runtime.snapshot;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes values that can't change, so that they needn't be encoded again to find out whether
 * they have changed. If in doubt, a value counts as mutable, as all collections do.
 */
final class Immutable {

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
  static boolean is(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case Record record ->
          FIELDS.get(record.getClass()).stream()
              .allMatch(field -> field.trySetAccessible() && is(read(field, record)));
      case Enum<?> unused -> true;
      default ->
          SCALARS.contains(value.getClass())
              || value.getClass().getPackageName().equals("java.time");
    };
  }

  private static @Nullable Object read(Field field, Object record) {
    try {
      return field.get(record);
    } catch (IllegalAccessException e) {
      throw new AssertionError("the fields of an immutable record are accessible", e);
    }
  }
}

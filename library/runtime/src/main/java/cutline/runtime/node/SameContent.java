package cutline.runtime.node;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares a decoded value with its original. Unlike {@code equals}, this comparison notices a lost
 * comparator or subclass, and compares arrays and queues by their content.
 */
final class SameContent {

  private final boolean trustsEquals;

  /**
   * The objects whose fields are being compared, so that a reference to a parent ends the search.
   */
  private final Set<Object> parents = Collections.newSetFromMap(new IdentityHashMap<>(4));

  private SameContent(boolean trustsEquals) {
    this.trustsEquals = trustsEquals;
  }

  /** Relies on {@code equals} for classes that define it, except for records and collections. */
  static boolean of(Object one, Object other) {
    return new SameContent(true).isSame(one, other);
  }

  /** Relies on {@code equals} only for classes whose fields aren't accessible. */
  static boolean inEveryField(Object one, Object other) {
    return new SameContent(false).isSame(one, other);
  }

  @SuppressWarnings("ReferenceEquality") // Comparing references is only a shortcut.
  private boolean isSame(@Nullable Object one, @Nullable Object other) {
    if (one == other) {
      return true;
    }
    if (one == null
        || other == null
        || hasOrder(one) != hasOrder(other)
        || one instanceof PriorityQueue != other instanceof PriorityQueue) {
      return false;
    }
    if ((one instanceof Collection || one instanceof Map) && !haveSameAddedFields(one, other)) {
      return false;
    }
    if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> copy) {
      return map.keySet().equals(copy.keySet())
          && (trustsEquals || haveSameElements(map.keySet(), copy.keySet()))
          && map.entrySet().stream()
              .allMatch(entry -> isSame(entry.getValue(), copy.get(entry.getKey())));
    }
    if (one instanceof Map.Entry<?, ?> entry && other instanceof Map.Entry<?, ?> copy) {
      return isSame(entry.getKey(), copy.getKey()) && isSame(entry.getValue(), copy.getValue());
    }
    if (one instanceof Optional<?> value && other instanceof Optional<?> copy) {
      return isSame(value.orElse(null), copy.orElse(null));
    }
    if (one instanceof Set<?> values && other instanceof Set<?> copies) {
      return (trustsEquals && values.equals(copies)) || haveSameElements(values, copies);
    }
    if (one instanceof Collection<?> values && other instanceof Collection<?> copies) {
      return areSame(values.iterator(), copies.iterator());
    }
    if (!one.getClass().equals(other.getClass())) {
      return false;
    }
    if (one.getClass().isArray()) {
      int length = Array.getLength(one);
      boolean isSame = length == Array.getLength(other);
      for (int i = 0; i < length && isSame; i++) {
        isSame = isSame(Array.get(one, i), Array.get(other, i));
      }
      return isSame;
    }
    if (trustsEquals) {
      boolean comparesFields = one instanceof Record || !hasEquals(one.getClass());
      return comparesFields ? haveSameFields(one, other, Object.class) : one.equals(other);
    }
    if (!one.getClass()
        .getModule()
        .isOpen(one.getClass().getPackageName(), getClass().getModule())) {
      // Some of the JDK's classes, such as AtomicInteger, show their content only as text.
      return one.equals(other) || one.toString().equals(other.toString());
    }
    if (!parents.add(one)) {
      return true;
    }
    boolean isSame = haveSameFields(one, other, Object.class);
    parents.remove(one);
    return isSame;
  }

  private boolean haveSameElements(Set<?> values, Set<?> copies) {
    Map<Object, Object> equal = new HashMap<>(); // Saves the search for most elements.
    copies.forEach(copy -> equal.put(copy, copy));
    return values.size() == copies.size()
        && values.stream()
            .allMatch(value ->
                isSame(value, equal.get(value))
                    || copies.stream().anyMatch(copy -> isSame(value, copy)));
  }

  /** Compares the fields that a class adds to a collection of the JDK, such as ArrayList. */
  private boolean haveSameAddedFields(Object one, Object other) {
    Class<?> type = one.getClass();
    while (!type.getName().startsWith("java.")) {
      type = type.getSuperclass();
    }
    return !one.getClass().equals(other.getClass())
        || type.equals(Object.class)
        || Modifier.isAbstract(type.getModifiers())
        || haveSameFields(one, other, type);
  }

  /** Whether a collection is sorted by a comparator other than the natural order. */
  private static boolean hasOrder(Object value) {
    Comparator<?> comparator =
        switch (value) {
          case SortedMap<?, ?> map -> map.comparator();
          case SortedSet<?> set -> set.comparator();
          default -> null;
        };
    return comparator != null && !comparator.equals(Comparator.naturalOrder());
  }

  private boolean areSame(Iterator<?> values, Iterator<?> copies) {
    while (values.hasNext() && copies.hasNext()) {
      if (!isSame(values.next(), copies.next())) {
        return false;
      }
    }
    return !values.hasNext() && !copies.hasNext();
  }

  /** Compares two objects of the same class, except for fields that aren't accessible. */
  private boolean haveSameFields(Object one, Object other, Class<?> end) {
    for (Class<?> type = one.getClass(); !type.equals(end); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) != 0) {
          continue;
        }
        if (!field.trySetAccessible()) {
          return !hasEquals(one.getClass()) || one.equals(other);
        }
        try {
          if (!isSame(field.get(one), field.get(other))) {
            return false;
          }
        } catch (IllegalAccessException e) {
          throw new AssertionError(e);
        }
      }
    }
    return true;
  }

  /** If a class inherits {@code equals} from {@code Object}, its fields must be compared. */
  private static boolean hasEquals(Class<?> type) {
    try {
      return !type.getMethod("equals", Object.class).getDeclaringClass().equals(Object.class);
    } catch (NoSuchMethodException e) {
      throw new AssertionError(e);
    }
  }
}

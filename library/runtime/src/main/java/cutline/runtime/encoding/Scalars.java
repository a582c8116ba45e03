package cutline.runtime.encoding;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The JDK's classes for single values, which never change, and which every codec knows. */
public final class Scalars {

  private static final Set<Class<?>> ALL =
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

  private Scalars() {}

  /** Returns whether this is one of these classes, and not a subclass. */
  public static boolean contains(Class<?> type) {
    return ALL.contains(type);
  }
}

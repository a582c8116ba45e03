package cutline.simulation.plan;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Converts enum constants to and from the names that users type. For example, {@code TORN_WRITE} is
 * {@code torn-write}.
 */
public final class EnumNames {

  private EnumNames() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the constant with this name.
   *
   * @param what the kind of constant, such as "a fault", for error messages
   * @throws IllegalArgumentException if there is no such constant; the message lists the valid
   *     names
   */
  public static <E extends Enum<E>> E find(Class<E> constants, String what, String name) {
    E[] all = constants.getEnumConstants();
    return Arrays.stream(all)
        .filter(constant -> of(constant).equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not %s; choose from %s"
                    .formatted(
                        name,
                        what,
                        Arrays.stream(all).map(EnumNames::of).collect(Collectors.joining(", ")))));
  }
}

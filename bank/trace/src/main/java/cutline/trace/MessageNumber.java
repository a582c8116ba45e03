package cutline.trace;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id of a message in a bank. In {@code 0.17}, 0 is the epoch and 17 is the message's number on
 * its channel.
 */
record MessageNumber(long epoch, long number) {

  private static final Pattern ID = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})");

  private static final Comparator<MessageNumber> ORDER =
      Comparator.comparingLong(MessageNumber::epoch).thenComparingLong(MessageNumber::number);

  /**
   * Whether the ids of two messages on the same channel show that the first was sent before the
   * second.
   */
  static boolean isBefore(String first, String second) {
    MessageNumber one = of(first);
    MessageNumber other = of(second);
    return one != null && other != null && ORDER.compare(one, other) < 0;
  }

  private static @Nullable MessageNumber of(String id) {
    Matcher parts = ID.matcher(id);
    return parts.matches()
        ? new MessageNumber(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
        : null;
  }
}

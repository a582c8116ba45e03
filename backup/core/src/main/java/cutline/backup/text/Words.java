package cutline.backup.text;

import java.util.List;
import java.util.Locale;

/** Helps to write messages. */
public final class Words {

  private static final int MAX_NAMED = 5;

  private Words() {}

  /** Returns "1 table" or "2,000 tables". */
  public static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  /** Returns "a, b", or "a, b, c, d, e and 7 more". */
  public static String some(List<String> names) {
    if (names.size() <= MAX_NAMED) {
      return String.join(", ", names);
    }
    return "%s and %d more"
        .formatted(String.join(", ", names.subList(0, MAX_NAMED)), names.size() - MAX_NAMED);
  }

  /** Cuts the middle out of a text that has more than {@code length} characters. */
  public static String shortened(String text, int length) {
    return text.length() <= length
        ? text
        : text.substring(0, length / 2) + " ... " + text.substring(text.length() - length / 2);
  }
}

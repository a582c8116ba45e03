package cutline.backup.text;

import java.util.Locale;

/** Helps to write messages. */
public final class Words {

  private Words() {}

  /** Returns "1 table" or "2,000 tables". */
  public static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}

package cutline.bank.config;

import cutline.bank.domain.DurationRange;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations as users write them, such as {@code 200ms} or {@code 5s}. */
public final class Durations {

  private static final Pattern FORM = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ns|us|ms|s|m|h)");

  private static final long MAX_NUMBER = 1_000_000_000;

  private static final BigDecimal MAX_NANOS = BigDecimal.valueOf(Duration.ofDays(1).toNanos());

  private Durations() {}

  /**
   * Reads a number followed by {@code ns}, {@code us}, {@code ms}, {@code s}, {@code m} or {@code
   * h}.
   *
   * @throws IllegalArgumentException if the text has another form, or means more than a day
   */
  public static Duration parse(String text) {
    Matcher form = FORM.matcher(text.strip());
    if (!form.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a duration (expected a number and a unit, as in 200ms, 5s, 1m)");
    }
    BigDecimal nanos =
        new BigDecimal(form.group(1)).multiply(BigDecimal.valueOf(nanos(form.group(2))));
    if (nanos.compareTo(MAX_NANOS) > 0) {
      throw new IllegalArgumentException("'" + text + "' is more than a day");
    }
    return Duration.ofNanos(nanos.longValue());
  }

  private static long nanos(String unit) {
    TimeUnit named =
        switch (unit) {
          case "ns" -> TimeUnit.NANOSECONDS;
          case "us" -> TimeUnit.MICROSECONDS;
          case "ms" -> TimeUnit.MILLISECONDS;
          case "s" -> TimeUnit.SECONDS;
          case "m" -> TimeUnit.MINUTES;
          default -> TimeUnit.HOURS;
        };
    return named.toNanos(1);
  }

  /**
   * Reads a range such as {@code 0ms..500ms}. A single duration such as {@code 5s} means {@code
   * 0s..5s}.
   *
   * @throws IllegalArgumentException if a duration is invalid, or the range ends before it starts
   */
  public static DurationRange parseRange(String text) {
    int dots = text.indexOf("..");
    Duration min = dots < 0 ? Duration.ZERO : parse(text.substring(0, dots));
    Duration max = parse(dots < 0 ? text : text.substring(dots + 2));
    if (max.compareTo(min) < 0) {
      throw new IllegalArgumentException("'" + text + "' ends before it starts");
    }
    return new DurationRange(min, max);
  }

  /**
   * Uses the largest unit that gives a whole number, as in {@code 90s}. If that number is too long
   * for {@link #parse}, the result is a decimal number of seconds.
   */
  public static String text(Duration duration) {
    long nanos = duration.toNanos();
    if (nanos == 0) {
      return "0s";
    }
    for (String unit : new String[] {"h", "m", "s", "ms", "us", "ns"}) {
      if (nanos % nanos(unit) == 0 && nanos / nanos(unit) < MAX_NUMBER) {
        return nanos / nanos(unit) + unit;
      }
    }
    return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString() + "s";
  }
}

package cutline.cli.text;

import cutline.bank.config.BankAddress;
import cutline.operations.TransportProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the numbers, durations and titles that several commands print. */
public final class Formats {

  private Formats() {}

  public static String number(Number number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  public static String bankTitle(int branches, long total, long seed, TransportProtocol protocol) {
    return "Bank of %d branch%s · total $%,d · seed %d%s"
        .formatted(
            branches,
            branches == 1 ? "" : "es",
            total,
            seed,
            protocol == TransportProtocol.TCP ? "" : " · over " + protocol);
  }

  public static String took(Duration took) {
    double millis = took.toNanos() / 1e6;
    return millis >= 1_000
        ? String.format(Locale.ROOT, "%.1f s", millis / 1_000)
        : String.format(Locale.ROOT, "%.1f ms", millis);
  }

  public static String members(BankAddress bank) {
    int members = bank.members().size();
    return members + (members == 1 ? " member" : " members");
  }

  /** Breaks a line between words. An indented line is part of a table, and stays as it is. */
  public static List<String> wrapped(String line, int width) {
    List<String> lines = new ArrayList<>();
    String rest = line;
    while (width > 0 && rest.length() > width && !rest.startsWith(" ")) {
      int blank = rest.lastIndexOf(' ', width);
      if (blank < 0) {
        break;
      }
      lines.add(rest.substring(0, blank));
      rest = rest.substring(blank).stripLeading();
    }
    lines.add(rest);
    return lines;
  }
}

package cutline.bench;

import cutline.operations.TransportProtocol;
import java.io.PrintStream;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** Prints each measured figure, as a row of a table or as a line of {@code cutline.bench/1}. */
final class FigureOutput {

  private final PrintStream out;
  private final boolean json;
  private final TransportProtocol protocol;

  FigureOutput(PrintStream out, boolean json, TransportProtocol protocol) {
    this.out = out;
    this.json = json;
    this.protocol = protocol;
  }

  void print(String name, double value, String unit, long samples) {
    print(name, value, unit, samples, value, value);
  }

  void print(String name, Rounds rounds, String unit) {
    print(name, rounds.median(), unit, rounds.values().size(), rounds.low(), rounds.high());
  }

  void printPercentiles(String prefix, Histogram nanos) {
    print(prefix + ".p50", nanos.getValueAtPercentile(50) / 1e3, "us", nanos.getTotalCount());
    printTail(prefix, nanos);
  }

  void printTail(String prefix, Histogram nanos) {
    long samples = nanos.getTotalCount();
    print(prefix + ".p99", nanos.getValueAtPercentile(99) / 1e3, "us", samples);
    print(prefix + ".max", nanos.getMaxValue() / 1e3, "us", samples);
  }

  private void print(String name, double value, String unit, long samples, double min, double max) {
    boolean isRange = min < max;
    if (json) {
      // Names and units contain no characters that must be escaped in JSON.
      out.printf(
          "{\"schema\":\"cutline.bench/1\",\"name\":\"%s\",\"value\":%s,\"unit\":\"%s\",\"samples\":%d%s%s}%n",
          name,
          rounded(value),
          unit,
          samples,
          protocol == TransportProtocol.TCP
              ? ""
              : ",\"transport\":\"%s\"".formatted(protocol.word()),
          isRange ? ",\"low\":%s,\"high\":%s".formatted(rounded(min), rounded(max)) : "");
    } else {
      out.printf(
          "%-44s %14s %-8s of %,d%s%s%n",
          name,
          text(value),
          unit,
          samples,
          isRange ? " (%s to %s)".formatted(text(min), text(max)) : "",
          protocol == TransportProtocol.TCP ? "" : " over " + protocol);
    }
    out.flush();
  }

  private static double rounded(double value) {
    return Math.rint(value * 10_000) / 10_000;
  }

  private static String text(double value) {
    return String.format(
        Locale.ROOT, value < 10 ? "%.3f" : value < 1_000 ? "%.1f" : "%,.0f", value);
  }
}

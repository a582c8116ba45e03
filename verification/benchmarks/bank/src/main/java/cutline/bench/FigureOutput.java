package cutline.bench;

import cutline.operations.Protocol;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Locale;
import org.HdrHistogram.Histogram;

final class FigureOutput {

  /** The z-score for a 95% confidence interval. */
  private static final double Z = 1.96;

  private final PrintStream out;
  private final boolean json;
  private final Protocol protocol;

  FigureOutput(PrintStream out, boolean json, Protocol protocol) {
    this.out = out;
    this.json = json;
    this.protocol = protocol;
  }

  void print(String name, double value, String unit, long samples) {
    print(name, value, unit, samples, value, value);
  }

  /**
   * Prints the median with its 95% confidence interval. The interval is based on order statistics,
   * so it is valid for any distribution (Conover 1999, section 3.2).
   */
  void printMedian(String name, double[] rounds, String unit, long samples) {
    double[] sorted = rounds.clone();
    Arrays.sort(sorted);
    int n = sorted.length;
    double spread = Z * Math.sqrt(n) / 2;
    int low = Math.max(0, (int) Math.floor(n / 2.0 - spread) - 1);
    int high = Math.min(n - 1, (int) Math.ceil(n / 2.0 + spread));
    print(name, median(sorted), unit, samples, sorted[low], sorted[high]);
  }

  static double median(double[] values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  void printPercentiles(String prefix, Histogram nanos) {
    long samples = nanos.getTotalCount();
    print(prefix + ".p50", nanos.getValueAtPercentile(50) / 1e3, "us", samples);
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
          protocol == Protocol.TCP ? "" : ",\"transport\":\"%s\"".formatted(protocol.word()),
          isRange ? ",\"low\":%s,\"high\":%s".formatted(rounded(min), rounded(max)) : "");
    } else {
      out.printf(
          "%-44s %14s %-8s of %,d%s%s%n",
          name,
          text(value),
          unit,
          samples,
          isRange ? " (%s to %s)".formatted(text(min), text(max)) : "",
          protocol == Protocol.TCP ? "" : " over " + protocol);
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

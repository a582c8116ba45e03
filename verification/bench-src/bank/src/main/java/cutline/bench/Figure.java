package cutline.bench;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A line of {@code cutline.bench/1}. Without an interval, {@code low} and {@code high} are the
 * value.
 */
record Figure(String name, double value, String unit, double low, double high) {

  static Figure parse(String line) {
    JsonNode json = JsonMapper.shared().readTree(line);
    double value = json.required("value").asDouble();
    return new Figure(
        json.required("name").asString(),
        value,
        json.required("unit").asString(),
        json.path("low").asDouble(value),
        json.path("high").asDouble(value));
  }

  String text() {
    return switch (unit) {
      case "us" -> number(value) + " ms";
      case "bytes" -> number(value) + " MB";
      case "1/s" -> number(value) + "/s";
      case "ratio", "count" -> number(value);
      default -> number(value) + " " + unit;
    };
  }

  String textWithSpread() {
    return "%s (%s to %s)".formatted(text(), number(low), number(high));
  }

  private String number(double raw) {
    return switch (unit) {
      case "us" -> rounded(raw / 1e3, 2);
      case "bytes" -> rounded(raw / 1e6, 2);
      case "count" -> String.format(Locale.ROOT, "%,d", Math.round(raw));
      case "ratio" -> String.format(Locale.ROOT, raw < 2 ? "%.2f" : "%.1f", raw);
      default -> rounded(raw, 2);
    };
  }

  static String rounded(double number, int digits) {
    BigDecimal rounded =
        BigDecimal.valueOf(number).round(new MathContext(digits)).stripTrailingZeros();
    return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
  }
}

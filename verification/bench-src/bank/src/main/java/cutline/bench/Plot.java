package cutline.bench;

import java.util.DoubleSummaryStatistics;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** A line chart as SVG, with a bar for each point's spread. */
record Plot(String title, String axis, List<Integer> xs, boolean isLogarithmic, List<Line> lines) {

  /** Has one figure for each x. Each is drawn divided by {@code unit}. */
  record Line(String label, List<Figure> figures, double unit) {}

  /** From Okabe and Ito's palette, which color-blind readers can tell apart. */
  private static final List<String> COLORS = List.of("#0072b2", "#d55e00", "#009e73");

  private static final double LEFT = 70;
  private static final double RIGHT = 560;
  private static final double TOP = 60;
  private static final double BOTTOM = 300;

  String svg() {
    List<Double> ticks = ticks();
    DoubleUnaryOperator x = scale(xs.getFirst(), xs.getLast(), LEFT, RIGHT);
    DoubleUnaryOperator y = scale(ticks.getFirst(), ticks.getLast(), BOTTOM, TOP);
    Formatter out = new Formatter(Locale.ROOT);
    out.format(
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="720" height="360" viewBox="0 0 720 360" font-family="sans-serif" font-size="14">
        <rect width="720" height="360" fill="white"/>
        <text x="20" y="32" font-size="17" font-weight="bold">%s</text>
        """,
        title);
    text(out, (LEFT + RIGHT) / 2, BOTTOM + 46, "middle", axis);
    xs.forEach(each -> text(out, x.applyAsDouble(each), BOTTOM + 22, "middle", "" + each));
    for (double tick : ticks) {
      out.format(
          "<path d=\"M%.1f %.1fH%.1f\" stroke=\"#ddd\"/>%n", LEFT, y.applyAsDouble(tick), RIGHT);
      text(out, LEFT - 10, y.applyAsDouble(tick) + 5, "end", Figure.rounded(tick, 3));
    }
    for (int i = 0; i < lines.size(); i++) {
      out.format("<g fill=\"%1$s\" stroke=\"%1$s\" stroke-width=\"2\">%n", COLORS.get(i));
      draw(out, lines.get(i), x, y);
      text(out, RIGHT + 20, TOP + 5 + 24 * i, "start", "● " + lines.get(i).label);
      out.format("</g>%n");
    }
    return out + "</svg>\n";
  }

  private void draw(Formatter out, Line line, DoubleUnaryOperator x, DoubleUnaryOperator y) {
    Formatter points = new Formatter(Locale.ROOT);
    for (int i = 0; i < xs.size(); i++) {
      Figure figure = line.figures.get(i);
      double across = x.applyAsDouble(xs.get(i));
      double down = y.applyAsDouble(figure.value() / line.unit);
      points.format(" %.1f,%.1f", across, down);
      out.format(
          "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"2.5\"/><path d=\"M%.1f %.1fV%.1f\"/>%n",
          across,
          down,
          across,
          y.applyAsDouble(figure.low() / line.unit),
          y.applyAsDouble(figure.high() / line.unit));
    }
    out.format("<polyline fill=\"none\" points=\"%s\"/>%n", points);
  }

  private static void text(Formatter out, double x, double y, String anchor, String text) {
    out.format(
        "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" stroke=\"none\">%s</text>%n",
        x, y, anchor, text);
  }

  /** Returns round numbers that enclose all values. */
  private List<Double> ticks() {
    DoubleSummaryStatistics range =
        lines.stream()
            .flatMapToDouble(line ->
                line.figures.stream()
                    .flatMapToDouble(figure -> DoubleStream.of(figure.low(), figure.high()))
                    .map(value -> position(value / line.unit)))
            .summaryStatistics();
    double span = Math.max(1, range.getMax() - range.getMin());
    double power = Math.pow(10, Math.floor(Math.log10(span)));
    double step =
        isLogarithmic ? 1 : span > 5 * power ? power : span > 2 * power ? power / 2 : power / 5;
    return IntStream.rangeClosed(
            (int) Math.floor(range.getMin() / step), (int) Math.floor(range.getMax() / step) + 1)
        .mapToObj(i -> isLogarithmic ? Math.pow(10, i) : i * step)
        .toList();
  }

  private DoubleUnaryOperator scale(double min, double max, double from, double to) {
    return value ->
        from + (to - from) * (position(value) - position(min)) / (position(max) - position(min));
  }

  private double position(double value) {
    return isLogarithmic ? Math.log10(value) : value;
  }
}

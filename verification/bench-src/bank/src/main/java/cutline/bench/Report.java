package cutline.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes {@code docs/benchmarks.md} and its plots, for {@code verification/bench-src/report}. */
final class Report {

  static final Path TEMPLATE = Path.of("verification/bench-src/page.template");
  static final Path PAGE = Path.of("docs/benchmarks.md");

  /** A figure's name in braces. With {@code ±}, the figure's spread is shown, too. */
  static final Pattern PLACEHOLDER = Pattern.compile("\\{([\\w.-]+)(±)?}");

  private final Map<String, Figure> figures = new HashMap<>();

  Report(List<String> lines) {
    lines.stream().map(Figure::parse).forEach(figure -> figures.put(figure.name(), figure));
  }

  /** The arguments are the file with the figures, and a description of the machine. */
  static void main(String[] arguments) throws IOException {
    Report report = new Report(Files.readAllLines(Path.of(arguments[0])));
    Files.writeString(
        PAGE, report.fill(Files.readString(TEMPLATE).replace("{machine}", arguments[1])));
    Files.writeString(Path.of("docs/images/audit.svg"), report.audit().svg());
    Files.writeString(Path.of("docs/images/growth.svg"), report.growth().svg());
  }

  String fill(String template) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(match ->
            match.group(2) == null
                ? figure(match.group(1)).text()
                : figure(match.group(1)).textWithSpread());
  }

  private Plot audit() {
    List<Integer> delays = HaltComparison.DELAYS;
    return new Plot(
        "Transfers not made per audit, at " + figure("audit.100.transfers").text(),
        "delay of the channels (ms)",
        delays,
        false,
        List.of(
            new Plot.Line("snapshot", series("audit.", delays, ".snapshot.lost"), 1),
            new Plot.Line("halting the bank", series("audit.", delays, ".halt.lost"), 1)));
  }

  private Plot growth() {
    List<Plot.Line> lines = new ArrayList<>();
    for (String what : List.of("time", "messages", "memory")) {
      List<Figure> series =
          series("growth.", Growth.SIZES, what.equals("time") ? ".p50" : "." + what);
      lines.add(new Plot.Line(what, series, series.getFirst().value()));
    }
    return new Plot(
        "Cost of a snapshot, relative to two branches", "branches", Growth.SIZES, true, lines);
  }

  private List<Figure> series(String prefix, List<Integer> xs, String suffix) {
    return xs.stream().map(x -> figure(prefix + x + suffix)).toList();
  }

  private Figure figure(String name) {
    Figure figure = figures.get(name);
    if (figure == null) {
      throw new IllegalStateException("the page needs %s, which wasn't measured".formatted(name));
    }
    return figure;
  }
}

package cutline.trace.export;

import static java.util.stream.Collectors.joining;

import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.EventText;
import cutline.trace.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Draws a space-time diagram as SVG. Messages in flight at a cut are thick lines in the cut's
 * color. Messages that prove a cut inconsistent are dashed orange lines.
 */
public final class SvgDiagram {

  /** If a log has more events, only the part around a cut is drawn. */
  private static final int MAX_EVENTS = 2_000;

  private static final int COLUMN = 30;
  private static final int LANE = 84;
  private static final int LEFT = 120;
  private static final int TOP = 76;
  private static final int RIGHT = 50;
  private static final int MAX_NAME_LENGTH = 12;

  private static final String HEAD =
      """
      <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d">
      <title>%3$s</title>
      <desc>%4$s</desc>
      <style>
      text { fill: #222; font: 13px system-ui, sans-serif; text-anchor: middle; }
      text { paint-order: stroke; stroke: #fff; stroke-width: 4px; }
      .lane { stroke: #222; }
      .money, .marker { stroke: #8a8a8a; }
      .marker { stroke-dasharray: 5 4; }
      .forward { stroke-width: 4; }
      .backward { stroke: #d55e00; stroke-width: 3; stroke-dasharray: 9 5; }
      .cut { fill: none; stroke-width: 2.5; }
      </style>
      <marker id="arrow" viewBox="0 0 10 10" refX="9" refY="5" markerUnits="userSpaceOnUse" \
      markerWidth="11" markerHeight="11" orient="auto"><path d="M0 1 10 5 0 9z" fill="#555"/></marker>
      <rect width="100%%" height="100%%" fill="#fff"/>
      """;

  private static final List<String> COLORS =
      List.of("#0072b2", "#009e73", "#cc79a7", "#e69f00", "#56b4e9");

  private final EventLog log;
  private final SpaceTimeDiagram diagram;
  private final Map<Long, Integer> columns;
  private final int width;
  private final StringBuilder svg = new StringBuilder();

  private SvgDiagram(EventLog log, SpaceTimeDiagram diagram) {
    this.log = log;
    this.diagram = diagram;
    this.columns = diagram.places();
    this.width = LEFT + diagram.columns() * COLUMN + RIGHT;
  }

  /**
   * Draws the whole log if it fits into one picture. Otherwise, draws only the part around the cut
   * of {@code snapshot}, or of the first snapshot if {@code snapshot} is {@code null}.
   */
  public static String of(EventLog log, @Nullable String snapshot) {
    if (log.events().size() <= MAX_EVENTS) {
      return between(log, 0, Long.MAX_VALUE);
    }
    long first = log.around(snapshot, MAX_EVENTS);
    return between(log, first, first + MAX_EVENTS - 1);
  }

  /** Draws the events from {@code from} to {@code to}, inclusive. */
  public static String between(EventLog log, long from, long to) {
    return new SvgDiagram(log, SpaceTimeDiagram.of(log, from, to, null, false)).draw();
  }

  private String draw() {
    String bank = log.header().bank();
    add(HEAD, width, y(log.processes().size()), bank == null ? "" : bank, description());
    for (String process : log.processes().names()) {
      int y = y(process);
      add("<path class=\"lane\" d=\"M%d %d H%d\"/>", LEFT - 20, y, width - RIGHT / 2);
      text(LEFT / 2, y + 5, shortened(process));
    }
    diagram.messages().forEach(this::message);
    diagram.cuts().forEach(this::cut);
    for (Event event : log.events()) {
      Integer column = columns.get(event.seq());
      if (column != null) {
        int r = event.details() instanceof EventDetails.RecordState ? 6 : 4;
        add(
            "<circle cx=\"%d\" cy=\"%d\" r=\"%d\"><title>%s</title></circle>",
            x(column), y(event.process()), r, EventText.line(event));
      }
    }
    return svg.append("</svg>\n").toString();
  }

  private String description() {
    return diagram.cuts().stream()
        .map(SpaceTimeDiagram.DrawnCut::verdict)
        .map(verdict ->
            "The cut of snapshot %s is %s. ".formatted(verdict.snapshot(), verdict.status().name())
                + verdict.violations().stream()
                    .map(violation -> violation.sentence() + ". ")
                    .collect(joining()))
        .collect(joining());
  }

  /** Adds a line of SVG. Strings in {@code arguments} are escaped. */
  private void add(String template, Object... arguments) {
    Object[] safe = arguments.clone();
    for (int i = 0; i < safe.length; i++) {
      safe[i] = safe[i] instanceof String text ? escaped(text) : safe[i];
    }
    svg.append(template.formatted(safe)).append('\n');
  }

  private static String escaped(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cs}\uFFFE\uFFFF]", "\uFFFD")
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  private static String shortened(String name) {
    return name.codePointCount(0, name.length()) <= MAX_NAME_LENGTH
        ? name
        : name.substring(0, name.offsetByCodePoints(0, MAX_NAME_LENGTH - 1)) + "…";
  }

  private static int x(int column) {
    return LEFT + column * COLUMN;
  }

  private static int y(int process) {
    return TOP + process * LANE;
  }

  private int y(String process) {
    return y(log.processes().number(process));
  }

  private void text(int x, int y, String text) {
    add("<text x=\"%d\" y=\"%d\">%s</text>", x, y, text);
  }

  private void message(SpaceTimeDiagram.Arrow message) {
    Integer sent = message.sent() == null ? null : columns.get(message.sent());
    Long end = message.caused() == null ? message.received() : message.caused();
    Integer received = end == null ? null : columns.get(end);
    int middle = (y(message.from()) + y(message.to())) / 2;
    int fromX = sent == null ? LEFT - 20 : x(sent);
    int fromY = sent == null ? middle : y(message.from());
    int toX = received == null ? width - RIGHT / 2 : x(received);
    int toY = received == null ? middle : y(message.to());
    Long amount = message.amount();
    String crossed = message.forward().isEmpty() ? null : message.forward().getFirst();
    boolean isWrong = !message.backward().isEmpty();
    String style =
        amount == null ? "marker" : isWrong ? "backward" : crossed == null ? "money" : "forward";
    String words = amount == null ? "marker" : EventText.dollars(amount);
    String line =
        "<path class=\"%s\" stroke=\"%s\" d=\"M%d %d L%d %d\" marker-end=\"url(#arrow)\">"
            + "<title>%s→%s %s (%s)</title></path>";
    String color = crossed == null ? "" : color(crossed);
    add(
        line,
        style,
        color,
        fromX,
        fromY,
        toX,
        toY,
        message.from(),
        message.to(),
        words,
        message.message());
    if (isWrong || crossed != null) {
      // Place the label near the sender, because the labels of two crossing messages would overlap
      // in the middle.
      String label = isWrong ? "⚠ " + words : isMissed(message) ? words + " not counted" : words;
      text(fromX + (toX - fromX) * 3 / 10, fromY + (toY - fromY) * 3 / 10, label);
    }
  }

  private boolean isMissed(SpaceTimeDiagram.Arrow message) {
    return diagram.cuts().stream()
        .map(SpaceTimeDiagram.DrawnCut::verdict)
        .filter(verdict -> verdict.status() == Verdict.Status.INCONSISTENT)
        .map(Verdict::snapshot)
        .anyMatch(id -> message.forward().contains(id) && !message.recorded().contains(id));
  }

  private static String color(String snapshot) {
    return COLORS.get(Math.floorMod(snapshot.hashCode(), COLORS.size()));
  }

  private void cut(SpaceTimeDiagram.DrawnCut cut) {
    List<String> points = new ArrayList<>();
    for (String process : log.processes().names()) {
      Long record = cut.records().get(process);
      Integer column = record == null ? null : columns.get(record);
      if (column != null) {
        if (points.isEmpty()) {
          points.add(x(column) + "," + (y(process) - 26));
          text(x(column), y(process) - 32, "cut " + shortened(cut.verdict().snapshot()));
        }
        points.add(x(column) + "," + y(process));
      }
    }
    String color = color(cut.verdict().snapshot());
    add("<polyline class=\"cut\" stroke=\"%s\" points=\"%s\"/>", color, String.join(" ", points));
  }
}

package cutline.trace.export;

import cutline.trace.Details;
import cutline.trace.Event;
import cutline.trace.EventLog;
import cutline.trace.Story;
import org.jspecify.annotations.Nullable;

/**
 * Draws the events around a cut as a Mermaid sequence diagram. Mermaid draws only horizontal
 * arrows, so each message appears at the time when it is received.
 */
public final class MermaidDiagram {

  private static final int MAX_EVENTS = 80;

  private MermaidDiagram() {}

  /**
   * Draws the events around the cut of {@code snapshot}, or of the first snapshot in the log if
   * {@code snapshot} is {@code null}.
   */
  public static String of(EventLog log, @Nullable String snapshot) {
    long first = log.around(snapshot, MAX_EVENTS);
    StringBuilder text = new StringBuilder("sequenceDiagram\n");
    for (int process = 0; process < log.processes().size(); process++) {
      text.append(
          "  participant p%d as %s\n"
              .formatted(process, escaped(log.processes().names().get(process))));
    }
    for (Event event : log.events()) {
      boolean isDrawn = event.seq() >= first && event.seq() < first + MAX_EVENTS;
      String line = isDrawn ? line(log, event) : null;
      if (line != null) {
        text.append("  ").append(line).append('\n');
      }
    }
    return text.toString();
  }

  private static @Nullable String line(EventLog log, Event event) {
    String self = "p" + log.processes().number(event.process());
    return switch (event.details()) {
      case Details.Receive receive -> {
        String inFlight =
            receive.recorded().isEmpty()
                ? ""
                : ", in flight in " + String.join(" and ", receive.recorded());
        yield "p%d-)%s: %s"
            .formatted(
                log.processes().number(receive.from()),
                self,
                escaped(
                    "%s (%s)%s"
                        .formatted(Story.dollars(receive.amount()), receive.message(), inFlight)));
      }
      case Details.MarkerReceive marker ->
          "p%d--)%s: %s"
              .formatted(
                  log.processes().number(marker.from()),
                  self,
                  escaped("marker for " + marker.snapshot()));
      case Details.RecordState(String snapshot, Long balance, Details.Cause cause) ->
          (cause == null
                  ? ""
                  : "p%d--)%s: %s\n  "
                      .formatted(
                          log.processes().number(cause.from()),
                          self,
                          escaped(cause.message() + " arrives, sent after the cut of " + snapshot)))
              + "Note over %s: %s"
                  .formatted(
                      self,
                      escaped(
                          "cut of %s%s"
                              .formatted(
                                  snapshot, balance == null ? "" : ": " + Story.dollars(balance))));
      case Details.Kill _, Details.Restart _, Details.Restore _, Details.Gap _, Details.Abort _ ->
          "Note over %s: %s".formatted(self, escaped(Story.line(event)));
      case Details.Send _,
          Details.MarkerSend _,
          Details.ChannelClosed _,
          Details.Complete _,
          Details.Connect _,
          Details.Disconnect _ ->
          null;
    };
  }

  /** Escapes special characters as Mermaid requires: {@code #}, the code point and a semicolon. */
  private static String escaped(String text) {
    StringBuilder escaped = new StringBuilder();
    text.codePoints()
        .forEach(c -> {
          if (Character.isLetterOrDigit(c) || " $,.:()-_".indexOf(c) >= 0) {
            escaped.appendCodePoint(c);
          } else {
            escaped.append('#').append(Character.isISOControl(c) ? 32 : c).append(';');
          }
        });
    return escaped.toString();
  }
}

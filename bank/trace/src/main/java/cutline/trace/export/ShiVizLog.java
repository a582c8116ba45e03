package cutline.trace.export;

import cutline.trace.Event;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.EventText;

/**
 * Writes a log for ShiViz, a tool that draws the events of distributed systems. ShiViz parses the
 * log with the regular expression in its first line.
 */
public final class ShiVizLog {

  private static final String PARSER = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})";

  private ShiVizLog() {}

  public static String of(EventLog log) {
    StringBuilder text = new StringBuilder(PARSER).append("\n\n");
    for (Event event : log.events()) {
      text.append(EventText.line(event).replaceAll("[\\p{Cntrl}\u2028\u2029]", " "))
          .append('\n')
          .append(event.process())
          .append(' ')
          .append(EventJson.text(event.clock()))
          .append('\n');
    }
    return text.toString();
  }
}

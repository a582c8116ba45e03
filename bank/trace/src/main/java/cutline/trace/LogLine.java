package cutline.trace;

import cutline.core.ChannelOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A line of a log that may come from an untrusted source. Each field is checked when it is read.
 */
final class LogLine {

  private static final int MAX_TEXT = 200;
  private static final int MAX_SHOWN = 40;
  private static final int MAX_DEPTH = 16;

  private static final String TYPES =
      "send, receive, record, marker-send, marker-receive, channel-closed, complete, abort, kill,"
          + " restart, unreachable, reachable, restore, connect, disconnect or gap";

  private static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .build();

  private final String where;
  private final JsonNode fields;

  private LogLine(String where, JsonNode fields) {
    this.where = where;
    this.fields = fields;
  }

  /** Parses a line. Error messages about this line start with {@code where}. */
  static LogLine parse(String where, String text) throws EventLogException {
    JsonNode fields;
    try {
      fields = JSON.readTree(text);
    } catch (StreamConstraintsException e) {
      throw new EventLogException(
          where
              + "the line has a number that is too long, or more than %d nested levels"
                  .formatted(MAX_DEPTH),
          e);
    } catch (JacksonException e) {
      TokenStreamLocation location = e.getLocation();
      throw new EventLogException(
          where
              + "the line is not valid JSON, or has a duplicate field"
              + (location == null ? "" : ", at column " + location.getColumnNr()),
          e);
    }
    if (!(fields instanceof ObjectNode)) {
      throw new EventLogException(where + "the line is not a JSON object");
    }
    return new LogLine(where, fields);
  }

  LogHeader header(String wanted) throws EventLogException {
    String schema = text("schema");
    if (!schema.equals(wanted)) {
      throw error("the schema is %s, but must be %s".formatted(shown(schema), wanted));
    }
    ProcessNames processes;
    try {
      processes = new ProcessNames(texts("processes"));
    } catch (IllegalArgumentException e) {
      throw error("\"processes\": " + e.getMessage());
    }
    String channels = optionalText("channels");
    if (channels != null
        && !channels.equals(EventJson.FIFO)
        && !channels.equals(EventJson.NON_FIFO)) {
      throw invalid("channels", shown(channels), EventJson.FIFO + " or " + EventJson.NON_FIFO);
    }
    return new LogHeader(
        optionalText("bank"),
        processes,
        optionalNumber("seed", Long.MIN_VALUE),
        optionalNumber("total", 0),
        EventJson.NON_FIFO.equals(channels) ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO);
  }

  Event event(ProcessNames processes) throws EventLogException {
    return new Event(
        number("seq", 1),
        number("at", 0),
        process("process", processes),
        clock(processes),
        details(processes));
  }

  EventDetails details(ProcessNames processes) throws EventLogException {
    String type = text("type");
    return switch (type) {
      case "send" ->
          new EventDetails.Send(
              process("to", processes), text("message"), number("amount", 1), balance());
      case "receive" ->
          new EventDetails.Receive(
              process("from", processes),
              text("message"),
              number("amount", 1),
              balance(),
              recorded());
      case "record" -> new EventDetails.RecordState(text("snapshot"), balance(), cause(processes));
      case "marker-send" ->
          new EventDetails.MarkerSend(process("to", processes), text("message"), text("snapshot"));
      case "marker-receive" ->
          new EventDetails.MarkerReceive(
              process("from", processes), text("message"), text("snapshot"));
      case "channel-closed" ->
          new EventDetails.ChannelClosed(process("from", processes), text("snapshot"));
      case "complete" -> new EventDetails.Complete(text("snapshot"));
      case "abort" -> new EventDetails.Abort(text("snapshot"), optionalText("reason"));
      case "kill" -> new EventDetails.Kill();
      case "restart" -> new EventDetails.Restart(balance());
      case "unreachable" -> new EventDetails.Unreachable();
      case "reachable" -> new EventDetails.Reachable();
      case "restore" -> new EventDetails.Restore(text("snapshot"), balance());
      case "connect" -> new EventDetails.Connect(process("peer", processes));
      case "disconnect" -> new EventDetails.Disconnect(process("peer", processes));
      case "gap" -> {
        String reason = optionalText("reason");
        yield new EventDetails.Gap(
            reason == null ? "events are missing" : reason,
            balance(),
            optionalText("from") == null ? null : process("from", processes));
      }
      default -> throw invalid("type", shown(type), TYPES);
    };
  }

  private List<String> recorded() throws EventLogException {
    List<String> snapshots = texts("recorded");
    if (Set.copyOf(snapshots).size() < snapshots.size()) {
      throw error("\"recorded\" names a snapshot twice");
    }
    return snapshots;
  }

  private VectorClock clock(ProcessNames processes) throws EventLogException {
    if (!(fields.get("clock") instanceof ObjectNode counts)) {
      throw invalid(
          "clock",
          shown(fields.get("clock")),
          "an object with a count for each process, as in {\"A\":3}");
    }
    int[] events = new int[processes.size()];
    for (Map.Entry<String, JsonNode> entry : counts.properties()) {
      int process = processes.number(entry.getKey());
      if (process < 0) {
        throw error(
            "\"clock\" counts events of %s, which is not one of the processes in the first line"
                .formatted(shown(entry.getKey())));
      }
      JsonNode count = entry.getValue();
      if (!count.canConvertToInt() || !count.isIntegralNumber() || count.intValue() < 0) {
        throw invalid(
            "clock." + entry.getKey(),
            shown(count),
            "a whole number from 0 to " + Integer.MAX_VALUE);
      }
      events[process] = count.intValue();
    }
    return VectorClock.of(processes, events);
  }

  String process(String name, ProcessNames processes) throws EventLogException {
    String process = text(name);
    if (processes.number(process) < 0) {
      throw error(
          "\"%s\" is %s, which is not one of the processes in the first line"
              .formatted(name, shown(process)));
    }
    return process;
  }

  private EventDetails.@Nullable Cause cause(ProcessNames processes) throws EventLogException {
    return optionalText("message") == null
        ? null
        : new EventDetails.Cause(process("from", processes), text("message"));
  }

  private @Nullable Long balance() throws EventLogException {
    return optionalNumber("balance", 0);
  }

  String text(String name) throws EventLogException {
    return required(name, optionalText(name), "a string");
  }

  @Nullable String optionalText(String name) throws EventLogException {
    JsonNode value = fields.get(name);
    if (value == null || value.isNull()) {
      return null;
    }
    if (!value.isString()) {
      throw invalid(name, shown(value), "a string");
    }
    if (!isText(value.stringValue())) {
      throw error(
          "\"%s\" is %s, but must have at most %d characters and no control characters"
              .formatted(name, shown(value), MAX_TEXT));
    }
    return value.stringValue();
  }

  private static boolean isText(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isISOControl(c)
          || Character.getType(c) == Character.FORMAT // These characters can reorder a line.
          || c == 0x2028
          || c == 0x2029) {
        return false;
      }
    }
    return text.length() <= MAX_TEXT;
  }

  long number(String name, long min) throws EventLogException {
    Long number = optionalNumber(name, min);
    if (number == null) {
      throw missing(name, numberFrom(min));
    }
    return number;
  }

  @Nullable Long optionalNumber(String name, long min) throws EventLogException {
    JsonNode value = fields.get(name);
    if (value == null || value.isNull()) {
      return null;
    }
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < min) {
      throw invalid(name, shown(value), numberFrom(min));
    }
    return value.longValue();
  }

  private static String numberFrom(long min) {
    return "a whole number from %d to %d".formatted(min, Long.MAX_VALUE);
  }

  private List<String> texts(String name) throws EventLogException {
    JsonNode value = fields.get(name);
    if (value == null || value.isNull()) {
      return List.of();
    }
    List<String> texts = new ArrayList<>();
    for (JsonNode item : value) {
      if (item.isString() && isText(item.stringValue())) {
        texts.add(item.stringValue());
      }
    }
    if (!value.isArray() || texts.size() < value.size()) {
      throw invalid(
          name,
          shown(value),
          "a list of strings of at most %d characters, without control characters"
              .formatted(MAX_TEXT));
    }
    return List.copyOf(texts);
  }

  private <T> T required(String name, @Nullable T value, String allowed) throws EventLogException {
    if (value == null) {
      throw missing(name, allowed);
    }
    return value;
  }

  private EventLogException missing(String name, String allowed) {
    return error("\"%s\" is missing; it must be %s".formatted(name, allowed));
  }

  private EventLogException invalid(String name, String shown, String allowed) {
    return error("\"%s\" is %s, but must be %s".formatted(name, shown, allowed));
  }

  EventLogException error(String message) {
    return new EventLogException(where + message);
  }

  private static String shown(@Nullable JsonNode value) {
    return value == null
        ? "missing"
        : value.isString() ? shown(value.stringValue()) : printable(value.toString());
  }

  /** Quotes a value for an error message, and shortens long values. */
  static String shown(@Nullable String text) {
    return printable("'" + text + "'");
  }

  private static String printable(String text) {
    String printable = text.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
    return printable.codePointCount(0, printable.length()) > MAX_SHOWN
        ? printable.substring(0, printable.offsetByCodePoints(0, MAX_SHOWN)) + "…"
        : printable;
  }
}

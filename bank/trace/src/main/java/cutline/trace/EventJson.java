package cutline.trace;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import cutline.core.ChannelOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/** Writes logs and verdicts as JSON (docs/formats.md). Every object is on one line. */
public final class EventJson {

  static final String FIFO = "fifo";
  static final String NON_FIFO = "non-fifo";

  private static final JsonMapper JSON =
      JsonMapper.builder().disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY).build();

  private EventJson() {}

  private record Header(
      String schema,
      @Nullable String bank,
      List<String> processes,
      @Nullable Long seed,
      @Nullable Long total,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String channels,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String process) {

    static Header of(String schema, LogHeader header, @Nullable String process) {
      return new Header(
          schema,
          header.bank(),
          header.processes().names(),
          header.seed(),
          header.total(),
          header.order() == ChannelOrder.NON_FIFO ? NON_FIFO : null,
          process);
    }
  }

  private record Numbered(
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long number,
      long at,
      @JsonUnwrapped EventDetails details) {}

  private record OfLog(String schema, @Nullable String snapshot, List<Violation> violations) {}

  public static String text(Object value) {
    return JSON.writeValueAsString(value);
  }

  /** Returns the first line of a system's log, which describes the system. */
  public static String line(LogHeader header) {
    return text(Header.of(EventLog.SCHEMA, header, null));
  }

  /** Returns the first line of a single process's log. */
  public static String line(String process, LogHeader header) {
    return text(Header.of(LocalLog.SCHEMA, header, process));
  }

  /**
   * Returns an event's line in the log of a single process.
   *
   * @param number the event's number, starting at 1, or 0 if events are not numbered
   * @param at microseconds since 1970
   */
  public static String line(long number, long at, EventDetails details) {
    return text(new Numbered(number, at, details));
  }

  public static String lines(EventLog log) {
    StringBuilder text = new StringBuilder(line(log.header())).append('\n');
    log.events().forEach(event -> text.append(text(event)).append('\n'));
    return text.toString();
  }

  /** Returns a line with the violations that concern the log itself, not a snapshot. */
  public static String line(List<Violation> ofLog) {
    return text(new OfLog(Verdict.SCHEMA, null, ofLog));
  }
}

package cutline.console.log;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import cutline.trace.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An event as the page gets it. If the log has gaps, {@link LogState} infers things that no event
 * says. The page applies these corrections, so that it needs no copy of the rules.
 */
public record ShownEvent(
    @JsonUnwrapped Event event,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Correction correction) {

  /**
   * What the state has learned from an event.
   *
   * @param arrived the ids of other messages in the event's channel that are no longer in flight
   * @param uncertain why the total is uncertain after the event; {@code null} if it is certain
   */
  public record Correction(List<String> arrived, @Nullable String uncertain) {}
}

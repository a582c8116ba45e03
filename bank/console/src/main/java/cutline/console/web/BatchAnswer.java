package cutline.console.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import cutline.console.log.ShownEvent;
import cutline.console.log.WatchedLog;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data of a {@code batch} event in {@code GET /api/events}. If there are too many events,
 * {@code state} replaces the transfers.
 */
record BatchAnswer(
    String run,
    long after,
    long seq,
    long at,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StateAnswer state,
    List<ShownEvent> events) {

  static BatchAnswer of(
      String run, long after, WatchedLog.Batch batch, @Nullable StateAnswer state) {
    List<ShownEvent> events = batch.events();
    return new BatchAnswer(
        run,
        after,
        events.getLast().event().seq(),
        events.getLast().event().at(),
        state,
        state == null
            ? events
            : events.stream().filter(shown -> !isTransfer(shown.event())).toList());
  }

  private static boolean isTransfer(Event event) {
    return event.details() instanceof EventDetails.Send
        || event.details() instanceof EventDetails.Receive;
  }
}

package cutline.trace;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * An event in the log of a whole system.
 *
 * @param seq the event's position in the log, starting at 1
 * @param at microseconds since the start of the log, by the process's own clock, but never earlier
 *     than the events that this event depends on
 */
public record Event(
    long seq, long at, String process, VectorClock clock, @JsonUnwrapped EventDetails details) {

  public boolean isOf(String snapshot) {
    return details instanceof EventDetails.OfSnapshot part && part.snapshot().equals(snapshot);
  }
}

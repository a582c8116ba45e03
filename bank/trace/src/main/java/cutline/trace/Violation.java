package cutline.trace;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An error in a snapshot or a log. If a single message proves the error, {@code message}, {@code
 * from} and {@code to} identify that message.
 */
public record Violation(
    Law law,
    String sentence,
    @Nullable String message,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String from,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String to) {

  Violation(Law law, String sentence) {
    this(law, sentence, null, null, null);
  }

  public enum Law {
    /** If an event is before the cut, all events that led to it are also before the cut. */
    CUT_IS_CONSISTENT,
    /** The channel states contain exactly the messages that cross the cut. */
    CHANNEL_STATE_IS_WHAT_CROSSES,
    /** Balances and money in flight add up to all the money in the system. */
    MONEY_IS_CONSERVED,
    STATE_IS_RECORDED_ONCE,
    MESSAGES_ARRIVE_ONCE,
    MESSAGES_ARRIVE_UNCHANGED,
    CLOCKS_ARE_RIGHT
  }
}

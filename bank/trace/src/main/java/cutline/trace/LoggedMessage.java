package cutline.trace;

import cutline.core.Channel;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A message in a log. If the event in which the message was sent or received is not in the log,
 * {@code sent} or {@code received} is {@code null}.
 */
public record LoggedMessage(
    Channel channel, String id, @Nullable Event sent, @Nullable Event received) {

  /** Returns the amount of money in dollars, or {@code null} for a marker. */
  public @Nullable Long amount() {
    Long known = sent == null ? null : amount(sent.details());
    return known == null && received != null ? amount(received.details()) : known;
  }

  /** Returns the marker's snapshot, or {@code null} for money. */
  public @Nullable String snapshot() {
    Event known = sent == null ? received : sent;
    return known != null && known.details() instanceof EventDetails.OfSnapshot marker
        ? marker.snapshot()
        : null;
  }

  /** Whether the sender and the receiver disagree on what the message contained. */
  boolean isChanged() {
    return sent != null
        && received != null
        && !Objects.equals(amount(sent.details()), amount(received.details()));
  }

  static @Nullable Long amount(EventDetails details) {
    return switch (details) {
      case EventDetails.Send send -> send.amount();
      case EventDetails.Receive receive -> receive.amount();
      default -> null;
    };
  }

  public List<String> recorded() {
    return received != null && received.details() instanceof EventDetails.Receive receive
        ? receive.recorded()
        : List.of();
  }
}

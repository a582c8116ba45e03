package cutline.console.log;

import cutline.core.Channel;
import cutline.core.ChannelOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the channels whose contents are uncertain because the log has a gap. A FIFO channel
 * becomes certain again when a message sent after the gap arrives, because all earlier messages
 * must have arrived too. On other channels, messages can overtake each other, so the message must
 * have been sent long after the gap.
 */
final class Uncertainty {

  /**
   * On a channel that isn't FIFO, a message is assumed to have arrived if it was sent long enough
   * ago: twice the longest travel time so far, plus this margin in microseconds.
   */
  private static final long MARGIN = TimeUnit.SECONDS.toMicros(2);

  private final ChannelOrder order;
  private final Map<Channel, Gap> gaps = new HashMap<>();
  private @Nullable String reason;

  /**
   * The longest travel time of a message so far, in microseconds. Messages sent before a gap are
   * ignored, because they may have waited for a restart.
   */
  private long longest;

  private record Gap(long seq, long at) {}

  Uncertainty(ChannelOrder order) {
    this.order = order;
  }

  Uncertainty copy() {
    Uncertainty copy = new Uncertainty(order);
    copy.gaps.putAll(gaps);
    copy.reason = reason;
    copy.longest = longest;
    return copy;
  }

  void gap(Channel channel, long seq, long at, String what) {
    gaps.put(channel, new Gap(seq, at));
    reason = what;
  }

  boolean isUncertain(Channel channel) {
    return gaps.containsKey(channel);
  }

  /**
   * Whether a message that was sent in event {@code seq} at the time {@code at} must have arrived
   * before {@code message}.
   */
  boolean arrivesBefore(long seq, long at, InFlightMessage message) {
    return order == ChannelOrder.FIFO
        ? seq < message.sent()
        : (message.sentAt() - at - MARGIN) / 2 > longest;
  }

  void arrived(Channel channel, InFlightMessage message, long at) {
    Gap gap = gaps.get(channel);
    if (gap == null || gap.at() <= message.sentAt()) {
      longest = Math.max(longest, at - message.sentAt());
    }
    if (gap != null && arrivesBefore(gap.seq(), gap.at(), message)) {
      gaps.remove(channel);
    }
  }

  void clear() {
    gaps.clear();
  }

  @Nullable String reason() {
    return gaps.isEmpty() ? null : reason;
  }
}

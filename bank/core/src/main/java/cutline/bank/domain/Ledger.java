package cutline.bank.domain;

import cutline.core.ChannelOrder;
import cutline.runtime.Sender;
import java.util.Map;

/**
 * Numbers and counts the transfers in each channel, independently of the runtime's own counts. By
 * comparing both ends of a channel, an audit finds a lost transfer even if another transfer was
 * applied twice in its place.
 */
public final class Ledger {

  /**
   * The maximum number of missing transfers to remember for each channel, in case they arrive late.
   * A channel never lets a message overtake more messages than this.
   */
  private static final int MAX_SKIPPED = 16_384;

  /**
   * The counts for the channels to and from one other branch.
   *
   * @param applied the highest number among the transfers received
   * @param missing how many transfers with lower numbers have not arrived
   * @param repeated how many transfers arrived again or, on a FIFO channel, after a transfer with a
   *     higher number
   */
  public record Entry(long sent, long applied, long missing, long repeated) {

    private Entry withSent() {
      return new Entry(sent + 1, applied, missing, repeated);
    }

    private Entry withApplied(long number) {
      return number > applied
          ? new Entry(sent, number, missing + (number - applied - 1), repeated)
          : new Entry(sent, applied, missing, repeated + 1);
    }

    private Entry withFound() {
      return new Entry(sent, applied, missing - 1, repeated);
    }
  }

  private final boolean inOrder;

  Ledger(ChannelOrder order) {
    this.inOrder = order == ChannelOrder.FIFO;
  }

  public Entry entry(String other, Sender<?> sender) {
    long[] fields = entries(sender).getOrDefault(other, new long[4]);
    return new Entry(fields[0], fields[1], fields[2], fields[3]);
  }

  long next(String other, Sender<?> sender) {
    return entry(other, sender).sent() + 1;
  }

  void sent(String other, Sender<?> sender) {
    put(other, entry(other, sender).withSent(), sender);
  }

  void applied(String other, long number, Sender<?> sender) {
    Entry before = entry(other, sender);
    // The missing transfers that may still arrive late. On FIFO channels, there are none.
    Map<String, long[]> awaited = sender.keyedState("awaited", long[].class);
    if (awaited.remove(other + " " + number) != null) {
      put(other, before.withFound(), sender);
      return;
    }
    long room = inOrder ? 0 : MAX_SKIPPED - before.missing();
    for (long left = before.applied() + 1; left < number && room > 0; left++, room--) {
      awaited.put(other + " " + left, new long[0]);
    }
    put(other, before.withApplied(number), sender);
  }

  private static void put(String other, Entry entry, Sender<?> sender) {
    entries(sender)
        .put(other, new long[] {entry.sent(), entry.applied(), entry.missing(), entry.repeated()});
  }

  private static Map<String, long[]> entries(Sender<?> sender) {
    return sender.keyedState("ledger", long[].class);
  }
}

package cutline.core;

import java.util.ArrayList;
import java.util.List;

/**
 * A channel in a {@link Network}. Keeps every message that was ever sent or received, so that
 * {@link Witness} can check snapshots.
 */
final class Link {

  /**
   * A transfer.
   *
   * @param number the transfer's position on its channel, from 1
   * @param clock the sender's vector clock when the transfer was sent
   */
  record Money(int number, int amount, VectorClock clock) {
    @Override
    public String toString() {
      return "$" + amount + " (" + number + ")";
    }
  }

  sealed interface Entry {}

  record MoneyEntry(List<SnapshotId> carried, Money money) implements Entry {}

  record MarkerEntry(Marker marker) implements Entry {}

  final int from;
  final int to;
  final boolean fifo;
  final List<Entry> inFlight = new ArrayList<>();
  final List<Money> sent = new ArrayList<>();
  final List<Money> arrived = new ArrayList<>();

  Link(int from, int to, ChannelOrder order) {
    this.from = from;
    this.to = to;
    this.fifo = order == ChannelOrder.FIFO;
  }
}

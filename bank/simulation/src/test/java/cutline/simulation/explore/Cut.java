package cutline.simulation.explore;

import cutline.core.Channel;
import cutline.core.SnapshotResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** A process's recorded state: the money that the process had sent and received before its cut. */
record Cut(Set<Money> sent, Set<Money> received) {

  /**
   * Checks that the recorded state of each channel consists of exactly the messages that were sent
   * before the sender's cut and received after the receiver's cut.
   */
  static void check(SnapshotResult<Cut, Money> snapshot, boolean isFifo) {
    Set<Money> sent = new HashSet<>();
    Set<Money> received = new HashSet<>();
    for (Cut cut : snapshot.states().values()) {
      sent.addAll(cut.sent);
      received.addAll(cut.received);
    }
    SortedMap<Channel, List<Money>> crossing = new TreeMap<>();
    for (Money money : inOrder(sent)) {
      if (!received.remove(money)) {
        crossing.computeIfAbsent(money.channel(), _ -> new ArrayList<>()).add(money);
      }
    }
    SortedMap<Channel, List<Money>> recorded = new TreeMap<>(snapshot.channels());
    if (!isFifo) {
      recorded.replaceAll((_, all) -> inOrder(all));
    }
    if (!received.isEmpty()) {
      throw new Broken(snapshot.id() + " counts money sent after its sender's cut: " + received);
    }
    if (!recorded.equals(crossing)) {
      throw new Broken(
          "%s records %s in flight, but %s crosses the cut"
              .formatted(snapshot.id(), recorded.values(), crossing.values()));
    }
  }

  private static List<Money> inOrder(Iterable<Money> all) {
    List<Money> sorted = new ArrayList<>();
    all.forEach(sorted::add);
    sorted.sort(Comparator.comparingInt(Money::number));
    return sorted;
  }
}

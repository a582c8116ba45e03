package cutline.grader.judge;

import static cutline.trace.EventText.dollars;

import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A branch's part of a snapshot, and all money that the branch sent and received. */
final class Part {

  /**
   * Money that the branch sent or received.
   *
   * @param index the transfer's position in the branch's history
   * @param isBeforeMarker whether it was sent before the snapshot's marker in its channel
   */
  record Transfer(int index, Event event, boolean isBeforeMarker) {

    boolean isArrival() {
      return event.isArrival();
    }

    long amount() {
      return event.message().value();
    }

    /** Returns how the transfer changes the branch's balance. */
    long change() {
      return isArrival() ? amount() : -amount();
    }

    String peer() {
      return event.peer();
    }

    /** The position suffices, and is faster than a hash of all components. */
    @Override
    public int hashCode() {
      return index;
    }

    /** Returns the amount and the branch at the other end, such as "$40 from branch1". */
    String description() {
      return dollars(amount()) + (isArrival() ? " from " : " to ") + peer();
    }
  }

  /** The milliseconds before and after a cut in which a transfer counts as a chance for a race. */
  private static final int RACE_WINDOW = 10;

  final String branch;
  final long snapshot;

  /** Everything that the branch sent and received, in order. */
  final List<Event> history;

  /** All branches, in the order of {@code InitBranch}. */
  final List<String> branches;

  /** The other branches, in the order of {@code InitBranch}. */
  final List<String> peers;

  /** The positions of all messages but transfers. */
  private final int[] commands;

  private final List<Transfer> inFlight;
  final long opening;
  final List<Transfer> transfers = new ArrayList<>();

  /**
   * Whatever the timing, the balance and the channels must add up to the opening balance, minus the
   * money that the branch sent before its markers, plus the money that the others sent to it before
   * theirs.
   */
  final long expected;

  // What the branch returned: its balance, its channel_state, the amounts in it, and their sum.
  final long balance;
  final List<Long> listed;
  final List<Long> entries;
  final long channels;

  // Positions in the history, or its size if the event hasn't happened.
  final int start;
  final int asked;

  /** The first marker or {@code InitSnapshot} that arrived. */
  final int trigger;

  /** The first marker that the branch sent. By then, it must have recorded its balance. */
  final int cut;

  /** The last {@code ReturnSnapshot}. A controller may ask again until the part is complete. */
  final int end;

  // The position of the first marker from and to each peer.
  final Map<String, Integer> markersFrom = new HashMap<>();
  final Map<String, Integer> markersTo = new HashMap<>();

  Part(String branch, long snapshot, List<String> branches, List<Event> history) {
    this.branch = branch;
    this.snapshot = snapshot;
    this.history = history;
    this.commands =
        IntStream.range(0, history.size()).filter(index -> !message(index).isMoney()).toArray();
    int never = history.size();
    this.start = positions(each -> each.kind() == Kind.INIT_BRANCH).findFirst().orElse(never);
    this.asked = positions(Kind.RETRIEVE_SNAPSHOT).findFirst().orElse(never);
    this.end = positions(Kind.RETURN_SNAPSHOT).max().orElse(never);
    for (int index : positions(Kind.MARKER).toArray()) {
      markers(history.get(index)).putIfAbsent(history.get(index).peer(), index);
    }
    this.cut = markersTo.values().stream().reduce(end, Math::min);
    this.trigger =
        markersFrom.values().stream()
            .reduce(positions(Kind.INIT_SNAPSHOT).findFirst().orElse(never), Math::min);
    List<String> order = has(start) ? message(start).content().names() : branches;
    this.branches = branches.stream().sorted(Comparator.comparingInt(order::indexOf)).toList();
    this.peers = this.branches.stream().filter(each -> !each.equals(branch)).toList();
    this.opening = has(start) ? message(start).value() : 0;
    this.balance = has(end) ? message(end).content().balance() : 0;
    for (int index : IntStream.range(0, never).filter(each -> message(each).isMoney()).toArray()) {
      Event event = history.get(index);
      Integer marker = markers(event).get(event.peer());
      boolean isBefore = marker == null || event.message().number() < message(marker).number();
      transfers.add(new Transfer(index, event, isBefore));
    }
    this.inFlight = incoming().filter(each -> each.index() > cut && each.amount() > 0).toList();
    this.expected =
        opening
            + transfers.stream().filter(Transfer::isBeforeMarker).mapToLong(Transfer::change).sum();
    this.listed = has(end) ? message(end).content().channels() : List.of();
    this.entries =
        balance + sum(listed) != expected && hasLabels() ? everyOther(listed, 1) : listed;
    this.channels = sum(entries);
  }

  /**
   * Whether the branch always puts the same number, such as the sender's, before each channel's
   * amount.
   */
  private boolean hasLabels() {
    Set<Long> labels = Set.copyOf(everyOther(listed, 0));
    return labels.stream().anyMatch(label -> label != 0)
        && positions(each -> each.kind() == Kind.RETURN_SNAPSHOT)
            .mapToObj(index -> message(index).content().channels())
            .allMatch(list ->
                list.size() == 2 * peers.size() && Set.copyOf(everyOther(list, 0)).equals(labels));
  }

  private static List<Long> everyOther(List<Long> list, int first) {
    return IntStream.range(0, list.size() / 2)
        .mapToObj(pair -> list.get(2 * pair + first))
        .toList();
  }

  private static long sum(List<Long> amounts) {
    return amounts.stream().mapToLong(Long::longValue).sum();
  }

  private Map<String, Integer> markers(Event event) {
    return event.isArrival() ? markersFrom : markersTo;
  }

  private IntStream positions(Kind kind) {
    return positions(each -> each.isOf(kind, snapshot));
  }

  private IntStream positions(Predicate<Message> wanted) {
    return IntStream.of(commands).filter(index -> wanted.test(message(index)));
  }

  Message message(int position) {
    return history.get(position).message();
  }

  boolean has(int position) {
    return position < history.size();
  }

  long time(int position) {
    return history.get(position).at();
  }

  /** Returns how much the branch returned too much, or too little if the result is negative. */
  long difference() {
    return balance + channels - expected;
  }

  long rightBalance() {
    return expected - inFlight().mapToLong(Transfer::amount).sum();
  }

  /** Returns the money that was sent to this branch before the markers. */
  Stream<Transfer> incoming() {
    return transfers.stream().filter(each -> each.isArrival() && each.isBeforeMarker());
  }

  /** Returns the money that was certainly in flight to this branch when it recorded its balance. */
  Stream<Transfer> inFlight() {
    return inFlight.stream();
  }

  Stream<Transfer> overtaken() {
    return incoming()
        .filter(each -> each.index() > markersFrom.getOrDefault(each.peer(), history.size()));
  }

  /**
   * Whether the branch acted on a marker while earlier money in that channel was still held. A
   * branch that handles its connections in order never does.
   */
  boolean actedOnOvertaker() {
    List<String> early =
        peers.stream().filter(peer -> markersFrom.getOrDefault(peer, cut) < cut).toList();
    return positions(Kind.INIT_SNAPSHOT).findAny().isEmpty()
        && !early.isEmpty()
        && inFlight().map(Transfer::peer).toList().containsAll(early);
  }

  /** Whether the branch's first marker overtook money, and its balance includes that money. */
  boolean waitedForMoney() {
    List<Transfer> money =
        overtaken().filter(each -> markersFrom.getOrDefault(each.peer(), -1) == trigger).toList();
    return !money.isEmpty() && money.getLast().index() < cut && balance == rightBalance();
  }

  /** Whether the branch sent money so close to its cut that a race could have mixed them up. */
  boolean hadChanceForRace() {
    return transfers.stream()
        .anyMatch(
            each -> !each.isArrival() && Math.abs(each.event().at() - time(cut)) <= RACE_WINDOW);
  }

  /** Whether the amounts vary enough for a sum to show which transfers it includes. */
  boolean hasDistinctAmounts() {
    return 3 * transfers.stream().mapToLong(Transfer::amount).distinct().count()
        >= 2L * transfers.size();
  }

  /** Returns the peers whose marker hadn't arrived when the branch returned this part. */
  List<String> openChannels() {
    return peers.stream().filter(peer -> markersFrom.getOrDefault(peer, end) >= end).toList();
  }

  /** Names a marker that the branch should have sent, if any. */
  Optional<Fault> missingMarker() {
    boolean lacksId =
        snapshot != 0
            && positions(each -> each.isOf(Kind.MARKER, 0)).findAny().isPresent()
            && positions(each -> each.kind() == Kind.MARKER && each.value() != 0)
                .findAny()
                .isEmpty();
    String hint = lacksId ? ": its markers have no snapshot_id" : "";
    return peers.stream()
        .filter(peer -> has(trigger) && !markersTo.containsKey(peer))
        .findFirst()
        .map(peer ->
            Fault.of(
                Mistake.MARKER_MISSING,
                this,
                "never sent %s a marker for snapshot %d%s".formatted(peer, snapshot, hint)));
  }
}

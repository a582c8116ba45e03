package cutline.grader.proxy;

import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a message may arrive. These rules apply in all rounds but the undisturbed ones;
 * under load, only the last does:
 *
 * <ol>
 *   <li>Each channel holds its newest transfers, so money is in flight when a snapshot starts.
 *   <li>During a snapshot, a channel opens once its receiver has sent a marker. The initiator's
 *       channels open at once. One channel into each branch opens later than the others, so money
 *       follows the other markers while the branch is still recording.
 *   <li>{@code RetrieveSnapshot} waits for the markers.
 * </ol>
 */
final class Schedule {

  /** How many transfers a channel holds. It takes two to show that a branch adds them up. */
  static final int HELD = 2;

  /**
   * The time between two messages, in milliseconds. It lets a program handle one message before the
   * next arrives.
   */
  static final int GAP = 100;

  /** No message between branches is held for longer than this, whatever the reasons. */
  static final int MAX_DELAY = 5_000;

  /** A sender may be waiting for an acknowledgment, so this hold is tried first. */
  private static final int SHORT_HOLD = 900;

  private static final int LONG_HOLD = 4_000;
  private static final int GREETING_TIMEOUT = 8_000;
  private static final int CUT_TIMEOUT = 1_000;
  private static final int SNAPSHOT_TIMEOUT = 3_000;
  private static final int OVERTAKEN_DELAY = 400;

  /**
   * The first snapshot waits this long after {@code InitBranch}, so that there is money to hold.
   */
  private static final int WARM_UP = 700;

  private static final class Snapshot {
    final Event request;
    final Map<String, Long> cuts = new HashMap<>();
    final Set<Route> marked = new HashSet<>();
    long start;
    long lastArrival;

    /** How long the controller waited before it asked for the first part; 0 until then. */
    long pause;

    Snapshot(Event request) {
      this.request = request;
    }
  }

  final Round round;
  final boolean separatesMessages;
  private final List<String> branches;
  private final Map<Long, Snapshot> snapshots = new HashMap<>();
  private final Set<Message> inFlight = new HashSet<>();
  private final Map<Route, Event> lastMarkers = new HashMap<>();
  private final Map<Route, Long> lastArrivals = new HashMap<>();
  boolean isAcknowledged;
  private int hold;
  private boolean hasHeldGreeting;
  private boolean hasMoneyMoved;
  private long earliestStart;

  /** The snapshot for which channels open by rule 2. Snapshots that overlap it just follow. */
  private @Nullable Snapshot staged;

  Schedule(Round round, List<String> branches, boolean takesInterval, boolean separatesMessages) {
    this.separatesMessages = separatesMessages;
    this.round = round;
    this.branches = branches;
    this.hold = takesInterval ? SHORT_HOLD : LONG_HOLD;
  }

  /**
   * Returns whether a greeting should wait for a message. Only the first does, because a branch may
   * wait for all greetings before it sends money. Snapshots wait, too, because the controller may
   * rely on its branches being connected by then.
   */
  boolean holdGreeting() {
    if (hasHeldGreeting) {
      return false;
    }
    hasHeldGreeting = true;
    earliestStart = Long.MAX_VALUE;
    return true;
  }

  /**
   * Returns how long a greeting is held, in milliseconds. Its sender may be waiting for an answer,
   * so the hold must end. But once money moves, the sender is probably not waiting and will soon
   * send a transfer, so the hold lasts longer.
   */
  int greetingTimeout() {
    return hasMoneyMoved ? 3 * GREETING_TIMEOUT : GREETING_TIMEOUT;
  }

  /**
   * Returns after how many milliseconds a read is late, even if the proxy has held up the reader.
   */
  int maxReadDelay() {
    return 2_000 + (round.isDisturbed() ? MAX_DELAY + CUT_TIMEOUT : 0);
  }

  void releaseGreeting(long now) {
    earliestStart = now + WARM_UP;
  }

  void sent(Event event) {
    Message message = event.message();
    Snapshot snapshot = snapshots.get(message.value());
    inFlight.add(message);
    hasMoneyMoved |= message.isMoney();
    if (message.kind() == Kind.INIT_BRANCH) {
      earliestStart = Math.max(earliestStart, event.at() + WARM_UP);
    } else if (message.kind() == Kind.INIT_SNAPSHOT) {
      snapshots.putIfAbsent(message.value(), new Snapshot(event));
    } else if (snapshot != null && message.kind() == Kind.MARKER) {
      snapshot.cuts.putIfAbsent(message.from(), event.at());
    } else if (snapshot != null
        && message.kind() == Kind.RETRIEVE_SNAPSHOT
        && snapshot.pause == 0) {
      snapshot.pause = Math.max(1, event.at() - snapshot.request.at());
    }
  }

  void arrived(Event event) {
    Message message = event.message();
    inFlight.remove(message);
    lastArrivals.put(message.route(), event.at());
    Message cause = overtaker(message).map(Event::message).orElse(message);
    Snapshot snapshot = snapshots.get(cause.value());
    if (snapshot != null && cause.kind() == Kind.MARKER) {
      snapshot.lastArrival = event.at();
      if (snapshot.marked.add(message.route())) {
        lastMarkers.put(message.route(), event);
      }
    } else if (snapshot != null && message.equals(snapshot.request.message())) {
      start(snapshot, event.at());
    }
  }

  private void start(Snapshot snapshot, long now) {
    snapshot.start = now;
    snapshot.lastArrival = now;
    // If earlier snapshots have delayed this one, don't add to the delay.
    if (running(now) == null
        && now - Math.max(earliestStart, snapshot.request.at()) < CUT_TIMEOUT) {
      staged = snapshot;
    }
    String initiator = snapshot.request.message().to();
    if (inFlight.stream().noneMatch(each -> each.isMoney() && !each.from().equals(initiator))) {
      hold = LONG_HOLD;
    }
  }

  private @Nullable Snapshot running(long now) {
    return staged == null || isComplete(staged) || now > staged.start + SNAPSHOT_TIMEOUT
        ? null
        : staged;
  }

  private boolean isComplete(Snapshot snapshot) {
    return snapshot.marked.size() == branches.size() * (branches.size() - 1);
  }

  /** Returns the arrival of the marker that has overtaken this transfer, if any. */
  private Optional<Event> overtaker(Message message) {
    return Optional.ofNullable(lastMarkers.get(message.route()))
        .filter(marker -> message.isMoney() && marker.message().number() > message.number());
  }

  /** Returns when the first of a lane's {@code waiting} messages, sent at {@code at}, is due. */
  long due(List<Message> waiting, long at, long now) {
    Message first = waiting.getFirst();
    if (!round.isDisturbed()) {
      // The controller pauses between InitSnapshot and RetrieveSnapshot to let the markers arrive.
      // If the proxy has delayed the first, it delays the second too, to keep that pause.
      Snapshot snapshot = snapshots.get(first.value());
      return snapshot != null && first.kind() == Kind.RETRIEVE_SNAPSHOT
          ? Math.min(snapshot.start + snapshot.pause, at + GAP)
          : at;
    }
    return switch (first.kind()) {
      case TRANSFER, MARKER -> Math.min(at + MAX_DELAY, dueInChannel(waiting, at, now));
      // This request waits for the markers. They need two hops to reach every channel, and each hop
      // may be held for MAX_DELAY, so the wait must be allowed to last longer than both.
      case RETRIEVE_SNAPSHOT ->
          Math.min(
              Math.max(at, Math.min(earliestStart, now)) + 3 * MAX_DELAY,
              dueAfterMarkers(first.value(), at));
      case INIT_SNAPSHOT -> earliestStart;
      case INIT_BRANCH, RETURN_SNAPSHOT -> at;
    };
  }

  private long dueInChannel(List<Message> waiting, long at, long now) {
    Message first = waiting.getFirst();
    Optional<Event> overtaker = overtaker(first);
    if (overtaker.isPresent()) {
      return overtaker.get().at() + OVERTAKEN_DELAY;
    }
    boolean hasMarker = !waiting.stream().allMatch(Message::isMoney);
    Snapshot snapshot = running(now);
    if (snapshot != null) {
      return snapshot.marked.contains(first.route())
          ? at
          : opening(snapshot, first.route(), hasMarker);
    }
    long sinceLast = at - lastArrivals.getOrDefault(first.route(), at + 1);
    if (isAcknowledged && sinceLast >= 0 && sinceLast < 2 * GAP) {
      return at; // The sender may have waited for the last transfer. Let it catch up.
    }
    // A channel holds back its newest HELD transfers. The SEGMENTS round joins two transfers into
    // one write, so it lets one more pile up before it releases any.
    int limit = round == Round.SEGMENTS ? HELD + 1 : HELD;
    return hasMarker || waiting.size() > limit ? at : at + hold;
  }

  private long opening(Snapshot snapshot, Route channel, boolean hasMarker) {
    List<String> senders = new ArrayList<>(branches);
    senders.removeAll(List.of(snapshot.request.message().to(), channel.to()));
    if (!senders.contains(channel.from())) {
      return snapshot.start + (round == Round.OVERTAKING && !hasMarker ? CUT_TIMEOUT : 0);
    }
    long latest = snapshot.start + CUT_TIMEOUT;
    // Two rounds let a marker overtake money, or join the two in one write. For that, the money
    // must wait until the marker has been sent.
    boolean needsMarker = !hasMarker && (round == Round.OVERTAKING || round == Round.SEGMENTS);
    long cut =
        needsMarker
            ? latest + CUT_TIMEOUT
            : Math.min(latest, snapshot.cuts.getOrDefault(channel.to(), latest));
    return cut
        + (channel.from().equals(senders.getLast()) ? 2 * GAP + 2 * round.interval : GAP / 2);
  }

  /**
   * The controller's pause covers the markers' two hops, so the branches get half of it to handle
   * the last marker.
   */
  private long dueAfterMarkers(long id, long at) {
    Snapshot snapshot = snapshots.get(id);
    if (inFlight.stream()
        .anyMatch(each -> each.isOf(Kind.MARKER, id) || overtaker(each).isPresent())) {
      return Long.MAX_VALUE;
    }
    if (snapshot == null) {
      return at + GAP; // Its InitSnapshot may be on a connection that hasn't been read yet.
    }
    long last = snapshot.lastArrival;
    if (!isComplete(snapshot)) {
      return last + Math.max(snapshot.pause, MAX_DELAY);
    }
    return Math.max(
        last + GAP,
        Math.min(last + Math.min(snapshot.pause / 2, SNAPSHOT_TIMEOUT), at + SNAPSHOT_TIMEOUT));
  }
}

package cutline.grader.proxy;

import static cutline.grader.proxy.Schedule.GAP;

import com.google.protobuf.ByteString;
import cutline.grader.proxy.Piece.Role;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Round;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A queue of pieces. Its messages arrive in order, one by one and whole, even if each has its own
 * connection. Only {@link Round#OVERTAKING} changes the order, and only {@link Round#SEGMENTS}
 * joins and splits them.
 */
final class Lane {

  /** Gaps never keep a message for longer than this after it was sent, so no queue builds up. */
  private static final int MAX_LAG = 2_000;

  private final Schedule schedule;
  private final Recording recording;
  private final boolean isChannel;

  /** How this lane disturbs its pieces. Only channels between branches are disturbed. */
  private final Round round;

  private boolean holdsGreeting;

  private final List<Piece> queue = new ArrayList<>();

  /** The last arrival at each receiver. */
  private final Map<String, Event> arrivals = new HashMap<>();

  Lane(Schedule schedule, Recording recording, boolean isChannel) {
    this.schedule = schedule;
    this.recording = recording;
    this.isChannel = isChannel;
    this.round = isChannel ? schedule.round : Round.UNDISTURBED;
  }

  void add(Piece piece) {
    int previous = queue.size() - 1;
    while (previous >= 0 && !queue.get(previous).sharesConnection(piece)) {
      previous--;
    }
    // A receiver may need a terminator or the end to finish a message, so these don't wait for
    // other connections.
    int position =
        piece.role() == Role.OTHER || piece.role() == Role.END ? previous + 1 : queue.size();
    if (previous >= 0 && queue.get(previous).role() == Role.PREFIX) {
      position = previous;
      queue.set(position, queue.get(position).join(piece));
    } else {
      queue.add(position, piece);
    }
    if (!isChannel && piece.role() == Role.MESSAGE) {
      sortIn(position);
    }
    if (piece.role() == Role.NAME && round == Round.SEGMENTS) {
      holdsGreeting = schedule.holdGreeting();
      if (holdsGreeting) {
        recording.note(Occurrence.Type.GREETING_HELD);
      }
    }
  }

  /**
   * The proxy can't see in which order commands were sent to different branches. So among those
   * that are waiting, older snapshots come first, and {@code InitSnapshot} comes before {@code
   * RetrieveSnapshot}.
   */
  private void sortIn(int position) {
    Piece command = queue.get(position);
    int earliest = position;
    for (int index = position - 1;
        index >= 0 && !queue.get(index).sharesConnection(command);
        index--) {
      earliest = rank(queue.get(index)) > rank(command) ? index : earliest;
    }
    queue.add(earliest, queue.remove(position));
  }

  private static long rank(Piece command) {
    return command.messages().isEmpty() || command.has(Kind.INIT_BRANCH)
        ? -1
        : 2 * command.messages().getFirst().value() + (command.has(Kind.RETRIEVE_SNAPSHOT) ? 1 : 0);
  }

  /** Delivers the pieces that are due, and returns whether the lane is empty. */
  boolean deliver() {
    while (!queue.isEmpty() && due(queue.getFirst()) <= recording.now) {
      if (!queue.getFirst().target().connect()) {
        break;
      }
      int next = round == Round.OVERTAKING ? overtakingMarker() : 0;
      // Connections open in order, because a branch may rely on the order in which it accepts them.
      // If one doesn't open, the branch may be waiting for the first one's bytes, so these go
      // first.
      if (!queue.subList(0, next + 1).stream().allMatch(each -> each.target().connect())) {
        next = 0;
      }

      if (round == Round.OVERTAKING
          && queue.getFirst().has(Kind.TRANSFER)
          && queue.stream().anyMatch(each -> each.has(Kind.MARKER))) {
        recording.note(Occurrence.Type.MARKER_CAUGHT_UP);
      }
      Piece piece = queue.remove(next);
      if (piece.role() == Role.NAME && holdsGreeting) {
        recording.note(
            isFollowed(piece) ? Occurrence.Type.GREETING_JOINED : Occurrence.Type.GREETING_ALONE);
        schedule.releaseGreeting(recording.now);
      }
      if (round == Round.SEGMENTS
          && !schedule.separatesMessages
          && (piece.role() == Role.MESSAGE || piece.role() == Role.NAME)) {
        piece = joinAndSplit(piece);
      }
      write(piece);
      while (next > 0
          && next < queue.size()
          && queue.get(next).sharesConnection(piece)
          && queue.get(next).messages().isEmpty()) {
        write(queue.remove(next));
      }
    }
    return queue.isEmpty();
  }

  /** Whether a message follows the greeting, or its connection has ended, so that none can. */
  private boolean isFollowed(Piece greeting) {
    return queue.stream()
        .anyMatch(each ->
            each.sharesConnection(greeting)
                && (each.role() == Role.MESSAGE || each.role() == Role.END));
  }

  private long due(Piece piece) {
    long at = piece.at();
    return switch (piece.role()) {
      case OTHER, END -> at;
      case PREFIX -> schedule.round.isDisturbed() ? at + 2 * GAP : at;
      case NAME -> holdsGreeting && !isFollowed(piece) ? at + schedule.greetingTimeout() : at;
      case REST -> at + GAP;
      case MESSAGE ->
          isChannel && !round.holdsMoney()
              ? at
              : Math.max(
                  Math.min(at + MAX_LAG, endOfGap(piece.messages().getFirst())),
                  schedule.due(waiting(), at, recording.now));
    };
  }

  private List<Message> waiting() {
    return queue.stream().flatMap(each -> each.messages().stream()).toList();
  }

  /**
   * Commands that follow each other on a connection are kept apart in every round. The proxy can't
   * tell whether the controller joined them, or its own read did.
   */
  private long endOfGap(Message next) {
    Event last = arrivals.get(next.to());
    if (last == null
        || (!schedule.round.isDisturbed() && last.message().connection() != next.connection())) {
      return 0;
    }
    return last.at() + (next.isMoney() && last.message().isMoney() ? round.interval / 4 : GAP);
  }

  /** Returns the position of a marker that has only other connections' money ahead of it, or 0. */
  private int overtakingMarker() {
    for (int index = 0; index < queue.size() && queue.getFirst().has(Kind.TRANSFER); index++) {
      Piece piece = queue.get(index);
      if (piece.has(Kind.MARKER)) {
        return queue.subList(0, index).stream().anyMatch(piece::sharesConnection) ? 0 : index;
      }
    }
    return 0;
  }

  /** Joins a piece with those behind it, but leaves half of the last message in the queue. */
  private Piece joinAndSplit(Piece first) {
    List<Message> waiting = waiting();
    boolean keepsMoney = first.role() != Role.NAME && waiting.stream().allMatch(Message::isMoney);
    int count = waiting.size() - (keepsMoney ? Schedule.HELD : 0);
    Piece joined = new Piece(first.target(), Role.OTHER, 0, ByteString.EMPTY, List.of());
    Piece last = first;
    while (count > 0
        && queue.getFirst().sharesConnection(first)
        && queue.getFirst().role() != Role.END) {
      joined = joined.join(last);
      last = queue.removeFirst();
      count -= last.messages().size();
    }
    if (!joined.messages().isEmpty() && !last.messages().isEmpty()) {
      recording.note(Occurrence.Type.JOINED);
    }
    if (last.messages().isEmpty() || recording.now - last.at() > Schedule.MAX_DELAY - GAP) {
      return joined.join(last);
    }
    recording.note(Occurrence.Type.SPLIT);
    int half = last.bytes().size() / 2;
    queue.addFirst(
        new Piece(
            last.target(),
            Role.REST,
            recording.now,
            last.bytes().substring(half),
            last.messages()));
    return joined.join(
        new Piece(last.target(), Role.OTHER, 0, last.bytes().substring(0, half), List.of()));
  }

  private void write(Piece piece) {
    piece.target().write(piece.bytes(), piece.role() == Role.END);
    for (Message message : piece.messages()) {
      Event arrival = recording.arrived(message);
      arrivals.put(message.to(), arrival);
      schedule.arrived(arrival);
    }
  }
}

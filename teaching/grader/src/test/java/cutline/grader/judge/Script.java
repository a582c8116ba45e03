package cutline.grader.judge;

import static cutline.grader.traffic.Route.CONTROLLER;

import cutline.grader.traffic.BankMessage;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Message;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import cutline.grader.traffic.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What passed between the programs of a bank, written down step by step. */
final class Script {

  final Map<Route, Long> unknownBytes = new HashMap<>();
  final Map<String, Long> unreachable = new HashMap<>();
  final Set<Integer> hangUps = new HashSet<>();
  final List<Program> programs = new ArrayList<>();
  final List<Occurrence> occurrences = new ArrayList<>();
  boolean orderedChannels;
  boolean usesPorts;
  boolean wasUnderstood;

  private final List<String> branches;
  private final List<Event> events = new ArrayList<>();
  private int messages;
  private long now;

  /** Each branch opens with $1,000. */
  Script(String... branches) {
    this(new BankMessage(Kind.INIT_BRANCH, 1_000), branches);
  }

  Script(BankMessage init, String... branches) {
    this.branches = List.of(branches);
    for (String branch : branches) {
      arrive(send(CONTROLLER, branch, init));
    }
  }

  Message send(String from, String to, BankMessage content) {
    Message message = new Message(++messages, new Route(from, to), 1, content);
    events.add(new Event(now++, message, false));
    return message;
  }

  Script start(String branch, long snapshot) {
    return arrive(send(CONTROLLER, branch, new BankMessage(Kind.INIT_SNAPSHOT, snapshot)));
  }

  Script ask(String branch, long snapshot) {
    return arrive(send(CONTROLLER, branch, new BankMessage(Kind.RETRIEVE_SNAPSHOT, snapshot)));
  }

  Script had(Occurrence.Type type) {
    occurrences.add(new Occurrence(0, type));
    return this;
  }

  Script sleep(int seconds) {
    now += seconds * 1_000L;
    return this;
  }

  Script end(String program, int code) {
    programs.add(new Program(program, new Program.Exit(now++, code), "", List.of("bye"), null));
    return this;
  }

  Message pay(String from, String to, long amount) {
    return send(from, to, new BankMessage(Kind.TRANSFER, amount));
  }

  Message mark(String from, String to, long snapshot) {
    return send(from, to, new BankMessage(Kind.MARKER, snapshot));
  }

  /** Every branch sends its markers. Then this money arrives, and then the markers do. */
  Script snapshot(long id, Message... inFlight) {
    start(branches.getFirst(), id);
    List<Message> markers = new ArrayList<>();
    for (String from : branches) {
      branches.stream()
          .filter(to -> !to.equals(from))
          .forEach(to -> markers.add(mark(from, to, id)));
    }
    return arrive(inFlight).arrive(markers.toArray(Message[]::new));
  }

  Script arrive(Message... arriving) {
    Stream.of(arriving).forEach(message -> events.add(new Event(now++, message, true)));
    return this;
  }

  /** Also records an {@code InitSnapshot}, so that tests can leave it out. */
  Script returned(String branch, long snapshot, long balance, long... channels) {
    send(CONTROLLER, branch, new BankMessage(Kind.INIT_SNAPSHOT, snapshot));
    List<Long> entries = Arrays.stream(channels).boxed().toList();
    return arrive(
        send(
            branch,
            CONTROLLER,
            new BankMessage(
                Kind.RETURN_SNAPSHOT,
                snapshot,
                balance,
                entries,
                List.of(),
                BankMessage.Fit.CLEAR)));
  }

  /** Judges the bank a moment after its last step. */
  RoundResult result(Round round) {
    Traffic traffic =
        new Traffic(
            branches,
            List.copyOf(events),
            occurrences,
            now + Snapshots.SETTLING_TIME,
            unknownBytes,
            unreachable,
            hangUps,
            usesPorts,
            false);
    return new RoundResult(
        round, traffic, programs, Duration.ofMinutes(1), orderedChannels, wasUnderstood);
  }

  Audit audit() {
    return result(Round.LATE).audit;
  }
}

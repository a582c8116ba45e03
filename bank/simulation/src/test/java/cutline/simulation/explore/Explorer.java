package cutline.simulation.explore;

import cutline.core.SnapshotResult;
import cutline.simulation.bug.Bug;
import cutline.simulation.explore.Entry.Sending;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explores all reachable states of a small world. The search is breadth first, so it finds each
 * error with the fewest possible steps.
 */
final class Explorer {

  record Found(int states, int completed, int withMoneyInFlight) {}

  /**
   * A state of the world. To save memory, hosts and entries are represented by numbers.
   *
   * @param channels the entries of each channel: oldest first if FIFO, otherwise sorted by number
   */
  private record State(List<Integer> hosts, List<List<Integer>> channels) {}

  /** A step to another state. {@code from} is the number of the previous state. */
  private record Move(int from, int process, Event event) {}

  /** An event at a host. Equal steps have the same outcome, which is computed only once. */
  private record Step(int host, Event event) {}

  /**
   * The changes that a {@link Step} makes to the world.
   *
   * @param back the entries to put back into their channels after a crash, newest first
   */
  private record Outcome(
      int host,
      List<Sending> sent,
      List<Sending> back,
      @Nullable SnapshotResult<Cut, Money> completed) {}

  private final SmallWorld world;
  private final Numbered<Host> hosts = new Numbered<>();
  private final Numbered<Entry> entries = new Numbered<>();
  private final Numbered<State> states = new Numbered<>();

  /**
   * The move that first led to each state, by state number, or {@code null} for the initial state.
   */
  private final List<@Nullable Move> firstMoves = new ArrayList<>();

  private final Map<Step, Outcome> steps = new HashMap<>();
  private int completed;
  private int withMoneyInFlight;

  private Explorer(SmallWorld world) {
    this.world = world;
  }

  /**
   * Explores all states of a world.
   *
   * @throws Broken if a state violates a property; the message lists the steps that lead to this
   *     state
   */
  static Found explore(SmallWorld world) {
    return new Explorer(world).run();
  }

  private Found run() {
    reach(
        new State(
            IntStream.range(0, world.processes())
                .map(process -> hosts.number(Host.committed(new ProcessState(world, process))))
                .boxed()
                .toList(),
            Collections.nCopies(world.processes() * world.processes(), List.of())),
        null);
    for (int number = 0; number < states.size(); number++) {
      State state = states.get(number);
      Move last = firstMoves.get(number);
      try {
        check(state);
        for (Move move : moves(number, state)) {
          last = move;
          reach(after(state, move), move);
        }
      } catch (Broken broken) {
        throw new Broken(broken.getMessage() + story(last));
      }
    }
    return new Found(states.size(), completed, withMoneyInFlight);
  }

  private void reach(State state, @Nullable Move by) {
    if (states.number(state) == firstMoves.size()) {
      firstMoves.add(by);
    }
  }

  private String story(@Nullable Move last) {
    return last == null
        ? ""
        : "%s%n%s: %s"
            .formatted(
                story(firstMoves.get(last.from())),
                world.topology().name(last.process()),
                last.event());
  }

  private List<Move> moves(int number, State state) {
    List<Event> always = new ArrayList<>();
    if (sum(state, process -> process.sent().size()) < world.transfers()) {
      IntStream.range(0, world.processes()).mapToObj(Event.Send::new).forEach(always::add);
    }
    if (sum(state, ProcessState::initiated) < world.snapshots()) {
      always.add(new Event.Initiate());
    }
    if (sum(state, ProcessState::crashes) < world.crashes()) {
      always.add(new Event.Crash());
    }
    boolean mayGiveUp = sum(state, ProcessState::givenUp) < world.deadlines();
    List<Move> moves = new ArrayList<>();
    for (int process = 0; process < world.processes(); process++) {
      Host host = hosts.get(state.hosts().get(process));
      List<Event> events = new ArrayList<>(always);
      events.remove(new Event.Send(process));
      if (mayGiveUp) {
        host.now().assembling().forEach(id -> events.add(new Event.GiveUp(id)));
      }
      if (!host.isCommitted()) {
        events.add(new Event.Commit());
      }
      for (int from = 0; from < world.processes(); from++) {
        for (int entry : deliverable(state.channels().get(channel(from, process)))) {
          events.add(new Event.Arrival(from, entries.get(entry)));
        }
      }
      for (Event event : events) {
        moves.add(new Move(number, process, event));
      }
    }
    return moves;
  }

  private int sum(State state, ToIntFunction<ProcessState> number) {
    return state.hosts().stream().mapToInt(host -> number.applyAsInt(hosts.get(host).now())).sum();
  }

  private Set<Integer> deliverable(List<Integer> channel) {
    return world.isFifo() && !channel.isEmpty()
        ? Set.of(channel.getFirst())
        : new HashSet<>(channel);
  }

  private int channel(int from, int to) {
    return from * world.processes() + to;
  }

  private State after(State state, Move move) {
    int process = move.process();
    Step step = new Step(state.hosts().get(process), move.event());
    Outcome outcome = steps.computeIfAbsent(step, this::outcome);
    List<Integer> nextHosts = new ArrayList<>(state.hosts());
    nextHosts.set(process, outcome.host());
    List<List<Integer>> channels = new ArrayList<>(state.channels());
    if (move.event() instanceof Event.Arrival(int from, Entry entry)) {
      // With an int, remove() would treat the number as an index into the channel.
      Integer arrived = entries.number(entry);
      change(channels, from, process, channel -> channel.remove(/* element */ arrived));
    }
    for (Sending sent : outcome.sent()) {
      change(channels, sent.from(), sent.to(), channel -> append(channel, sent.entry()));
    }
    for (Sending back : outcome.back()) {
      int number = entries.number(back.entry());
      change(channels, back.from(), back.to(), channel -> channel.addFirst(number));
    }
    if (outcome.completed() != null) {
      completed++;
      withMoneyInFlight += outcome.completed().channels().isEmpty() ? 0 : 1;
    }
    return new State(nextHosts, channels);
  }

  private void change(
      List<List<Integer>> channels, int from, int to, Consumer<List<Integer>> action) {
    List<Integer> changed = new ArrayList<>(channels.get(channel(from, to)));
    action.accept(changed);
    if (!world.isFifo()) {
      Collections.sort(changed);
    }
    channels.set(channel(from, to), changed);
  }

  private void append(List<Integer> channel, Entry entry) {
    boolean overtakes =
        world.has(Bug.MARKER_OVERTAKES_MONEY)
            && entry instanceof Entry.OfMarker
            && !channel.isEmpty();
    channel.add(overtakes ? channel.size() - 1 : channel.size(), entries.number(entry));
  }

  private Outcome outcome(Step step) {
    Host before = hosts.get(step.host());
    return switch (step.event()) {
      case Event.Commit() ->
          new Outcome(hosts.number(Host.committed(before.now())), before.held(), List.of(), null);
      case Event.Crash() ->
          new Outcome(
              hosts.number(Host.committed(before.durable().restarted())),
              List.of(),
              before.taken().reversed(),
              null);
      case Event event -> {
        ProcessState now = before.now().after(event);
        List<Sending> taken =
            event instanceof Event.Arrival(int from, Entry entry)
                ? List.of(new Sending(from, now.self(), entry))
                : List.of();
        boolean leaves = world.crashes() == 0 || world.has(Bug.EMIT_BEFORE_COMMIT);
        Host after =
            world.crashes() == 0
                ? Host.committed(now)
                : before.with(taken, now, leaves ? List.of() : now.sendings());
        yield new Outcome(
            hosts.number(after), leaves ? now.sendings() : List.of(), List.of(), now.completed());
      }
    };
  }

  private void check(State state) {
    List<Host> all = state.hosts().stream().map(hosts::get).toList();
    List<Entry> inFlight =
        Stream.concat(
                state.channels().stream().flatMap(List::stream).map(entries::get),
                all.stream().flatMap(host -> host.held().stream()).map(Sending::entry))
            .toList();
    Set<Money> sent = new HashSet<>();
    List<Money> found = new ArrayList<>();
    for (Host host : all) {
      sent.addAll(host.now().sent());
      found.addAll(host.now().received());
    }
    for (Entry entry : inFlight) {
      if (entry instanceof Entry.OfMoney(Money money, var _)) {
        found.add(money);
      }
    }
    if (found.size() != sent.size() || !sent.containsAll(found)) {
      throw new Broken("%s was sent, but %s exists".formatted(sent, found));
    }
    if (inFlight.isEmpty()
        && all.stream().allMatch(Host::isCommitted)
        && !all.stream().allMatch(host -> host.now().isQuiet())) {
      throw new Broken("nothing is in flight, but a snapshot is still undecided");
    }
  }
}

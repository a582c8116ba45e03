package cutline.core;

import static cutline.core.Law.EVERY_SNAPSHOT_IS_DECIDED;
import static cutline.core.Law.MESSAGES_ARRIVE_ONCE;
import static cutline.core.Law.NOTHING_REMAINS;
import static java.util.Objects.requireNonNull;

import cutline.core.Choices.Step;
import cutline.core.Link.Money;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A simulated system in which processes send each other money and take snapshots. {@link Choices}
 * determine the order of events, and every {@link Law} is checked during the run.
 */
final class Network {

  /**
   * When to replace each {@link SnapshotMachine} with one that is rebuilt from saved state, as
   * after a restart.
   */
  enum Rebuild {
    NEVER,
    AT_RESTARTS,
    AFTER_EVERY_EVENT
  }

  /** The reports and decisions in flight between two processes, oldest first. */
  private record ControlChannel(int to, List<Notice> inFlight) {}

  private sealed interface Notice {}

  private record ReportNotice(Report<Integer, Money> report) implements Notice {}

  private record DecisionNotice(SnapshotId id) implements Notice {}

  private static final Set<Step> OPTIONAL = EnumSet.of(Step.ABORT, Step.RESTART);

  private final Scenario scenario;
  private final Choices choices;
  private final Rebuild rebuild;
  private final Set<PlantedBug> bugs;
  private final Topology topology;
  private final Witness witness;
  private final List<Branch> branches = new ArrayList<>();
  private final SortedMap<Channel, Link> links = new TreeMap<>();
  private final List<ControlChannel> controlChannels = new ArrayList<>();
  private final SortedMap<SnapshotId, SnapshotResult<Integer, Money>> decided = new TreeMap<>();
  private int messages;
  private int snapshots;
  private int aborts;
  private int restarts;
  private int maxConcurrent;

  Network(String label, Scenario scenario, Choices choices, Rebuild rebuild, Set<PlantedBug> bugs) {
    this.scenario = scenario;
    this.choices = choices;
    this.rebuild = rebuild;
    this.bugs = bugs;
    this.topology = scenario.topology();
    this.witness = new Witness(label, topology, links);
    topology
        .channels()
        .forEach((channel, order) ->
            links.put(
                channel,
                new Link(topology.index(channel.from()), topology.index(channel.to()), order)));
    for (int process = 0; process < topology.size(); process++) {
      branches.add(new Branch(process, this, scenario, witness));
      for (int to = 0; to < topology.size(); to++) {
        controlChannels.add(new ControlChannel(to, new ArrayList<>()));
      }
    }
  }

  static Network random(Scenario.Channels channels, long seed) {
    return random(channels, seed, Rebuild.AT_RESTARTS, EnumSet.noneOf(PlantedBug.class));
  }

  static Network random(
      Scenario.Channels channels, long seed, Rebuild rebuild, Set<PlantedBug> bugs) {
    SplittableRandom random = new SplittableRandom(seed);
    Scenario scenario = Scenario.random(channels, random.split());
    String label = "seed %d, channels %s".formatted(seed, channels);
    return new Network(label, scenario, Choices.random(random.split()), rebuild, bugs);
  }

  static Network randomBounded(Scenario.Channels channels, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Scenario scenario = Scenario.random(channels, random.split()).bounded(random.split());
    String label = "seed %d, channels %s, %s".formatted(seed, channels, scenario.limits());
    return new Network(
        label,
        scenario,
        Choices.random(random.split()),
        Rebuild.AT_RESTARTS,
        EnumSet.noneOf(PlantedBug.class));
  }

  Network run() {
    Map<Step, List<Runnable>> possible = possible();
    while (!OPTIONAL.containsAll(possible.keySet())) {
      List<Runnable> events = requireNonNull(possible.get(choices.oneOf(possible.keySet())));
      events.get(choices.below(events.size())).run();
      if (rebuild == Rebuild.AFTER_EVERY_EVENT) {
        branches.forEach(Branch::rebuildMachine);
      }
      if (bugs.isEmpty()) { // Planted bugs test the laws.
        branches.forEach(branch -> branch.machine().checkInvariants());
      }
      if (choices.isExplored(this)) {
        return this;
      }
      possible = possible();
    }
    checkEnd();
    return this;
  }

  /** Describes everything that later events depend on, but not the order of earlier events. */
  String state() {
    List<Object> state = new ArrayList<>(List.of(snapshots, aborts, controlChannels));
    links.values().forEach(link -> state.add(List.of(link.sent, link.inFlight, link.arrived)));
    for (Branch branch : branches) {
      state.add(branch.state());
      branch.assembling().forEach(id -> state.add(witness.cuts(id)));
    }
    return state.toString();
  }

  List<String> trace() {
    return Collections.unmodifiableList(witness.trace());
  }

  SortedMap<SnapshotId, SnapshotResult<Integer, Money>> decided() {
    return decided;
  }

  int maxConcurrent() {
    return maxConcurrent;
  }

  private Map<Step, List<Runnable>> possible() {
    Map<Step, List<Runnable>> possible = new EnumMap<>(Step.class);
    for (Link link : links.values()) {
      if (messages < scenario.messages() && branches.get(link.from).balance > 0) {
        add(possible, Step.SEND, () -> send(link));
      }
      if (!link.inFlight.isEmpty()) {
        add(possible, Step.DELIVER, () -> deliver(link));
      }
    }
    for (ControlChannel channel : controlChannels) {
      if (!channel.inFlight().isEmpty()) {
        add(possible, Step.CONTROL, () -> deliverNotice(channel));
      }
    }
    int atOnce = branches.stream().mapToInt(branch -> branch.assembling().size()).sum();
    maxConcurrent = Math.max(maxConcurrent, atOnce);
    for (Branch branch : branches) {
      if (snapshots < scenario.snapshots() && atOnce < Scenario.SNAPSHOTS_AT_ONCE) {
        add(possible, Step.INITIATE, () -> initiate(branch));
      }
      if (aborts < scenario.aborts() && !branch.assembling().isEmpty()) {
        add(possible, Step.ABORT, () -> abort(branch));
      }
      if (restarts < scenario.restarts()) {
        add(possible, Step.RESTART, () -> restart(branch));
      }
    }
    return possible;
  }

  private static void add(Map<Step, List<Runnable>> possible, Step step, Runnable event) {
    possible.computeIfAbsent(step, _ -> new ArrayList<>()).add(event);
  }

  private void send(Link link) {
    messages++;
    Branch sender = branches.get(link.from);
    sender.send(link, choices.amount(sender.balance));
  }

  private void deliver(Link link) {
    int size = link.inFlight.size();
    boolean inOrder = link.fifo && !has(PlantedBug.FIFO_CHANNEL_REORDERS_MESSAGES);
    Branch receiver = branches.get(link.to);
    switch (link.inFlight.remove(inOrder || size == 1 ? 0 : choices.below(size))) {
      case Link.MarkerEntry(Marker marker) -> receiver.take(link, marker);
      case Link.MoneyEntry money -> {
        if (strikes(PlantedBug.CHANNEL_LOSES_MESSAGE)) {
          return;
        }
        receiver.take(link, money);
        if (strikes(PlantedBug.CHANNEL_DELIVERS_TWICE)) {
          receiver.take(link, money);
        }
      }
    }
  }

  private void deliverNotice(ControlChannel channel) {
    int size = channel.inFlight().size();
    Branch receiver = branches.get(channel.to());
    switch (channel
        .inFlight()
        .remove(scenario.controlInOrder() || size == 1 ? 0 : choices.below(size))) {
      case ReportNotice(Report<Integer, Money> report) -> receiver.take(report);
      case DecisionNotice(SnapshotId id) -> receiver.takeDecision(id);
    }
  }

  private void initiate(Branch branch) {
    snapshots++;
    branch.initiate();
  }

  private void abort(Branch branch) {
    aborts++;
    branch.abort(choices);
  }

  private void restart(Branch branch) {
    restarts++;
    branch.startNextIncarnation();
    if (rebuild == Rebuild.AT_RESTARTS) {
      branch.rebuildMachine();
    }
  }

  Link link(int from, int to) {
    return requireNonNull(links.get(new Channel(topology.name(from), topology.name(to))));
  }

  void report(int from, Report<Integer, Money> report) {
    post(from, topology.index(report.id().initiator()), new ReportNotice(report));
  }

  void decided(SnapshotResult<Integer, Money> snapshot, int initiator) {
    SnapshotId id = requireNonNull(snapshot.id());
    decided.put(id, snapshot);
    if (snapshot.isComplete()) {
      witness.require(
          List.copyOf(snapshot.states().keySet()).equals(topology.names())
              && snapshot.markers() == links.size(),
          EVERY_SNAPSHOT_IS_DECIDED,
          id + " is reported as complete, but parts are missing");
      witness.check(snapshot, total());
    }
    for (int member = 0; member < topology.size(); member++) {
      if (member != initiator) {
        post(initiator, member, new DecisionNotice(id));
      }
    }
  }

  private void post(int from, int to, Notice notice) {
    controlChannels.get(from * topology.size() + to).inFlight().add(notice);
  }

  boolean has(PlantedBug bug) {
    return bugs.contains(bug);
  }

  /**
   * Whether {@code bug} is planted and takes effect in this call. On average, a planted bug takes
   * effect in one in ten calls.
   */
  boolean strikes(PlantedBug bug) {
    return has(bug) && choices.below(10) == 0;
  }

  private int total() {
    return scenario.balances().stream().mapToInt(Integer::intValue).sum();
  }

  private void checkEnd() {
    for (Branch branch : branches) {
      witness.require(
          branch.assembling().isEmpty(),
          EVERY_SNAPSHOT_IS_DECIDED,
          "everything is delivered, but %s has not decided %s"
              .formatted(branch.name, branch.assembling()));
    }
    int balances = branches.stream().mapToInt(branch -> branch.balance).sum();
    witness.require(
        balances == total(),
        MESSAGES_ARRIVE_ONCE,
        "the balances must add up to $%d, but are $%d in total".formatted(total(), balances));
    for (Branch branch : branches) {
      branches.forEach(initiator -> checkNothingRemains(branch, initiator));
    }
  }

  private void checkNothingRemains(Branch branch, Branch initiator) {
    witness.require(
        branch.machine().undecided().isEmpty(),
        NOTHING_REMAINS,
        branch.name + " still remembers " + branch.machine().undecided());
    long upTo = branch.machine().decisions(initiator.self).upTo();
    List<Long> above = branch.machine().decisions(initiator.self).above();
    long last = initiator.machine().lastNumber();
    witness.require(
        upTo == last && above.isEmpty(),
        NOTHING_REMAINS,
        "all %d snapshots of %s are decided, but %s knows only of those up to %d, and of %s"
            .formatted(last, initiator.name, branch.name, upTo, above));
  }
}

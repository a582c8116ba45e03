package cutline.simulation.explore;

import static java.util.Objects.requireNonNull;

import cutline.core.Assembly;
import cutline.core.Channel;
import cutline.core.Effects;
import cutline.core.FailedReport;
import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.LocalSnapshot;
import cutline.core.MachineState;
import cutline.core.Marker;
import cutline.core.RecordingState;
import cutline.core.Report;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.core.Topology;
import cutline.simulation.bug.Bug;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable state of a process that runs a production {@link SnapshotMachine}. Each step creates
 * a new state, using only data that a real process would have in its store.
 */
final class ProcessState implements Effects<Money> {

  private final SmallWorld world;
  private final Topology topology;
  private final int self;
  private final int crashes;
  private final SnapshotMachine<Money> machine;
  private final Set<Money> sent = new HashSet<>();
  private final Set<Money> received = new HashSet<>();
  private final Map<SnapshotId, LocalSnapshot<Cut, Money>> parts = new LinkedHashMap<>();
  private final Map<SnapshotId, Assembly<Cut, Money>> assemblies = new LinkedHashMap<>();
  private int initiated;
  private int givenUp;

  private final List<Entry.Sending> sendings = new ArrayList<>();

  private final List<Report<Cut, Money>> ownReports = new ArrayList<>();
  private @Nullable SnapshotResult<Cut, Money> completed;

  private @Nullable List<Object> value;
  private int hash;

  ProcessState(SmallWorld world, int self) {
    this(world, world.topology(), self, 0, MachineState.initial(world.topology()));
  }

  private ProcessState(
      SmallWorld world, Topology topology, int self, int crashes, MachineState state) {
    this.world = world;
    this.topology = topology;
    this.self = self;
    this.crashes = crashes;
    this.machine = new SnapshotMachine<>(topology, self, Limits.DEFAULT, this, state);
  }

  ProcessState restarted() {
    return copy(crashes + 1);
  }

  private ProcessState copy(int afterCrashes) {
    ProcessState copy = new ProcessState(world, topology, self, afterCrashes, machine.state());
    copy.sent.addAll(sent);
    copy.received.addAll(received);
    copy.initiated = initiated;
    copy.givenUp = givenUp;
    parts.forEach((id, part) -> {
      SortedMap<String, List<Money>> channels = new TreeMap<>(part.channels());
      channels.replaceAll((_, recorded) -> new ArrayList<>(recorded));
      copy.parts.put(id, new LocalSnapshot<>(id, part.process(), part.state(), channels));
    });
    assemblies.forEach((id, assembly) -> {
      Assembly<Cut, Money> same = new Assembly<>(id, topology.names());
      assembly.reports().forEach(same::report);
      copy.assemblies.put(id, same);
    });
    return copy;
  }

  ProcessState after(Event event) {
    ProcessState next = copy(crashes);
    switch (event) {
      case Event.Send(int to) -> next.send(to);
      case Event.Initiate() -> next.initiate();
      case Event.Arrival(int from, Entry entry) -> next.arrived(from, entry);
      case Event.GiveUp(SnapshotId id) -> {
        next.givenUp++;
        next.decided(requireNonNull(next.assemblies.get(id)).deadlinePassed());
      }
      case Event.Commit(), Event.Crash() -> throw new AssertionError(event);
    }
    // Handle reports last. A report can lead to a decision, and the machine must finish its current
    // event before it learns of a decision.
    next.ownReports.forEach(next::reported);
    return next;
  }

  private void send(int to) {
    List<SnapshotId> carried = List.copyOf(machine.messageSent(to));
    Channel channel = new Channel(topology.name(self), topology.name(to));
    int before = (int) sent.stream().filter(money -> money.channel().equals(channel)).count();
    Money money = new Money(channel, before + 1);
    sent.add(money);
    put(to, new Entry.OfMoney(money, carried));
  }

  private void initiate() {
    initiated++;
    switch (machine.initiate(crashes + 1)) {
      case Initiation.Started(SnapshotId id) ->
          assemblies.put(id, new Assembly<>(id, topology.names()));
      case Initiation.Busy(String reason) -> throw new Broken("no snapshot was started: " + reason);
    }
  }

  private void arrived(int from, Entry entry) {
    switch (entry) {
      case Entry.OfMoney(Money money, List<SnapshotId> carried) ->
          machine.messageArrived(from, carried, money);
      case Entry.OfMarker(Marker marker) -> machine.markerArrived(from, marker);
      case Entry.OfReport(Report<Cut, Money> report) -> reported(report);
      case Entry.OfDecision(SnapshotId id, boolean complete) -> {
        if (complete || !world.has(Bug.ABORT_FORGOTTEN)) {
          machine.decided(id).forEach(parts::remove);
        }
      }
    }
  }

  private void reported(Report<Cut, Money> report) {
    Assembly<Cut, Money> assembly = assemblies.get(report.id());
    SnapshotResult<Cut, Money> decision = assembly == null ? null : assembly.report(report);
    if (decision != null) {
      decided(decision);
    }
  }

  private void decided(SnapshotResult<Cut, Money> decision) {
    SnapshotId id = requireNonNull(decision.id());
    if (decision.status() == SnapshotStatus.ABORTED) {
      throw new Broken("%s is aborted: %s".formatted(id, decision.reason()));
    }
    if (decision.isComplete()) {
      Cut.check(decision, world.isFifo());
      completed = decision;
    }
    assemblies.remove(id);
    machine.decided(id).forEach(parts::remove);
    for (int to : topology.outgoing(self)) {
      put(to, new Entry.OfDecision(id, decision.isComplete()));
    }
  }

  private void put(int to, Entry entry) {
    sendings.add(new Entry.Sending(self, to, entry));
  }

  @Override
  public void recordState(SnapshotId id) {
    SortedMap<String, List<Money>> channels = new TreeMap<>();
    for (int from : topology.incoming(self)) {
      channels.put(topology.name(from), new ArrayList<>());
    }
    Cut cut = new Cut(Set.copyOf(sent), Set.copyOf(received));
    if (parts.put(id, new LocalSnapshot<>(id, topology.name(self), cut, channels)) != null) {
      throw new Broken("a second state is recorded for " + id);
    }
  }

  @Override
  public void sendMarker(int to, Marker marker) {
    put(to, new Entry.OfMarker(marker));
  }

  @Override
  public void recordMessage(SnapshotId id, int from, Money money) {
    LocalSnapshot<Cut, Money> part = parts.get(id);
    if (part == null) {
      throw new Broken("%s is recorded for %s, whose part is final".formatted(money, id));
    }
    if (!world.has(Bug.CHANNELS_NOT_RECORDED)) {
      requireNonNull(part.channels().get(topology.name(from))).add(money);
    }
  }

  @Override
  public void deliver(int from, Money money) {
    if (!received.add(money)) {
      throw new Broken(money + " is received twice");
    }
  }

  @Override
  public void closeChannel(SnapshotId id, int from) {}

  @Override
  public void complete(SnapshotId id) {
    report(requireNonNull(parts.remove(id)));
  }

  @Override
  public void fail(SnapshotId id, String reason) {
    parts.remove(id);
    report(new FailedReport<>(id, topology.name(self), reason));
  }

  private void report(Report<Cut, Money> report) {
    int initiator = topology.index(report.id().initiator());
    if (initiator == self) {
      ownReports.add(report);
    } else {
      put(initiator, new Entry.OfReport(report));
    }
  }

  int self() {
    return self;
  }

  Set<Money> sent() {
    return sent;
  }

  Set<Money> received() {
    return received;
  }

  int initiated() {
    return initiated;
  }

  int givenUp() {
    return givenUp;
  }

  int crashes() {
    return crashes;
  }

  Set<SnapshotId> assembling() {
    return assemblies.keySet();
  }

  boolean isQuiet() {
    return assemblies.isEmpty() && machine.undecided().isEmpty();
  }

  List<Entry.Sending> sendings() {
    return sendings;
  }

  /** Returns the snapshot that was completed by the step leading to this state, or {@code null}. */
  @Nullable SnapshotResult<Cut, Money> completed() {
    return completed;
  }

  private List<Object> value() {
    List<Object> all = value;
    if (all == null) {
      all = new ArrayList<>(List.of(self, crashes, initiated, givenUp, machine.lastNumber()));
      all.addAll(List.of(sent, received, parts));
      for (int peer = 0; peer < topology.size(); peer++) {
        all.addAll(List.of(machine.sentTo(peer), machine.receivedFrom(peer)));
        all.add(machine.decisions(peer));
      }
      for (SnapshotId id : machine.undecided()) {
        RecordingState state = requireNonNull(machine.recording(id));
        all.addAll(List.of(id, state.recorded(), state.failed()));
        all.addAll(List.of(Arrays.toString(state.announced()), Arrays.toString(state.arrived())));
      }
      for (Map.Entry<SnapshotId, Assembly<Cut, Money>> assembly : assemblies.entrySet()) {
        all.addAll(List.of(assembly.getKey(), assembly.getValue().reports()));
      }
      value = all;
      hash = all.hashCode();
    }
    return all;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ProcessState process
        && hashCode() == process.hashCode()
        && value().equals(process.value());
  }

  @Override
  public int hashCode() {
    var _ = value();
    return hash;
  }
}

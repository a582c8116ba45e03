package cutline.simulation.scenario;

import static java.util.Objects.requireNonNull;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.Effects;
import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.LocalSnapshot;
import cutline.core.Marker;
import cutline.core.RecordingState;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.core.Topology;
import cutline.simulation.bug.Bug;
import cutline.simulation.bug.EffectsBugs;
import cutline.simulation.scenario.TickChannel.Tokens;
import cutline.trace.EventDetails;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A process in a {@link TickWorld}. It runs the same {@link SnapshotMachine} as a real process. */
final class TickProcess implements Effects<Tokens> {

  private static final Limits LIMITS = new Limits(1_024, Integer.MAX_VALUE, 1_024);

  private static final class Part {
    long tokens;
    final SortedMap<String, List<Transfer>> channels = new TreeMap<>();
  }

  private final TickWorld world;
  private final SnapshotMachine<Tokens> machine;
  private final Map<SnapshotId, Part> parts = new HashMap<>();
  private final boolean countsMessages;
  private final Topology topology;
  private final int self;
  private final String name;
  private final List<String> recorded = new ArrayList<>();
  private final List<EventDetails> following = new ArrayList<>();

  /** The transfer that is arriving, or {@code null} if there is none. */
  private EventDetails.@Nullable Cause cause;

  private List<SnapshotId> marks = List.of();
  private long tokens;

  TickProcess(TickWorld world, Topology topology, int self, long tokens, @Nullable Bug bug) {
    this.world = world;
    this.topology = topology;
    this.self = self;
    this.name = topology.name(self);
    this.tokens = tokens;
    // The machine abandons a snapshot if a marker's count doesn't match the messages that have
    // arrived. If a bug is planted, make the counts match, so that the snapshot completes and shows
    // the bug's effect.
    this.countsMessages = bug == null;
    Effects<Tokens> effects =
        bug == null ? this : EffectsBugs.plant(bug, name, this, this::undecided);
    this.machine = new SnapshotMachine<>(topology, self, LIMITS, effects);
  }

  private Collection<SnapshotId> undecided() {
    return machine.undecided();
  }

  long tokens() {
    return tokens;
  }

  void send(int to, long amount) {
    List<SnapshotId> marks = machine.messageSent(to);
    tokens -= amount;
    Tokens message = new Tokens(world.nextMessage(), amount, marks);
    observe(new EventDetails.Send(topology.name(to), message.id(), amount, tokens));
    world.transmit(self, to, message);
  }

  void initiate() {
    if (machine.initiate(1) instanceof Initiation.Busy busy) {
      throw new IllegalStateException(busy.reason());
    }
  }

  void receive(int from, Tokens message) {
    marks = message.marks();
    cause = new EventDetails.Cause(topology.name(from), message.id());
    machine.messageArrived(from, marks, message);
    cause = null;
    following.forEach(this::observe);
    following.clear();
  }

  /** Logs an event, but not before the receipt of the transfer that caused it. */
  private void observeAfterReceipt(EventDetails details) {
    if (cause == null) {
      observe(details);
    } else {
      following.add(details);
    }
  }

  void receive(int from, TickChannel.MarkerMessage message) {
    Marker marker = message.marker();
    observe(
        new EventDetails.MarkerReceive(
            topology.name(from), message.id(), world.number(marker.id())));
    machine.markerArrived(from, countsMessages ? marker : withMatchingCount(from, marker.id()));
  }

  private Marker withMatchingCount(int from, SnapshotId id) {
    RecordingState recording = machine.recording(id);
    return new Marker(
        id, recording == null ? machine.receivedFrom(from) : recording.arrived()[from]);
  }

  void decided(SnapshotId id) {
    parts.remove(id);
    machine.decided(id);
  }

  @Override
  public void recordState(SnapshotId id) {
    Part part = parts.computeIfAbsent(id, _ -> new Part());
    for (int from : topology.incoming(self)) {
      part.channels.putIfAbsent(topology.name(from), new ArrayList<>());
    }
    part.tokens = tokens;
    observe(
        new EventDetails.RecordState(
            world.number(id), tokens, cause != null && marks.contains(id) ? cause : null));
  }

  @Override
  public void sendMarker(int to, Marker marker) {
    String message = world.nextMessage();
    observe(new EventDetails.MarkerSend(topology.name(to), message, world.number(marker.id())));
    world.transmit(self, to, new TickChannel.MarkerMessage(message, marker));
  }

  @Override
  public void recordMessage(SnapshotId id, int from, Tokens message) {
    requireNonNull(part(id).channels.get(topology.name(from))).add(new Transfer(message.amount()));
    recorded.add(world.number(id));
  }

  @Override
  public void deliver(int from, Tokens message) {
    tokens += message.amount();
    observe(
        new EventDetails.Receive(
            topology.name(from), message.id(), message.amount(), tokens, recorded));
    recorded.clear();
  }

  @Override
  public void closeChannel(SnapshotId id, int from) {
    observeAfterReceipt(new EventDetails.ChannelClosed(topology.name(from), world.number(id)));
  }

  @Override
  public void complete(SnapshotId id) {
    observeAfterReceipt(new EventDetails.Complete(world.number(id)));
    Part part = part(id);
    world.report(new LocalSnapshot<>(id, name, new BranchState(part.tokens), part.channels));
  }

  @Override
  public void fail(SnapshotId id, String reason) {
    world.failed(id, reason);
  }

  void giveUp(SnapshotId id, String reason) {
    if (parts.containsKey(id)) {
      observe(new EventDetails.Abort(world.number(id), reason));
    }
  }

  private Part part(SnapshotId id) {
    return requireNonNull(parts.get(id));
  }

  private void observe(EventDetails details) {
    world.observe(name, details);
  }
}

package cutline.core;

import static cutline.core.Invariant.check;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the snapshot algorithm for one process. A driver passes in events, such as the arrival of a
 * message, and must carry out the resulting {@link Effects} in order. This class is not
 * thread-safe.
 *
 * <p>On FIFO channels, this is Chandy and Lamport's algorithm (1985, section 3.2). On non-FIFO
 * channels, it is Lai and Yang's algorithm (1987) with Mattern's counters (1993, section 6). A
 * channel of either kind is closed once all messages that the sender sent before its cut have
 * arrived.
 *
 * <p>Processes are identified by their indexes in the {@link Topology}. The machine counts only
 * application messages, not markers or anything else that the driver sends.
 */
public final class SnapshotMachine<M> {

  private final Topology topology;
  private final int self;
  private final Limits limits;
  private final Effects<M> effects;
  private final int[] outgoing;
  private final int[] incoming;
  private final boolean[] fifoFrom;
  private final boolean[] fifoTo;

  private final long[] sent;

  /** How many of the {@link #sent} messages a marker or an earlier machine has counted for good. */
  private final long[] irrevocable;

  private final long[] received;
  private final DecidedNumbers[] decided;
  private long lastNumber;
  private Recording[] recordings = {};

  /** The ids of all {@link #recordings}. Messages on non-FIFO channels carry these ids. */
  private List<SnapshotId> recordedIds = List.of();

  /** Creates the machine for a process that has never run. {@code self} is the process's index. */
  public SnapshotMachine(Topology topology, int self, Limits limits, Effects<M> effects) {
    this(topology, self, limits, effects, MachineState.initial(topology));
  }

  /**
   * Resumes from the {@link #state} of an earlier machine with the same topology and index. Causes
   * no effects.
   */
  public SnapshotMachine(
      Topology topology, int self, Limits limits, Effects<M> effects, MachineState state) {
    this.topology = topology;
    this.self = self;
    this.limits = limits;
    this.effects = effects;
    this.outgoing = topology.outgoing(self);
    this.incoming = topology.incoming(self);
    this.sent = new long[topology.size()];
    this.received = new long[topology.size()];
    this.fifoFrom = new boolean[topology.size()];
    this.fifoTo = new boolean[topology.size()];
    this.decided = new DecidedNumbers[topology.size()];
    for (int process = 0; process < topology.size(); process++) {
      sent[process] = state.counts().get(process).sent();
      received[process] = state.counts().get(process).received();
      decided[process] =
          new DecidedNumbers(limits.maxUndecidedSpan(), state.decisions().get(process));
    }
    this.irrevocable = sent.clone();
    lastNumber = state.lastNumber();
    setRecordings(state.recordings().stream().map(saved -> new Recording(saved, incoming)));
    for (int from : incoming) {
      fifoFrom[from] = topology.order(from, self) == ChannelOrder.FIFO;
    }
    for (int to : outgoing) {
      fifoTo[to] = topology.order(self, to) == ChannelOrder.FIFO;
    }
  }

  /**
   * Starts a snapshot, unless that would exceed the {@link Limits}: records the state, and sends a
   * marker on every outgoing channel.
   *
   * @param incarnation at least 1, and higher after each restart or restore, so that no id is
   *     reused
   */
  public Initiation initiate(long incarnation) {
    if (recordings.length >= limits.maxSnapshots()) {
      return new Initiation.Busy(
          "%s is already recording %d snapshots (the maximum)"
              .formatted(topology.name(self), recordings.length));
    }
    if (!decided[self].isPlausible(lastNumber + 1)) {
      return new Initiation.Busy(
          "snapshot %d of %s is still undecided, and %d newer ones have started (the maximum)"
              .formatted(
                  decided[self].floor() + 1, topology.name(self), limits.maxUndecidedSpan() - 1));
    }
    SnapshotId id = new SnapshotId(topology.name(self), incarnation, ++lastNumber);
    markerSendingRule(id);
    return new Initiation.Started(id);
  }

  /** Counts a message that is about to be sent. Returns the snapshot ids that it must carry. */
  public List<SnapshotId> messageSent(int to) {
    sent[to]++;
    return fifoTo[to] ? List.of() : recordedIds;
  }

  /**
   * Undoes {@link #messageSent} for a message that won't be sent after all. Must be called before
   * the next marker is sent, because markers contain the number of sent messages.
   */
  public void messageWithdrawn(int to) {
    check(sent[to] > irrevocable[to], "only messages after the last marker are withdrawn");
    sent[to]--;
  }

  /**
   * Handles a message from another process. The message is recorded for each snapshot in which it
   * is in flight, and then delivered to the application.
   *
   * @param carried the snapshot ids that {@link #messageSent} returned when the message was sent
   */
  public void messageArrived(int from, List<SnapshotId> carried, M message) {
    for (int i = 0; i < carried.size(); i++) {
      joinIfNew(carried.get(i));
    }
    for (Recording recording : recordings) {
      if (!recording.isFinal() && !recording.isClosed(from) && !carried.contains(recording.id())) {
        recordInFlight(recording, from, message);
      }
    }
    received[from]++;
    effects.deliver(from, message);
  }

  /** Handles a marker. Duplicate markers and markers for decided snapshots have no effect. */
  public void markerArrived(int from, Marker marker) {
    joinIfNew(marker.id());
    Recording recording = find(marker.id());
    if (recording != null) {
      markerReceivingRule(recording, from, marker);
    }
  }

  /**
   * Refuses to take part in a snapshot, and tells the initiator why. Has no effect if this process
   * already knows about the snapshot.
   */
  public void decline(SnapshotId id, String reason) {
    if (isNew(id)) {
      decided[topology.index(id.initiator())].add(id.number());
      effects.fail(id, reason);
    }
  }

  /**
   * Stops recording a snapshot, and tells the initiator why. Has no effect unless this process is
   * still recording it.
   */
  public void abandon(SnapshotId id, String reason) {
    Recording recording = find(id);
    if (recording != null && !recording.isFinal()) {
      fail(recording, reason);
    }
  }

  /** Marks a snapshot as decided. Returns the ids of the recordings that have ended as a result. */
  public List<SnapshotId> decided(SnapshotId id) {
    int initiator = topology.index(id.initiator());
    if (initiator < 0) {
      return List.of();
    }
    decided[initiator].add(id.number());
    return end(each -> each.number() == id.number() && each.initiator().equals(id.initiator()));
  }

  /** Like {@link #decided}, but for all of {@code initiator}'s snapshots up to {@code number}. */
  public List<SnapshotId> decidedUpTo(int initiator, long number) {
    decided[initiator].addUpTo(number);
    String name = topology.name(initiator);
    return end(id -> id.initiator().equals(name) && id.number() <= number);
  }

  private List<SnapshotId> end(Predicate<SnapshotId> isOver) {
    List<SnapshotId> ended = recordedIds.stream().filter(isOver).toList();
    if (!ended.isEmpty()) {
      setRecordings(Stream.of(recordings).filter(each -> !isOver.test(each.id())));
    }
    return ended;
  }

  /**
   * Joins a snapshot as soon as this process hears of it, or declines the snapshot for good.
   * Joining later would be wrong, because this process's state could then include messages that
   * were sent after another process's cut.
   */
  private void joinIfNew(SnapshotId id) {
    if (!isNew(id)) {
      return;
    }
    String reason = reasonToDecline(id);
    if (reason == null) {
      markerSendingRule(id);
    } else {
      decline(id, reason);
    }
  }

  /**
   * Records the local state, then sends one marker on each outgoing channel before any further
   * message (Chandy and Lamport 1985, marker-sending rule).
   */
  private void markerSendingRule(SnapshotId id) {
    effects.recordState(id);
    Recording recording = new Recording(id, incoming, received);
    setRecordings(Stream.concat(Stream.of(recordings), Stream.of(recording)));
    for (int to : outgoing) {
      irrevocable[to] = sent[to];
      effects.sendMarker(to, new Marker(id, sent[to]));
    }
    if (recording.isFinal()) {
      effects.complete(id);
    }
  }

  /**
   * Handles the first marker on a channel. The recorded state of a FIFO channel consists of the
   * messages that arrived after this process's cut and before the marker (Chandy and Lamport 1985,
   * marker-receiving rule). A non-FIFO channel stays open until all messages that the marker counts
   * have arrived (Mattern 1993).
   */
  private void markerReceivingRule(Recording recording, int from, Marker marker) {
    if (recording.isFinal() || recording.isAnnounced(from) || !topology.connects(from, self)) {
      return;
    }
    long arrived = recording.arrived(from);
    boolean countsDisagree =
        fifoFrom[from] ? marker.messagesBefore() != arrived : marker.messagesBefore() < arrived;
    if (countsDisagree) {
      fail(
          recording,
          "channel %s %s: the marker of snapshot %s counts %d messages, but %d had arrived"
              .formatted(
                  channelFrom(from),
                  fifoFrom[from]
                      ? "is not FIFO"
                      : "lost the snapshot ids of a message (harmless if the snapshot is decided)",
                  marker.id(),
                  marker.messagesBefore(),
                  arrived));
      return;
    }
    recording.announce(from, marker.messagesBefore());
    reportIfClosed(recording, from);
  }

  private void recordInFlight(Recording recording, int from, M message) {
    if (recording.recorded() >= limits.maxRecordedMessages()) {
      fail(
          recording,
          ("%s has recorded %d messages in flight for snapshot %s (the maximum), and another one"
                  + " arrived on channel %s")
              .formatted(
                  topology.name(self), recording.recorded(), recording.id(), channelFrom(from)));
      return;
    }
    recording.record(from);
    effects.recordMessage(recording.id(), from, message);
    reportIfClosed(recording, from);
  }

  private void reportIfClosed(Recording recording, int from) {
    if (recording.isClosed(from)) {
      effects.closeChannel(recording.id(), from);
      if (recording.isFinal()) {
        effects.complete(recording.id());
      }
    }
  }

  private void fail(Recording recording, String reason) {
    recording.fail();
    effects.fail(recording.id(), reason);
  }

  private Channel channelFrom(int from) {
    return new Channel(topology.name(from), topology.name(self));
  }

  private boolean isNew(SnapshotId id) {
    int initiator = topology.index(id.initiator());
    return initiator >= 0
        && initiator != self
        && !decided[initiator].contains(id.number())
        && find(id) == null;
  }

  private @Nullable String reasonToDecline(SnapshotId id) {
    if (recordings.length >= limits.maxSnapshots()) {
      return "%s is already recording %d snapshots (the maximum)"
          .formatted(topology.name(self), recordings.length);
    }
    if (!decided[topology.index(id.initiator())].isPlausible(id.number())) {
      return "snapshot %s is %d or more numbers ahead of the oldest undecided snapshot of %s"
          .formatted(id, limits.maxUndecidedSpan(), id.initiator());
    }
    return null;
  }

  private @Nullable Recording find(SnapshotId id) {
    for (Recording recording : recordings) {
      if (recording.id().equals(id)) {
        return recording;
      }
    }
    return null;
  }

  private void setRecordings(Stream<Recording> all) {
    recordings = all.toArray(Recording[]::new);
    recordedIds = Stream.of(recordings).map(Recording::id).toList();
  }

  /**
   * Returns a copy of everything that must survive a restart. To save only what has changed, use
   * {@link #sentTo}, {@link #receivedFrom}, {@link #decisions} and {@link #recording} instead.
   */
  public MachineState state() {
    return new MachineState(
        lastNumber,
        IntStream.range(0, topology.size())
            .mapToObj(peer -> new MachineState.Counts(sent[peer], received[peer]))
            .toList(),
        Stream.of(decided).map(DecidedNumbers::state).toList(),
        Stream.of(recordings).map(Recording::state).toList());
  }

  /** Returns how many application messages this process has sent to another. */
  public long sentTo(int to) {
    return sent[to];
  }

  /** Returns how many application messages this process has received from another. */
  public long receivedFrom(int from) {
    return received[from];
  }

  /** Returns the number of the last snapshot that this process initiated; 0 if none. */
  public long lastNumber() {
    return lastNumber;
  }

  /** Returns the undecided snapshots that this process is taking part in. */
  public List<SnapshotId> undecided() {
    return recordedIds;
  }

  /**
   * Returns a copy of a recording's progress; {@code null} if the snapshot is decided or unknown.
   */
  public @Nullable RecordingState recording(SnapshotId id) {
    Recording recording = find(id);
    return recording == null ? null : recording.state();
  }

  /** Returns how many incoming channels are closed; 0 if the snapshot is decided or unknown. */
  public int closedChannels(SnapshotId id) {
    Recording recording = find(id);
    return recording == null ? 0 : incoming.length - recording.open();
  }

  /** Returns whether this process has finished its part of a snapshot that is still undecided. */
  public boolean isFinished(SnapshotId id) {
    Recording recording = find(id);
    return recording != null && recording.isFinal() && !recording.isFailed();
  }

  /** Returns the numbers of {@code initiator}'s decided or declined snapshots. */
  public MachineState.Decisions decisions(int initiator) {
    return decided[initiator].state();
  }

  /**
   * Checks that the machine's state is consistent. Call this between events when you test a driver:
   * it finds state that was saved only in part. It takes time proportional to the number of
   * processes times the number of recordings.
   *
   * @throws AssertionError if the machine or its driver has a bug
   */
  public void checkInvariants() {
    for (DecidedNumbers numbers : decided) {
      numbers.checkInvariants();
    }
    long own = 0;
    for (int i = 0; i < recordings.length; i++) {
      SnapshotId id = recordings[i].id();
      check(recordedIds.indexOf(id) == i, "each snapshot has one recording");
      recordings[i].checkInvariants(incoming, fifoFrom, received);
      own += id.initiator().equals(topology.name(self)) ? 1 : 0;
    }
    check(
        own + decided[self].count() == lastNumber,
        "an initiator records each of its snapshots until it is decided");
  }
}

package cutline.runtime.snapshot;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.Channel;
import cutline.core.Effects;
import cutline.core.LocalSnapshot;
import cutline.core.Marker;
import cutline.core.RecordingState;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.core.SnapshotStatus;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.application.CommittedEventReporter;
import cutline.runtime.application.Deliveries;
import cutline.runtime.application.PoisonRecords;
import cutline.runtime.application.Transactions;
import cutline.runtime.application.UserCode;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.journal.Export;
import cutline.runtime.journal.Journal;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.CompleteSnapshot;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.KeyedPiece;
import cutline.runtime.wire.Report;
import cutline.runtime.wire.ReportFragment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the effects of the {@link SnapshotMachine}: records states and messages, and sends
 * markers and reports. The methods are in the order of a snapshot: arrivals, effects, the decision,
 * and then queries and storage.
 *
 * <p>The algorithm stands between the channels and the application: it sees each message before the
 * application does, and counts each one that the application sends.
 */
public final class SnapshotParticipant<S, M> implements Effects<ArrivedMessage<M>> {

  /**
   * If the unacknowledged reports to an initiator take up more than this many bytes, this process
   * declines the initiator's new snapshots.
   */
  private static final long MAX_REPORT_BYTES = Fragments.MAX_TOTAL;

  /** A reading of keyed state counts as abandoned after one or two such intervals. */
  private static final long READING_CHECK_INTERVAL = Duration.ofSeconds(5).toNanos();

  private final NodeContext<S, M> context;
  private final SnapshotLimits limits;
  private final SnapshotMachineStore saved;
  private final PeerSet peers;
  private final CommittedEventReporter<S, M> events;
  private final UserCode<S, M> userCode;
  private final KeyedState keyed;
  private final Cuts cuts;

  /** See {@link StoreKey#HAS_CALLED_SERVICE}. */
  private final boolean needsCuts;

  private final Journal journal;
  private final SnapshotMachine<ArrivedMessage<M>> machine;
  private final PartRecorder<S, M> recorder;
  private final Deliveries<M> deliveries;
  private final PoisonRecords poison;
  private final List<ReportFragment> ownReports = new ArrayList<>();

  /** When to give up on each unfinished snapshot that another process initiated, earliest first. */
  private final SequencedMap<SnapshotId, Long> givesUpAt = new LinkedHashMap<>();

  private long checkReadingsAt = AT_ONCE;

  /**
   * Loads the machine and the stored parts, and drops the cuts that no snapshot needs.
   *
   * @param pending the restore that was undecided when the process stopped, if any. If this process
   *     has promised to take part, it must keep that snapshot, however old it is
   */
  SnapshotParticipant(
      NodeContext<S, M> context,
      LocalProcess local,
      PeerSet peers,
      KeyedState keyed,
      Transactions<S, M> transactions,
      RestoreProtocol.@Nullable Attempt pending)
      throws Store.StoreException {
    this.context = context;
    this.limits = context.config().snapshots();
    this.saved =
        new SnapshotMachineStore(context.store(), context.topology(), local.membership().added());
    this.peers = peers;
    this.events = transactions.events();
    this.userCode = transactions.userCode();
    this.keyed = keyed;
    this.cuts = keyed.cuts();
    this.journal = transactions.journal();
    this.needsCuts = context.store().contains(StoreKey.HAS_CALLED_SERVICE.key());
    this.machine =
        new SnapshotMachine<>(
            context.topology(),
            context.self(),
            context.config().limits(),
            context.listener().effects(this),
            saved.load(local.lastSnapshot()));
    this.recorder =
        new PartRecorder<>(
            context,
            userCode,
            local.membership().added(),
            needsCuts,
            transactions.poison()::update);
    this.deliveries = transactions.deliveries();
    this.poison = transactions.poison();
    if (pending != null && !pending.coordinator().equals(context.name())) {
      pin(pending.snapshot());
    }
    machine.undecided().stream()
        .filter(id -> !machine.isFinished(id))
        .forEach(this::expectDecision);
    recorder.load(machine);
    journal.follow(
        () -> recorder.ids().stream().filter(this::mayBeRestored).mapToLong(recorder::tip));
    cuts.update(recorder::useOfCut);
  }

  /** Returns the snapshots of which this process has a part. */
  public List<SnapshotId> kept() {
    return recorder.ids();
  }

  private boolean mayBeRestored(SnapshotId id) {
    return recorder.useOfCut(id) != Cuts.Use.RELEASED && isKept(id);
  }

  /**
   * Frees what only the snapshots needed that have ended, or have been dropped.
   *
   * <p>The oldest snapshot keeps the journal's records, and an initiator that takes no more
   * snapshots never replaces its own. Cuts are limited for all initiators together, so a process
   * with services gives each snapshot one. Those without are older than all that have one.
   */
  private void releaseUnused() {
    cuts.update(recorder::useOfCut);
    if (userCode.hasServices() && cuts.isFull()) {
      recorder.dropWithoutCuts();
    }
    journal.snapshotsChanged();
  }

  public SnapshotMachine<ArrivedMessage<M>> machine() {
    return machine;
  }

  /** Passes a message to the machine, which records it where it is in flight, and delivers it. */
  public void messageArrived(Peer peer, Entry entry, List<SnapshotId> ids) {
    List<SnapshotId> carried = withoutPast(ids);
    ArrivedMessage<M> arrival =
        deliveries.decoded(
            new ArrivedMessage<>(
                peer.name(),
                entry.getNumber(),
                carried,
                entry.getMessage(),
                null,
                new ArrayList<>()));
    int waiting = deliveries.count(peer.name());
    carried.forEach(this::declineIfOverloaded);
    events.startReceipt(arrival);
    machine.messageArrived(peer.index(), carried, arrival);
    if (deliveries.count(peer.name()) == waiting) {
      events.received(arrival);
    }
    for (SnapshotId id : arrival.inFlight().reversed()) {
      if (recorder.messageBytes() > limits.recordedBytes()) {
        machine.abandon(id, tooMuchInFlight());
      }
    }
    events.endReceipt();
  }

  private List<SnapshotId> withoutPast(List<SnapshotId> ids) {
    for (int i = 0; i < ids.size(); i++) {
      if (isPast(ids.get(i))) {
        return ids.stream().filter(id -> !isPast(id)).toList();
      }
    }
    return ids;
  }

  /**
   * Returns whether this process has already recorded a snapshot that is no longer running. A
   * restore makes the machine forget all snapshots. If a faulty peer then named an old one, the
   * machine would record it again, and overwrite the stored part or the cut of the keyed state.
   */
  private boolean isPast(SnapshotId id) {
    return !machine.undecided().contains(id) && (recorder.has(id) || cuts.wasMade(id));
  }

  public void markerArrived(Peer peer, long number, Marker marker) {
    SnapshotId id = marker.id();
    int initiator = context.topology().index(id.initiator());
    if (initiator < 0) {
      return;
    }
    events.report(new ProcessEvent.MarkerReceived<>(peer.name(), events.id(number), id));
    if (isPast(id)) {
      return;
    }
    declineIfOverloaded(id);
    if (initiator != context.self()
        && peers.get(initiator).unacknowledgedReportBytes() > MAX_REPORT_BYTES) {
      machine.decline(
          id, id.initiator() + " has not acknowledged earlier reports from " + context.name());
    }
    machine.markerArrived(peer.index(), marker);
    if (machine.undecided().contains(id)) {
      saved.recordingChanged(id);
    }
  }

  private void declineIfOverloaded(SnapshotId id) {
    String reason = machine.undecided().contains(id) ? null : overloadReason();
    if (reason != null) {
      machine.decline(id, reason);
    }
  }

  /** Returns why one of this process's channels can't be recorded now; {@code null} if all can. */
  @Nullable String overloadReason() {
    if (peers.disagreement() != null) {
      return peers.disagreement();
    }
    for (Peer peer : peers) {
      String stopReason = stopReason(peer);
      if (!stopReason.isEmpty()) {
        return stopReason;
      }
      if (!peer.backlogFitsIntoSnapshot()) {
        return "channel %s has a backlog of %,d messages, which is too large for a snapshot"
            .formatted(new Channel(context.name(), peer.name()), peer.backlog());
      }
    }
    return recorder.messageBytes() + deliveries.bytes() > limits.recordedBytes()
        ? tooMuchInFlight()
        : null;
  }

  /** Returns why a channel from or to a peer accepts no more messages; empty if both do. */
  String stopReason(Peer peer) {
    String own = deliveries.stopReason(peer.name());
    // The peer's reason comes with its acknowledgements. Once it has acknowledged everything, it
    // sends no more of them, so its last reason may be out of date.
    return own.isEmpty() && peer.backlog() > 0 ? peer.stopReason() : own;
  }

  /** Gives up on the parts that wait for a marker from this peer, because none can get through. */
  public void abandonBehind(Peer peer) {
    for (SnapshotId id : List.copyOf(machine.undecided())) {
      RecordingState recording = machine.recording(id);
      if (recording != null && recording.announced()[peer.index()] < 0) {
        machine.abandon(id, stopReason(peer));
      }
    }
  }

  private String tooMuchInFlight() {
    return "more than %d MiB of messages are in flight to %s"
        .formatted(limits.recordedBytes() >> 20, context.name());
  }

  @Override
  public void recordState(SnapshotId id) {
    S state = userCode.capture();
    byte[] encoded = userCode.encodeState(state);
    long tip = journal.cut();
    recorder.begin(id, encoded, keyed.cut(id, needsCuts || userCode.hasServices()), tip);
    journal.snapshotsChanged();
    saved.recordingChanged(id);
    events.stateRecorded(id, state);
    deliveries.record(id, recorder::record);
    poison.update();
    expectDecision(id);
  }

  @Override
  public void sendMarker(int to, Marker marker) {
    Peer peer = peers.get(to);
    if (peer.isLagging()) {
      // The peer has too much to catch up on, so the snapshot will be INCOMPLETE.
      return;
    }
    String number = events.id(peer.append(WireMessages.marker(marker)));
    events.report(new ProcessEvent.MarkerSent<>(peer.name(), number, marker.id()));
  }

  @Override
  public void recordMessage(SnapshotId id, int from, ArrivedMessage<M> arrival) {
    recorder.record(id, arrival);
    saved.recordingChanged(id);
    arrival.inFlight().add(id);
  }

  @Override
  public void deliver(int from, ArrivedMessage<M> arrival) {
    deliveries.offer(arrival);
  }

  @Override
  public void closeChannel(SnapshotId id, int from) {
    if (events.hasListeners()) {
      String sender = context.topology().name(from);
      List<M> inFlight = recorder.decodableMessages(id, sender);
      events.reportAfterReceipt(new ProcessEvent.ChannelClosed<>(sender, id, inFlight));
    }
  }

  @Override
  public void complete(SnapshotId id) {
    givesUpAt.remove(id);
    report(id, recorder.finish(id, deliveries.undecodable()));
    if (events.hasListeners()) {
      recorder
          .decodableContent(id)
          .ifPresent(part -> events.reportAfterReceipt(new ProcessEvent.PartComplete<>(part)));
    }
  }

  @Override
  public void fail(SnapshotId id, String reason) {
    context.warn(
        new Warning(
            Warning.Kind.SNAPSHOT_FAILED,
            "%s has given up on snapshot %s: %s".formatted(context.name(), id, reason),
            id));
    recorder.drop(id);
    releaseUnused();
    saved.recordingEnded(id);
    report(id, WireMessages.failed(reason));
    events.reportAfterReceipt(new ProcessEvent.SnapshotFailed<>(id, reason));
  }

  private void report(SnapshotId id, Report report) {
    List<ReportFragment> fragments = WireMessages.fragments(id, context.name(), report);
    if (id.initiator().equals(context.name())) {
      ownReports.addAll(fragments);
    } else {
      Peer initiator = peers.get(id.initiator());
      fragments.forEach(each -> initiator.append(Entry.newBuilder().setReport(each)));
      if (report.hasFailed() && initiator.isBacklogFull()) {
        // The logged report waits behind a full backlog, so we also send it unlogged. Otherwise,
        // the initiator would record that whole backlog before it learns of the failure.
        initiator.sendUnlogged(Entry.newBuilder().setReport(fragments.getFirst()));
      }
    }
  }

  public void decisionArrived(Peer peer, Decision decision) throws MalformedException {
    SnapshotId id = SnapshotIds.decode(decision.getSnapshot());
    if (!id.initiator().equals(peer.name())) {
      throw new MalformedException("a decision on " + id + ", which another process initiated");
    }
    decided(id, WireMessages.status(decision.getStatus()), decision);
    if (decision.getDecidedUpTo() > 0) {
      for (SnapshotId over : machine.decidedUpTo(peer.index(), decision.getDecidedUpTo())) {
        decideFromList(over, decision.getCompleteList());
      }
    }
  }

  public void decided(SnapshotId id, SnapshotStatus status, Decision decision) {
    if (status != SnapshotStatus.COMPLETE) {
      String reason = decision.getReason();
      boolean isCanceled = reason.startsWith(ProcessEvent.SnapshotFailed.CANCELED);
      events.report(
          new ProcessEvent.SnapshotFailed<>(id, isCanceled ? reason : status + ": " + reason));
    }
    if (status == SnapshotStatus.COMPLETE) {
      recorder.markComplete(id, decision.getTag());
    }
    Set<SnapshotId> over = new TreeSet<>(machine.decided(id));
    over.add(id);
    over.forEach(this::forget);
  }

  /** Returns the snapshots that this process has initiated and still knows to be COMPLETE. */
  List<CompleteSnapshot> ownResults() {
    return recorder.ids().stream()
        .filter(id -> id.initiator().equals(context.name()) && recorder.isComplete(id))
        .map(id ->
            CompleteSnapshot.newBuilder()
                .setSnapshot(SnapshotIds.encode(id))
                .setTag(recorder.tag(id))
                .build())
        .toList();
  }

  /**
   * Decides this initiator's parts from earlier epochs. A restore discards the logs, and with them
   * the decisions in flight. So a part from an earlier epoch stays undecided until its initiator
   * connects, and lists its {@link #ownResults}.
   */
  void decideEarlierEpochs(String initiator, List<CompleteSnapshot> results) {
    for (SnapshotId id : recorder.ids()) {
      if (id.initiator().equals(initiator)
          && recorder.isUndecided(id)
          && machine.recording(id) == null) {
        decideFromList(id, results);
      }
    }
  }

  /**
   * Ends a snapshot whose decision we have missed. It is COMPLETE if its initiator has listed it in
   * {@code results}.
   */
  private void decideFromList(SnapshotId id, List<CompleteSnapshot> results) {
    results.stream()
        .filter(result -> result.getSnapshot().equals(SnapshotIds.encode(id)))
        .forEach(result -> recorder.markComplete(id, result.getTag()));
    forget(id);
  }

  /**
   * Sets a deadline for another initiator's snapshot: the longest timeout that it can have.
   * Otherwise, if the initiator never came back, this process would record messages forever.
   */
  private void expectDecision(SnapshotId id) {
    if (!id.initiator().equals(context.name())) {
      givesUpAt.put(
          id, context.step().now() + context.totalTimeout(NodeContext.MAX_TIMEOUT).toNanos());
    }
  }

  public long dueAt() {
    return Math.min(nextGiveUp(), keyed.hasReadings() ? checkReadingsAt : NEVER);
  }

  private long nextGiveUp() {
    return givesUpAt.isEmpty() ? NEVER : givesUpAt.firstEntry().getValue();
  }

  /** Gives up on unfinished parts if their initiators can no longer be waiting for them. */
  public void runDue(long now) {
    if (now >= checkReadingsAt) {
      checkReadingsAt = now + READING_CHECK_INTERVAL;
      keyed.closeIdleReadings();
    }
    while (nextGiveUp() <= now) {
      SnapshotId id = givesUpAt.pollFirstEntry().getKey();
      RecordingState recording = machine.recording(id);
      if (recording != null && !recording.failed()) {
        fail(
            id,
            "%s could not finish its part within %s, and no decision has arrived"
                .formatted(context.name(), context.totalTimeout(NodeContext.MAX_TIMEOUT)));
      }
      machine.decided(id).forEach(this::forget);
    }
  }

  private void forget(SnapshotId id) {
    givesUpAt.remove(id);
    saved.recordingEnded(id);
    recorder.decided(id);
    releaseUnused();
  }

  public Optional<LocalSnapshot<S, M>> part(SnapshotId id) {
    try {
      return recorder.find(id);
    } catch (Store.StoreException e) {
      context.listener().failed("the part of snapshot " + id + " can't be read", e);
      return Optional.empty();
    }
  }

  PartRecorder<S, M> parts() {
    return recorder;
  }

  /** Returns whether the keyed state at a snapshot's cut is still available, or there was none. */
  boolean isKept(SnapshotId id) {
    return cuts.has(id) || recorder.hadNoEntries(id);
  }

  /** Returns whether the store has everything that a restore of this snapshot reads. */
  boolean isStored(SnapshotId id) {
    return recorder.isFinished(id) && isKept(id);
  }

  public List<TaggedId> restorable() {
    return recorder.ids().stream()
        .filter(id ->
            recorder.isComplete(id)
                && isKept(id)
                && peers.disagreement() == null
                && recorder.whyNotRestorable(id) == null)
        .map(id -> new TaggedId(recorder.tag(id), id))
        .toList();
  }

  /**
   * Returns the next entries at a snapshot's cut, or of its journal. If there is no cut, the piece
   * is empty or says why it has failed.
   */
  public KeyedPiece.Builder piece(SnapshotId id, String after) throws Store.StoreException {
    if (Export.isCursor(after)) {
      return journal.export(after);
    }
    KeyedPiece.Builder piece = keyed.piece(id, after);
    if (piece == null && (cuts.isEmpty() || recorder.hadNoEntries(id))) {
      piece = KeyedPiece.newBuilder();
    }
    if (piece == null || (!recorder.has(id) && journal.hasExports())) {
      return KeyedPiece.newBuilder().setFailed("too many later snapshots have been taken");
    }
    boolean isLast = piece.getContinuesAfter().isEmpty() && recorder.has(id);
    return isLast ? piece.setContinuesAfter(journal.exportStart(recorder.tip(id))) : piece;
  }

  /**
   * Keeps a snapshot's part and cut while this process has promised to restore it. {@code null}
   * ends that.
   */
  void pin(@Nullable SnapshotId id) {
    recorder.pin(id);
    cuts.pin(id);
  }

  List<ReportFragment> takeOwnReports() {
    List<ReportFragment> taken = List.copyOf(ownReports);
    ownReports.clear();
    return taken;
  }

  public void save() {
    recorder.save();
    saved.save(machine);
  }

  /** Returns the undecided snapshots that this process had joined before its peers changed. */
  List<SnapshotId> withOldMembers() {
    return saved.withOldMembers();
  }

  /**
   * After a restart, abandons the running snapshots if they have recorded many messages. They may
   * be why the process has crashed. If they continued, the process could run out of memory at every
   * start.
   */
  public void abandonIfLarge() {
    if (recorder.messageBytes() > limits.recordedBytes() / 8) {
      for (SnapshotId id : List.copyOf(machine.undecided())) {
        machine.abandon(id, context.name() + " was restarted while it recorded many messages");
      }
    }
  }

  public void checkInvariants() {
    machine.checkInvariants();
    recorder.checkInvariants(machine);
    for (SnapshotId id : machine.undecided()) {
      check(
          id.initiator().equals(context.name())
              || machine.isFinished(id)
              || givesUpAt.containsKey(id),
          "every unfinished part has a deadline");
    }
  }
}

package cutline.runtime.snapshot;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.NEVER;

import com.google.protobuf.ByteString;
import cutline.core.Assembly;
import cutline.core.Initiation;
import cutline.core.Report;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.application.UserCode;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.process.status.Status;
import cutline.runtime.saved.SavedInitiation;
import cutline.runtime.saved.SavedReport;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.ReportFragment;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages the snapshots that this process initiates: assembles the reports, decides each snapshot
 * once, and tells all members.
 */
public final class Initiator<S, M> {

  /**
   * Minimum interval for saving how long undecided snapshots have been running. If this duration
   * were never saved, a process that keeps crashing would never reach a snapshot's deadline.
   */
  private static final long SAVE_INTERVAL = Duration.ofMillis(100).toNanos();

  private final NodeContext<S, M> context;
  private final UserCode<S, M> userCode;
  private final SnapshotLimits limits;
  private final BufferedStore store;
  private final LocalProcess local;
  private final PeerSet peers;
  private final SnapshotParticipant<S, M> participant;

  private final Map<SnapshotId, Undecided> undecided = new LinkedHashMap<>();
  private long saveAt;

  /** The last decisions, so that a repeated request id returns the same snapshot. */
  private final LinkedHashMap<String, Past> past = new LinkedHashMap<>();

  /**
   * A decided snapshot. Its result can be large, so {@code result} is {@code null} once it is in
   * the store.
   */
  private record Past(
      SnapshotId id,
      SavedInitiation saved,
      @Nullable SnapshotResult<LocalSnapshot, ByteString> result) {}

  /**
   * A running snapshot. {@code startedAt} is adjusted after a restart, so that downtime doesn't use
   * up the timeout.
   */
  private record Undecided(
      String requestId,
      Duration timeout,
      long startedAt,
      Assembly<LocalSnapshot, ByteString> assembly,
      Map<String, Fragments> fragments,
      boolean isCanceled) {

    long deadline() {
      return startedAt + timeout.toNanos();
    }

    Undecided canceled() {
      return new Undecided(requestId, Duration.ZERO, startedAt, assembly, fragments, true);
    }
  }

  Initiator(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      LocalProcess local,
      PeerSet peers,
      SnapshotParticipant<S, M> participant)
      throws Store.StoreException {
    this.context = context;
    this.userCode = userCode;
    this.limits = context.config().snapshots();
    this.store = context.store();
    this.local = local;
    this.peers = peers;
    this.participant = participant;
    load(context.step().now());
  }

  /**
   * Starts a snapshot. If this request id has already started one, returns that snapshot instead.
   */
  public Initiation initiate(String requestId, Duration timeout, long now) {
    for (Map.Entry<SnapshotId, Undecided> snapshot : undecided.entrySet()) {
      if (snapshot.getValue().requestId().equals(requestId)) {
        return new Initiation.Started(snapshot.getKey());
      }
    }
    Past earlier = past.get(requestId);
    if (earlier != null) {
      return repeat(requestId, earlier);
    }
    SnapshotId restoring = context.status().restoring();
    if (restoring != null) {
      return new Initiation.Busy(Status.inProgress(restoring));
    }
    String reason = participant.overloadReason();
    if (reason != null) {
      return new Initiation.Busy(reason);
    }
    Initiation initiation = participant.machine().initiate(local.incarnation());
    if (initiation instanceof Initiation.Started started) {
      local.save(started.id().number());
      undecided.put(
          started.id(), undecided(started.id(), requestId, context.totalTimeout(timeout), now));
      save(now);
    }
    return initiation;
  }

  private Initiation repeat(String requestId, Past earlier) {
    try {
      var inMemory = earlier.result();
      tell(requestId, earlier, inMemory == null ? read(earlier.id(), earlier.saved()) : inMemory);
      return new Initiation.Started(earlier.id());
    } catch (Store.StoreException e) {
      return new Initiation.Busy(
          "snapshot %s can't be read: %s".formatted(earlier.id(), e.getMessage()));
    }
  }

  /** Ends an undecided snapshot at the end of this step. */
  public void cancel(String requestId) {
    undecided.replaceAll(
        (id, snapshot) -> snapshot.requestId().equals(requestId) ? snapshot.canceled() : snapshot);
  }

  private void save(long now) {
    saveAt = NEVER;
    undecided.forEach((id, snapshot) -> {
      long timeout = snapshot.timeout().toNanos();
      saveAt = Math.min(saveAt, now + Math.max(SAVE_INTERVAL, timeout / 256));
      store.put(
          StoreKey.INITIATION.key(id.toString()),
          SavedInitiation.newBuilder()
              .setSnapshot(SnapshotIds.encode(id))
              .setRequest(snapshot.requestId())
              .setTimeoutNanos(timeout)
              .setWaitedNanos(now - snapshot.startedAt())
              .build());
    });
  }

  private Undecided undecided(SnapshotId id, String requestId, Duration timeout, long startedAt) {
    return new Undecided(
        requestId,
        timeout,
        startedAt,
        new Assembly<>(id, context.topology().names()),
        new LinkedHashMap<>(),
        false);
  }

  public int reported(SnapshotId id) {
    Undecided snapshot = undecided.get(id);
    return snapshot == null ? 0 : snapshot.assembly().reports().size();
  }

  /**
   * Stores a fragment of a member's report, and decides the snapshot if that settles its outcome.
   */
  public void reportArrived(String member, ReportFragment fragment, long now)
      throws MalformedException {
    SnapshotId id = SnapshotIds.decode(fragment.getSnapshot());
    if (!id.initiator().equals(context.name())) {
      throw new MalformedException("a report on " + id + ", which another process initiated");
    }
    Undecided snapshot = undecided.get(id);
    if (snapshot == null) {
      return;
    }
    if (fragment.getFragments() > 1 && reportBytes() > limits.reportBytes()) {
      String reason =
          "the states and messages in flight need more than %d MiB, too much for the heap of %s"
              .formatted(limits.reportBytes() >> 20, context.name());
      decide(id, snapshot.assembly().abort(reason), now);
      return;
    }
    Report<LocalSnapshot, ByteString> report = join(id, snapshot, member, fragment);
    store.put(
        StoreKey.REPORT.key(id + " " + member + " " + fragment.getFragment()),
        SavedReport.newBuilder().setProcess(member).setFragment(fragment).build());
    SnapshotResult<LocalSnapshot, ByteString> result =
        report == null ? null : snapshot.assembly().report(report);
    if (result != null) {
      decide(id, result, now);
    }
  }

  private long reportBytes() {
    return undecided.values().stream()
        .flatMap(snapshot -> snapshot.fragments().values().stream())
        .mapToLong(Fragments::size)
        .sum();
  }

  /**
   * Ends the snapshots that were running when this process was restarted with different peers.
   * Their parts lack the new channels, so they could miss messages. Call this before any entry
   * arrives.
   */
  void endSnapshotsWithOldMembers(long now) {
    String reason =
        "%s was restarted with other peers: its system now consists of %s"
            .formatted(context.name(), String.join(", ", context.topology().names()));
    for (SnapshotId id : participant.withOldMembers()) {
      Undecided own = undecided.get(id);
      if (own == null) {
        participant.machine().abandon(id, reason);
      } else {
        decide(id, own.assembly().abort(reason), now);
      }
    }
  }

  /** See {@link SnapshotParticipant#abandonIfLarge}. */
  void abortIfLarge(long now) {
    if (reportBytes() > limits.reportBytes() / 8) {
      abortAll(context.name() + " was restarted while it assembled large reports", now);
    }
  }

  private @Nullable Report<LocalSnapshot, ByteString> join(
      SnapshotId id, Undecided snapshot, String member, ReportFragment fragment)
      throws MalformedException {
    byte[] whole =
        snapshot
            .fragments()
            .computeIfAbsent(member, _ -> new Fragments())
            .add(fragment.getFragment(), fragment.getFragments(), fragment.getData().toByteArray());
    return whole == null ? null : WireMessages.report(context.topology(), id, member, whole);
  }

  /** Handles this process's own reports and expired deadlines. */
  public void runDue(long now) {
    try {
      for (ReportFragment fragment : participant.takeOwnReports()) {
        reportArrived(context.name(), fragment, now);
      }
    } catch (MalformedException e) {
      throw new AssertionError("our own report is invalid", e);
    }
    String disagreement = peers.disagreement();
    if (disagreement != null && !undecided.isEmpty()) {
      abortAll(disagreement, now);
    }
    if (dueAt() <= now) {
      new LinkedHashMap<>(undecided)
          .forEach((id, snapshot) -> {
            if (snapshot.deadline() <= now) {
              String why = whyLate(snapshot.assembly().missing());
              String reason =
                  snapshot.isCanceled()
                      ? "%s (%s)".formatted(ProcessEvent.SnapshotFailed.CANCELED, why)
                      : why;
              decide(id, snapshot.assembly().decide(SnapshotStatus.INCOMPLETE, reason), now);
            }
          });
      save(now);
    }
    peers.forEach(this::catchUp);
  }

  /** Aborts the snapshots that lack this peer's report, because a blocked channel holds it up. */
  public void abortBehind(Peer peer, long now) {
    new LinkedHashMap<>(undecided)
        .forEach((id, snapshot) -> {
          if (snapshot.assembly().missing().contains(peer.name())) {
            decide(id, snapshot.assembly().abort(participant.stopReason(peer)), now);
          }
        });
  }

  /**
   * Explains a missed deadline. One member that is offline or slow keeps the others from reporting,
   * because they wait for its marker. So the reason names the members that are known to be the
   * cause, if any.
   */
  private String whyLate(Collection<String> missing) {
    List<Peer> late = peers.list().stream().filter(peer -> missing.contains(peer.name())).toList();
    List<Peer> offline = late.stream().filter(peer -> !peer.isConnected()).toList();
    if (!offline.isEmpty()) {
      return noReportFrom(offline);
    }
    String overload = participant.overloadReason();
    if (overload != null) {
      return overload;
    }
    return late.isEmpty()
        ? context.name() + " is still handling messages that were sent before the snapshot"
        : noReportFrom(late);
  }

  private String noReportFrom(List<Peer> late) {
    StringJoiner names = new StringJoiner(", ", ProcessEvent.SnapshotFailed.NO_REPORT, "");
    for (Peer peer : late) {
      long backlog = peer.isConnected() ? peer.backlog() : 0;
      names.add(
          backlog == 0
              ? peer.name()
              : "%s (messages still in flight from %s: %,d)"
                  .formatted(peer.name(), context.name(), backlog));
    }
    return names.toString();
  }

  public long dueAt() {
    long next = undecided.isEmpty() ? NEVER : saveAt;
    for (Undecided snapshot : undecided.values()) {
      next = Math.min(next, snapshot.deadline());
    }
    return next;
  }

  void abortAll(SnapshotId restored, long now) {
    abortAll("a restore of snapshot %s has started".formatted(restored), now);
  }

  private void abortAll(String reason, long now) {
    new LinkedHashMap<>(undecided)
        .forEach((id, snapshot) -> decide(id, snapshot.assembly().abort(reason), now));
  }

  /** Stores a snapshot's outcome, and sends it to all members in the same commit. */
  private void decide(SnapshotId id, SnapshotResult<LocalSnapshot, ByteString> result, long now) {
    check(undecided.containsKey(id), "a snapshot is decided once");
    check(
        !result.isComplete() || result.states().size() == context.topology().size(),
        "a complete snapshot has the state of every process");
    Undecided snapshot = Objects.requireNonNull(undecided.remove(id));
    String requestId = snapshot.requestId();
    // A tag tells snapshots with the same id apart. Ids never repeat while this process runs, so
    // all of its snapshots can share one tag, which comes from its nonce.
    int tag = result.isComplete() ? Long.hashCode(context.nonce()) : 0;
    Decision wired = WireMessages.decision(id, result).toBuilder().setTag(tag).build();
    for (Peer peer : peers) {
      // We don't queue failures for a lagging peer, because its log would grow with every snapshot;
      // see catchUp. A COMPLETE snapshot needed the peer's report, so only a few of those can pile
      // up.
      if (peer.isLagging() && !result.isComplete()) {
        peer.missesDecision(Math.max(peer.missedDecision(), id.number()));
      } else {
        peer.append(Entry.newBuilder().setDecision(wired));
      }
    }
    SavedInitiation saved =
        SavedInitiation.newBuilder()
            .setSnapshot(SnapshotIds.encode(id))
            .setRequest(requestId)
            .setDecision(wired)
            .setTookNanos(now - snapshot.startedAt())
            .build();
    store.put(StoreKey.INITIATION.key(id.toString()), saved);
    Past decided = new Past(id, saved, result);
    past.put(requestId, decided);
    context.afterCommit(() -> past.replace(requestId, new Past(id, saved, null)));
    if (past.size() > limits.kept()) {
      delete(past.pollFirstEntry().getValue().id());
    }
    participant.decided(id, result.status(), wired);
    tell(requestId, decided, result);
  }

  /** Passes a decision to the listener. It is durable first, so a failing codec can't repeat it. */
  private void tell(
      String requestId, Past snapshot, SnapshotResult<LocalSnapshot, ByteString> result) {
    context.afterCommit(() -> {
      var decoded = decode(snapshot.id(), result, context.listener().needsContent(requestId));
      int tag = decoded.isComplete() ? snapshot.saved().getDecision().getTag() : 0;
      Duration took = Duration.ofNanos(snapshot.saved().getTookNanos());
      context.listener().decided(requestId, new DecidedSnapshot<>(decoded, took, tag));
    });
  }

  private SnapshotResult<S, M> decode(
      SnapshotId id, SnapshotResult<LocalSnapshot, ByteString> result, boolean needsContent) {
    Assembly<S, M> decoded = new Assembly<>(id, context.topology().names());
    for (String member : needsContent ? result.states().keySet() : List.<String>of()) {
      try {
        decoded.report(
            Parts.decode(
                userCode, id, member, Objects.requireNonNull(result.states().get(member))));
      } catch (MalformedException e) {
        if (result.isComplete()) {
          return decoded.abort(
              "the report from %s is invalid: %s".formatted(member, e.getMessage()));
        }
      }
    }
    return decoded.decide(result.status(), result.reason());
  }

  private void delete(SnapshotId id) {
    store.delete(StoreKey.INITIATION.key(id.toString()));
    store.deletePrefix(StoreKey.REPORT.key(id + " "));
  }

  /**
   * Sends one decision that covers all those that a peer has missed, because it was lagging or
   * hadn't joined yet. That waits until all snapshots up to the last missed one are decided,
   * because the peer forgets all of them.
   */
  private void catchUp(Peer peer) {
    long missed = peer.missedDecision();
    if (missed > 0
        && !peer.isLagging()
        && participant.machine().decisions(context.self()).upTo() >= missed) {
      peer.missesDecision(0);
      SnapshotId last = new SnapshotId(context.name(), local.incarnation(), missed);
      peer.append(
          Entry.newBuilder()
              .setDecision(
                  Decision.newBuilder()
                      .setSnapshot(SnapshotIds.encode(last))
                      .setStatus(Decision.Status.INCOMPLETE)
                      .setReason(peer.name() + " was offline")
                      .setDecidedUpTo(missed)
                      .addAllComplete(participant.ownResults())));
    }
  }

  private void load(long now) throws Store.StoreException {
    peers.forEach(peer -> peer.missesEarlierDecisions(local.lastSnapshot()));
    // Sorted by id, not by key, so that the oldest snapshot is forgotten first.
    SortedMap<SnapshotId, SavedInitiation> all = new TreeMap<>();
    store.scan(
        StoreKey.INITIATION.key(),
        SavedInitiation.parser(),
        (key, saved) -> {
          if (saved.hasDecision()) {
            WireMessages.status(saved.getDecision().getStatus());
          }
          all.put(SnapshotIds.decode(saved.getSnapshot()), saved);
        });
    // Parses every report now, so that a corrupt one fails the start, and not a later call.
    store.scan(StoreKey.REPORT.key(), SavedReport.parser(), (key, saved) -> {});
    for (Map.Entry<SnapshotId, SavedInitiation> each : all.entrySet()) {
      SavedInitiation saved = each.getValue();
      if (saved.hasDecision()) {
        past.put(saved.getRequest(), new Past(each.getKey(), saved, null));
      } else {
        undecided.put(each.getKey(), readReports(each.getKey(), saved, now));
      }
    }
    save(now);
  }

  private Undecided readReports(SnapshotId id, SavedInitiation saved, long now)
      throws Store.StoreException {
    Duration timeout = Duration.ofNanos(saved.getTimeoutNanos());
    Undecided snapshot = undecided(id, saved.getRequest(), timeout, now - saved.getWaitedNanos());
    store.scan(
        StoreKey.REPORT.key(id + " "),
        SavedReport.parser(),
        (key, stored) -> {
          Report<LocalSnapshot, ByteString> report =
              join(id, snapshot, stored.getProcess(), stored.getFragment());
          if (report != null) {
            snapshot.assembly().report(report);
          }
        });
    return snapshot;
  }

  private SnapshotResult<LocalSnapshot, ByteString> read(SnapshotId id, SavedInitiation saved)
      throws Store.StoreException {
    Assembly<LocalSnapshot, ByteString> assembly = readReports(id, saved, 0).assembly();
    SnapshotStatus status = SnapshotStatus.valueOf(saved.getDecision().getStatus().name());
    String reason = status == SnapshotStatus.COMPLETE ? null : saved.getDecision().getReason();
    return assembly.decide(status, reason);
  }

  public void checkInvariants() {
    List<SnapshotId> recorded = participant.machine().undecided();
    check(recorded.containsAll(undecided.keySet()), "an initiator takes part in its snapshots");
    for (SnapshotId id : recorded) {
      check(
          !id.initiator().equals(context.name()) || undecided.containsKey(id),
          "an initiator will decide each of its snapshots");
    }
    check(
        context.status().restoring() == null || undecided.isEmpty(),
        "a restore aborts running snapshots");
  }
}

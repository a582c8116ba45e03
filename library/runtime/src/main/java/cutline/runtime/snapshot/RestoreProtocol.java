package cutline.runtime.snapshot;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.SnapshotId;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.channel.Hellos;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.process.status.Status;
import cutline.runtime.saved.SavedRestore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.CompleteSnapshot;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.RestoreAbort;
import cutline.runtime.wire.RestorePrepare;
import cutline.runtime.wire.RestoreVote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in restoring the whole system to a snapshot, by two-phase commit. One process
 * coordinates, and the others are the members. Each restore starts a new <i>epoch</i>, in which a
 * process continues from its part of the snapshot, with empty logs and new connections.
 *
 * <pre>
 *    coordinator                                    each member
 * 1  commit the attempt
 *                  ─────── RestorePrepare ───────▶
 * 2                                                 commit a promise to restore
 *                  ◀──────── RestoreVote ─────────
 * 3  once all have promised,
 *    commit the new epoch
 *                  ─── Hello from the new epoch ─▶
 * 4                                                 commit the new epoch
 * </pre>
 *
 * <p>Commit 3 is the decision. It ends the coordinator's connections, and the news spreads with the
 * ordinary handshakes that follow: a member learns it from any process that is already in the new
 * epoch. If a member refuses, or the votes take too long, the coordinator sends {@code
 * RestoreAbort} instead.
 *
 * <p><b>Invariant:</b> a process starts the new epoch only if every member has committed its
 * promise, and a promise binds until the member learns the outcome. So either all are restored, or
 * none is. A promise has no timeout, because the others may already be restored. While it binds,
 * the member holds on to its part of the snapshot, and refuses to send new messages, which the
 * restore would undo. It still handles those that arrive, and may send follow-ups.
 *
 * <p>The {@code Prepare}, the votes and the abort {@linkplain Peer#sendUnlogged bypass the outbox},
 * so that no backlog holds them up. They can therefore be lost, so their senders repeat them on
 * each new connection. A crash leaves this behind:
 *
 * <ul>
 *   <li><b>The coordinator, before commit 1:</b> nothing, and no member has been asked.
 *   <li><b>The coordinator, between commits 1 and 3:</b> the attempt, but not the votes, which
 *       aren't stored. The members that have promised wait until the coordinator restarts. It then
 *       aborts the attempt, even if all votes had arrived.
 *   <li><b>A member, before commit 2:</b> nothing. It is asked again if it returns before the
 *       coordinator gives up.
 *   <li><b>A member, between commits 2 and 4:</b> the promise. After the restart, it votes again,
 *       or learns of the new epoch. A vote for an unknown attempt is answered with an abort, so the
 *       coordinator needn't store aborted ones (presumed abort: Mohan, Lindsay and Obermarck 1986).
 *   <li><b>The coordinator after commit 3, or a member after commit 4:</b> the new epoch. Restoring
 *       the keyed state takes further commits, which the next start finishes first. Members that
 *       haven't heard wait until they meet a process in the new epoch.
 * </ul>
 *
 * <p>{@code docs/internals/protocol.md#restoring-a-snapshot} has the rules on the wire.
 */
public final class RestoreProtocol implements Hellos.Restores {

  /** Maximum length of an attempt's id, not counting the coordinator's name. */
  private static final int MAX_ID_SUFFIX = 60;

  /** An undecided restore. Its id has the form {@code coordinator.incarnation.number.random}. */
  public record Attempt(String id, long epoch, SnapshotId snapshot, String coordinator) {}

  public sealed interface State {

    record Idle() implements State {}

    /** This process will coordinate a restore once it knows how the snapshot was decided. */
    record Wanted(
        String requestId, SnapshotId snapshot, OptionalInt tag, Duration timeout, long deadline)
        implements State {}

    /** This process is coordinating a restore that the members in {@code ready} have agreed to. */
    record Coordinating(Attempt attempt, String requestId, long deadline, Set<String> ready)
        implements State {}

    /** This process is ready, and will wait as long as it takes for the coordinator's decision. */
    record Prepared(Attempt attempt) implements State {}

    /**
     * The restore has been decided, and the new epoch starts at the end of this step. {@code
     * requestId} is empty unless this process is the coordinator.
     */
    record Decided(Attempt attempt, String requestId, long deadline) implements State {}
  }

  private final NodeContext<?, ?> context;
  private final BufferedStore store;
  private final LocalProcess local;
  private final PeerSet peers;
  private final SnapshotParticipant<?, ?> participant;
  private final PartRecorder<?, ?> parts;
  private final Initiator<?, ?> initiator;

  private State state = new State.Idle();

  /** How many restores this process has coordinated in this epoch. */
  private int attempts;

  /** The last attempt that this process has aborted, if any. */
  private @Nullable Attempt aborted;

  /**
   * The request ids of the successes that the listener hasn't been told of yet, each with its
   * deadline.
   */
  private final Map<String, Long> successes;

  /**
   * Continues the restore that was undecided when the process stopped, if any.
   *
   * @param successes for each request id that has succeeded, the latest time at which to report
   *     that. It is reported earlier once all processes have been restored. That happens in the
   *     next epoch, so this map must outlast this object
   */
  RestoreProtocol(
      NodeContext<?, ?> context,
      LocalProcess local,
      PeerSet peers,
      SnapshotParticipant<?, ?> participant,
      Initiator<?, ?> initiator,
      @Nullable Attempt pending,
      Map<String, Long> successes) {
    this.context = context;
    this.store = context.store();
    this.local = local;
    this.peers = peers;
    this.participant = participant;
    this.parts = participant.parts();
    this.initiator = initiator;
    this.successes = successes;
    context.status().setRestoring(null);
    if (pending != null) {
      become(new State.Prepared(pending));
      if (pending.coordinator().equals(context.name())) {
        abort(pending);
      }
    }
  }

  /** Must be used for all changes to {@link #state}, so that a prepared restore is always saved. */
  private void become(State next) {
    check(mayBecome(next), "a restore follows the steps of two-phase commit");
    if (next instanceof State.Decided decided) {
      checkCanRestore(decided.attempt());
    }
    Attempt before = attempt(state);
    Attempt after = attempt(next);
    state = next;
    if (Objects.equals(before, after)) {
      return;
    }
    SnapshotId snapshot = after == null ? null : after.snapshot();
    context.status().setRestoring(snapshot);
    participant.pin(snapshot);
    if (after == null) {
      store.delete(StoreKey.RESTORE.key());
    } else {
      store.put(
          StoreKey.RESTORE.key(),
          SavedRestore.newBuilder()
              .setAttempt(after.id())
              .setEpoch(after.epoch())
              .setSnapshot(SnapshotIds.encode(after.snapshot()))
              .setCoordinator(after.coordinator())
              .build());
    }
  }

  private boolean mayBecome(State next) {
    boolean endsAttempt =
        next instanceof State.Idle
            || (next instanceof State.Decided && Objects.equals(attempt(state), attempt(next)));
    return switch (state) {
      case State.Idle _ -> !(next instanceof State.Decided);
      case State.Wanted _ -> next instanceof State.Idle || next instanceof State.Prepared;
      case State.Coordinating mine ->
          next instanceof State.Idle
              || (endsAttempt
                  && peers.list().stream().allMatch(peer -> mine.ready().contains(peer.name())));
      case State.Prepared _ -> endsAttempt;
      case State.Decided _ -> false;
    };
  }

  private void checkCanRestore(Attempt attempt) {
    check(attempt.epoch() == local.epoch() + 1, "a restore starts the next epoch");
    check(
        participant.isStored(attempt.snapshot()),
        "a process that is ready to restore has its part");
  }

  private static @Nullable Attempt attempt(State state) {
    return switch (state) {
      case State.Idle _ -> null;
      case State.Wanted _ -> null;
      case State.Coordinating coordinating -> coordinating.attempt();
      case State.Prepared prepared -> prepared.attempt();
      case State.Decided decided -> decided.attempt();
    };
  }

  /** Returns the undecided restore in the store, if any. */
  static @Nullable Attempt storedAttempt(BufferedStore store) throws Store.StoreException {
    List<Attempt> found = new ArrayList<>();
    store.read(
        StoreKey.RESTORE.key(),
        SavedRestore.parser(),
        (key, saved) -> {
          SnapshotId snapshot = SnapshotIds.decode(saved.getSnapshot());
          found.add(
              new Attempt(saved.getAttempt(), saved.getEpoch(), snapshot, saved.getCoordinator()));
        });
    return found.isEmpty() ? null : found.getFirst();
  }

  public State.@Nullable Decided decision() {
    return state instanceof State.Decided decided ? decided : null;
  }

  @Override
  public List<CompleteSnapshot> completeSnapshots() {
    return local.epoch() == 0 ? List.of() : participant.ownResults();
  }

  @Override
  public boolean isDecided() {
    return state instanceof State.Decided;
  }

  /** Called once the new epoch is durable, so that the coordinator will report its success. */
  public void succeeded(State.Decided decision) {
    if (!decision.requestId().isEmpty()) {
      successes.put(decision.requestId(), decision.deadline());
    }
  }

  /**
   * Starts to coordinate a restore. Repeating the request id of one that is running or has
   * succeeded starts no second one. If the snapshot's decision hasn't arrived yet, the restore
   * waits for it.
   *
   * @throws EngineRefusedException if the restore can't start
   */
  public void begin(
      String requestId, SnapshotId snapshot, OptionalInt tag, Duration timeout, long now) {
    if (tag.isPresent() && hasOtherTag(snapshot, tag.getAsInt())) {
      throw new EngineRefusedException(Kind.NOT_FOUND, otherSnapshot(snapshot));
    }
    long deadline = now + context.totalTimeout(timeout).toNanos();
    if (local.hasRestored(requestId, snapshot)) {
      successes.put(requestId, deadline);
      return;
    }
    if (successes.containsKey(requestId)) {
      throw new EngineRefusedException(
          Kind.BUSY, "an earlier restore for request id %s is in progress".formatted(requestId));
    }
    if (state instanceof State.Wanted wanted) {
      if (wanted.requestId().equals(requestId) && wanted.snapshot().equals(snapshot)) {
        return;
      }
      throw new EngineRefusedException(
          Kind.BUSY, "a restore of snapshot %s is already planned".formatted(wanted.snapshot()));
    }
    Attempt running = attempt(state);
    if (running != null) {
      if (running.snapshot().equals(snapshot)
          && ((state instanceof State.Coordinating mine && mine.requestId().equals(requestId))
              || (state instanceof State.Decided decided
                  && decided.requestId().equals(requestId)))) {
        return;
      }
      throw new EngineRefusedException(Kind.BUSY, Status.inProgress(running.snapshot()));
    }
    String disagreement = peers.disagreement();
    if (disagreement != null) {
      throw new EngineRefusedException(Kind.BUSY, disagreement);
    }
    if (parts.isUndecided(snapshot)) {
      become(new State.Wanted(requestId, snapshot, tag, timeout, deadline));
      return;
    }
    String reason = refusalReason(snapshot, parts.isComplete(snapshot));
    if (reason != null) {
      throw new EngineRefusedException(Kind.NOT_FOUND, reason);
    }
    coordinate(requestId, snapshot, deadline, now);
  }

  private void coordinate(String requestId, SnapshotId snapshot, long deadline, long now) {
    // Random, because anyone who could guess the id could pretend that the restore was decided.
    String id =
        "%s.%d.%d.%016x"
            .formatted(
                context.name(),
                local.incarnation(),
                ++attempts,
                context.config().random().getAsLong());
    Attempt attempt = new Attempt(id, local.epoch() + 1, snapshot, context.name());
    become(new State.Coordinating(attempt, requestId, deadline, new TreeSet<>()));
    initiator.abortAll(snapshot, now);
    peers.forEach(peer -> peer.sendUnlogged(prepareOf(attempt)));
    decideIfAllAreReady();
  }

  /** Repeats what an earlier connection may have lost. */
  @Override
  public void connected(Peer peer, Hello hello) {
    participant.decideEarlierEpochs(peer.name(), hello.getCompleteList());
    if (aborted != null) {
      peer.sendUnlogged(abortOf(aborted.id()));
    }
    if (state instanceof State.Coordinating mine) {
      peer.sendUnlogged(prepareOf(mine.attempt()));
    } else if (state instanceof State.Prepared(Attempt attempt)
        && attempt.coordinator().equals(peer.name())) {
      peer.sendUnlogged(voteOn(attempt.id(), ""));
    }
  }

  /**
   * Counts a member's vote. A promise for an attempt that we no longer know gets an abort, which
   * frees the member.
   */
  public void voteArrived(Peer peer, RestoreVote vote) {
    Attempt current = attempt(state);
    boolean isReady = vote.getReason().isEmpty();
    if (current == null || !current.id().equals(vote.getAttempt())) {
      if (isReady && isAttemptOf(context.name(), vote.getAttempt())) {
        peer.sendUnlogged(abortOf(vote.getAttempt()));
      }
    } else if (state instanceof State.Coordinating mine) {
      if (isReady) {
        mine.ready().add(peer.name());
        decideIfAllAreReady();
      } else {
        abort(mine, Untrusted.line(vote.getReason()));
      }
    }
  }

  private void decideIfAllAreReady() {
    if (state instanceof State.Coordinating mine && mine.ready().size() == peers.list().size()) {
      become(new State.Decided(mine.attempt(), mine.requestId(), mine.deadline()));
    }
  }

  private void abort(State.Coordinating mine, String reason) {
    abort(mine.attempt());
    ended(mine.requestId(), reason);
  }

  private void abort(Attempt attempt) {
    aborted = attempt;
    peers.forEach(peer -> peer.sendUnlogged(abortOf(attempt.id())));
    become(new State.Idle());
  }

  private Entry.Builder prepareOf(Attempt attempt) {
    return Entry.newBuilder()
        .setRestorePrepare(
            RestorePrepare.newBuilder()
                .setAttempt(attempt.id())
                .setEpoch(attempt.epoch())
                .setSnapshot(SnapshotIds.encode(attempt.snapshot()))
                .setTag(parts.tag(attempt.snapshot())));
  }

  private static Entry.Builder voteOn(String attempt, String reason) {
    return Entry.newBuilder()
        .setRestoreVote(RestoreVote.newBuilder().setAttempt(attempt).setReason(reason));
  }

  private static Entry.Builder abortOf(String attempt) {
    return Entry.newBuilder().setRestoreAbort(RestoreAbort.newBuilder().setAttempt(attempt));
  }

  private void ended(String requestId, @Nullable String failure) {
    context.afterCommit(() -> context.listener().restoreEnded(requestId, failure));
  }

  public long dueAt() {
    long next =
        switch (state) {
          case State.Wanted wanted -> wanted.deadline();
          case State.Coordinating mine -> mine.deadline();
          case State.Idle _ -> NEVER;
          case State.Prepared _ -> NEVER;
          case State.Decided _ -> NEVER;
        };
    return successes.isEmpty() ? next : Math.min(next, Collections.min(successes.values()));
  }

  /**
   * Reports successful restores, starts a planned restore once its snapshot has been decided, and
   * handles expired deadlines.
   */
  public void runDue(long now) {
    if (!successes.isEmpty()) {
      boolean allHaveFollowed = peers.areAllConnected();
      successes
          .entrySet()
          .removeIf(success -> {
            boolean isOver = allHaveFollowed || success.getValue() <= now;
            if (isOver) {
              ended(success.getKey(), null);
            }
            return isOver;
          });
    }
    if (state instanceof State.Wanted wanted) {
      resume(wanted, now);
    }
    if (state instanceof State.Coordinating mine && mine.deadline() <= now) {
      List<String> missing = new ArrayList<>(peers.list().stream().map(Peer::name).toList());
      missing.removeAll(mine.ready());
      abort(mine, "no answer from " + String.join(", ", missing));
    }
  }

  /**
   * Starts the planned restore once its snapshot has been decided. If the deadline passes first,
   * the restore fails.
   */
  private void resume(State.Wanted wanted, long now) {
    if (!parts.isUndecided(wanted.snapshot())) {
      become(new State.Idle());
      try {
        begin(wanted.requestId(), wanted.snapshot(), wanted.tag(), wanted.timeout(), now);
      } catch (EngineRefusedException e) {
        ended(wanted.requestId(), e.getMessage());
      }
    } else if (wanted.deadline() <= now) {
      become(new State.Idle());
      ended(
          wanted.requestId(),
          "%s has not learned whether snapshot %s is complete"
              .formatted(context.name(), wanted.snapshot()));
    }
  }

  /**
   * Votes on a coordinator's {@code Prepare}. A vote in favor is a promise, which is committed
   * before it leaves.
   */
  public void prepareArrived(Peer peer, RestorePrepare prepare, long now)
      throws MalformedException {
    SnapshotId snapshot = SnapshotIds.decode(prepare.getSnapshot());
    // This check also limits the length of the id, because the id must fit into the frame of this
    // process's vote.
    if (!isAttemptOf(peer.name(), prepare.getAttempt())) {
      throw new MalformedException("a restore's prepare that didn't come from the coordinator");
    }
    Attempt current = attempt(state);
    if (current != null && current.id().equals(prepare.getAttempt())) {
      return; // This process has already voted on this connection.
    }
    String reason = refusalReason(peer, prepare, snapshot);
    if (reason == null) {
      parts.markComplete(snapshot, prepare.getTag()); // The restore discards decisions in flight.
      State before = state;
      become(
          new State.Prepared(
              new Attempt(prepare.getAttempt(), prepare.getEpoch(), snapshot, peer.name())));
      context.afterCommit(() -> context.listener().restoring(peer.name(), snapshot));
      initiator.abortAll(snapshot, now);
      if (before instanceof State.Wanted wanted) {
        ended(wanted.requestId(), Status.inProgress(snapshot));
      }
    }
    peer.sendUnlogged(voteOn(prepare.getAttempt(), reason == null ? "" : Untrusted.line(reason)));
  }

  private static boolean isAttemptOf(String coordinator, String id) {
    return id.startsWith(coordinator + ".") && id.length() <= coordinator.length() + MAX_ID_SUFFIX;
  }

  private @Nullable String refusalReason(Peer peer, RestorePrepare prepare, SnapshotId snapshot) {
    Attempt current = attempt(state);
    if (current != null) {
      return "%s is already taking part in a restore of snapshot %s, coordinated by %s"
          .formatted(context.name(), current.snapshot(), current.coordinator());
    }
    if (prepare.getEpoch() != local.epoch() + 1) {
      return "%s is in epoch %d, but %s is in a different epoch"
          .formatted(context.name(), local.epoch(), peer.name());
    }
    if (hasOtherTag(snapshot, prepare.getTag())) {
      return otherSnapshot(snapshot);
    }
    // The coordinator knows that the snapshot is COMPLETE, even if this process doesn't know it
    // yet.
    return refusalReason(snapshot, parts.isComplete(snapshot) || parts.isUndecided(snapshot));
  }

  private @Nullable String refusalReason(SnapshotId snapshot, boolean isComplete) {
    String reason = parts.whyNotRestorable(snapshot);
    if (reason != null) {
      return reason;
    }
    if (!isComplete) {
      return "snapshot %s is not complete, so it can't be restored".formatted(snapshot);
    }
    return participant.isKept(snapshot)
        ? null
        : "%s no longer has its full state for snapshot %s: only later snapshots can be restored"
            .formatted(context.name(), snapshot);
  }

  private boolean hasOtherTag(SnapshotId snapshot, int tag) {
    return parts.isComplete(snapshot) && parts.tag(snapshot) != tag;
  }

  private String otherSnapshot(SnapshotId snapshot) {
    return "%s has a different snapshot %s: the one you asked for was taken with other data directories"
        .formatted(context.name(), snapshot);
  }

  public void abortArrived(Peer peer, RestoreAbort abort) {
    if (state instanceof State.Prepared(Attempt attempt)
        && attempt.coordinator().equals(peer.name())
        && attempt.id().equals(abort.getAttempt())) {
      become(new State.Idle());
    }
  }

  /** Checks whether another process's hello shows that the prepared restore has been decided. */
  @Override
  public void learn(Hello hello) {
    if (state instanceof State.Prepared(Attempt attempt)
        && hello.getEpoch() == attempt.epoch()
        && hello.getEpochAttempt().equals(attempt.id())) {
      become(new State.Decided(attempt, "", NEVER));
    }
  }

  public void checkInvariants() {
    Attempt attempt = attempt(state);
    check(
        Objects.equals(context.status().restoring(), attempt == null ? null : attempt.snapshot()),
        "new work is refused exactly while a restore is undecided");
    if (attempt != null) {
      checkCanRestore(attempt);
    }
  }
}

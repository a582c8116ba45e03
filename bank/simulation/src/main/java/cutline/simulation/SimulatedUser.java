package cutline.simulation;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.runtime.EngineRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Simulates a user who repeats each request until the process answers. */
final class SimulatedUser {

  /** A snapshot must be decided at most this long after its deadline. */
  private static final long GRACE = Duration.ofSeconds(1).toNanos();

  /**
   * An initiator saves the elapsed time of its snapshots every 100 ms, so each crash can delay
   * their deadlines by up to 100 ms.
   */
  private static final long FORGOTTEN_PER_DEATH = Duration.ofMillis(100).toNanos();

  /** Enough time for all processes to reconnect and catch up after the last fault. */
  private static final long RECOVERY_TIME = Duration.ofSeconds(6).toNanos();

  /** If a snapshot is aborted by a restore, the reason starts with this text. */
  private static final String BY_RESTORE = "a restore of snapshot ";

  /** Matches the reasons of restores that fail for lack of a part, a cut or a decision. */
  private static final Pattern NOT_FOUND = Pattern.compile("no longer has|is not complete");

  private static final class Request {
    final String name;
    final Duration timeout;
    @Nullable SnapshotId id;
    long askedAt;

    /** The time that earlier incarnations of the process spent on this request, in nanoseconds. */
    long waited;

    int deaths;
    boolean isAnswered;

    /** Whether the process has died, and hasn't yet received the repeated request. */
    boolean isCutOff;

    /** The snapshot that a restart has aborted without the user hearing of it, if any. */
    @Nullable SnapshotId abortedId;

    Request(String name, Duration timeout) {
      this.name = name;
      this.timeout = timeout;
    }
  }

  private final SimulatedWorld world;
  private final SimulatedProcess process;
  private final Map<String, Request> requests = new LinkedHashMap<>();
  private int restores;

  /** The snapshot of each restore request, if it was a restore point when it was requested. */
  private final Map<String, SnapshotId> promised = new HashMap<>();

  SimulatedUser(SimulatedWorld world, SimulatedProcess process) {
    this.world = world;
    this.process = process;
  }

  void initiate(long timeout) {
    String name = "snapshot " + (requests.size() + 1) + " of " + process.name();
    Request request = new Request(name, Duration.ofNanos(timeout));
    requests.put(name, request);
    ask(request);
  }

  /**
   * Called when the process dies while sending. Other processes may have received decisions that
   * this user hasn't heard of.
   */
  void noteUnreportedDecisions(List<SnapshotId> undecided) {
    for (Request request : requests.values()) {
      if (request.id != null && !request.isAnswered && !undecided.contains(request.id)) {
        world.decided(request.id);
      }
    }
  }

  /** Adds up the time spent on each request so far. Downtime doesn't count towards deadlines. */
  void died() {
    for (Request request : requests.values()) {
      request.waited += process.localTime() - request.askedAt;
      request.deaths++;
      request.isCutOff = !request.isAnswered;
    }
  }

  /** Repeats all unanswered requests, because a restarted process may have forgotten them. */
  void repeat() {
    for (Request request : requests.values()) {
      if (!request.isAnswered) {
        ask(request);
      }
    }
  }

  private void ask(Request request) {
    if (!process.isUp()) {
      return;
    }
    request.askedAt = process.localTime();
    process.post(access -> {
      if (request.isCutOff) {
        access.afterCommit(() -> request.isCutOff = false);
      }
      switch (access.initiate(request.name, request.timeout)) {
        case Initiation.Started started -> {
          world.restorePoints.began(started.id());
          access.afterCommit(() -> started(request, started.id()));
        }
        case Initiation.Busy busy -> {
          if (access.openSnapshots().isEmpty()
              && access.restoring().isEmpty()
              && !process.isOverloaded()
              && !process.isBehindBlockedChannel(busy.reason())
              && !process.lacksHeap(busy.reason())) {
            throw Law.SNAPSHOT_ENDS.broken(
                "%s refuses to start a snapshot, although none is running: %s",
                process.name(), busy.reason());
          }
          request.isAnswered = true;
        }
      }
    });
  }

  private void started(Request request, SnapshotId id) {
    for (Request other : requests.values()) {
      if (other != request && id.equals(other.id)) {
        throw Law.ID_UNIQUE.broken(
            "%s used the id %s for two snapshots: %s and, after a restart, %s",
            process.name(), id, other.name, request.name);
      }
    }
    if (request.abortedId != null && !request.abortedId.equals(id) && !id.equals(request.id)) {
      request.waited = 0; // The process remembers only its last decisions, so it has started over.
    }
    request.id = id;
    world.started.add(id);
  }

  void decided(String name, SnapshotResult<TracedState, TracedTransfer> snapshot) {
    Request request = requests.get(name);
    if (request == null) {
      throw Law.SNAPSHOT_ENDS.broken(
          "%s decided '%s', which nobody requested", process.name(), name);
    }
    world.decided(snapshot.id());
    world.restorePoints.answered(snapshot.id());
    if (request.isCutOff && process.lacksHeap(snapshot.reason())) {
      request.abortedId = snapshot.id();
      return; // The restart has aborted the snapshot. The user hears only the repetition's answer.
    }
    if (request.isAnswered) {
      throw Law.SNAPSHOT_ENDS.broken("%s decided snapshot %s twice", process.name(), snapshot.id());
    }
    request.isAnswered = true;
    long took = request.waited + process.localTime() - request.askedAt;
    long deadline = process.access().totalTimeout(request.timeout).toNanos();
    if (took > deadline + GRACE + request.deaths * FORGOTTEN_PER_DEATH) {
      throw Law.SNAPSHOT_ENDS.broken(
          "snapshot %s took %d ms, but had to end within %d ms",
          snapshot.id(), took / 1_000_000, deadline / 1_000_000);
    }
    checkOutcome(snapshot, took, deadline);
  }

  private void checkOutcome(
      SnapshotResult<TracedState, TracedTransfer> snapshot, long took, long deadline) {
    switch (snapshot.status()) {
      case COMPLETE -> world.completed(snapshot);
      case INCOMPLETE -> {
        if (took < deadline) {
          throw Law.SNAPSHOT_ENDS.broken(
              "snapshot %s was decided as incomplete %d ms before its deadline: %s",
              snapshot.id(), (deadline - took) / 1_000_000, snapshot.reason());
        }
        if (world.isCalmFor(RECOVERY_TIME) && !world.isCatchingUp) {
          throw Law.SNAPSHOT_COMPLETES.broken(
              "snapshot %s is incomplete, although nothing went wrong in the %d ms before its"
                  + " deadline: %s",
              snapshot.id(), RECOVERY_TIME / 1_000_000, snapshot.reason());
        }
      }
      case ABORTED -> {
        String reason = String.valueOf(snapshot.reason());
        if (!reason.startsWith(BY_RESTORE)
            && !process.lacksHeap(reason)
            && !process.isBehindBlockedChannel(reason)
            && !world.declined.contains(snapshot.id())) {
          throw Law.NO_FALSE_ALARM.broken("snapshot %s was abandoned: %s", snapshot.id(), reason);
        }
      }
    }
  }

  void restore(int back, long timeout) {
    if (world.started.isEmpty() || !process.isUp()) {
      return;
    }
    List<SnapshotId> started = List.copyOf(world.started);
    SnapshotId id = started.get(Math.max(0, started.size() - 1 - back));
    String request = "restore " + ++restores + " of " + process.name();
    process.post(access -> {
      world.oracle.mayBeRestored(id);
      world.restorePoints.requireStored(id);
      if (world.restorePoints.contains(id)) {
        promised.put(request, id);
      }
      try {
        access.restore(request, id, Duration.ofNanos(timeout));
      } catch (EngineRefusedException e) {
        // A plan may ask for a restore at any time, so the process may be busy.
        if (e.kind() == EngineRefusedException.Kind.NOT_FOUND) {
          world.restorePoints.notFound(id, e.getMessage());
        }
      }
    });
  }

  void restoreFailed(String request, String reason) {
    SnapshotId id = promised.get(request);
    if (id != null && NOT_FOUND.matcher(reason).find()) {
      world.restorePoints.notFound(id, reason);
    }
  }

  void atRest() {
    for (Request request : requests.values()) {
      if (!request.isAnswered) {
        throw Law.SNAPSHOT_ENDS.broken(
            "everything has settled, but %s never decided %s%s",
            process.name(), request.name, request.id == null ? "" : " (" + request.id + ")");
      }
    }
  }
}

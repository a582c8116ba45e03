package cutline.operations.remote;

import cutline.bank.config.BankAddress;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.SnapshotProgress;
import cutline.bank.domain.BankSnapshot;
import cutline.console.log.Notice;
import cutline.console.log.SnapshotRequest;
import cutline.core.SnapshotId;
import cutline.core.SnapshotStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes each snapshot that a user asks for on its own thread, and reports the progress of slow
 * ones.
 */
final class RunningSnapshots implements AutoCloseable {

  static final int MAX_RUNNING = 8;

  private static final long SLOW = Duration.ofSeconds(1).toNanos();

  private static final long REDRAW_INTERVAL = Duration.ofMillis(200).toNanos();

  private static final int MAX_LINES = 3;

  private final class RunningSnapshot implements SnapshotProgress {
    private final String initiator;
    private final long startedAt = System.nanoTime();
    private final Set<String> waitedFor = new TreeSet<>();
    private final Thread thread =
        Thread.ofPlatform().daemon().name("snapshot").unstarted(() -> run(this));
    private @Nullable SnapshotId id;
    private int arrived;
    private volatile boolean isCancelled;

    RunningSnapshot(String initiator) {
      this.initiator = initiator;
    }

    @Override
    public void markers(SnapshotId started, int closed, int markers, List<String> offline) {
      progressed(this, started, closed);
    }

    @Override
    public void unanswered() {
      progressed(this, null, 0);
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    private boolean isSlow(long now) {
      return id != null && now - startedAt >= SLOW;
    }

    private BankCommands.SlowSnapshot progress(long now) {
      int members = bank.members().size();
      return new BankCommands.SlowSnapshot(
          Objects.requireNonNull(id),
          arrived,
          members * (members - 1),
          Duration.ofNanos(now - startedAt));
    }
  }

  private final BankAddress bank;
  private final BankConnector connector;
  private final Duration timeout;
  private final BankCommands.Listener listener;
  private final Set<RunningSnapshot> running = new LinkedHashSet<>();
  private long drawnAt;

  RunningSnapshots(
      BankAddress bank, BankConnector connector, Duration timeout, BankCommands.Listener listener) {
    this.bank = bank;
    this.connector = connector;
    this.timeout = timeout;
    this.listener = listener;
  }

  synchronized boolean start(String initiator) {
    if (running.size() == MAX_RUNNING) {
      return false;
    }
    RunningSnapshot snapshot = new RunningSnapshot(initiator);
    running.add(snapshot);
    snapshot.thread.start();
    return true;
  }

  /** Returns false if there is no snapshot to cancel. */
  synchronized boolean cancel() {
    running.forEach(snapshot -> snapshot.isCancelled = true);
    return !running.isEmpty();
  }

  private void run(RunningSnapshot snapshot) {
    BankSnapshot taken = null;
    Instant startedAt = Instant.now();
    try (BankConnection connection = connector.connect(timeout)) {
      taken = connection.snapshot(snapshot.initiator, snapshot);
    } catch (InterruptedException e) {
      taken =
          BankSnapshot.none(
              snapshot.initiator,
              SnapshotStatus.INCOMPLETE,
              "the program was stopped before the snapshot was complete",
              bank.total(),
              startedAt);
    } finally {
      ended(snapshot, taken);
    }
  }

  private synchronized void progressed(
      RunningSnapshot snapshot, @Nullable SnapshotId id, int arrived) {
    snapshot.id = id;
    connector
        .absent()
        .forEach((member, why) -> {
          if ((id != null || member.equals(snapshot.initiator)) && snapshot.waitedFor.add(member)) {
            String name = id == null ? "The snapshot" : "Snapshot " + id;
            listener.waiting(Notice.of("%s is waiting for %s (%s)".formatted(name, member, why)));
          }
        });
    long now = System.nanoTime();
    if (snapshot.arrived != arrived || now - drawnAt >= REDRAW_INTERVAL) {
      snapshot.arrived = arrived;
      draw(now);
      reportOverdue(now);
    }
  }

  private void reportOverdue(long now) {
    listener.overdue(
        running.stream()
            .filter(each -> now - each.startedAt >= SLOW || each.waitedFor.contains(each.initiator))
            .map(each -> new SnapshotRequest(each.initiator, each.id))
            .toList());
  }

  private void draw(long now) {
    drawnAt = now;
    listener.progress(
        running.stream()
            .filter(each -> each.isSlow(now))
            .limit(MAX_LINES)
            .map(each -> each.progress(now))
            .toList());
  }

  private synchronized void ended(RunningSnapshot snapshot, @Nullable BankSnapshot taken) {
    running.remove(snapshot);
    draw(System.nanoTime());
    if (taken != null) {
      listener.ended(taken, snapshot.waitedFor);
    }
    // The result comes first, or the page would show the previous snapshot for a moment.
    reportOverdue(System.nanoTime());
    notifyAll();
  }

  /**
   * Returns how many snapshots are worth waiting for. While a branch is dead, there are none,
   * because no snapshot can complete until the branch restarts.
   */
  synchronized int count() {
    return connector.absent().isEmpty() ? running.size() : 0;
  }

  synchronized void drain() throws InterruptedException {
    while (count() > 0) {
      wait(REDRAW_INTERVAL / 1_000_000);
    }
  }

  @Override
  public void close() {
    List<RunningSnapshot> left;
    synchronized (this) {
      left = List.copyOf(running);
    }
    left.forEach(each -> each.thread.interrupt());
    try {
      for (RunningSnapshot each : left) {
        each.thread.join(Duration.ofSeconds(1));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

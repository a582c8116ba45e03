package cutline.operations.remote;

import cutline.bank.config.BankAddress;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.BankSnapshot;
import cutline.console.log.Command;
import cutline.console.log.CommandHandler;
import cutline.console.log.Notice;
import cutline.console.log.SnapshotRequest;
import cutline.core.SnapshotId;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Carries out commands one after another, whether they come from a prompt, the web page or another
 * terminal. Only snapshots run at the same time as other commands.
 */
public final class BankCommands implements CommandHandler, AutoCloseable {

  private static final int MAX_WAITING = 1_000;

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** A running snapshot that has taken long enough to show its progress. */
  public record SlowSnapshot(SnapshotId id, int arrived, int markers, Duration elapsed) {}

  public interface Listener {

    /**
     * Shows a notice to the user. If {@code notice.command()} is set, the notice is the result of
     * that command, which came from the web page.
     */
    void notice(Notice notice);

    /** Says that a snapshot has started to wait for a dead branch. */
    default void waiting(Notice notice) {
      notice(notice);
    }

    default void progress(List<SlowSnapshot> snapshots) {}

    /** Called repeatedly with all requests that are slow or wait for a dead initiator. */
    default void overdue(List<SnapshotRequest> requests) {}

    /**
     * Called when a snapshot has ended. {@code waitedFor} contains the members that delayed the
     * snapshot.
     */
    void ended(BankSnapshot snapshot, Set<String> waitedFor);
  }

  /** Controls the processes of the branches. Each method returns a sentence for the user. */
  public interface Processes {
    String kill(String branch) throws Refusal, InterruptedException;

    /** If {@code isPaused} is true, the branch makes no transfers until the bank resumes. */
    String restart(String branch, boolean isPaused) throws Refusal, InterruptedException;
  }

  @FunctionalInterface
  public interface Task {

    void run() throws InterruptedException;
  }

  private final BankAddress bank;
  private final BankConnector connector;
  private final @Nullable Processes processes;
  private final Listener listener;
  private final RunningSnapshots snapshots;

  private final ThreadPoolExecutor worker =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_WAITING),
          Thread.ofPlatform().daemon().name("commands").factory());
  private final List<Command> pending = new CopyOnWriteArrayList<>();
  private volatile boolean paused;
  private int turn;

  /**
   * If {@code processes} is {@code null}, users can take snapshots, but can't kill or restart
   * branches.
   */
  public BankCommands(
      BankAddress bank,
      BankConnector connector,
      @Nullable Processes processes,
      Duration timeout,
      Listener listener) {
    this.bank = bank;
    this.connector = connector;
    this.processes = processes;
    this.listener = listener;
    this.snapshots = new RunningSnapshots(bank, connector, timeout, listener);
  }

  @Override
  public Set<Command.Kind> accepted() {
    return Collections.unmodifiableSet(
        processes == null
            ? EnumSet.of(Command.Kind.SNAPSHOT, Command.Kind.CANCEL, Command.Kind.NAIVE)
            : EnumSet.allOf(Command.Kind.class));
  }

  @Override
  public boolean isPaused() {
    return paused;
  }

  @Override
  public List<Command> pending() {
    return List.copyOf(pending);
  }

  @Override
  public boolean submit(Command command) {
    pending.add(command);
    boolean isQueued =
        enqueue(() -> {
          Notice notice;
          try {
            notice = carryOut(command);
          } finally {
            pending.remove(command);
          }
          if (notice != null) {
            listener.notice(notice);
          }
        });
    if (!isQueued) {
      pending.remove(command);
    }
    return isQueued;
  }

  /** Runs a task after all earlier tasks. Returns false if too many tasks are already waiting. */
  public boolean enqueue(Task task) {
    try {
      worker.execute(() -> {
        try {
          task.run();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      });
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Returns the result of a command, or {@code null} if the command starts or ends a snapshot,
   * whose result is reported later.
   */
  public synchronized @Nullable Notice carryOut(Command command) throws InterruptedException {
    try {
      return switch (command.kind()) {
        case SNAPSHOT -> {
          snapshot(command.process());
          yield null;
        }
        case CANCEL -> {
          if (!snapshots.cancel()) {
            throw new Refusal(
                "No snapshot that you have started here is running. Any other ends at its timeout,"
                    + " or when its branches are back");
          }
          yield null;
        }
        case NAIVE -> naive(command);
        case KILL -> Notice.of(command, true, kill(Objects.requireNonNull(command.process())));
        case RESTART ->
            Notice.of(command, true, restart(Objects.requireNonNull(command.process())));
        case RESTORE ->
            Notice.of(command, true, restore(Objects.requireNonNull(command.snapshot())));
        case PAUSE -> {
          pause(true);
          yield Notice.of(
              command, true, "Paused: no new transfers. Money in flight still arrives.");
        }
        case RESUME -> {
          pause(false);
          yield Notice.of(command, true, "Resumed.");
        }
      };
    } catch (Refusal e) {
      return Notice.of(command, false, String.valueOf(e.getMessage()));
    }
  }

  /** The message tells the user why a command wasn't carried out. */
  public static final class Refusal extends Exception {
    public Refusal(String why) {
      super(why);
    }
  }

  private void snapshot(@Nullable String wanted) throws Refusal, InterruptedException {
    List<String> present = answering();
    // On a busy machine, branches that are known to run may need more time.
    long deadline = System.nanoTime() + RECONNECT_TIMEOUT.toNanos();
    while (present.isEmpty() && isAnyRunning() && System.nanoTime() - deadline < 0) {
      Thread.sleep(POLL_INTERVAL);
      present = answering();
    }
    if (present.isEmpty()) {
      throw new Refusal(
          "No branch is %s, so no snapshot can be taken"
              .formatted(isAnyRunning() ? "answering" : "running"));
    }
    String initiator = wanted == null ? present.get(turn++ % present.size()) : wanted;
    if (!present.contains(initiator)) {
      throw new Refusal(
          "%s can't initiate a snapshot (%s)"
              .formatted(initiator, connector.absent().getOrDefault(initiator, "not answering")));
    }
    if (!snapshots.start(initiator)) {
      throw new Refusal(
          RunningSnapshots.MAX_RUNNING + " snapshots are already running (the maximum)");
    }
  }

  private List<String> answering() throws InterruptedException {
    try (BankConnection connection = connector.connectPresent(ANSWER_TIMEOUT)) {
      return List.copyOf(connection.statuses(ANSWER_TIMEOUT, false).sequencedKeySet());
    }
  }

  private boolean isAnyRunning() {
    return processes != null && connector.absent().size() < bank.names().size();
  }

  private Notice naive(Command command) throws InterruptedException {
    try (BankConnection connection = connector.connectPresent(ANSWER_TIMEOUT)) {
      SequencedMap<String, Long> balances = connection.naiveBalances();
      List<String> lines =
          NaiveSumText.lines(bank.total(), bank.names(), balances, connector.absent(), paused);
      return new Notice(String.join("\n", lines), command, true, balances);
    }
  }

  private String restore(SnapshotId snapshot) throws Refusal, InterruptedException {
    Set<String> absent = connector.absent().keySet();
    if (!absent.isEmpty()) {
      throw new Refusal(
          "All branches must take part in a restore: restart %s first"
              .formatted(String.join(" and ", absent)));
    }
    try (BankConnection connection = connector.connect(RESTORE_TIMEOUT)) {
      BankConnection.RestoreResult result =
          connection.restore(bank.names().getFirst(), snapshot, RESTORE_TIMEOUT.multipliedBy(3));
      if (result.failure() != null) {
        String known =
            result.isKnown()
                ? "The snapshot was not restored: "
                : "It is unknown whether the snapshot is being restored: ";
        throw new Refusal(known + result.failure());
      }
      return "Restored snapshot %s; the money that was in flight is being delivered again."
          .formatted(snapshot);
    }
  }

  private void pause(boolean pause) throws InterruptedException {
    try (BankConnection connection = connector.connectPresent(ANSWER_TIMEOUT)) {
      connection.pause(pause);
    }
    paused = pause;
  }

  private String kill(String branch) throws Refusal, InterruptedException {
    return Objects.requireNonNull(processes).kill(branch);
  }

  private String restart(String branch) throws Refusal, InterruptedException {
    try {
      return Objects.requireNonNull(processes).restart(branch, paused);
    } finally {
      // An earlier command may have started the branch, which has missed any pause or resume since.
      pause(paused);
    }
  }

  /**
   * Waits until all commands have been carried out and all snapshots have ended. Doesn't wait for
   * snapshots while a branch is dead, because no snapshot can complete until the branch restarts.
   */
  public void finish() throws InterruptedException {
    worker.shutdown();
    while (!worker.awaitTermination(1, TimeUnit.HOURS)) {}
    int left = snapshots.count();
    if (left > 0) {
      listener.notice(
          Notice.of(
              "Waiting for %d snapshot%s. Press Ctrl-C to quit now."
                  .formatted(left, left == 1 ? "" : "s")));
    }
    snapshots.drain();
  }

  @Override
  public void close() {
    worker.shutdownNow();
    snapshots.close();
  }
}

package cutline.cli.live;

import cutline.bank.BankAddress;
import cutline.bank.BankConnection;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import cutline.cli.command.CommandException;
import cutline.cli.running.RunningBanks;
import cutline.cli.running.SupervisorSocket;
import cutline.cli.text.NaiveText;
import cutline.console.log.Command;
import cutline.console.log.CommandHandler;
import cutline.console.log.Notice;
import cutline.core.SnapshotId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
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

  public interface Listener {

    /**
     * Shows a notice to the user. If {@code notice.command()} is set, the notice is the result of
     * that command, which came from the web page.
     */
    void notice(Notice notice);

    default void progress(List<String> lines) {}

    /**
     * Called when a snapshot has ended. {@code waitedFor} contains the members that delayed the
     * snapshot.
     */
    void ended(BankSnapshot snapshot, Set<String> waitedFor);
  }

  @FunctionalInterface
  public interface Task {

    void run() throws InterruptedException;
  }

  private final BankAddress bank;
  private final BankConnector connector;
  private final @Nullable LocalBank processes;
  private final Listener listener;
  private final RunningSnapshots snapshots;
  private final RunningBanks banks = new RunningBanks();
  private @Nullable SupervisorSocket otherTerminals;
  private final ThreadPoolExecutor worker =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_WAITING),
          Thread.ofPlatform().daemon().name("commands").factory());
  private volatile boolean paused;
  private int turn;

  /**
   * If {@code processes} is {@code null}, users can take snapshots, but can't kill or restart
   * branches.
   */
  BankCommands(
      BankAddress bank,
      BankConnector connector,
      @Nullable LocalBank processes,
      Duration timeout,
      Listener listener) {
    this.bank = bank;
    this.connector = connector;
    this.processes = processes;
    this.listener = listener;
    this.snapshots = new RunningSnapshots(bank, connector, timeout, listener);
  }

  public static BankCommands of(LocalBank bank, Duration timeout, Listener listener) {
    BankAddress address = bank.definition().address();
    BankCommands commands = new BankCommands(address, bank, bank, timeout, listener);
    try {
      try {
        commands.otherTerminals = new SupervisorSocket(commands.banks.socket(), commands::answer);
      } catch (UnsupportedOperationException e) {
        listener.notice(
            Notice.of(
                "Other terminals can't kill or restart branches, because this system has no Unix sockets."));
      }
      commands.banks.add(address);
    } catch (IOException e) {
      listener.notice(Notice.of("Other terminals can't find this bank: " + e.getMessage()));
    }
    return commands;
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
  public boolean submit(Command command) {
    return inTurn(() -> {
      Notice notice = carryOut(command);
      if (notice != null) {
        listener.notice(notice);
      }
    });
  }

  /** Runs a task after all earlier tasks. Returns false if too many tasks are already waiting. */
  public boolean inTurn(Task task) {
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

  private String answer(String line) {
    try {
      Command command = CommandText.parse(line, bank.names(), paused);
      Notice notice = command.kind().needsProcess() ? carryOut(command) : null;
      if (notice == null) {
        return "no: expected kill NAME or restart NAME";
      }
      if (notice.done()) {
        listener.notice(Notice.of("From another terminal: " + notice.text()));
      }
      return notice.done() ? notice.text() : "no: " + notice.text();
    } catch (IllegalArgumentException e) {
      return "no: " + e.getMessage();
    } catch (InterruptedException e) {
      return "no: the demo is ending";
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
                "No snapshot that was started here is running. Cancel other snapshots where they"
                    + " were started");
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

  private static final class Refusal extends Exception {

    private static final long serialVersionUID = 1;

    Refusal(String why) {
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
          NaiveText.lines(bank.total(), bank.names(), balances, connector.absent());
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
    LocalBank local = Objects.requireNonNull(processes);
    if (!local.isAlive(branch)) {
      throw new Refusal(branch + " is already dead");
    }
    local.kill(branch);
    long held = channelsTo(branch).stream().mapToLong(Peer::getUnacknowledged).sum();
    return "%1$s killed. The other branches keep $%2$,d for %1$s until it restarts."
        .formatted(branch, held);
  }

  private String restart(String branch) throws Refusal, InterruptedException {
    LocalBank local = Objects.requireNonNull(processes);
    boolean isAlive = local.isAlive(branch);
    if (isAlive && !local.absent().containsKey(branch)) {
      throw new Refusal(branch + " is running");
    }
    int resent = channelsTo(branch).stream().mapToInt(Peer::getUnacknowledgedTransfers).sum();
    try {
      if (!isAlive) { // Otherwise, the branch is already starting.
        local.start(branch);
      }
      local.awaitStart(branch);
    } catch (IOException | CommandException e) {
      throw new Refusal("%s cannot be started: %s".formatted(branch, e.getMessage()));
    }
    Status status = awaitConnections(branch);
    if (status == null) {
      throw new Refusal(branch + " was restarted but is not answering");
    }
    if (paused) {
      pause(true);
    }
    List<String> disconnected = disconnected(status);
    return "%s recovered from its journal: %,d transfer%s resent, %s. Balance now: $%,d"
        .formatted(
            branch,
            resent,
            resent == 1 ? "" : "s",
            disconnected.isEmpty()
                ? "0 lost"
                : "not yet connected to " + String.join(", ", disconnected),
            status.getBalance());
  }

  private List<Peer> channelsTo(String branch) throws InterruptedException {
    try (BankConnection connection = connector.connectPresent(ANSWER_TIMEOUT)) {
      return connection.statuses(ANSWER_TIMEOUT, true).values().stream()
          .filter(status -> !status.getName().equals(branch))
          .map(status -> peer(status, branch))
          .toList();
    }
  }

  private Peer peer(Status status, String other) {
    return status.getPeers(
        bank.names().stream()
            .filter(name -> !name.equals(status.getName()))
            .sorted()
            .toList()
            .indexOf(other));
  }

  /**
   * Waits until a restarted branch has reconnected to all other running branches, because only then
   * is it known which transfers have arrived. Returns {@code null} if the branch never answered.
   */
  private @Nullable Status awaitConnections(String branch) throws InterruptedException {
    long deadline = System.nanoTime() + RECONNECT_TIMEOUT.toNanos();
    Status status = null;
    try (BankConnection connection = connector.connectPresent(ANSWER_TIMEOUT)) {
      while (System.nanoTime() < deadline && (status == null || !disconnected(status).isEmpty())) {
        Thread.sleep(POLL_INTERVAL);
        Status now = connection.statuses(ANSWER_TIMEOUT, false).get(branch);
        status = now == null ? status : now;
      }
    }
    return status;
  }

  private List<String> disconnected(Status status) {
    Set<String> absent = connector.absent().keySet();
    return bank.names().stream()
        .filter(name -> !name.equals(status.getName()) && !absent.contains(name))
        .filter(name -> !peer(status, name).getConnected())
        .toList();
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
    if (otherTerminals != null) {
      otherTerminals.close();
      banks.remove();
    }
  }
}

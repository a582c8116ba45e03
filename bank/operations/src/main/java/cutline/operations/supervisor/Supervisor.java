package cutline.operations.supervisor;

import cutline.bank.config.BankAddress;
import cutline.bank.controller.BankConnection;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import cutline.console.log.Command;
import cutline.console.log.Command.Kind;
import cutline.console.log.Notice;
import cutline.operations.RunningBanks;
import cutline.operations.UnavailableException;
import cutline.operations.remote.BankCommands;
import cutline.operations.remote.BankCommands.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Kills and restarts the branches of a {@link LocalBank} for its user. */
public final class Supervisor implements BankCommands.Processes, AutoCloseable {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final LocalBank local;
  private final Duration startTimeout;
  private final BankCommands commands;
  private final RunningBanks banks = new RunningBanks();

  /** {@code timeout} is how long a snapshot waits for a branch. */
  public Supervisor(LocalBank local, Duration timeout, BankCommands.Listener listener) {
    this.local = local;
    this.startTimeout = Collections.min(List.of(timeout, MAX_START_TIMEOUT));
    BankAddress bank = local.definition().address();
    this.commands = new BankCommands(bank, local, this, timeout, listener);
    try {
      banks.add(bank);
    } catch (IOException e) {
      listener.notice(Notice.of("Other terminals can't find this bank: " + e.getMessage()));
    }
  }

  public BankCommands commands() {
    return commands;
  }

  @Override
  public String kill(String branch) throws Refusal, InterruptedException {
    if (!local.isAlive(branch)) {
      throw new Refusal(branch + " is already dead");
    }
    local.kill(branch);
    return "%1$s killed. Money in flight to or from %1$s waits until it restarts."
        .formatted(branch);
  }

  @Override
  public String restart(String branch, boolean isPaused) throws Refusal, InterruptedException {
    boolean isAlive = local.isAlive(branch);
    if (isAlive && !local.absent().containsKey(branch)) {
      throw new Refusal(branch + " is running");
    }
    try {
      if (!isAlive) { // Otherwise, the branch is already starting.
        local.start(branch, isPaused);
      }
      if (!local.hasStartEnded(branch, startTimeout)) {
        // Other commands must not wait any longer, so this one runs again once the branch is up.
        local.whenListening(branch, () -> commands.submit(new Command(Kind.RESTART, branch, null)));
        return branch + " is still starting. You will be told when it has recovered.";
      }
      local.awaitStart(branch);
    } catch (IOException | UnavailableException e) {
      throw new Refusal("%s cannot be started: %s".formatted(branch, e.getMessage()));
    }
    Status status = awaitConnections(branch);
    if (status == null) {
      throw new Refusal(branch + " was restarted but is not answering");
    }

    List<String> disconnected = disconnected(status);
    return "%s recovered its balance and its transfers in flight%s."
        .formatted(
            branch,
            disconnected.isEmpty()
                ? ""
                : ", but isn't connected to %s yet".formatted(String.join(", ", disconnected)));
  }

  /**
   * Waits until a restarted branch has reconnected to all other running branches. Returns {@code
   * null} if the branch never answered.
   */
  private @Nullable Status awaitConnections(String branch) throws InterruptedException {
    long deadline = System.nanoTime() + RECONNECT_TIMEOUT.toNanos();
    Status status = null;
    try (BankConnection connection = local.connectPresent(ANSWER_TIMEOUT)) {
      while (System.nanoTime() < deadline && (status == null || !disconnected(status).isEmpty())) {
        Thread.sleep(POLL_INTERVAL);
        Status now = connection.statuses(ANSWER_TIMEOUT, false).get(branch);
        status = now == null ? status : now;
      }
    }
    return status;
  }

  private List<String> disconnected(Status status) {
    Set<String> absent = local.absent().keySet();
    return status.getPeersList().stream()
        .filter(peer -> !peer.getConnected() && !absent.contains(peer.getName()))
        .map(Peer::getName)
        .toList();
  }

  @Override
  public void close() {
    commands.close();
    banks.remove();
  }
}

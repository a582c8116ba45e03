package cutline.cli.controller;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.Member;
import cutline.bank.controller.Controller;
import cutline.bank.controller.ControllerException;
import cutline.bank.controller.ControllerListener;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.controller.SnapshotProgress;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.CommandException;
import cutline.cli.command.HostPort;
import cutline.cli.command.Interrupts;
import cutline.cli.snapshots.SnapshotTally;
import cutline.cli.terminal.ProgressBar;
import cutline.cli.terminal.Terminals;
import cutline.cli.text.SnapshotText;
import cutline.operations.RunningBanks;
import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Network;
import cutline.runtime.time.Ticker;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Controller} for a command: prints its progress and its snapshots, and returns the
 * exit code.
 */
public final class ControllerRunner implements ControllerListener {

  /** How long to wait for branches before hinting at the reason why they don't answer. */
  private static final Duration HINT_DELAY = Duration.ofSeconds(3);

  /** Without a terminal, how often to say how far the branches have connected. */
  private static final Duration CONNECTING_INTERVAL = Duration.ofSeconds(5);

  /** What a command does with the bank besides printing its snapshots. */
  public interface Listener {

    /** Called before the first snapshot. Only now is the bank's id known. */
    default void started(BankDefinition bank)
        throws CommandException, ConfigurationException, UnavailableException {}

    void snapshot(BankSnapshot snapshot);
  }

  private final PrintStream out;
  private final PrintStream err;
  private final boolean json;
  private final @Nullable RunningBanks banks;
  private final Listener listener;
  private final Thread command = Thread.currentThread();

  private final boolean isTerminal;
  private ProgressBar progress;
  private int members;
  private boolean isRunning;
  private Set<String> lastWaiting = Set.of();
  private final Ticker ticker;
  private long hintAt;
  private long connectingLineAt = Long.MIN_VALUE;
  private Function<List<String>, Optional<String>> hint = _ -> Optional.empty();
  private Function<ControllerException, Optional<String>> overdueHint = _ -> Optional.empty();
  private final SnapshotTally tally = new SnapshotTally();

  public ControllerRunner(
      PrintStream out,
      PrintStream err,
      boolean json,
      @Nullable RunningBanks banks,
      Listener listener) {
    this(out, err, json, banks, listener, Ticker.system());
  }

  ControllerRunner(
      PrintStream out,
      PrintStream err,
      boolean json,
      @Nullable RunningBanks banks,
      Listener listener,
      Ticker ticker) {
    this.ticker = ticker;
    this.out = out;
    this.err = err;
    this.json = json;
    this.banks = banks;
    this.listener = listener;
    this.isTerminal = Terminals.isError();
    this.progress = newProgress();
  }

  private ProgressBar newProgress() {
    return new ProgressBar(err, isTerminal, ticker);
  }

  public int run(
      BankDefinition bank, @Nullable Path tls, ControllerSettings options, Interrupts interrupts)
      throws CommandException, ControllerException, ConfigurationException, UnavailableException {
    boolean interrupted = false;
    members = bank.members().size();
    hintAt = ticker.nanos() + HINT_DELAY.toNanos();
    hint = awaited -> ControllerHints.whileWaiting(awaited, bank, tls);
    overdueHint = reason -> Optional.ofNullable(ControllerHints.addTo(reason, bank, tls).hint());
    try (Network network = TransportProtocol.of(bank.order()).open(tls);
        Controller controller =
            new Controller(
                bank,
                options,
                network.transport(bank.address().sockets()),
                Ticker.system(),
                Clock.systemUTC(),
                new SecureRandom().nextLong(),
                this)) {
      BankDefinition running = controller.initBranches();
      listener.started(running);
      controller.takeSnapshots(running);
    } catch (InterruptedException e) {
      interrupted = !out.checkError();
    } finally {
      progress.close();
      if (banks != null) {
        banks.remove();
      }
    }
    if (!tally.isEmpty()) {
      err.println(tally.summary());
    }
    return interrupted ? tally.exitCode(interrupts.exitCode()) : tally.exitCode();
  }

  @Override
  public void waiting(List<String> branches) {
    if (isTerminal && !isRunning) {
      progress.show("branches", branches, members - branches.size(), members);
    } else {
      printWaiting(branches);
    }
    if (!isRunning && ticker.nanos() >= hintAt) {
      hintAt = Long.MAX_VALUE;
      hint.apply(branches).ifPresent(text -> printLine("hint: " + text));
    }
  }

  @Override
  public void overdue(ControllerException reason) {
    printLine("still waiting (Ctrl-C ends this): " + reason.getMessage());
    overdueHint.apply(reason).ifPresent(text -> printLine("hint: " + text));
  }

  private void printLine(String text) {
    progress.erase();
    err.println(Untrusted.line(text));
  }

  private void printWaiting(List<String> awaited) {
    if (!awaited.isEmpty() && !Set.copyOf(awaited).equals(lastWaiting)) {
      lastWaiting = Set.copyOf(awaited);
      progress.erase();
      err.printf("waiting for %s%n", String.join(", ", awaited));
      err.flush();
    }
  }

  @Override
  public void moved(Member branch) {
    progress.close();
    err.printf(
        "The branches now look for %s at %s%n",
        branch.name(), HostPort.text(branch.host(), branch.port()));
  }

  @Override
  public void running(BankDefinition bank, boolean attached) {
    progress.close();
    progress = newProgress();
    int branches = bank.members().size();
    isRunning = true;
    lastWaiting = Set.of();
    err.printf(
        "%d branch%s connected · %s%n",
        branches,
        branches == 1 ? "" : "es",
        attached ? "resuming their bank of $%,d".formatted(bank.total()) : opening(bank));
    err.flush();
    if (banks != null) {
      banks.add(bank.address(), err::println);
      err.flush();
    }
  }

  @Override
  public void connecting(int connections, int pairs) {
    if (isTerminal) {
      progress.show("connections between branches", connections, pairs);
    } else if (ticker.nanos() >= connectingLineAt) {
      connectingLineAt = ticker.nanos() + CONNECTING_INTERVAL.toNanos();
      printLine(
          "waiting for the branches to connect: %d of %d pairs".formatted(connections, pairs));
    }
  }

  private static String opening(BankDefinition bank) {
    if (!bank.origin().isEmpty()) {
      return "from snapshot " + bank.origin();
    }
    String each = "$%,d each".formatted(bank.total() / bank.members().size());
    long remainder = bank.total() % bank.members().size();
    return remainder == 0
        ? each
        : each + ", $1 more for the first" + (remainder == 1 ? "" : " " + remainder);
  }

  @Override
  public SnapshotProgress taking() {
    progress.close();
    progress = newProgress();
    return (_, arrived, all, awaited) -> {
      printWaiting(awaited);
      progress.show("markers", awaited, arrived, all);
    };
  }

  @Override
  public void notRetrieved(BankSnapshot snapshot, List<String> branches) {
    progress.close();
    err.printf(
        "Snapshot %s: no part was returned by %s, so the copy that %s collected is used%n",
        snapshot.snapshot().id(), String.join(", ", branches), snapshot.snapshot().initiator());
    err.flush();
  }

  @Override
  public void snapshot(BankSnapshot snapshot) {
    progress.close();
    lastWaiting = Set.of();
    tally.add(snapshot);
    listener.snapshot(snapshot);
    if (json && snapshot.isInconsistent()) {
      err.printf("Snapshot %s: %s%n", snapshot.snapshot().id(), snapshot.violation().orElseThrow());
    }
    out.println(SnapshotText.of(snapshot, json));
    if (out.checkError()) {
      // Stop taking snapshots, because their results can't be printed. The program reports the
      // reason when it ends.
      command.interrupt();
    }
  }
}

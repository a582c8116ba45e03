package cutline.cli.snapshots;

import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.ExitCode;

/** Counts a command's snapshots by outcome, for its summary line and its exit code. */
public final class SnapshotTally {

  private int taken;
  private int exact;
  private int withMoneyInFlight;
  private int inconsistent;

  public synchronized void add(BankSnapshot snapshot) {
    taken++;
    if (snapshot.isInconsistent()) {
      inconsistent++;
    } else if (snapshot.snapshot().isComplete()) {
      exact++;
    }
    if (snapshot.snapshot().isComplete() && snapshot.inFlightTotal().signum() > 0) {
      withMoneyInFlight++;
    }
  }

  public boolean isEmpty() {
    return taken == 0;
  }

  public String summary() {
    int failed = taken - exact - inconsistent;
    return "%,d snapshot%s: %,d exact, %,d with money in flight%s%s"
        .formatted(
            taken,
            taken == 1 ? "" : "s",
            exact,
            withMoneyInFlight,
            failed == 0 ? "" : ", %,d not complete".formatted(failed),
            inconsistent == 0 ? "" : ", %,d INCONSISTENT".formatted(inconsistent));
  }

  public synchronized int exitCode() {
    if (inconsistent > 0) {
      return ExitCode.INCONSISTENT;
    }
    return exact == taken ? ExitCode.OK : ExitCode.INCOMPLETE;
  }

  /**
   * Returns the exit code of an interrupted command, which is {@code interrupted} unless a snapshot
   * was inconsistent.
   */
  public synchronized int exitCode(int interrupted) {
    return inconsistent > 0 ? ExitCode.INCONSISTENT : interrupted;
  }
}

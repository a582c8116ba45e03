package cutline.bank.domain;

import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.ProcessEvent;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A decided snapshot of a bank, with the totals that show whether it is exact.
 *
 * @param expected the bank's total, in dollars
 * @param took the time from the snapshot's initiation to its decision
 * @param tag tells a complete snapshot from all others with its id
 * @param disputed the branches that returned a part that differs from the initiator's copy
 */
public record BankSnapshot(
    SnapshotResult<BranchState, Transfer> snapshot,
    long expected,
    Instant startedAt,
    Duration took,
    int tag,
    List<String> disputed) {

  /** The first word of the reason for a snapshot that a user has canceled. */
  public static final String CANCELED = ProcessEvent.SnapshotFailed.CANCELED;

  public BankSnapshot(
      SnapshotResult<BranchState, Transfer> snapshot,
      long expected,
      Instant startedAt,
      Duration took,
      int tag) {
    this(snapshot, expected, startedAt, took, tag, List.of());
  }

  public static BankSnapshot of(
      DecidedSnapshot<BranchState, Transfer> decided, long expected, Instant startedAt) {
    return new BankSnapshot(decided.snapshot(), expected, startedAt, decided.took(), decided.tag());
  }

  /** Returns the result of a snapshot that couldn't start. */
  public static BankSnapshot none(
      String initiator, SnapshotStatus status, String reason, long expected, Instant startedAt) {
    return new BankSnapshot(
        new SnapshotResult<>(null, initiator, status, reason, new TreeMap<>(), new TreeMap<>(), 0),
        expected,
        startedAt,
        Duration.ZERO,
        0);
  }

  /** Returns the sum of the recorded balances, in dollars. */
  public BigInteger balanceTotal() {
    return snapshot.states().values().stream()
        .map(state -> BigInteger.valueOf(state.balance()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the money recorded in the channels, in dollars. */
  public BigInteger inFlightTotal() {
    return sum(snapshot.channels().values().stream().flatMap(Collection::stream).toList());
  }

  public static BigInteger sum(Collection<Transfer> transfers) {
    return transfers.stream()
        .map(transfer -> BigInteger.valueOf(transfer.amount()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the balances plus the money in flight, in dollars. */
  public BigInteger total() {
    return balanceTotal().add(inFlightTotal());
  }

  /** Says why the snapshot isn't exact; empty if it is. Only meaningful for a complete snapshot. */
  public Optional<String> violation() {
    if (!disputed.isEmpty()) {
      return Optional.of(
          "what %s returned differs from the copy that %s collected"
              .formatted(String.join(", ", disputed), snapshot.initiator()));
    }
    BigInteger difference = total().subtract(BigInteger.valueOf(expected));
    return difference.signum() == 0
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "the balances hold $%,d and the channels hold $%,d: $%,d %s than the total of $%,d",
                balanceTotal(),
                inFlightTotal(),
                difference.abs(),
                difference.signum() < 0 ? "less" : "more",
                expected));
  }

  /** Returns whether the snapshot is complete but isn't exact. */
  public boolean isInconsistent() {
    return snapshot.isComplete() && violation().isPresent();
  }
}

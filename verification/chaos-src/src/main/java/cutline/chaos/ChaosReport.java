package cutline.chaos;

import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.ExitCode;
import cutline.cli.text.Formats;
import cutline.core.SnapshotStatus;
import cutline.operations.TransportProtocol;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The results of a chaos run, which decide its exit code: the snapshots taken, and the final audit.
 */
record ChaosReport(
    TransportProtocol protocol,
    int branches,
    long seed,
    ChaosPlan plan,
    long total,
    Duration time,
    Collection<Taken> snapshots,
    ChaosAudit audit) {

  record Taken(BankSnapshot snapshot, boolean late) {

    boolean isComplete() {
      return snapshot.snapshot().isComplete();
    }

    private boolean is(SnapshotStatus status) {
      return snapshot.snapshot().status() == status;
    }
  }

  private long count(Predicate<Taken> wanted) {
    return snapshots.stream().filter(wanted).count();
  }

  private long inconsistent() {
    return count(taken -> taken.snapshot().isInconsistent());
  }

  private long notEnded() {
    return count(Taken::late) + audit.open().size();
  }

  private boolean isTotalExact() {
    return audit.silent().isEmpty() && audit.finalTotal().equals(BigInteger.valueOf(total));
  }

  int exitCode() {
    if (inconsistent() > 0 || audit.lost() > 0 || audit.duplicated() > 0 || !isTotalExact()) {
      return ExitCode.INCONSISTENT;
    }
    // A run without a complete snapshot proves nothing, so it isn't a success.
    return notEnded() > 0 || count(Taken::isComplete) == 0 ? ExitCode.INCOMPLETE : ExitCode.OK;
  }

  /** The keys are the names of fields in the format {@code cutline.chaos/1} (docs/formats.md). */
  private SequencedMap<String, Number> figures() {
    SequencedMap<String, Number> figures = new LinkedHashMap<>();
    figures.put("branches", branches);
    figures.put("seed", seed);
    figures.put("kills", plan.kills());
    figures.put("stops", plan.count(ChaosPlan.Kind.STOP));
    figures.put("snapshotsCompleted", count(Taken::isComplete));
    figures.put(
        "withMoneyInFlight",
        count(taken -> taken.isComplete() && taken.snapshot().inFlightTotal().signum() > 0));
    figures.put("inconsistent", inconsistent());
    figures.put("snapshotsIncomplete", count(taken -> taken.is(SnapshotStatus.INCOMPLETE)));
    figures.put("snapshotsAborted", count(taken -> taken.is(SnapshotStatus.ABORTED)));
    figures.put("snapshotsLate", count(Taken::late));
    figures.put("snapshotsUndecided", audit.open().size());
    figures.put("transfers", audit.transfers());
    figures.put("lost", audit.lost());
    figures.put("duplicated", audit.duplicated());
    figures.put("finalTotal", audit.finalTotal());
    figures.put("expected", total);
    figures.put("seconds", time.toSeconds());
    return figures;
  }

  String json() {
    return figures().entrySet().stream()
        .map(figure -> "\"%s\":%s".formatted(figure.getKey(), figure.getValue()))
        .collect(
            Collectors.joining(
                ",",
                "{\"schema\":\"cutline.chaos/1\",",
                ",\"transport\":\"%s\"}".formatted(protocol.word())));
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    figures()
        .forEach((name, figure) -> lines.add("%-20s %10s".formatted(name, Formats.number(figure))));
    snapshots.stream()
        .map(Taken::snapshot)
        .filter(BankSnapshot::isInconsistent)
        .findFirst()
        .flatMap(BankSnapshot::violation)
        .ifPresent(violation -> lines.add("✗ " + violation));
    if (!audit.silent().isEmpty()) {
      lines.add("✗ no ledger from " + String.join(", ", audit.silent()));
    }
    lines.add(exitCode() == ExitCode.OK ? "✓ exact" : "✗ failed");
    return lines;
  }
}

package cutline.console.web;

import cutline.console.log.LogInfo;
import cutline.console.log.SnapshotTrack;
import cutline.console.log.WatchedLog;
import cutline.trace.EventLog;
import cutline.trace.LogVerifier;
import cutline.trace.export.SpaceTimeDiagram;
import io.javalin.http.NotFoundResponse;
import org.jspecify.annotations.Nullable;

/** Chooses the events of a log's space-time diagrams. Only one thread may use an instance. */
final class Diagrams {

  private static final int NEWEST_EVENTS = 400;

  /** How many events a diagram shows before and after a snapshot. */
  private static final int AROUND = 24;

  /** A snapshot can have many more events than usual if it waits for a dead branch. */
  private static final int MAX_AROUND = 10_000;

  /**
   * How many events to search before and after a diagram's events. A message in the diagram may
   * have been sent earlier or received later.
   */
  private static final int MARGIN = 10_000;

  /** Margins end at a multiple of this, so that neighboring diagrams can share their verdicts. */
  private static final int STEP = 2_000;

  private record Range(long first, long last) {}

  private record Verified(Range range, LogVerifier verifier) {}

  private final WatchedLog log;

  /** Verifying the events takes far longer than drawing them, so the last result is kept. */
  private @Nullable Verified verified;

  Diagrams(WatchedLog log) {
    this.log = log;
  }

  /**
   * Draws the events around the cut of the snapshot {@code around}, or the newest events if {@code
   * around} is {@code null}. If the snapshot has too many events, the diagram is empty, because a
   * line through only some of the recorded states would be wrong.
   */
  SpaceTimeDiagram draw(@Nullable String around, @Nullable String straight) {
    long end = log.last();
    long to = end;
    long from = to - NEWEST_EVENTS + 1;
    if (around != null) {
      Range cut = log.snapshot(around, snapshot -> new Range(snapshot.first(), snapshot.last()));
      if (cut == null) {
        throw new NotFoundResponse(LogApi.NO_SNAPSHOT);
      }
      // A branch that restarts may still record for a snapshot that was given up. That is no part
      // of its cut, so the diagram ends with the snapshot.
      if (Boolean.TRUE.equals(log.snapshot(around, SnapshotTrack::isGivenUp))) {
        end = cut.last();
      }
      to = Math.min(end, cut.last() + AROUND);
      from = Math.max(cut.first() - AROUND, log.first());
      from = cut.first() < from || to - from >= MAX_AROUND ? to + 1 : from;
    }
    from = Math.max(from, log.first());
    return SpaceTimeDiagram.of(
        verify(from, to, end), from, to, straight, log.info().mode() == LogInfo.Mode.SIMULATION);
  }

  private LogVerifier verify(long from, long to, long end) {
    Range range =
        new Range(
            Math.max(1, (from - MARGIN) / STEP * STEP),
            Math.min(end, Math.ceilDiv(to + MARGIN, STEP) * STEP));
    if (verified == null || !verified.range().equals(range)) {
      EventLog events = new EventLog(log.shape().header(), log.between(range.first, range.last));
      verified = new Verified(range, LogVerifier.of(events));
    }
    return verified.verifier();
  }
}

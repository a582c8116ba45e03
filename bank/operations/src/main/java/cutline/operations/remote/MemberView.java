package cutline.operations.remote;

import cutline.bank.controller.EventFetcher;
import cutline.core.SnapshotId;
import cutline.operations.log.MemberEventWriter;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Passes one member's events on to the page's log, and marks a gap wherever the member wasn't
 * observed. A member that doesn't answer may just be slow, so the log never says that it was
 * killed.
 */
final class MemberView implements EventFetcher.Sink {

  /**
   * The maximum difference between a member's clock and this machine's clock, in microseconds. If
   * the difference is larger, the member's times are ignored.
   */
  private static final long MAX_CLOCK_ERROR = Duration.ofDays(1).toNanos() / 1_000;

  /**
   * If a member restored snapshots while it wasn't observed, at most this many restores are added
   * to the log afterwards.
   */
  private static final long MAX_MISSED_RESTORES = 64;

  private final String member;
  private final LongUnaryOperator startEpoch;
  private final Consumer<LocalEvent> log;
  private final Consumer<String> notices;
  private boolean wasObserved;
  private boolean isUnreachable;
  private String lastRefusal = "";
  private long epoch;
  private long viewStart;

  /**
   * {@code startEpoch} receives the member's epoch, and returns the epoch in which the bank's log
   * starts. {@code log} receives events whose times are in microseconds since 1970.
   */
  MemberView(
      String member,
      LongUnaryOperator startEpoch,
      Consumer<LocalEvent> log,
      Consumer<String> notices) {
    this.member = member;
    this.startEpoch = startEpoch;
    this.log = log;
    this.notices = notices;
  }

  @Override
  public void started(long opening, long newEpoch, @Nullable SnapshotId restored) {
    long now = MemberEventWriter.now();
    String reason = wasObserved ? "it was not observed for a while" : "its log starts here";
    if (!wasObserved) {
      viewStart = startEpoch.applyAsLong(newEpoch);
      epoch = Math.min(viewStart, newEpoch);
    }
    for (long missed = Math.min(newEpoch - epoch, MAX_MISSED_RESTORES); missed > 0; missed--) {
      restored(now, String.valueOf(restored), opening);
    }
    epoch = newEpoch;
    add(now, new EventDetails.Gap(reason, opening));
    wasObserved = true;
    lastRefusal = "";
  }

  @Override
  public void resumed() {
    if (isUnreachable) {
      isUnreachable = false;
      addUntimed(new EventDetails.Reachable());
    }
  }

  @Override
  public void event(LocalEvent event) {
    switch (event.details()) {
      case EventDetails.Restore(String snapshot, Long after) ->
          restored(event.at(), snapshot, after);
      case EventDetails details -> add(event.at(), details);
    }
  }

  /**
   * Adds a restore to the log. If the restore happened before the start of the log, adds a {@link
   * EventDetails.Gap} instead.
   */
  private void restored(long at, String snapshot, @Nullable Long after) {
    epoch++;
    add(
        at,
        epoch <= viewStart
            ? new EventDetails.Gap("it restored snapshot " + snapshot, after)
            : new EventDetails.Restore(snapshot, after));
  }

  @Override
  public void unreachable(String reason) {
    if (!isUnreachable) {
      isUnreachable = true;
      addUntimed(new EventDetails.Unreachable());
      if (!wasObserved) {
        refused(reason); // Its address may be wrong, which only the reason shows.
      }
    }
  }

  @Override
  public void refused(String reason) {
    if (!reason.equals(lastRefusal)) {
      lastRefusal = reason;
      notices.accept("%s can't be observed: %s.".formatted(member, reason));
    }
  }

  /**
   * Adds an event at the time of the member's previous event. A member's times never decrease in
   * the log, so the current time would replace the times of all events that a slow member reports
   * late.
   */
  private void addUntimed(EventDetails details) {
    log.accept(new LocalEvent(member, 0, details));
  }

  private void add(long at, EventDetails details) {
    long now = MemberEventWriter.now();
    boolean isCredible = at > now - MAX_CLOCK_ERROR && at < now + MAX_CLOCK_ERROR;
    log.accept(new LocalEvent(member, isCredible ? at : now, details));
  }
}

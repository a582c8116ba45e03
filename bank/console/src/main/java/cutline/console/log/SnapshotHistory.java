package cutline.console.log;

import cutline.bank.domain.BankSnapshot;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Follows the newest snapshots in a log, with one {@link SnapshotTrack} for each. */
final class SnapshotHistory {

  private static final int MAX_EARLY = 256;

  /** How many overlapping snapshots a saved log may leave out, so as not to end inside one. */
  private static final int MAX_UNSAVED = 8;

  /** A snapshot that has been running for this many microseconds counts as stuck. */
  private static final long STUCK_AFTER = 10_000_000;

  private final int limit;
  private final LogShape shape;
  private final @Nullable Instant logStart;
  private final LinkedHashMap<String, SnapshotTrack> tracks = new LinkedHashMap<>();
  private final Set<String> down = new HashSet<>();

  /** Each process's latest gap, which may hide its part of a snapshot that the log shows later. */
  private final Map<String, Event> gaps = new HashMap<>();

  /** The results that have overtaken all events of their snapshots, by id. */
  private final LinkedHashMap<String, BankSnapshot> early = new LinkedHashMap<>();

  /** The latest failed result that isn't in the log, until the next snapshot starts. */
  private @Nullable BankSnapshot failure;

  /** The time of the newest event, in microseconds since the log's start. */
  private long now;

  SnapshotHistory(LogShape shape, @Nullable Instant logStart, int limit) {
    this.limit = limit;
    this.shape = shape;
    this.logStart = logStart;
  }

  /**
   * Adds an event. Returns the snapshot that the event decides, or {@code null} if there is none.
   */
  @Nullable SnapshotTrack apply(Event event) {
    now = event.at();
    switch (event.details()) {
      case EventDetails.Kill _, EventDetails.Unreachable _ -> down.add(event.process());
      case EventDetails.Restart _, EventDetails.Reachable _ -> {
        down.remove(event.process());
        tracks.values().forEach(track -> track.apply(event));
      }
      case EventDetails.Restore _ -> tracks.values().forEach(track -> track.apply(event));
      case EventDetails.Gap _ -> {
        gaps.put(event.process(), event);
        tracks.values().forEach(track -> track.apply(event));
      }
      case EventDetails.Receive receive -> {
        for (String snapshot : receive.recorded()) {
          SnapshotTrack track = tracks.get(snapshot);
          if (track != null) {
            track.apply(event);
          }
        }
      }
      case EventDetails.OfSnapshot details -> {
        if (details instanceof EventDetails.RecordState) {
          begin(details.snapshot(), event);
        }
        SnapshotTrack track = tracks.get(details.snapshot());
        if (track != null) {
          boolean wasOpen = track.isOpen();
          track.apply(event);
          return wasOpen && !track.isOpen() ? track : null;
        }
      }
      default -> {}
    }
    return null;
  }

  private void begin(String snapshot, Event event) {
    if (!tracks.containsKey(snapshot)) {
      var track = new SnapshotTrack(shape, logStart, snapshot, event.process(), event.seq(), down);
      gaps.values().forEach(track::apply);
      tracks.put(snapshot, track);
      failure = null;
      BankSnapshot decision = early.remove(snapshot);
      if (decision != null) {
        track.decide(decision);
      }
    }
    if (tracks.size() > limit) {
      tracks.pollFirstEntry();
    }
  }

  /** Adds the bank's result. Returns its snapshot, or {@code null} if the log hasn't reached it. */
  @Nullable SnapshotTrack decided(BankSnapshot decision) {
    String id = String.valueOf(decision.snapshot().id());
    SnapshotTrack track = tracks.get(id);
    if (track == null) {
      early.put(id, decision);
      failure = decision.snapshot().isComplete() ? null : decision;
    } else {
      track.decide(decision);
    }
    if (early.size() > MAX_EARLY) {
      early.pollFirstEntry();
    }
    return track;
  }

  @Nullable BankSnapshot failure() {
    return failure;
  }

  /**
   * Returns what had been recorded after event {@code seq} for the running snapshots, and for the
   * newest snapshot even if it had ended. The oldest snapshot comes first.
   */
  List<RecordedPart> recordedParts(long seq) {
    List<SnapshotTrack> begun =
        tracks.values().stream().filter(track -> track.first() <= seq).toList();
    return begun.stream()
        .filter(track -> track.equals(begun.getLast()) || !track.hasEnded(seq))
        .flatMap(track -> track.recordedParts(seq).stream())
        .toList();
  }

  /**
   * Returns the last event that is outside the newest snapshots, or {@code last} if they overlap
   * too much to have one. A snapshot that is stuck or {@code overdue} doesn't count, because it may
   * never end, and everything after its start would be left out.
   */
  long beforeRunning(long last, List<String> overdue) {
    long end = last;
    int unsaved = 0;
    for (SnapshotTrack track : tracks.sequencedValues().reversed()) {
      boolean isStuck = overdue.contains(track.id()) || now - track.firstRecord() >= STUCK_AFTER;
      if (track.isRunning() ? !isStuck : track.isWhole() && track.last() > end) {
        end = track.first() - 1;
      }
    }
    for (SnapshotTrack track : tracks.values()) {
      unsaved += track.first() > end ? 1 : 0;
    }
    return unsaved > MAX_UNSAVED ? last : end;
  }

  @Nullable SnapshotTrack get(String id) {
    return tracks.get(id);
  }

  List<SnapshotTrack> last(int max) {
    List<SnapshotTrack> all = new ArrayList<>(tracks.values());
    return all.subList(Math.max(0, all.size() - max), all.size());
  }
}

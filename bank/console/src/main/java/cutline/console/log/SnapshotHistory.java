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

  private final int limit;
  private final LogShape shape;
  private final @Nullable Instant logStart;
  private final LinkedHashMap<String, SnapshotTrack> tracks = new LinkedHashMap<>();
  private final Set<String> down = new HashSet<>();

  /** Each process's latest gap, which may hide its part of a snapshot that the log shows later. */
  private final Map<String, Event> gaps = new HashMap<>();

  /** The results that have overtaken all events of their snapshots, by id. */
  private final LinkedHashMap<String, BankSnapshot> early = new LinkedHashMap<>();

  SnapshotHistory(LogShape shape, @Nullable Instant logStart, int limit) {
    this.limit = limit;
    this.shape = shape;
    this.logStart = logStart;
  }

  /**
   * Adds an event. Returns the snapshot that the event decides, or {@code null} if there is none.
   */
  @Nullable SnapshotTrack apply(Event event) {
    switch (event.details()) {
      case EventDetails.Kill _ -> down.add(event.process());
      case EventDetails.Restart _ -> down.remove(event.process());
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
      track.decision = early.remove(snapshot);
      gaps.values().forEach(track::apply);
      tracks.put(snapshot, track);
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
    } else if (track.decision == null) {
      track.decide(decision);
    }
    if (early.size() > MAX_EARLY) {
      early.pollFirstEntry();
    }
    return track;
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
   * too much to have one.
   */
  long beforeRunning(long last) {
    long end = last;
    for (SnapshotTrack track : last(MAX_UNSAVED + 1).reversed()) {
      if (!track.isRunning() && track.last() <= end) {
        return end;
      }
      end = track.first() - 1;
    }
    return tracks.size() > MAX_UNSAVED ? last : end;
  }

  @Nullable SnapshotTrack get(String id) {
    return tracks.get(id);
  }

  List<SnapshotTrack> last(int max) {
    List<SnapshotTrack> all = new ArrayList<>(tracks.values());
    return all.subList(Math.max(0, all.size() - max), all.size());
  }
}

package cutline.console.log;

import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows the newest snapshots in a log, with one {@link SnapshotTrack} for each. */
final class SnapshotHistory {

  private static final int MAX_SNAPSHOTS = 1_000;

  private final LogShape shape;
  private final @Nullable Instant logStart;
  private final LinkedHashMap<String, SnapshotTrack> tracks = new LinkedHashMap<>();

  SnapshotHistory(LogShape shape, @Nullable Instant logStart) {
    this.shape = shape;
    this.logStart = logStart;
  }

  /**
   * Adds an event. Returns the snapshot that the event decides, or {@code null} if there is none.
   */
  @Nullable SnapshotTrack apply(Event event) {
    switch (event.details()) {
      case EventDetails.Restore _, EventDetails.Gap _ ->
          tracks.values().forEach(track -> track.apply(event));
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
    tracks.computeIfAbsent(
        snapshot, _ -> new SnapshotTrack(shape, logStart, snapshot, event.process(), event.seq()));
    if (tracks.size() > MAX_SNAPSHOTS) {
      tracks.pollFirstEntry();
    }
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

  @Nullable SnapshotTrack get(String id) {
    return tracks.get(id);
  }

  List<SnapshotTrack> last(int max) {
    List<SnapshotTrack> all = new ArrayList<>(tracks.values());
    return all.subList(Math.max(0, all.size() - max), all.size());
  }
}

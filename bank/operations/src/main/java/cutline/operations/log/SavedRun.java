package cutline.operations.log;

import cutline.console.log.SnapshotTrack;
import cutline.console.log.WatchedLog;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.export.SvgDiagram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Saves a demo's event log, and a diagram of its last complete snapshot, in a new directory. */
public final class SavedRun {

  private static final int MAX_SNAPSHOTS = 200;

  private static final int MARGIN = 20;

  private static final int MAX_EVENTS = 2_000;

  private SavedRun() {}

  public static String save(Path runs, String name, WatchedLog log) throws IOException {
    Path directory = runs.resolve(name);
    for (int run = 2; Files.exists(directory); run++) {
      directory = runs.resolve(name + "-" + run);
    }
    Files.createDirectories(directory);
    EventLog events = new EventLog(log.shape().header(), log.between(log.first(), log.last()));
    List<String> files = new ArrayList<>();
    Optional<String> picture = log.snapshots(MAX_SNAPSHOTS, tracks -> picture(events, tracks));
    if (picture.isPresent()) {
      Files.writeString(directory.resolve("cut.svg"), picture.get());
      files.add("cut.svg");
    }
    Files.writeString(directory.resolve("events.ndjson"), EventJson.lines(events));
    files.add("events.ndjson");
    return "./%s/: %s".formatted(directory, String.join(" ", files));
  }

  private static Optional<String> picture(EventLog events, List<SnapshotTrack> tracks) {
    long first = events.events().isEmpty() ? 0 : events.events().getFirst().seq();
    return tracks.reversed().stream()
        .filter(track -> track.status().equals("COMPLETE") && track.last() >= first)
        .findFirst()
        .map(track -> {
          long from = Math.max(track.first(), track.last() - MAX_EVENTS);
          return SvgDiagram.between(events, from - MARGIN, track.last() + MARGIN);
        });
  }
}

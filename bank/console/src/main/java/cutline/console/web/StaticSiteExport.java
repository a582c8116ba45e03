package cutline.console.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import cutline.bank.config.ConfigurationException;
import cutline.console.lesson.Lesson;
import cutline.console.lesson.Lessons;
import cutline.console.lesson.Scenario;
import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.ShownEvent;
import cutline.console.log.SnapshotTrack;
import cutline.console.log.WatchedLog;
import cutline.simulation.scenario.MessageChanges;
import cutline.simulation.scenario.MessageChanges.Change;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.LoggedMessage;
import cutline.trace.LoggedMessages;
import cutline.trace.export.SpaceTimeDiagram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The console as static files, which any web server can publish. They show the lessons and a
 * recorded log. {@code site.js} reads the answers that a server would compute from {@code data}.
 */
public final class StaticSiteExport {

  private static final Pattern IMPORT = Pattern.compile("(?<=import |from )\"\\./([a-z-]+)\\.js\"");

  /** How many seeds of each lesson the page offers, from 1. */
  private static final int SEEDS = 5;

  /** How many ticks later a delayed message arrives. */
  private static final int DELAY = 3;

  /** After this many events, another state is stored, so that the page needn't compute it. */
  private static final int STATE_INTERVAL = 1_000;

  private record Index(
      List<SimulationApi.LogEntry> logs, List<SimulationApi.LessonEntry> lessons) {}

  /** What the console's API says about one log. */
  private record LogAnswers(
      SimulationApi.LogEntry info,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SimulationAnswer run,
      List<StateAnswer> states,
      List<ShownEvent> events,
      List<SnapshotTrack> snapshots,
      Map<String, SpaceTimeDiagram> diagrams) {}

  private final Path directory;

  private StaticSiteExport(Path directory) {
    this.directory = directory;
  }

  public static void write(Path directory, String title, EventLog log) throws IOException {
    new StaticSiteExport(directory).write(title, log);
  }

  private void write(String title, EventLog log) throws IOException {
    LogShape shape = LogShape.of(log); // Write nothing if the log's amounts are too large.
    Files.createDirectories(directory.resolve("data"));
    for (String file : List.of("style.css", "icon.svg")) {
      Files.writeString(directory.resolve(file), page(file));
    }
    Files.writeString(directory.resolve("index.html"), index());
    WatchedLog main =
        WatchedLog.ended(
            new LogInfo(LogInfo.MAIN, LogInfo.Mode.REPLAY, title, null, null), shape, log);
    WatchedLogs.Entry entry = new WatchedLogs.Entry(main, null);
    List<Lesson> lessons = new Lessons().all();
    data(
        "index",
        new Index(
            List.of(SimulationApi.LogEntry.of(entry)),
            lessons.stream().map(SimulationApi.LessonEntry::of).toList()));
    data(LogInfo.MAIN, Map.of(LogInfo.MAIN, answers(entry, null)));
    for (Lesson lesson : lessons) {
      try {
        write(lesson);
      } catch (ConfigurationException e) {
        throw new IllegalStateException("lesson " + lesson.id(), e);
      }
    }
  }

  /** Writes a lesson's run, and a second file with the answers to "What if?". */
  private void write(Lesson lesson) throws IOException, ConfigurationException {
    String id = lesson.id();
    data(id, Map.of(id, run(lesson, id, null, MessageChanges.NONE)));
    Map<String, LogAnswers> others = new LinkedHashMap<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      String name = "%s~seed-%d".formatted(id, seed);
      others.put(name, run(lesson, name, seed, MessageChanges.NONE));
    }
    if (lesson.scenario().takesChanges()) {
      for (LoggedMessage message : new LoggedMessages(lesson.run().log()).all()) {
        for (Change change : List.of(new Change.Drop(), new Change.Delay(DELAY))) {
          String name =
              "%s~%s-%s"
                  .formatted(id, message.id(), change instanceof Change.Drop ? "drop" : "delay");
          others.put(
              name, run(lesson, name, null, new MessageChanges(Map.of(message.id(), change))));
        }
      }
    }
    data(id + "~", others);
  }

  private static LogAnswers run(
      Lesson lesson, String id, @Nullable Long seed, MessageChanges changes)
      throws ConfigurationException {
    Scenario.Run run = lesson.scenario().run(seed, changes);
    Origin origin = new Origin(lesson.id(), lesson.title(), lesson.scenario(), seed, changes);
    WatchedLog log = origin.watched(id, run);
    return answers(new WatchedLogs.Entry(log, origin), SimulationAnswer.of(log, run, origin));
  }

  private static LogAnswers answers(WatchedLogs.Entry entry, @Nullable SimulationAnswer run) {
    WatchedLog log = entry.log();
    List<ShownEvent> events = log.after(0, Integer.MAX_VALUE, _ -> true);
    List<SnapshotTrack> snapshots = log.snapshots(Integer.MAX_VALUE, List::copyOf);
    Map<String, SpaceTimeDiagram> diagrams = new LinkedHashMap<>();
    Diagrams drawing = new Diagrams(log);
    diagrams.put("/", drawing.draw(null, null));
    for (SnapshotTrack snapshot : snapshots) {
      String cut = snapshot.id();
      if (run != null) { // Only the Learn screen straightens a cut in a diagram of the whole log.
        diagrams.put("/" + cut, drawing.draw(null, cut));
      }
      diagrams.put(cut + "/", drawing.draw(cut, null));
      diagrams.put(cut + "/" + cut, drawing.draw(cut, cut));
    }
    return new LogAnswers(
        SimulationApi.LogEntry.of(entry), run, states(log, events), events, snapshots, diagrams);
  }

  /** Returns the states that the page can't compute from an earlier state and the events. */
  private static List<StateAnswer> states(WatchedLog log, List<ShownEvent> events) {
    List<StateAnswer> states = new ArrayList<>();
    for (long seq = 0; seq <= events.size(); seq++) {
      Event last = seq == 0 ? null : events.get(Math.toIntExact(seq - 1)).event();
      boolean isOpaque =
          last != null
              && (last.details() instanceof EventDetails.Restore
                  || last.details() instanceof EventDetails.Gap);
      var state = seq % STATE_INTERVAL == 0 || isOpaque ? log.at(seq) : null;
      if (state != null) {
        states.add(StateAnswer.of("site", log, state, List.of(), List.of()));
      }
    }
    return states;
  }

  private void data(String name, Object value) throws IOException {
    // The page loads this file as a script, because a page that was opened from a disk can't fetch.
    Files.writeString(
        directory.resolve("data").resolve(name + ".js"),
        "cutline[\"%s\"]=%s;\n".formatted(name, EventJson.text(value)));
  }

  /**
   * Returns the page with all of its modules inside, because browsers don't load modules from a
   * disk.
   */
  private static String index() throws IOException {
    Map<String, String> modules = new LinkedHashMap<>();
    add(modules, "main");
    return page("index.html")
        .replace(
            "<script type=\"module\" src=\"main.js\"></script>",
            """
            <script>cutline = {}</script>
            <script type="importmap">%s</script>
            <script type="module">import "main"</script>\
            """
                .formatted(EventJson.text(Map.of("imports", modules))));
  }

  private static void add(Map<String, String> modules, String name) throws IOException {
    String text = page(name + ".js");
    modules.put(name, "");
    for (Matcher others = IMPORT.matcher(text); others.find(); ) {
      if (!modules.containsKey(others.group(1))) {
        add(modules, others.group(1));
      }
    }
    byte[] bytes = IMPORT.matcher(text).replaceAll("\"$1\"").getBytes(StandardCharsets.UTF_8);
    modules.put(name, "data:text/javascript;base64," + Base64.getEncoder().encodeToString(bytes));
  }

  private static String page(String file) throws IOException {
    try (InputStream in =
        StaticSiteExport.class.getResourceAsStream("/cutline/console/page/" + file)) {
      if (in == null) {
        throw new IllegalStateException("missing file " + file);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}

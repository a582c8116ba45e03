package cutline.console.web;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import cutline.bank.config.ConfigurationException;
import cutline.console.lesson.Lesson;
import cutline.console.lesson.Lessons;
import cutline.console.lesson.Scenario;
import cutline.console.log.LogInfo;
import cutline.console.log.WatchedLog;
import cutline.simulation.scenario.MessageChanges;
import cutline.simulation.scenario.MessageChanges.Change;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.TooManyRequestsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests that list lessons and logs, and that run a simulation with a new seed or
 * changed messages.
 */
final class SimulationApi {

  private static final int MAX_CHANGES = 100;
  private static final int MAX_TICKS = 1_000;
  private static final int MAX_AT_ONCE = 4;

  private final Lessons lessons = new Lessons();
  private final WatchedLogs logs;
  private final AtomicLong number = new AtomicLong();
  private final Semaphore running = new Semaphore(MAX_AT_ONCE);

  record LogEntry(
      @JsonUnwrapped LogInfo info,
      @Nullable String lesson,
      @Nullable String scenario,
      @Nullable Long seed,
      List<MessageChange> changes,
      List<String> forks) {

    static LogEntry of(WatchedLogs.Entry entry) {
      Origin origin = entry.origin();
      String lesson = origin == null ? null : origin.lesson();
      return new LogEntry(
          entry.log().info(),
          lesson,
          origin == null || lesson != null ? null : LogInfo.MAIN,
          origin == null ? null : origin.seed(),
          origin == null ? List.of() : MessageChange.of(origin.changes()),
          origin == null
              ? List.of()
              : origin.takesChanges() ? List.of("seed", "changes") : List.of("seed"));
    }
  }

  record LessonEntry(String id, String title, String part, @Nullable String bug, long questions) {

    static LessonEntry of(Lesson lesson) {
      return new LessonEntry(
          lesson.id(), lesson.title(), lesson.part(), lesson.scenario().bug(), lesson.questions());
    }
  }

  record SimulationRequest(
      @Nullable String lesson,
      @Nullable String scenario,
      @Nullable String log,
      @Nullable Long seed,
      @Nullable List<MessageChange> changes) {}

  record MessageChange(
      @Nullable String message, @JsonProperty("do") @Nullable String what, int ticks) {

    static List<MessageChange> of(MessageChanges changes) {
      return changes.byMessage().entrySet().stream()
          .map(each ->
              each.getValue() instanceof Change.Delay(int ticks)
                  ? new MessageChange(each.getKey(), "delay", ticks)
                  : new MessageChange(each.getKey(), "drop", 0))
          .toList();
    }

    Change change() {
      if (message != null && "drop".equals(what)) {
        return new Change.Drop();
      }
      if (message != null && "delay".equals(what) && ticks >= 1 && ticks <= MAX_TICKS) {
        return new Change.Delay(ticks);
      }
      throw new BadRequestResponse(
          "A change needs a \"message\" and a \"do\": drop, or delay with 1 to %d \"ticks\"."
              .formatted(MAX_TICKS));
    }
  }

  SimulationApi(WatchedLogs logs) {
    this.logs = logs;
  }

  void register(RoutesConfig routes) {
    routes.get(
        "/api/logs", request -> request.json(logs.all().stream().map(LogEntry::of).toList()));
    routes.get(
        "/api/lessons",
        request -> request.json(lessons.all().stream().map(LessonEntry::of).toList()));
    routes.post("/api/simulations", this::simulate);
  }

  private void simulate(Context request) throws ConfigurationException {
    SimulationRequest wanted = CommandApi.body(request, SimulationRequest.class);
    Origin origin = origin(wanted);
    Long seed = wanted.seed() == null ? origin.seed() : wanted.seed();
    MessageChanges changes =
        wanted.changes() == null ? origin.changes() : changes(wanted.changes());
    if (!changes.byMessage().isEmpty() && !origin.scenario().takesChanges()) {
      throw new BadRequestResponse("In this scenario, only the seed can be changed.");
    }
    Scenario.Run run = run(origin.scenario(), seed, changes);
    WatchedLog log = origin.watched("s" + number.incrementAndGet(), run);
    Origin made = new Origin(origin.lesson(), origin.title(), origin.scenario(), seed, changes);
    logs.add(log, made);
    request.status(201).json(SimulationAnswer.of(log, run, made));
  }

  private Scenario.Run run(Scenario scenario, @Nullable Long seed, MessageChanges changes)
      throws ConfigurationException {
    if (!running.tryAcquire()) {
      throw new TooManyRequestsResponse(
          "%d simulations are already running (the maximum).".formatted(MAX_AT_ONCE));
    }
    try {
      return scenario.run(seed, changes);
    } finally {
      running.release();
    }
  }

  private Origin origin(SimulationRequest wanted) {
    if (wanted.lesson() != null) {
      Lesson lesson = lessons.get(wanted.lesson());
      if (lesson == null) {
        throw new NotFoundResponse("There is no such lesson.");
      }
      return new Origin(lesson.id(), lesson.title(), lesson.scenario(), null, MessageChanges.NONE);
    }
    String log = wanted.log() == null ? wanted.scenario() : wanted.log();
    Origin origin = log == null ? null : logs.get(log).origin();
    if (origin == null) {
      throw new BadRequestResponse(
          "The request must name a \"lesson\", or the \"scenario\" or \"log\" of a simulation.");
    }
    return wanted.log() == null
        ? new Origin(origin.lesson(), origin.title(), origin.scenario(), null, MessageChanges.NONE)
        : origin;
  }

  private static MessageChanges changes(List<MessageChange> wanted) {
    if (wanted.size() > MAX_CHANGES || wanted.stream().anyMatch(Objects::isNull)) {
      throw new BadRequestResponse(
          "\"changes\" must be a list of at most %d changes.".formatted(MAX_CHANGES));
    }
    Map<String, Change> changes = new HashMap<>();
    for (MessageChange change : wanted) {
      changes.put(String.valueOf(change.message()), change.change());
    }
    return new MessageChanges(changes);
  }
}

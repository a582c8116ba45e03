package cutline.console.web;

import cutline.console.log.LogState;
import cutline.console.log.ShownEvent;
import cutline.console.log.WatchedLog;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.export.ShiVizLog;
import cutline.trace.export.SpaceTimeDiagram;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.javalin.http.TooManyRequestsResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Serves the requests that read a log: its state, events, snapshots, diagrams and exports. */
final class LogApi {

  private static final int MAX_EVENTS = 2_000;
  private static final int MAX_SNAPSHOTS = 200;

  static final String NO_SNAPSHOT = "There is no snapshot with this id, or it is no longer stored.";

  /**
   * The maximum number of simultaneous exports. There is a limit because each export is built in
   * memory.
   */
  private static final int MAX_EXPORTS = 4;

  private final String run;
  private final WatchedLogs logs;
  private final Semaphore exporting = new Semaphore(MAX_EXPORTS);

  private record EventsAnswer(
      String run, long first, long last, boolean brokenOff, List<ShownEvent> events) {}

  LogApi(String run, WatchedLogs logs) {
    this.run = run;
    this.logs = logs;
  }

  void register(RoutesConfig routes) {
    routes.get("/api/state", this::state);
    routes.get("/api/log", this::events);
    routes.get("/api/snapshots", this::snapshots);
    routes.get("/api/requests", request -> request.json(logs.of(request).requests()));
    routes.get("/api/diagram", this::diagram);
    routes.get("/api/export", this::export);
  }

  static long number(Context request, String name, long min, long otherwise) {
    String text = request.queryParam(name);
    if (text == null) {
      return otherwise;
    }
    if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) < min) {
      throw new BadRequestResponse(
          "%s must be a whole number of at least %d.".formatted(name, min));
    }
    return Long.parseLong(text);
  }

  private static int number(Context request, String name, long min, long otherwise, int max) {
    long number = number(request, name, min, otherwise);
    if (number > max) {
      throw new BadRequestResponse("%s must be at most %d.".formatted(name, max));
    }
    return Math.toIntExact(number);
  }

  private static ConflictResponse outOfReach(WatchedLog log) {
    return new ConflictResponse(
        "Not available: the server has only events %d to %d.".formatted(log.first(), log.last()));
  }

  private void state(Context request) {
    WatchedLog log = logs.of(request);
    String at = request.queryParam("at");
    LogState state =
        at == null
            ? log.now()
            : at.matches("-[0-9]{1,18}")
                ? log.at(Math.max(log.first() - 1, log.last() + Long.parseLong(at)))
                : log.at(number(request, "at", 0, 0));
    if (state == null) {
      throw outOfReach(log);
    }
    int count = number(request, "events", 0, 0, MAX_EVENTS);
    request.json(
        StateAnswer.of(
            run,
            log,
            state,
            log.after(state.seq(), count, _ -> true),
            AccessControl.commands(request, log)));
  }

  private void events(Context request) {
    WatchedLog log = logs.of(request);
    long after = number(request, "after", 0, log.first() - 1);
    int limit = number(request, "limit", 1, 500, MAX_EVENTS);
    if (after < log.first() - 1) {
      throw outOfReach(log);
    }
    String types = request.queryParam("types");
    List<String> wanted = types == null ? List.of() : List.of(types.split(","));
    List<ShownEvent> events =
        log.after(after, limit, event -> types == null || wanted.contains(event.details().type()));
    request.json(new EventsAnswer(run, log.first(), log.last(), log.isBrokenOff(), events));
  }

  private void snapshots(Context request) {
    WatchedLog log = logs.of(request);
    String id = request.queryParam("id");
    String snapshots =
        id == null
            ? log.snapshots(number(request, "limit", 1, 60, MAX_SNAPSHOTS), EventJson::text)
            : log.snapshot(id, snapshot -> EventJson.text(List.of(snapshot)));
    if (snapshots == null) {
      throw new NotFoundResponse(NO_SNAPSHOT);
    }
    request.contentType("application/json").result(snapshots);
  }

  private static EventLog between(WatchedLog log, long from, long to) {
    return new EventLog(log.shape().header(), log.between(from, to));
  }

  private void diagram(Context request) {
    String straight = request.queryParam("straight");
    SpaceTimeDiagram diagram =
        new Diagrams(logs.of(request)).draw(request.queryParam("around"), straight);
    if (straight != null && diagram.straight() == null) {
      throw new NotFoundResponse(
          "There is no whole cut of snapshot %s near these events.".formatted(straight));
    }
    request.json(diagram);
  }

  private void export(Context request) throws IOException {
    WatchedLog log = logs.of(request);
    if (!exporting.tryAcquire()) {
      throw new TooManyRequestsResponse(
          "%d exports are already running (the maximum).".formatted(MAX_EXPORTS));
    }
    try {
      EventLog events = log.read(() -> between(log, log.first(), log.lastToSave()));
      String format = request.queryParam("format");
      String text =
          switch (format) {
            case "ndjson" -> EventJson.lines(events);
            case "shiviz" -> ShiVizLog.of(events);
            case null, default -> throw new BadRequestResponse("format must be ndjson or shiviz.");
          };
      request
          .header("Content-Disposition", "attachment; filename=\"cutline." + format + "\"")
          .contentType("text/plain; charset=utf-8");
      // Write the text before allowing another export. Otherwise, slow clients could keep too many
      // texts in memory.
      request.outputStream().write(text.getBytes(StandardCharsets.UTF_8));
    } finally {
      exporting.release();
    }
  }
}

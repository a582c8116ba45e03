package cutline.console.web;

import cutline.console.log.Command;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys.Access;
import cutline.core.SnapshotId;
import cutline.trace.ProcessNames;
import io.javalin.config.RoutesConfig;
import io.javalin.http.BadRequestResponse;
import io.javalin.http.ConflictResponse;
import io.javalin.http.Context;
import io.javalin.http.TooManyRequestsResponse;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code POST /api/commands}, which validates a user's command and queues it for the bank.
 */
final class CommandApi {

  private final WatchedLogs logs;

  record CommandRequest(
      Command.@Nullable Kind command, @Nullable String process, @Nullable String snapshot) {}

  CommandApi(WatchedLogs logs) {
    this.logs = logs;
  }

  void register(RoutesConfig routes) {
    routes.post("/api/commands", this::command, Access.CONTROL);
  }

  private void command(Context request) {
    WatchedLog log = logs.of(request);
    Command command = command(body(request, CommandRequest.class), log.shape().processes());
    if (!log.commands().accepted().contains(command.kind())) {
      throw new ConflictResponse(
          "This log does not accept the %s command.".formatted(command.kind().word()));
    }
    if (!log.commands().submit(command)) {
      throw new TooManyRequestsResponse("Too many commands are waiting.");
    }
    request.status(202).json(Map.of("accepted", true, "requests", log.requests()));
  }

  /** Reads a request's JSON. */
  static <T> T body(Context request, Class<T> type) {
    if (request.body().strip().equals("null")) { // Javalin would throw a NullPointerException.
      throw new BadRequestResponse("The request must contain a JSON object.");
    }
    return request.bodyAsClass(type);
  }

  private static Command command(CommandRequest request, ProcessNames processes) {
    Command.Kind kind = request.command();
    String process = request.process();
    if (kind == null) {
      throw new BadRequestResponse("\"command\" is missing.");
    }
    if (kind == Command.Kind.RESTORE) {
      return new Command(kind, null, snapshot(request.snapshot(), processes));
    }
    if (process == null ? kind.needsProcess() : processes.number(process) < 0) {
      throw new BadRequestResponse("\"process\" must be a process in this log.");
    }
    return new Command(kind, process, null);
  }

  private static SnapshotId snapshot(@Nullable String text, ProcessNames processes) {
    try {
      SnapshotId id = SnapshotId.parse(String.valueOf(text));
      if (processes.number(id.initiator()) >= 0) {
        return id;
      }
    } catch (IllegalArgumentException e) {
      // Respond to an invalid id in the same way as to an unknown snapshot.
    }
    throw new BadRequestResponse("\"snapshot\" must be a snapshot in this log.");
  }
}

package cutline.console.web;

import cutline.console.log.Command;
import cutline.console.log.LogState;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys.Access;
import cutline.trace.EventJson;
import io.javalin.http.Context;
import io.javalin.http.NotAcceptableResponse;
import io.javalin.http.TooManyRequestsResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET /api/events}, which sends a growing log as server-sent events. Each stream has
 * its own thread, so a slow client delays nobody else. The connection's idle timeout drops clients
 * that stop reading.
 */
final class Streams implements AutoCloseable {

  static final int MAX_STREAMS = 64;

  /**
   * When this many streams are open, users with a view-only link can't open more. The remaining
   * streams are reserved for users who can give commands.
   */
  static final int MAX_GUEST_STREAMS = 48;

  private static final long BATCH_INTERVAL_MILLIS = 50;

  /** The maximum rate of a stream. A whole class may watch a busy bank over the same Wi-Fi. */
  private static final int MAX_BYTES_PER_MILLI = 1_000;

  /** After this time without events, a stream sends {@link Alive}. */
  static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(1);

  private static final String TYPE = "text/event-stream";

  private final String run;
  private final WatchedLogs logs;
  private final AtomicInteger open = new AtomicInteger();
  private volatile boolean closed;

  /**
   * Tells a client to fetch the state again, because the server has restarted or no longer stores
   * the events that the client needs.
   */
  private record Resync(String run, long first, long last) {}

  /** Tells a client that the server still answers, and whether more events can come. */
  private record Alive(boolean brokenOff) {}

  Streams(String run, WatchedLogs logs) {
    this.run = run;
    this.logs = logs;
  }

  int open() {
    return open.get();
  }

  void listen(Context request) throws InterruptedException {
    String accept = request.header("Accept");
    if (accept == null || !accept.contains(TYPE)) {
      throw new NotAcceptableResponse(
          "This is a stream of server-sent events. Request it with Accept: " + TYPE);
    }
    WatchedLog log = logs.of(request);
    Place place = Place.of(request);
    int max = AccessControl.of(request) == Access.CONTROL ? MAX_STREAMS : MAX_GUEST_STREAMS;
    try {
      if (open.incrementAndGet() > max) {
        throw new TooManyRequestsResponse(
            "%d streams are already open (the maximum).".formatted(max));
      }
      request.contentType(TYPE + "; charset=utf-8");
      // Don't let the browser reuse this connection for further requests. Otherwise, the server
      // wouldn't notice when the browser disconnects.
      request.header("Connection", "close");
      serve(request.res().getOutputStream(), log, place, AccessControl.commands(request, log));
    } catch (IOException e) {
      // The client has disconnected, or has stopped reading.
    } finally {
      open.decrementAndGet();
    }
  }

  /**
   * The last event that a client has seen. {@code run} is the server run that numbered the event,
   * or {@code null} for the current run.
   */
  private record Place(@Nullable String run, long after) {

    static Place of(Context request) {
      String last = request.header("Last-Event-ID");
      if (last != null && last.matches("[0-9a-f]{1,32}/[0-9]{1,18}")) {
        int slash = last.indexOf('/');
        return new Place(last.substring(0, slash), Long.parseLong(last.substring(slash + 1)));
      }
      return new Place(request.queryParam("run"), LogApi.number(request, "after", 0, 0));
    }
  }

  private void serve(
      OutputStream out, WatchedLog log, Place place, Collection<Command.Kind> commands)
      throws IOException, InterruptedException {
    long after = place.after();
    long signal = log.lastSignal();
    boolean isOfThisRun = place.run() == null || place.run().equals(run);
    send(out, ":\n\n");
    while (!closed) {
      long pause = BATCH_INTERVAL_MILLIS;
      WatchedLog.Batch batch = isOfThisRun ? log.batch(after) : null;
      if (batch == null) {
        send(out, "resync", null, EventJson.text(new Resync(run, log.first(), log.last())));
        return;
      }
      if (!batch.events().isEmpty()) {
        LogState state = batch.state();
        StateAnswer answer =
            state == null ? null : StateAnswer.of(run, log, state, List.of(), commands);
        String text = EventJson.text(BatchAnswer.of(run, after, batch, answer));
        after = batch.events().getLast().event().seq();
        send(out, "batch", run + "/" + after, text);
        pause =
            Math.clamp(text.length() / MAX_BYTES_PER_MILLI, pause, KEEP_ALIVE_INTERVAL.toMillis());
      }
      WatchedLog.Signals signals = log.signals(signal);
      signal = signals.last();
      for (WatchedLog.Signal each : signals.signals()) {
        send(out, each.name(), null, log.read(() -> EventJson.text(each.about())));
      }
      Thread.sleep(pause);
      log.await(after, signal, KEEP_ALIVE_INTERVAL.toMillis());
      while (!closed && log.isQuiet(after, signal)) {
        send(out, "alive", null, EventJson.text(new Alive(log.isBrokenOff())));
        log.await(after, signal, KEEP_ALIVE_INTERVAL.toMillis());
      }
    }
  }

  /**
   * {@code data} must be a single line, because a line break would end the field (HTML Living
   * Standard, section 9.2).
   */
  private static void send(OutputStream out, String event, @Nullable String id, String data)
      throws IOException {
    String line = id == null ? "" : "id: " + id + "\n";
    send(out, "event: %s\n%sdata: %s\n\n".formatted(event, line, data));
  }

  private static void send(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  @Override
  public void close() {
    closed = true;
  }
}

package cutline.operations.log;

import cutline.console.log.LogInfo;
import cutline.console.log.LogShape;
import cutline.console.log.WatchedLog;
import cutline.trace.Collector;
import cutline.trace.Event;
import cutline.trace.LocalEvent;
import cutline.trace.LogHeader;
import java.time.Instant;
import java.util.Map;
import java.util.function.Consumer;

/** Merges the events of a running bank's members into one log in causal order, as they arrive. */
public final class LiveLog {

  /**
   * The maximum number of events to hold back while an earlier event from another process is
   * missing.
   */
  private static final int MAX_HELD = 100_000;

  private final long start = MemberEventWriter.now();
  private final Collector collector;
  private boolean ended;

  public LiveLog(LogHeader header, Consumer<Event> out) {
    this.collector = new Collector(header.processes(), header.order(), MAX_HELD, out);
  }

  /**
   * Creates the log that the web page shows. {@code members} is what the bank's members are called,
   * such as "branches". {@code opening} contains their opening balances, or is empty if these are
   * unknown.
   */
  public static WatchedLog watched(String members, LogHeader header, Map<String, Long> opening) {
    String title = "Bank of %d %s".formatted(header.processes().size(), members);
    return WatchedLog.live(
        new LogInfo(LogInfo.MAIN, LogInfo.Mode.LIVE, title, null, Instant.now()),
        new LogShape(header, null, opening));
  }

  /** Adds an event, whose time must be in microseconds since 1970. */
  public synchronized void take(LocalEvent event) {
    if (!ended) {
      collector.take(
          new LocalEvent(event.process(), Math.max(0, event.at() - start), event.details()));
    }
  }

  /**
   * Stops waiting for events that were already missing at the previous call. Call this at regular
   * intervals, because a lost event would otherwise hold back all events that depend on it.
   */
  public synchronized void release() {
    if (!ended) {
      collector.releaseStale();
    }
  }

  public synchronized void end() {
    if (!ended) {
      collector.finish();
      ended = true;
    }
  }
}

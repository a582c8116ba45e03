package cutline.netty;

import cutline.runtime.encoding.Untrusted;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Counts closed connections by reason, and logs at most one of them per second. */
public final class Rejections {

  private static final long LOG_INTERVAL_NANOS = 1_000_000_000L;

  private final Map<Rejection, Long> counts = new EnumMap<>(Rejection.class);
  private final Consumer<String> log;
  private final LongSupplier nanos;
  private long lastLine;
  private long unlogged;

  /** Logs rejections as warnings. */
  public Rejections(System.Logger logger) {
    this(line -> logger.log(Level.WARNING, line), System::nanoTime);
  }

  /** Passes the lines to {@code log}, and reads the monotonic time from {@code nanos}. */
  public Rejections(Consumer<String> log, LongSupplier nanos) {
    this.log = log;
    this.nanos = nanos;
    lastLine = nanos.getAsLong() - LOG_INTERVAL_NANOS;
  }

  /** Counts a closed connection. {@code why} is a few words for the log. */
  public void count(String peer, Rejection reason, String why) {
    long others;
    synchronized (counts) {
      counts.merge(reason, 1L, Long::sum);
      long now = nanos.getAsLong();
      if (now - lastLine < LOG_INTERVAL_NANOS) {
        unlogged++;
        return;
      }
      lastLine = now;
      others = unlogged;
      unlogged = 0;
    }
    String more = others == 0 ? "" : " (other closed connections not logged: " + others + ")";
    log.accept("closed the connection with " + peer + ": " + Untrusted.line(why) + more);
  }

  /** Returns how many connections have been closed for a reason. */
  public long of(Rejection reason) {
    synchronized (counts) {
      return counts.getOrDefault(reason, 0L);
    }
  }
}

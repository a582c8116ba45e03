package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Pings the database while a handler is busy with something else. Without pings, the database would
 * end the transaction after a few seconds, in case the process is frozen.
 */
final class KeepAlive {

  private static final long INTERVAL_MILLIS = 1_000;
  private static final long CHECK_INTERVAL_MILLIS = 20_000;

  /**
   * Waits until a ping is due. Most handlers return before their first ping, so waiting must not
   * occupy a thread for each handler.
   */
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, KeepAlive::daemon);

  /**
   * Sends the pings. Each connection needs its own thread, because a ping waits until the current
   * statement ends.
   */
  private static final ExecutorService THREADS = Executors.newCachedThreadPool(KeepAlive::daemon);

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  private final Connection connection;
  private final Runnable onTimeout;
  private final Callable<Boolean> isLost;
  private final Queue<Future<?>> timers = new ConcurrentLinkedQueue<>();
  private volatile boolean isPinging = true;
  private volatile boolean isClosed;

  /** {@code isLost} tells, over another connection, whether the transaction has already ended. */
  KeepAlive(Connection connection, Duration timeout, Runnable onTimeout, Callable<Boolean> isLost) {
    this.connection = connection;
    this.onTimeout = onTimeout;
    this.isLost = isLost;
    // Most handlers return within a moment, so they need only this one timer.
    long delay = Math.min(INTERVAL_MILLIS, timeout.toMillis());
    schedule(
        () -> {
          schedule(this::check, CHECK_INTERVAL_MILLIS - delay);
          schedule(this::end, timeout.toMillis() - delay);
          ping();
        },
        delay);
  }

  private static Thread daemon(Runnable work) {
    return Thread.ofPlatform().daemon().name("cutline-keep-alive").unstarted(work);
  }

  private void schedule(Runnable work, long millis) {
    timers.add(
        TIMER.schedule(
            () -> {
              if (!isClosed) {
                THREADS.execute(work);
              }
            },
            millis,
            TimeUnit.MILLISECONDS));
  }

  private synchronized void ping() {
    try {
      if (isPinging && !isClosed && connection.isValid(0)) {
        schedule(this::ping, INTERVAL_MILLIS);
      }
    } catch (SQLException e) {
      // Ignore the error: the handler will notice it, because its next statement will fail, too.
    }
  }

  /**
   * Closes a connection that has silently died, as after a failover. Otherwise, the handler would
   * wait for minutes for a reply from the database.
   */
  private void check() {
    try {
      if (isLost.call()) {
        connection.abort(Runnable::run);
        return;
      }
    } catch (Exception e) {
      // The database can't be reached now, so check again later.
    }
    schedule(this::check, CHECK_INTERVAL_MILLIS);
  }

  /** This method isn't synchronized, because a hanging ping may hold the lock. */
  private void end() {
    if (!isClosed) {
      isClosed = true;
      onTimeout.run();
    }
  }

  /** Waits for a running ping to end. Afterwards, only the caller uses the connection. */
  void stopPings() {
    isPinging = false;
    synchronized (this) {
      // Each ping holds this lock until it ends, so none is running now.
    }
  }

  void close() {
    isClosed = true;
    timers.forEach(timer -> timer.cancel(false));
  }
}

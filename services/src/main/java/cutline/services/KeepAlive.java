package cutline.services;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Pings the database while a handler is busy with something else. Without pings, the database would
 * end the transaction after a few seconds, in case the process is frozen.
 */
final class KeepAlive implements AutoCloseable {

  private static final long TICK_MILLIS = 500;
  private static final long TICKS_PER_CHECK = 40;
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(3);

  private static final Set<KeepAlive> RUNNING = ConcurrentHashMap.newKeySet();

  private static @Nullable Future<?> timer;

  private final Duration timeout;
  private final Runnable onTimeout;
  private final Callable<Boolean> isLost;
  private volatile @Nullable Connection connection;
  private volatile @Nullable Connection pinged;
  private volatile @Nullable Future<?> ping;
  private long ticks;
  private Runnable onStuck = () -> {};

  /** {@code isLost} tells, over another connection, whether the transaction has already ended. */
  KeepAlive(Duration timeout, Runnable onTimeout, Callable<Boolean> isLost) {
    this.timeout = timeout;
    this.onTimeout = onTimeout;
    this.isLost = isLost;
  }

  /**
   * Runs {@code action} instead of waiting for the timeout, if a dead connection can't be closed.
   * With TLS, closing waits for a blocked write.
   */
  KeepAlive ifStuck(Runnable action) {
    onStuck =
        () -> {
          if (RUNNING.remove(this)) {
            action.run();
          }
        };
    return this;
  }

  /**
   * Pings {@code used} until {@link #close}, because a framework may take long before it commits. A
   * ping is an empty statement, so it does no harm if it comes after the commit.
   */
  Connection start(Connection used) throws SQLException {
    startTimer();
    pinged = DriverConnection.of(used); // A wrapper could reconnect without the handler noticing.
    connection = used;
    RUNNING.add(this);
    return used;
  }

  /** A static initializer would leave this class unusable if no thread could be started. */
  private static synchronized void startTimer() {
    if (timer == null || timer.isDone()) {
      timer =
          Threads.POOL.submit(() -> {
            while (true) {
              Thread.sleep(TICK_MILLIS);
              RUNNING.forEach(KeepAlive::tick);
            }
          });
    }
  }

  private void tick() {
    try {
      if (++ticks * TICK_MILLIS > timeout.toMillis()) {
        Threads.POOL.execute(this::giveUp);
      } else if (ticks % TICKS_PER_CHECK == 0) {
        boolean isSilent = ping != null && !ping.isDone();
        Threads.POOL.execute(() -> check(isSilent));
      } else if (ticks > 1 && (ping == null || ping.isDone())) {
        // A ping waits until the current statement ends. If it fails, the next statement does, too.
        ping = Threads.POOL.submit(this::ping);
      }
    } catch (OutOfMemoryError e) {
      // No thread could be started, so try again later. The timer must not stop for all handlers.
    }
  }

  private boolean ping() throws SQLException {
    Connection lent = connection;
    Connection session = pinged;
    // Asking the pool also shows it that the connection is still in use.
    return lent != null && session != null && !lent.isClosed() && session.isValid(0);
  }

  private void giveUp() {
    if (RUNNING.remove(this)) {
      try {
        onTimeout.run();
      } finally {
        abort();
      }
    }
  }

  private void abort() {
    try (Connection used = connection) { // Closing frees its place in the pool.
      if (used != null) {
        used.abort(Runnable::run);
      }
    } catch (SQLException e) {
      // Ignore the error: the database will soon end the idle transaction anyway.
    }
  }

  /**
   * Closes a connection that has silently died, as after a failover. A connection that answers
   * pings stays open, because a framework may have committed and still be using it.
   */
  void check(boolean isSilent) {
    try {
      Connection used = isLost.call() && isSilent ? connection : null;
      if (used != null) {
        Threads.POOL
            .submit(() -> {
              used.abort(Runnable::run);
              return used;
            })
            .get(ABORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (TimeoutException e) {
      onStuck.run();
    } catch (Exception e) {
      // The database can't be reached now, so leave it to the next check.
    }
  }

  @Override
  public void close() {
    RUNNING.remove(this);
    connection = null;
    pinged = null;
    Future<?> last = ping;
    if (last != null) {
      last.cancel(true); // It would wait forever for an open COPY.
    }
  }
}

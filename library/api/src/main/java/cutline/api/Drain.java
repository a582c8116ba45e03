package cutline.api;

import cutline.runtime.node.Engine;
import cutline.runtime.node.Watchdog;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Lets a node that is being closed finish what it has begun. The application's code may run until
 * it counts as hung. The store and the peers get a few seconds for each answer.
 */
final class Drain {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final Engine<?, ?> engine;
  private final Watchdog watchdog;

  Drain(Engine<?, ?> engine, Watchdog watchdog) {
    this.engine = engine;
    this.watchdog = watchdog;
  }

  /** Waits even if this thread is interrupted, because the caller is about to close the store. */
  void await(BooleanSupplier condition) {
    long waited = 0;
    boolean wasInterrupted = false;
    while (!condition.getAsBoolean()
        && waited < TIMEOUT.toNanos()
        && !engine.isHalted()
        && !watchdog.hasStoppedHeartbeat()) {
      wasInterrupted |= Thread.interrupted();
      long start = System.nanoTime();
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      waited = watchdog.isWorking() ? 0 : waited + System.nanoTime() - start;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

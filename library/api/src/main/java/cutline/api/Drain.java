package cutline.api;

import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.Watchdog;
import cutline.runtime.process.status.CallAdmission.Need;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future.State;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Lets a node that is being closed finish what it has begun. The application's code may run until
 * it counts as hung. The store and the peers get a few seconds for each answer.
 */
final class Drain {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration ATTEMPTS_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final Engine<?, ?> engine;
  private final Watchdog watchdog;

  Drain(Engine<?, ?> engine, Watchdog watchdog) {
    this.engine = engine;
    this.watchdog = watchdog;
  }

  /**
   * Waits until the running attempts have ended, and their answers are committed. Otherwise, the
   * next process would repeat attempts that have succeeded.
   */
  void awaitAttempts() {
    long start = System.nanoTime();
    BooleanSupplier isOverdue = () -> System.nanoTime() - start > ATTEMPTS_TIMEOUT.toNanos();
    CompletableFuture<Boolean> isBusy;
    do {
      // Each question may cost a write to the database, so they get rarer.
      long askAt = System.nanoTime() + (System.nanoTime() - start) / 50;
      await(() -> System.nanoTime() - askAt >= 0);
      CompletableFuture<Boolean> asked = engine.call(Need.NOTHING, NodeAccess::hasRunningAttempts);
      await(() -> asked.isDone() || isOverdue.getAsBoolean());
      isBusy = asked;
    } while (isBusy.state() == State.SUCCESS && isBusy.resultNow() && !isOverdue.getAsBoolean());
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

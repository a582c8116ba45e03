package cutline.services;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Notices if this machine's clock is set back, which makes Kafka's clients hang. */
final class ClockWatch {

  /** Short, because a clock that has jumped ahead may be corrected a moment later. */
  private static final Duration INTERVAL = Duration.ofMillis(50);

  /** After a smaller step, waiting is faster than starting new clients. */
  private static final Duration MIN_STEP = Duration.ofSeconds(1);

  private ClockWatch() {}

  static void start(BooleanSupplier isNeeded, Runnable onSetBack) {
    Threads.POOL.execute(() -> {
      for (long before = System.currentTimeMillis(), now; isNeeded.getAsBoolean(); before = now) {
        LockSupport.parkNanos(INTERVAL.toNanos());
        now = System.currentTimeMillis();
        if (before - now > MIN_STEP.toMillis()) {
          onSetBack.run();
        }
      }
    });
  }
}

package cutline.services;

import cutline.services.ServiceRow.RelayRight;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Extends the right to relay during a {@link Participant}'s start, which may take longer than the
 * right lasts. Even creating Kafka's clients can take seconds if DNS is slow.
 */
final class Renewal implements AutoCloseable {

  static final Duration INTERVAL = RelayRight.TERM.dividedBy(3);

  /** A start that makes no progress for this long is stuck, so another instance should try. */
  private static final Duration STUCK_TIMEOUT = Duration.ofSeconds(90);

  private final Thread thread;
  private volatile Supplier<Duration> idleTime;
  private volatile boolean isClosed;

  Renewal(String service, RelayRight right) {
    Duration began = Receiver.now();
    idleTime = () -> Receiver.now().minus(began);
    thread = Threads.create(service + "-renewal", () -> renew(right));
    thread.start();
  }

  /** From now on, the start makes progress as long as it keeps reading the control topic. */
  void watch(ControlTopic control) {
    idleTime = control::idleTime;
    // If the clock is set back, Kafka's clients may hang. Let another instance take over then.
    ClockWatch.start(thread::isAlive, thread::interrupt);
  }

  private void renew(RelayRight right) {
    try {
      while (!isClosed && idleTime.get().compareTo(STUCK_TIMEOUT) < 0) {
        Thread.sleep(INTERVAL);
        right.renew();
      }
    } catch (Exception e) {
      // Ignore the error: the start is over, or its next transaction will fail, too.
    }
  }

  @Override
  public void close() {
    isClosed = true; // A data source may swallow the interrupt.
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

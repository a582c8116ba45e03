package cutline.services;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Notices if a producer's own thread has died or is stuck, for example because it is writing to a
 * log that nobody reads. Such a producer doesn't even report timeouts.
 */
final class ProducerWatch {

  private static final String STUCK =
      "a Kafka producer has made no progress: Kafka may be unavailable, this instance's log may be blocked or failing, or the instance was paused";

  private static final Future<?> NONE = CompletableFuture.completedFuture(null);

  private final Duration timeout;
  private Future<?> newest = NONE;
  private Future<?> watched = NONE;
  private long watchedSince;

  ProducerWatch(Broker broker) {
    timeout = broker.deliveryTimeout().plus(Broker.MAX_FAILOVER);
  }

  /** Watches the result of a call to {@code send}, and returns it. */
  Future<?> add(Future<?> result) {
    newest = result;
    return result;
  }

  /** Throws if a record should have expired long ago, so that another instance can take over. */
  void requireProgress() {
    if (watched.isDone()) {
      watched = newest;
      watchedSince = System.nanoTime();
    } else if (System.nanoTime() - watchedSince > timeout.toNanos()) {
      watched = NONE;
      newest = NONE;
      throw new TimeoutException(STUCK);
    }
  }

  /** Waits for the result of a call to {@code send}, unless it should have expired long ago. */
  <T> T await(Future<T> result) throws Exception {
    try {
      return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.TimeoutException e) {
      throw new TimeoutException(STUCK);
    }
  }
}

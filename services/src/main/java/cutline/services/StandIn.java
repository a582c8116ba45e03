package cutline.services;

import cutline.services.ServiceRow.RelayRight;
import cutline.services.ServiceRow.State;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Makes a service's cuts while no instance of the service is running. It takes the right to relay,
 * so that an instance that starts now can't interfere, but it sends no messages.
 */
final class StandIn implements AutoCloseable {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  static final String OTHER_KAFKA =
      "it is running with another Kafka cluster: check the addresses of Kafka and of its database";

  private final String service;
  private final Broker broker;
  private final String control;
  private final RelayRight right;
  private final CompletableFuture<State> ready = new CompletableFuture<>();
  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean hasOtherKafka;
  private volatile boolean isReplica;

  /** {@code control} is the control topic's id when the backup connected to Kafka. */
  StandIn(String service, Database database, Broker broker, String control) {
    this.control = control;
    this.service = service;
    right = new RelayRight(database, "backup " + UUID.randomUUID());
    this.broker = broker;
    Threads.POOL.execute(this::run);
  }

  /** Keeps watching a running service, because its instances may crash before they make the cut. */
  private void run() {
    try {
      Membership.recordUrl(right.database(), true);
      do {
        State state = ServiceRow.state(right.database());
        isReplica = state.looksLikeReplica();
        if (state.isActive()) {
          // If this is the same cluster and the topic was recreated, the service will join again.
          hasOtherKafka =
              !ready.isDone()
                  && !control.equals(state.control())
                  && !OwnCluster.hasControlTopic(state, broker);
          if (!hasOtherKafka) {
            ready.complete(state);
          }
        } else if (state.stopped() != null) {
          throw new IllegalStateException("it has stopped, because " + state.stopped());
        } else if ((state = right.take(LOCK_TIMEOUT)) != null) {
          isReplica = false;
          try {
            act(state);
            return;
          } catch (RelayRight.Lost e) { // A frozen instance may have finished its join first.
            if (ready.isDone()) {
              throw e;
            }
          }
        }
      } while (!released.await(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS));
    } catch (Exception e) {
      // An earlier backup may be frozen, and the service's role can't end its session.
      FrozenSessions.endAfter(e, right.database(), line -> Log.warn(service + ": " + line));
      if (!ready.completeExceptionally(e) && released.getCount() > 0) {
        Log.warn(service + ": the backup can no longer act for this service: " + Errors.text(e));
      }
    }
  }

  private void act(State state) throws Exception {
    try (Renewal renewal = new Renewal(service, right);
        Participant participant = new Participant(service, broker, right, state)) {
      try {
        participant.start(renewal);
        ready.complete(state);
        while (released.getCount() > 0) {
          participant.renewIfDue();
          participant.react(POLL_TIMEOUT);
        }
      } finally {
        right.release();
      }
      closed.await(); // The participant keeps the pinned state until then.
    }
  }

  /** Waits until this stand-in or an instance acts for the service. Returns why none does. */
  @Nullable String await(long until) throws InterruptedException {
    try {
      ready.get(Math.max(0, until - System.nanoTime()), TimeUnit.NANOSECONDS);
      return null;
    } catch (TimeoutException e) {
      if (isReplica) {
        return Advice.REPLICA;
      }
      return hasOtherKafka
          ? OTHER_KAFKA
          : "it is not running, and the backup could not act for it in time";
    } catch (ExecutionException e) {
      return "" + (e.getCause() == null ? e : e.getCause()).getMessage();
    }
  }

  /** Returns how many losses the service had accepted when {@link #await} succeeded. */
  long accepted() {
    return ready.resultNow().accepted();
  }

  /** Lets instances of the service act again. A state that was pinned stays pinned. */
  void release() {
    released.countDown();
  }

  @Override
  public void close() {
    released.countDown();
    closed.countDown();
  }
}

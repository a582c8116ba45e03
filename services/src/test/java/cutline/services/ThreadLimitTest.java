package cutline.services;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import cutline.services.ServiceRow.RelayRight;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A process that reaches its limit of threads keeps running, so the service has to recover. */
class ThreadLimitTest extends ServiceFixture {

  private final ThreadPoolExecutor pool = (ThreadPoolExecutor) Threads.POOL;
  private final ThreadFactory factory = pool.getThreadFactory();
  private final long idleNanos = pool.getKeepAliveTime(NANOSECONDS);
  private final AtomicBoolean hasFailed = new AtomicBoolean();

  private void failOnce() {
    if (!hasFailed.getAndSet(true)) {
      throw new OutOfMemoryError("unable to create native thread");
    }
  }

  private void refuseThePoolsNextThread() {
    pool.setKeepAliveTime(1, NANOSECONDS);
    await().atMost(TIMEOUT).until(() -> pool.getPoolSize() == pool.getActiveCount());
    pool.setThreadFactory(work -> {
      failOnce();
      return factory.newThread(work);
    });
  }

  @AfterEach
  void restorePool() {
    pool.setThreadFactory(factory);
    pool.setKeepAliveTime(idleNanos, NANOSECONDS);
  }

  private static Object[] threads(String prefix) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(prefix))
        .toArray();
  }

  @Test
  void aRelayThatFailsToStartDoesNotKeepRenewingItsRight() throws Exception {
    DataSource source = database("unstarted");
    Broker broker = idle("unstarted", source).broker();
    Database database = new Database(source);
    RelayRight right = new RelayRight(database, "test");
    try (Renewal renewal = new Renewal("unstarted", right);
        Participant participant =
            new Participant("unstarted", broker, right, ServiceRow.state(database))) {
      refuseThePoolsNextThread();
      assertThatThrownBy(() -> participant.start(renewal)).isInstanceOf(OutOfMemoryError.class);
      assertThat(threads("unstarted-")).isEmpty();
    }
  }

  @Test
  void aServiceThatFailsToStartLeavesNoThreads() throws Exception {
    DataSource source = database("half-started");
    idle("half-started", source); // Its right to relay keeps the new relay from using the pool.
    refuseThePoolsNextThread();
    assertThatThrownBy(() -> start("half-started", source)).isInstanceOf(OutOfMemoryError.class);
    await().atMost(TIMEOUT).until(() -> threads("half-started-").length == 0);
  }

  @Test
  void aHandlerThatCannotStartAThreadHasFailedOnlyTemporarily() {
    Throwable error = catchThrowable(this::failOnce);
    assertThat(Errors.state(new IllegalStateException(error))).matches(Errors.TEMPORARY);
    assertThat(Errors.state(new OutOfMemoryError("Java heap space"))).isEmpty();
  }

  @Test
  void aHandlersTimeLimitIsNotForgotten() throws Exception {
    CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
    Connection connection = database("forgotten-limit").getConnection();
    try (KeepAlive keepAlive =
        new KeepAlive(Duration.ZERO, () -> timedOut.complete(true), () -> false)) {
      try (KeepAlive first = new KeepAlive(TIMEOUT, () -> {}, () -> false)) {
        first.start(connection); // Starts the timer's own thread.
      }
      refuseThePoolsNextThread();
      keepAlive.start(connection);
      await().atMost(TIMEOUT).until(connection::isClosed);
      assertThat(timedOut).isDone();
    }
  }

  @Test
  void aReceiverIsReplacedAsSoonAsAThreadCanBeStarted() throws Exception {
    DataSource source = database("replaced-late");
    Service service = start("replaced-late", source);
    new Thread(service::replaceReceiver) {
      @Override
      public ClassLoader getContextClassLoader() { // Called while a new thread is created.
        failOnce();
        return super.getContextClassLoader();
      }
    }.start();
    await().atMost(TIMEOUT).untilTrue(hasFailed);
    send(source, "replaced-late", "one");
    awaitEffects(source, "one");
  }
}

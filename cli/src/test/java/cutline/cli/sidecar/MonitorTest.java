package cutline.cli.sidecar;

import static java.util.Collections.nCopies;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.services.Inbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MonitorTest {

  @Test
  void requestsShareOneQueryAndGiveUpWhileTheDatabaseIsFrozen() throws Exception {
    AtomicInteger queries = new AtomicInteger();
    CountDownLatch timedOut = new CountDownLatch(1);
    Monitor monitor =
        new Monitor(
            () -> {
              queries.incrementAndGet();
              timedOut.await();
              throw new SQLException("timeout");
            },
            () -> new Inbox(0, Duration.ZERO));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Callable<Monitor.Reply> request = () -> monitor.reply("/health");
      for (Future<Monitor.Reply> reply : threads.invokeAll(nCopies(5, request), 1, MINUTES)) {
        assertThat(reply.get())
            .isEqualTo(new Monitor.Reply(503, "the database did not answer in time"));
      }
    }
    assertThat(queries).hasValue(1);
    timedOut.countDown();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            monitor.reply("/health").text().equals("the database can't be read: timeout")
                && queries.get() > 1);
  }
}

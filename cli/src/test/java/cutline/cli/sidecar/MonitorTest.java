package cutline.cli.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.services.Inbox;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MonitorTest {

  @Test
  void requestsShareOneQueryWhileTheDatabaseIsSlow() throws Exception {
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
    List<FutureTask<Monitor.Reply>> requests =
        Stream.generate(() -> new FutureTask<>(() -> monitor.reply("/health"))).limit(5).toList();
    List<Thread> threads = requests.stream().map(Thread.ofPlatform().daemon()::start).toList();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> threads.stream().allMatch(each -> each.getState() == Thread.State.WAITING));
    timedOut.countDown();
    for (FutureTask<Monitor.Reply> request : requests) {
      assertThat(request.get())
          .isEqualTo(new Monitor.Reply(503, "the database can't be read: timeout"));
    }
    assertThat(queries).hasValue(1);
    monitor.reply("/health");
    assertThat(queries).hasValue(2);
  }
}

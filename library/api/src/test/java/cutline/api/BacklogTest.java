package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.api.GlobalSnapshot.InFlight;
import cutline.api.RefusedException.Reason;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuietLog.class)
@Tag("long")
class BacklogTest {

  private static final Codec<Integer, Integer> CODEC = Codec.json(Integer.class, Integer.class);

  /** Counts the messages that its handler has accepted. */
  private static final class Worker implements Application<Integer, Integer> {
    final AtomicInteger count = new AtomicInteger();
    volatile BiConsumer<Integer, Context<Integer>> handler = (_, _) -> {};

    @Override
    public void deliver(String from, Integer message, Context<Integer> context) {
      handler.accept(message, context);
      count.incrementAndGet();
    }

    @Override
    public Integer capture() {
      return count.get();
    }

    @Override
    public void restore(Integer state) {
      count.set(state);
    }
  }

  private final Worker atA = new Worker();
  private final Worker atB = new Worker();
  private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();
  private Nodes nodes;
  private Node<Integer, Integer, Worker> a;
  private Node<Integer, Integer, Worker> b;
  private String beginning;

  @BeforeEach
  void start(@TempDir Path data) throws IOException {
    nodes = new Nodes(data);
    b = nodes.start("B", atB, CODEC);
    a = nodes.start("A", atA, CODEC);
    new CutlineMetrics(a).bindTo(metrics);
    new CutlineMetrics(b).bindTo(metrics);
    beginning = a.snapshot(TIMEOUT).join().id();
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private void send(int count) {
    a.run((_, context) -> IntStream.range(0, count).forEach(i -> context.send("B", i))).join();
  }

  private void awaitGauge(String name, String process, double value) {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            metrics.get("cutline.channel." + name).tag("process", process).gauge().value()
                == value);
  }

  private void block(int messages) {
    atB.handler =
        (_, _) -> {
          throw new IllegalStateException("not today");
        };
    send(messages);
    awaitGauge("backlog", "A", Math.max(0, messages - 1_000));
    awaitGauge("blocked", "B", 1);
  }

  @Test
  void laterMessagesWaitForOneThatBlocksTheChannel() {
    block(3_000);
    List<Integer> order = new CopyOnWriteArrayList<>();
    atB.handler = (message, _) -> order.add(message);
    b.run((_, context) -> context.send("A", 1)).join();
    await().atMost(TIMEOUT).until(() -> atA.count.get() == 1);
    assertRefused(a.snapshot(TIMEOUT), Reason.BUSY, "not today");
    assertRefused(b.snapshot(TIMEOUT), Reason.BUSY, "channel A→B is blocked");
    assertThat(order).isEmpty();
    assertThat(b.blockedChannels().join())
        .hasSize(1)
        .allSatisfy(first -> b.retry(first.messageId()).join());
    awaitGauge("backlog", "A", 0);
    awaitGauge("blocked", "B", 0);
    assertThat(order).isEqualTo(IntStream.range(0, 3_000).boxed().toList());
  }

  @Test
  void aSnapshotIncludesTheWaitingMessages() {
    block(3);
    assertThat(a.snapshot(TIMEOUT).join().inFlight())
        .extracting(InFlight::message)
        .containsExactly(0, 1, 2);
  }

  @Test
  void bothEndsOfABlockedChannelCanRestore() {
    for (var coordinator : List.of(a, b)) {
      block(40_000);
      coordinator.restore(beginning).join();
      assertThat(a.snapshot(TIMEOUT).join().inFlight()).isEmpty();
    }
  }

  @Test
  void callsAndRestoresDoNotWaitForASlowHandlersBacklog() {
    atB.handler = (_, _) -> LockSupport.parkNanos(5_000_000);
    send(40_000);
    await().atMost(TIMEOUT).until(() -> atB.count.get() > 0);
    AtomicInteger atAnswer = new AtomicInteger();
    var call = b.run((_, context) -> context.afterCommit(() -> atAnswer.set(atB.count.get())));
    int atCall = atB.count.get();
    call.join();
    assertThat(atAnswer.get() - atCall).isLessThanOrEqualTo(50);
    assertRefused(
        a.snapshot(Duration.ofMillis(100)),
        Reason.TIMED_OUT,
        "no report from B (messages still in flight from A: ");
    a.restore(beginning).join();
    assertThat(atB.count).hasValue(0);
  }

  @Test
  void restoredMessagesAreDeliveredAFewAtATime() {
    block(900);
    String id = a.snapshot(TIMEOUT).join().id();
    AtomicInteger atFirstCommit = new AtomicInteger();
    atB.handler =
        (_, context) -> {
          LockSupport.parkNanos(1_000_000);
          context.afterCommit(() -> atFirstCommit.compareAndSet(0, atB.count.get()));
        };
    a.restore(id).join();
    await().atMost(TIMEOUT).until(() -> atB.count.get() == 900);
    assertThat(atFirstCommit).hasValueBetween(1, 50);
  }

  @Test
  void theBacklogIncludesMessagesToADeadPeer() {
    b.close();
    await().atMost(TIMEOUT).until(() -> a.connectedPeers().isEmpty());
    send(1_000);
    assertThat(a.call((_, context) -> context.backlog("B")).join()).isEqualTo(1_000);
  }

  @Test
  void repeatedFailuresKeepTheLogShort() {
    AtomicInteger lines = new AtomicInteger();
    Logger logger = Logger.getLogger("cutline.api");
    logger.setFilter(_ -> lines.incrementAndGet() > 0);
    try {
      atB.handler =
          (_, context) ->
              context.afterCommit(() -> {
                throw new IllegalStateException("nobody answers");
              });
      send(500);
      awaitGauge("backlog", "A", 0);
      block(1_500);
    } finally {
      logger.setFilter(null);
    }
    assertThat(lines).hasValueBetween(1, 20);
  }

  @Test
  void aCycleFinishesAlthoughBothChannelsOverflow() throws IOException {
    int depth = 18;
    atA.handler = doubling("B");
    atB.handler = doubling("A");
    a.run((_, context) -> context.send("B", depth)).join();
    b.run((_, context) -> context.send("A", depth)).join();
    await().atMost(TIMEOUT.multipliedBy(4)).until(() -> atB.count.get() > 150_000);
    b = nodes.start("B", atB, CODEC);
    await()
        .atMost(TIMEOUT.multipliedBy(4))
        .until(() -> atA.count.get() + atB.count.get() == (4 << depth) - 2);
    assertThat(a.snapshot(TIMEOUT).join().states().values()).containsOnly((2 << depth) - 1);
  }

  private static BiConsumer<Integer, Context<Integer>> doubling(String to) {
    return (depth, context) -> {
      for (int i = 0; i < 2 && depth > 0; i++) {
        context.send(to, depth - 1);
      }
    };
  }
}

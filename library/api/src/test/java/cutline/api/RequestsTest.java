package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What requests do with real threads, clocks and errors. The test kit's tests have the rest. */
@ExtendWith(QuietLog.class)
class RequestsTest {

  @TempDir private Path data;

  private final Set<String> poison = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();
  private final Queue<Node<?, ?, ?>> started = new ConcurrentLinkedQueue<>();

  /** Passes each request on to the service, or one that starts with "self" to its own node. */
  final class Desk implements Application<Integer, String> {

    @Override
    public void onRequest(String key, String request, Context<String> context) {
      check(request);
      if (key.startsWith("self")) {
        context.send(context.name(), key);
      } else {
        context.request("bank", key, key);
      }
    }

    @Override
    public void deliver(String from, String key, Context<String> context) {
      check(key);
      context.reply(key, "from " + from);
    }

    private void check(String message) {
      if (poison.contains(message)) {
        throw new StackOverflowError("poison");
      }
    }

    @Override
    public Integer capture() {
      return 0;
    }

    @Override
    public void restore(Integer state) {}
  }

  private Node<Integer, String, Desk> start(Duration timeout, Service<String> service)
      throws IOException {
    started.forEach(Node::close);
    var node =
        Cutline.node("A", new Desk())
            .listen(0)
            .codec(Codec.json(Integer.class, String.class))
            .store(data)
            .service("bank", 3, timeout, service)
            .start();
    started.add(node);
    return node;
  }

  private Node<Integer, String, Desk> start() throws IOException {
    return start(TIMEOUT, (_, key, _) -> key);
  }

  @AfterEach
  void close() {
    release.complete(true);
    started.forEach(Node::close);
  }

  private static void assertUnknown(CompletableFuture<?> reply) {
    assertThatThrownBy(reply::join).hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  /** If this id changes, a request that is made again after an upgrade takes effect twice. */
  @Test
  void theIdIsFrozen() throws IOException {
    Queue<String> ids = new ConcurrentLinkedQueue<>();
    start(TIMEOUT, (id, key, _) -> ids.add(id) ? key : "").request("k", "", TIMEOUT).join();
    assertThat(ids).containsExactly("k.96e29256c32655eeae66afd480b91177");
  }

  @Test
  void onlyAFewAttemptsRunAtOnceAndTheMetricsShowTheRest() throws IOException {
    AtomicInteger running = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    var node =
        start(
            TIMEOUT,
            (_, key, _) -> {
              most.accumulateAndGet(running.incrementAndGet(), Math::max);
              release.join();
              running.decrementAndGet();
              return key;
            });
    var metrics = new SimpleMeterRegistry();
    new CutlineMetrics(node).bindTo(metrics);
    var replies = IntStream.range(0, 50).mapToObj(i -> node.request("k" + i, "", TIMEOUT)).toList();
    for (String kind : List.of("cutline.clients", "cutline.service")) {
      await().until(() -> metrics.get(kind + ".unanswered").gauge().value() == 50);
      await().until(() -> metrics.get(kind + ".age").gauge().value() > 0);
    }
    await().until(() -> running.get() == 3);
    release.complete(true);
    replies.forEach(CompletableFuture::join);
    assertThat(most).hasValue(3);
    await().until(() -> metrics.get("cutline.service.age").gauge().value() == 0);
  }

  @Test
  void anAttemptIsRepeatedAfterAnErrorANullOrATimeout() throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    CountDownLatch interrupted = new CountDownLatch(1);
    @SuppressWarnings("NullAway") // A user's function may return null.
    Service<String> service =
        (_, key, _) -> {
          int attempt = attempts.incrementAndGet();
          if (key.equals("stuck")) {
            release.join();
          } else if (key.equals("slow") && interrupted.getCount() > 0) {
            try {
              Thread.sleep(TIMEOUT);
            } finally {
              interrupted.countDown();
            }
          } else if (attempt == 1) {
            throw new AssertionError("the service is broken");
          }
          return attempt == 2 ? null : key;
        };
    var node = start(Duration.ofMillis(100), service);
    assertThat(node.request("k", "", TIMEOUT).join()).isEqualTo("from bank");
    assertThat(attempts).hasValueGreaterThanOrEqualTo(3);
    var stuck = node.request("stuck", "", TIMEOUT);
    assertThat(node.request("slow", "", TIMEOUT).join()).isEqualTo("from bank");
    assertThat(stuck).isNotDone();
  }

  @Test
  @Tag("long") // The node waits ten seconds for the attempt.
  void aTimeoutOrAStopLeavesTheOutcomeUnknownAndTheNextProcessFinishes() throws IOException {
    var node = start(TIMEOUT, (_, key, _) -> release.join() ? key : "");
    assertUnknown(node.request("k", "", Duration.ofMillis(10)));
    var waiting = node.request("k", "", TIMEOUT);
    assertThatThrownBy(node.request("k", "other", TIMEOUT)::join)
        .hasCauseInstanceOf(KeyReusedException.class);
    node.close();
    assertUnknown(waiting);
    assertRefused(node.request("k", "", TIMEOUT), Reason.STOPPED, "closed");
    assertThat(start().request("k", "", TIMEOUT).join()).isEqualTo("from bank");
  }

  @Test
  void aRequestThatStopsAProcessIsRefusedUntilItIsReleased() throws IOException {
    poison.add("bad");
    assertUnknown(start().request("k", "bad", TIMEOUT));
    var next = start();
    assertRefused(next.request("k", "bad", TIMEOUT), Reason.FAILED, "StackOverflowError");
    assertThat(next.request("other", "", TIMEOUT).join()).isEqualTo("from bank");
    poison.clear();
    var fixed = start();
    assertThat(fixed.blockedRequests().join()).containsOnlyKeys("k");
    assertRefused(fixed.releaseRequest("other"), Reason.NOT_FOUND, "isn't blocked");
    fixed.releaseRequest("k").join();
    assertThat(fixed.request("k", "bad", TIMEOUT).join()).isEqualTo("from bank");
  }

  @Test
  void aRestoreIsSettledFromTheStream() throws IOException {
    var node = start();
    var registry = new SimpleMeterRegistry();
    new CutlineMetrics(node).bindTo(registry);
    String before = node.checkpoint(TIMEOUT).join();
    IntStream.range(0, 150)
        .mapToObj(i -> node.request("k" + i, "", TIMEOUT))
        .toList()
        .forEach(CompletableFuture::join);
    node.restore(before).join();
    assertThat(node.forgottenReplies()).hasSize(150);
    assertThat(registry.get("cutline.service.forgotten").gauge().value()).isEqualTo(150);
    assertThat(registry.get("cutline.journal.entries").gauge().value()).isEqualTo(300);
    node.forgottenRequests()
        .forEach(each -> node.run((_, context) -> context.settle(each, "refunded")).join());
    assertThat(node.forgotten().join()).isEmpty();
    assertRefused(node.awaitReply("k0", TIMEOUT), Reason.NOT_FOUND, "no request");
  }

  @Test
  void savingNeedsTheNodeThatKeepsTheReplies(@TempDir Path other) throws IOException {
    var node = start();
    node.request("k", "", TIMEOUT).join();
    var snapshot = node.snapshot(TIMEOUT).join();
    snapshot.save(other.resolve("whole"));
    node.close();
    assertThatThrownBy(() -> snapshot.save(other.resolve("whole")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("save the snapshot while the nodes are running");
    assertThat(
            GlobalSnapshot.load(other.resolve("whole"), Codec.json(Integer.class, String.class))
                .id())
        .isEqualTo(snapshot.id());
  }

  @Test
  void closeCommitsTheAnswerOfARunningAttempt() throws Exception {
    CountDownLatch running = new CountDownLatch(1);
    var node =
        start(
            TIMEOUT,
            (_, key, _) -> {
              running.countDown();
              return release.get() ? key : "";
            });
    var reply = node.request("k", "", TIMEOUT);
    running.await();
    Thread closing = Thread.ofPlatform().start(node::close);
    await().until(() -> !node.isUp());
    release.complete(true);
    closing.join();
    assertThat(reply.join()).isEqualTo("from bank");
  }

  @Test
  void aTimeoutEndsAnAttemptThatReadsFromASocket() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Service<String> service =
          (_, key, _) -> {
            try (Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort())) {
              return "" + socket.getInputStream().read();
            } catch (SocketException e) {
              return key;
            }
          };
      var node = start(Duration.ofMillis(100), service);
      assertThat(node.request("k", "", TIMEOUT).join()).isEqualTo("from bank");
    }
  }

  @Test
  void anAnswerOrAnOwnMessageThatStopsAProcessIsBlockedInTheNext() throws IOException {
    for (String key : List.of("k", "self")) {
      poison.add(key);
      assertUnknown(start().request(key, "", TIMEOUT));
      var next = start();
      await().until(() -> !next.blockedChannels().join().isEmpty());
      BlockedChannel<String> blocked = next.blockedChannels().join().getFirst();
      assertThat(blocked.message()).isEqualTo(key);
      poison.clear();
      next.retry(blocked.messageId()).join();
      assertThat(next.request(key, "", TIMEOUT).join()).isEqualTo("from " + blocked.from());
    }
  }
}

package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Code that throws an error, hangs, or can't keep up, and a node that is closed meanwhile. */
@ExtendWith(QuietLog.class)
@SuppressWarnings("NullAway.Init") // JUnit starts the nodes.
@Tag("long")
class StuckNodeTest {

  private static final Codec<String, String> CODEC = Codec.json(String.class, String.class);

  /** Appends each message and each timer's key to its state. The bad ones start with "!". */
  private final class Diary implements Application<String, String> {
    String text = "";

    @Override
    public void deliver(String from, String message, Context<String> context) {
      if (message.equals("set a timer")) {
        context.setTimer("!" + UUID.randomUUID(), Instant.EPOCH);
      } else {
        onTimer(message, context);
      }
    }

    @Override
    public void onTimer(String key, Context<String> context) {
      text += key;
      if (key.startsWith("!")) {
        attempts.incrementAndGet();
        onBadInput.run();
      }
    }

    @Override
    public String capture() {
      if (text.equals("too deep")) {
        overflow();
      }
      return text;
    }

    @Override
    public void restore(String state) {
      text = state;
    }
  }

  private static class DelegatingCodec implements Codec<String, String> {
    @Override
    public byte[] encodeMessage(String message) {
      return CODEC.encodeMessage(message);
    }

    @Override
    public String decodeMessage(byte[] bytes) throws IOException {
      return CODEC.decodeMessage(bytes);
    }

    @Override
    public byte[] encodeState(String state) {
      return CODEC.encodeState(state);
    }

    @Override
    public String decodeState(byte[] bytes) throws IOException {
      return CODEC.decodeState(bytes);
    }
  }

  private final AtomicInteger attempts = new AtomicInteger();
  private final Semaphore lock = new Semaphore(0);
  private volatile Runnable onBadInput = StuckNodeTest::overflow;
  private Nodes nodes;
  private Node<String, String, Diary> a;
  private Node<String, String, Diary> b;

  private static void overflow() {
    throw new StackOverflowError("planned");
  }

  private static void refuse() {
    throw new IllegalStateException("planned");
  }

  @BeforeEach
  void start(@TempDir Path data) throws IOException {
    nodes = new Nodes(data);
    a = nodes.start("A", new Diary(), CODEC);
    restartB();
    a.awaitPeers(TIMEOUT).join();
  }

  @AfterEach
  void stop() {
    lock.release(1_000);
    nodes.close();
  }

  private void restartB() throws IOException {
    restartB(Duration.ofDays(1));
  }

  private void restartB(Duration hangTimeout) throws IOException {
    b = nodes.start("B", nodes.builder("B", new Diary(), CODEC).hangTimeout(hangTimeout));
    b.awaitPeers(TIMEOUT).join();
  }

  private void send(String... messages) {
    a.run((_, context) -> List.of(messages).forEach(each -> context.send("B", each))).join();
  }

  private String text() {
    return b.call((diary, _) -> diary.text).join();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  private BlockedChannel<String> blocked() {
    eventually(() -> !b.blockedChannels().join().isEmpty());
    return b.blockedChannels().join().getFirst();
  }

  private void awaitError() {
    assertThatThrownBy(b.ended()::join).hasMessageContaining("StackOverflowError");
  }

  private static void assertRefused(CompletableFuture<?> request, Reason reason, String text) {
    assertThatThrownBy(request::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void aMessageThatHasStoppedAProcessWaitsForAPerson() throws IOException {
    send("1", "!", "2");
    awaitError();
    for (int start = 0; start < 2; start++) {
      restartB();
      assertThat(blocked().message()).isEqualTo("!");
      assertThat(blocked().reason()).contains("stopped an earlier process", "StackOverflowError");
      assertThat(text()).isEqualTo("1");
    }
    assertThat(attempts).hasValue(1);
    assertThat(a.snapshot(TIMEOUT).join().inFlight()).hasSize(2);

    assertThatThrownBy(b.retry(blocked().messageId())::join)
        .hasCauseInstanceOf(OutcomeUnknownException.class);
    restartB();
    onBadInput = () -> {};
    b.retry(blocked().messageId()).join();
    eventually(() -> text().equals("1!2"));
    assertThat(attempts).hasValue(3);
  }

  /** A caller would repeat a refused call, and so stop the successor, too. */
  @Test
  void aCallWhoseStateHasStoppedTheNodeIsNotReportedAsRefused() {
    assertThatThrownBy(b.run((diary, _) -> diary.text = "too deep")::join)
        .hasCauseInstanceOf(OutcomeUnknownException.class);
    awaitError();
  }

  /** Without the check of the round trip, the state is first encoded for the commit. */
  @Test
  void aCallWhoseStateHasStoppedTheCommitIsNotReportedAsRefused() throws IOException {
    Codec<String, String> fragile =
        new DelegatingCodec() {
          @Override
          public boolean skipsRoundTripCheck() {
            return true;
          }

          @Override
          public byte[] encodeState(String state) {
            if (!state.isEmpty()) {
              overflow();
            }
            return super.encodeState(state);
          }
        };
    b = nodes.start("B", new Diary(), fragile);
    assertThatThrownBy(b.run((diary, _) -> diary.text = "1")::join)
        .hasCauseInstanceOf(OutcomeUnknownException.class);
    awaitError();
  }

  @Test
  void aMessageThatHasStoppedTheDecoderIsNotDecodedAgain() throws IOException {
    Codec<String, String> fragile =
        new DelegatingCodec() {
          @Override
          public String decodeMessage(byte[] bytes) {
            throw new OutOfMemoryError("planned");
          }
        };
    b = nodes.start("B", new Diary(), fragile);
    send("1");
    assertThatThrownBy(b.ended()::join).hasMessageContaining("OutOfMemoryError");
    b = nodes.start("B", new Diary(), fragile);
    assertThat(blocked().reason()).contains("OutOfMemoryError");
    restartB();
    b.retry(blocked().messageId()).join();
    assertThat(text()).isEqualTo("1");
  }

  /** Restored messages have no numbers in a log, and these two are even equal. */
  @Test
  void theRightOneOfTheRestoredMessagesIsBlocked() throws IOException {
    onBadInput = StuckNodeTest::refuse;
    send("!", "1", "!", "2");
    blocked();
    String checkpoint = a.checkpoint(TIMEOUT).join();
    attempts.set(0);
    onBadInput =
        () -> {
          if (attempts.get() == 2) {
            overflow();
          }
        };
    var _ = a.restore(checkpoint);
    awaitError();
    restartB();
    b.drop(blocked().messageId()).join();
    eventually(() -> text().endsWith("2"));
    assertThat(text()).isEqualTo("!12");
  }

  /** If it fired before its commit, each successor would set and fire it under another key. */
  @Test
  void aTimerThatHasStoppedAProcessIsKeptUntilItIsRetried() throws IOException {
    send("set a timer");
    awaitError();
    restartB();
    String key = b.blockedTimers().join().firstKey();
    b.run((_, context) -> context.setTimer(key, Instant.EPOCH.plusSeconds(1))).join();
    restartB();
    b.run((_, context) -> context.setTimer(key, Instant.EPOCH.plusSeconds(2))).join();
    b.run((_, context) -> context.setTimer("later", Instant.now())).join();
    eventually(() -> text().equals("later"));
    assertThat(a.snapshot(TIMEOUT).join().timers("B")).containsOnlyKeys(key);
    assertRefused(b.retryTimer("later"), Reason.NOT_FOUND, "later");
    assertThat(attempts).hasValue(1);

    onBadInput = () -> {};
    b.retryTimer(key).join();
    eventually(() -> text().equals("later" + key));
    assertThat(b.blockedTimers().join()).isEmpty();
  }

  @Test
  void aCanceledTimerLeavesNoNoteThatWouldBlockItsSuccessor() throws IOException {
    var _ = b.run((_, context) -> context.setTimer("!", Instant.EPOCH));
    awaitError();
    restartB();
    b.run((_, context) -> context.cancelTimer("!")).join();
    onBadInput = StuckNodeTest::refuse;
    b.run((_, context) -> context.setTimer("!", Instant.EPOCH)).join();
    restartB();
    assertThat(b.blockedTimers().join()).isEmpty();
  }

  private void hang() throws IOException {
    restartB(Duration.ofSeconds(2));
    onBadInput = lock::acquireUninterruptibly;
    send("!");
    eventually(() -> lock.hasQueuedThreads() && !b.isUp());
    assertThat(b.connectedPeers()).isEmpty();
  }

  @Test
  void aHungNodeStopsItsHeartbeatAndContinuesWhenItsCodeReturns() throws IOException {
    hang();
    CompletableFuture<String> waiting = b.call((diary, _) -> diary.text);
    assertRefused(b.snapshot(Duration.ZERO), Reason.TIMED_OUT, "hangs");
    eventually(() -> a.connectedPeers().isEmpty());
    lock.release();
    assertThat(waiting.join()).isEqualTo("!");
    eventually(b::isUp);
    restartB();
    assertThat(b.blockedChannels().join()).isEmpty();
  }

  @Test
  void aHungNodeCanBeClosedAndItsCodeThenChangesNothing() throws IOException {
    hang();
    CompletableFuture<String> waiting = b.call((diary, _) -> diary.text);
    b.close();
    assertRefused(waiting, Reason.STOPPED, "B is closed");
    lock.release();
    restartB();
    assertThat(blocked().reason()).contains("hung an earlier process");
    assertThat(text()).isEmpty();
    assertThat(attempts).hasValue(1);
  }

  /** Returns a call that has begun, and ends when the {@link #lock} is released. */
  private CompletableFuture<String> slowCall() {
    CompletableFuture<String> call =
        b.call((diary, _) -> {
          lock.acquireUninterruptibly();
          return diary.text += "slow";
        });
    eventually(lock::hasQueuedThreads);
    return call;
  }

  @Test
  void closeFinishesTheCallsThatHaveBegunAndRefusesTheOthers() throws Exception {
    CompletableFuture<String> begun = slowCall();
    CompletableFuture<String> waiting = b.call((diary, _) -> diary.text += "waiting");
    Thread closing = Thread.ofPlatform().start(b::close);
    eventually(() -> !b.isUp());
    lock.release();
    closing.join();
    assertThat(begun).isCompletedWithValue("slow");
    assertRefused(waiting, Reason.STOPPED, "B is closed");
    restartB();
    assertThat(text()).isEqualTo("slow");
  }

  @Test
  void aCallCountsTowardsTheLimitEvenIfItsCallerHasGivenUp() {
    var _ = slowCall();
    List<CompletableFuture<?>> waiting = new ArrayList<>();
    for (int i = 1; i < 131_072; i++) {
      waiting.add(b.run((_, _) -> {}));
    }
    assertThat(waiting.getLast()).isNotDone();
    waiting.getFirst().cancel(false);
    assertRefused(b.run((_, _) -> {}).orTimeout(1, TimeUnit.MINUTES), Reason.BUSY, "131,072 calls");
    lock.release();
    waiting.getLast().join();
    assertThat(text()).isEqualTo("slow");
  }

  @Test
  void aSnapshotBehindAFullBlockedChannelFailsAtOnce() {
    onBadInput = StuckNodeTest::refuse;
    var _ = slowCall();
    send("!");
    send(Collections.nCopies(1_500, "").toArray(String[]::new));
    var running = a.snapshot(Duration.ofDays(1));
    a.run((_, _) -> {}).join();
    lock.release();
    assertRefused(running, Reason.FAILED, "channel A→B is blocked");
    assertRefused(a.snapshot(Duration.ofDays(1)), Reason.BUSY, "channel A→B is blocked");
    b.drop(blocked().messageId()).join();
    eventually(() -> a.snapshot(TIMEOUT).handle((_, failure) -> failure == null).join());
  }
}

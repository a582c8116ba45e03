package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Plants each kind of fault at each place where the node B runs the user's code. */
@ExtendWith(QuietLog.class)
@SuppressWarnings("NullAway.Init") // JUnit starts the nodes.
@Tag("long")
class UserCodeTest {

  enum Fault {
    UNCHECKED(2),
    CHECKED(2),
    ERROR(3),
    HANG(4);

    final int column;

    Fault(int column) {
      this.column = column;
    }
  }

  /** What makes B run the faulty code. */
  enum Cause {
    MESSAGE,
    TIMER,
    CALL,
    SNAPSHOT,
    RESTORE,
    START
  }

  /**
   * The columns are the cause, the place, and how many processes go down after an exception, an
   * error and a hang. "commit" is {@code encodeState} without the round-trip check, where only the
   * second process learns whom to blame.
   */
  private static final String TABLE =
      """
      MESSAGE  decodeMessage      0 1 1
      MESSAGE  handler            0 1 1
      MESSAGE  encodeMessage      0 1 1
      MESSAGE  encodeValue        0 1 1
      MESSAGE  decodeValue        0 1 1
      MESSAGE  capture            0 1 1
      MESSAGE  encodeState        0 1 1
      MESSAGE  commit             1 2 2
      MESSAGE  decodeState(undo)  1 1 1
      MESSAGE  restore(undo)      1 1 1
      TIMER    handler            0 1 1
      TIMER    commit             1 2 2
      CALL     handler            0 1 1
      CALL     commit             1 1 1
      CALL     restore(undo)      1 1 1
      CALL     afterCommit        0 1 1
      SNAPSHOT capture            1 1 1
      SNAPSHOT decodeState        0 0 1
      SNAPSHOT decodeMessage      0 0 1
      RESTORE  decodeState        0 0 1
      RESTORE  restore            1 1 1
      START    decodeState        1 1 1
      START    restore            1 1 1
      START    capture            1 1 1
      """;

  private static final String BAD = "!";

  static Stream<Arguments> table() {
    return TABLE
        .lines()
        .map(line -> line.split(" +"))
        .flatMap(row ->
            Stream.of(Fault.values())
                .map(fault -> Arguments.of(row[0], row[1], fault, row[fault.column])));
  }

  /** Appends its input to its state, stores it, and sends it to A. It is also its own codec. */
  private final class Program implements Application<String, String>, Codec<String, String> {
    final String place;
    volatile boolean isArmedForAllInput;
    volatile boolean hasFailed;
    String text = "";
    private String phase = "";

    Program(String place) {
      this.place = place;
    }

    @SuppressWarnings("unchecked") // This is how Kotlin and Lombok throw a checked exception.
    private <E extends Exception> String at(String here, String input) throws E {
      if (place.equals(here) && (isArmedForAllInput || input.contains(BAD))) {
        hasFailed = true;
        switch (fault) {
          case UNCHECKED -> throw new IllegalStateException("planned");
          case CHECKED -> throw (E) new TimeoutException("planned");
          case ERROR -> throw new AssertionError("planned");
          case HANG -> lock.acquireUninterruptibly();
        }
      }
      return input;
    }

    @Override
    public void deliver(String from, String message, Context<String> context) {
      onTimer(message, context);
    }

    @Override
    public void onTimer(String input, Context<String> context) {
      text += at("handler", input);
      context.keyedState("inputs", String.class).put(input, input);
      context.send("A", input);
      context.afterCommit(() -> at("afterCommit", input));
      if (input.equals(BAD) && place.endsWith("(undo)")) {
        phase = BAD;
        throw new IllegalStateException("undo this");
      }
    }

    @Override
    public String capture() {
      return at("capture", text);
    }

    @Override
    public void restore(String state) {
      at("restore(undo)", phase);
      text = at("restore", state);
    }

    @Override
    public boolean skipsRoundTripCheck() {
      return place.equals("commit");
    }

    @Override
    public byte[] encodeMessage(String message) {
      return at("encodeMessage", message).getBytes(UTF_8);
    }

    @Override
    public String decodeMessage(byte[] bytes) {
      return at("decodeMessage", new String(bytes, UTF_8));
    }

    @Override
    public byte[] encodeState(String state) {
      return at("commit", at("encodeState", state)).getBytes(UTF_8);
    }

    @Override
    public String decodeState(byte[] bytes) {
      at("decodeState(undo)", phase);
      return at("decodeState", new String(bytes, UTF_8));
    }

    @Override
    public <V> byte[] encodeValue(V value, Class<V> type) {
      return at("encodeValue", (String) value).getBytes(UTF_8);
    }

    @Override
    public <V> V decodeValue(byte[] bytes, Class<V> type) {
      return type.cast(at("decodeValue", new String(bytes, UTF_8)));
    }
  }

  /** The application of A, which accepts only B's ordinary messages. */
  private record Partner() implements Application<String, String> {
    @Override
    public void deliver(String from, String message, Context<String> context) {
      if (message.equals("stays in flight")) {
        throw new IllegalArgumentException(message);
      }
    }

    @Override
    public String capture() {
      return "";
    }

    @Override
    public void restore(String state) {}
  }

  private final Semaphore lock = new Semaphore(0);
  private volatile Fault fault = Fault.ERROR;
  private Nodes nodes;
  private Node<String, String, Partner> a;
  private Node<String, String, Program> b;
  private Program program;

  @BeforeEach
  void startA(@TempDir Path data) throws IOException {
    nodes = new Nodes(data);
    a = nodes.start("A", new Partner(), new Program("nowhere"));
  }

  @AfterEach
  void stop() {
    lock.release(1_000);
    nodes.close();
  }

  private void startB(String place) throws IOException {
    start(new Program(place));
  }

  private void start(Program next) throws IOException {
    program = next;
    Duration timeout = fault == Fault.HANG ? Duration.ofSeconds(1) : Duration.ofDays(1);
    b = nodes.start("B", nodes.builder("B", next, next).hangTimeout(timeout));
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).ignoreExceptions().until(condition);
  }

  private static <T> T soon(CompletableFuture<T> request) throws Exception {
    return request.get(200, MILLISECONDS);
  }

  private void send(String... messages) {
    eventually(a::isUp);
    a.run((_, context) -> List.of(messages).forEach(each -> context.send("B", each))).join();
  }

  private void awaitText(String text) {
    eventually(() -> soon(b.call((own, _) -> own.text)).equals(text));
  }

  /** Waits until B has met the fault or has blocked its cause, and returns whether B is down. */
  private boolean goesDown() {
    Callable<Boolean> isDown =
        () -> b.ended().isDone() || (fault == Fault.HANG && program.hasFailed && !b.isUp());
    boolean[] survives = {false};
    eventually(() -> {
      boolean hasFailed = program.hasFailed;
      survives[0] =
          !isDown.call()
              && (soon(b.blockedChannels()).size() + soon(b.blockedTimers()).size() > 0
                  || hasFailed);
      return survives[0] || isDown.call();
    });
    return !survives[0];
  }

  @ParameterizedTest(name = "{0} {1} {2}")
  @MethodSource("table")
  void noFaultKeepsANodeDownOrLosesAnything(Cause cause, String place, Fault planted, int down)
      throws Exception {
    fault = planted;
    startB(place);
    send("1");
    awaitText("1");

    assertThat(provoke(cause, place)).as("processes that went down").isEqualTo(down);

    eventually(() -> b.isUp() && a.snapshot(TIMEOUT).join().states().containsKey("B"));
    String kept = place.equals("afterCommit") ? BAD : cause == Cause.MESSAGE ? "ab" : "";
    send("2");
    awaitText("1" + kept + "2");
  }

  /** Returns how many processes go down, and leaves one that runs. */
  private int provoke(Cause cause, String place) throws Exception {
    switch (cause) {
      case MESSAGE, TIMER -> {
        return blockAndGiveUp(cause, place);
      }
      case CALL -> {
        var _ = b.run((own, context) -> own.onTimer(BAD, context));
      }
      case SNAPSHOT -> {
        b.run((_, context) -> context.send("A", "stays in flight")).join();
        eventually(() -> !a.blockedChannels().join().isEmpty());
        program.isArmedForAllInput = true;
        var _ = b.snapshot(TIMEOUT);
      }
      case RESTORE -> {
        String checkpoint = a.checkpoint(TIMEOUT).join();
        startB(place); // A new process must check that it can decode the stored part.
        awaitText("1");
        eventually(() -> a.connectedPeers().contains("B"));
        program.isArmedForAllInput = true;
        var _ = a.restore(checkpoint);
      }
      case START -> failToStart(place);
    }
    boolean isDown = cause == Cause.START || goesDown();
    startB("nowhere");
    return isDown ? 1 : 0;
  }

  private int blockAndGiveUp(Cause cause, String place) throws Exception {
    if (cause == Cause.MESSAGE) {
      send("a", BAD, "b");
    } else {
      var _ = b.run((_, context) -> context.setTimer(BAD, Instant.EPOCH));
    }
    int down = 0;
    for (; goesDown() && down < 3; down++) {
      startB(place);
    }
    b.awaitPeers(TIMEOUT).join();
    String checkpoint = a.checkpoint(TIMEOUT).join();
    giveUp(cause);
    program.hasFailed = false;
    b.restore(checkpoint).join();
    assertThat(goesDown()).as("down after a restore").isFalse();
    startB(place);
    assertThat(goesDown()).as("down after a restart").isFalse();
    giveUp(cause);
    startB(place);
    return down;
  }

  private void giveUp(Cause cause) {
    if (cause == Cause.MESSAGE) {
      eventually(() -> !b.blockedChannels().join().isEmpty());
      b.drop(b.blockedChannels().join().getFirst().messageId()).join();
    } else {
      b.run((_, context) -> context.cancelTimer(BAD)).join();
    }
  }

  private void failToStart(String place) throws Exception {
    Program faulty = new Program(place);
    faulty.isArmedForAllInput = true;
    var start =
        new FutureTask<>(() -> {
          start(faulty);
          return true;
        });
    Thread.ofPlatform().start(start);
    if (fault == Fault.HANG) {
      eventually(lock::hasQueuedThreads);
      faulty.isArmedForAllInput = false;
      lock.release();
      start.get();
    } else {
      assertThatThrownBy(start::get).hasStackTraceContaining("planned");
    }
  }

  /** A's own decoder would hang, too, and a snapshot that is repeated would hang each successor. */
  @Test
  void nobodyDecodesAMessageThatHasStoppedADecoder() throws Exception {
    startB("decodeMessage");
    send(BAD);
    assertThat(goesDown()).isTrue();
    startB("decodeMessage");
    assertThat(goesDown()).isFalse();

    assertThatThrownBy(b.snapshot(TIMEOUT)::join).hasMessageContaining("is blocked, because");
    assertThatThrownBy(a.snapshot(TIMEOUT)::join).hasMessageContaining("is blocked, because");
    String checkpoint = b.checkpoint(TIMEOUT).join();
    b.drop(b.blockedChannels().join().getFirst().messageId()).join();
    b.restore(checkpoint).join();

    assertThat(b.blockedChannels().join()).hasSize(1);
    assertThat(program.hasFailed).isFalse();
  }

  /** The second message or timer is like the first, except that the bug is gone by then. */
  @ParameterizedTest
  @EnumSource(names = {"MESSAGE", "TIMER"})
  void aRestoreBlocksOnlyWhatWasPoisonInItsSnapshot(Cause cause) throws Exception {
    startB("handler");
    Runnable provoke =
        cause == Cause.MESSAGE
            ? () -> send(BAD)
            : () -> b.run((_, context) -> context.setTimer(BAD, context.now())).join();
    provoke.run();
    assertThat(goesDown()).isTrue();
    startB("handler");
    assertThat(goesDown()).isFalse();
    String withPoison = b.checkpoint(TIMEOUT).join();
    giveUp(cause);
    fault = Fault.UNCHECKED;
    provoke.run();
    eventually(() -> program.hasFailed);
    String withInnocent = b.checkpoint(TIMEOUT).join();
    startB("nowhere");
    awaitText(BAD);
    b.awaitPeers(TIMEOUT).join();

    b.restore(withInnocent).join();
    awaitText(BAD);

    b.restore(withPoison).join();
    assertThat(b.blockedChannels().join().size() + b.blockedTimers().join().size()).isOne();
    awaitText("");
  }

  @Test
  void aCoordinatorAnnouncesItsRestoreBeforeARestoredMessageCanHangIt() throws Exception {
    fault = Fault.UNCHECKED;
    startB("handler");
    send(BAD);
    assertThat(goesDown()).isFalse();
    String checkpoint = b.checkpoint(TIMEOUT).join();

    fault = Fault.HANG;
    b.restore(checkpoint).get(TIMEOUT.toMillis(), MILLISECONDS);

    eventually(lock::hasQueuedThreads);
    a.run((_, _) -> {}).join();
  }

  @Test
  void callbacksHaveTheClassLoaderOfTheThreadThatStartedTheNode() throws Exception {
    Map<String, ClassLoader> seen = new ConcurrentHashMap<>();
    Thread own = Thread.currentThread();
    ClassLoader before = own.getContextClassLoader();
    try (var loader = new URLClassLoader(new URL[0], before)) {
      own.setContextClassLoader(loader);
      startB("nowhere");
      own.setContextClassLoader(before);
      var ended = b.ended().thenRun(() -> seen.put("ended", currentLoader()));
      var call =
          b.run(
                  (_, _) -> {
                    lock.acquireUninterruptibly(); // Until the callback is there.
                    seen.put("call", currentLoader());
                  })
              .thenRun(() -> seen.put("callback", currentLoader()));
      lock.release();
      eventually(call::isDone);
      b.close();
      eventually(ended::isDone);

      assertThat(seen).isEqualTo(Map.of("ended", loader, "call", loader, "callback", loader));
    }
  }

  private static ClassLoader currentLoader() {
    return Thread.currentThread().getContextClassLoader();
  }
}

package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node can restart and restore in the heap in which it ran. B runs in a JVM with 128 MB. */
@Tag("long")
class SmallHeapIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int KEYS = 1_400;
  private static final int VALUE_BYTES = 50_000;
  private static final String LONG_KEYS = "add long keys";
  private static final String CLEAR = "clear";

  /** Stores a large value under {@code key}, or replies with the stored one if there is none. */
  record Note(int key, String text) {}

  private static final class Keeper implements Application<Long, Note> {

    private volatile CompletableFuture<String> reply = new CompletableFuture<>();

    @Override
    public void deliver(String from, Note note, Context<Note> context) {
      Map<String, String> values = context.keyedState("values", String.class);
      if (note.text().length() == VALUE_BYTES) {
        throw new IllegalStateException("this blocks the channel, so its messages stay in flight");
      } else if (from.equals("B")) {
        reply.complete(note.text());
      } else if (note.text().isEmpty()) {
        context.send(from, new Note(0, values.getOrDefault("" + note.key(), "?").substring(0, 1)));
      } else if (note.text().equals(CLEAR)) {
        values.clear();
      } else if (note.text().equals(LONG_KEYS)) {
        IntStream.range(0, 90).forEach(i -> values.put("%250d%250d".formatted(note.key(), i), ""));
      } else {
        values.put("" + note.key(), note.text().repeat(VALUE_BYTES));
      }
    }

    @Override
    public Long capture() {
      return 0L;
    }

    @Override
    public void restore(Long state) {}
  }

  private final Path directory;
  private final Keeper keeper = new Keeper();
  private final String portOfB;
  private Node<Long, Note, Keeper> a;
  private Process b;

  SmallHeapIT(@TempDir Path directory) throws Exception {
    this.directory = directory;
    try (ServerSocket free = new ServerSocket(0)) {
      portOfB = "" + free.getLocalPort();
    }
    b = startB();
    a = start("A", keeper, directory.toString(), portOfB);
  }

  /** A connects to B, so B needn't know A's port. */
  private static Node<Long, Note, Keeper> start(
      String name, Keeper keeper, String directory, String portOfB) throws Exception {
    var node =
        Cutline.node(name, keeper)
            .peers(Map.of("A", "127.0.0.1:0", "B", "127.0.0.1:" + portOfB))
            .codec(Codec.json(Long.class, Note.class));
    Path saved = Path.of(directory, "saved");
    var started =
        Files.exists(saved)
            ? node.store(Path.of(directory, "new " + name)).startFrom(saved).start()
            : node.store(Path.of(directory, name)).start();
    started.awaitPeers(TIMEOUT).join(); // On a busy machine, B's start outlasts a request's wait.
    return started;
  }

  /**
   * Runs B. If it reads a number, it sends that many large messages, takes a snapshot and a
   * checkpoint, and ends.
   */
  static void main(String[] arguments) throws Exception {
    try (var b = start("B", new Keeper(), arguments[0], arguments[1])) {
      String messages = IO.readln();
      if (messages != null) {
        for (int key = 0; key < Integer.parseInt(messages); key++) {
          b.run((_, context) -> context.send("A", new Note(0, "x".repeat(VALUE_BYTES)))).join();
        }
        System.out.println(
            b.snapshot(TIMEOUT)
                .thenApply(all -> "" + all.keyedState("A", "small", Integer.class))
                .exceptionally(Throwable::toString)
                .join());
        System.out.println(b.checkpoint(TIMEOUT).exceptionally(_ -> "no checkpoint").join());
      }
    }
  }

  private Process startB() throws Exception {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            SmallHeapIT.class.getName(),
            directory.toString(),
            portOfB)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("B.log").toFile())
        .start();
  }

  private void restartB() throws Exception {
    assertThat(b.isAlive()).as("B is alive").isTrue();
    b.destroyForcibly().waitFor();
    b = startB();
  }

  @AfterEach
  void stop() throws InterruptedException {
    b.destroyForcibly().waitFor();
    a.close();
  }

  private void send(int count, String text) {
    a.run((_, context) ->
            IntStream.range(0, count).forEach(key -> context.send("B", new Note(key, text))))
        .join();
  }

  private String firstLetterOfLastValue() throws Exception {
    keeper.reply = new CompletableFuture<>();
    a.run((_, context) -> context.send("B", new Note(KEYS - 1, ""))).join();
    return keeper.reply.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void snapshotsWithMegabytesInFlightDoNotPileUp() throws Exception {
    send(160, "x".repeat(VALUE_BYTES));
    for (int snapshot = 0; snapshot < 20; snapshot++) {
      assertThat(a.snapshot(TIMEOUT).join().inFlight()).hasSize(160);
    }
    restartB();
    assertThat(a.snapshot(TIMEOUT).join().inFlight()).hasSize(160);
  }

  @Test
  void aSnapshotWithTooMuchInFlightFailsInsteadOfKillingTheNode() throws Exception {
    send(500, "x".repeat(VALUE_BYTES));
    assertThatThrownBy(a.snapshot(TIMEOUT)::join).hasMessageContaining("in flight to B");
    restartB();
    a.awaitPeers(TIMEOUT).join();
  }

  @Test
  void anInitiatorAbortsASnapshotWhoseReportsWouldFillItsHeap() throws Exception {
    b.outputWriter().append("900\n").flush();
    assertThat(b.waitFor()).isZero();
    assertThat(directory.resolve("B.log")).content().contains("too much for the heap of B");
  }

  @Test
  void longKeysThatFillMoreThanHalfOfTheHeapSurviveARestart() throws Exception {
    send(1, "a");
    var _ = a.snapshot(TIMEOUT).join();
    send(KEYS, LONG_KEYS);
    assertThat(firstLetterOfLastValue()).isEqualTo("?");
    restartB();
    assertThat(firstLetterOfLastValue()).isEqualTo("?");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void keyedStateThatFillsMoreThanHalfOfTheHeapIsRestoredAfterEveryValueHasChanged(int clears)
      throws Exception {
    send(KEYS, "a");
    assertThat(firstLetterOfLastValue()).isEqualTo("a");
    String snapshot = a.snapshot(TIMEOUT).join().id();
    send(clears, CLEAR);
    send(KEYS, "b");
    assertThat(firstLetterOfLastValue()).isEqualTo("b");

    a.restore(snapshot).join();

    assertThat(firstLetterOfLastValue()).isEqualTo("a");
    restartB();
    assertThat(firstLetterOfLastValue()).isEqualTo("a");
  }

  /** The cut has the removed entries first, but they fit only after the new ones have gone. */
  @Test
  void keyedStateThatFillsMoreThanHalfOfTheHeapIsRestoredAfterEveryKeyHasChanged()
      throws Exception {
    send(KEYS, "a");
    assertThat(firstLetterOfLastValue()).isEqualTo("a");
    String snapshot = a.snapshot(TIMEOUT).join().id();
    send(1, CLEAR);
    a.run((_, context) ->
            IntStream.range(KEYS, 2 * KEYS).forEach(key -> context.send("B", new Note(key, "b"))))
        .join();
    assertThat(firstLetterOfLastValue()).isEqualTo("?");

    a.restore(snapshot).join();

    assertThat(firstLetterOfLastValue()).isEqualTo("a");
  }

  @Test
  void keyedStateThatIsTooLargeToFetchStillAllowsACheckpoint() throws Exception {
    String value = "x".repeat(VALUE_BYTES);
    a.run((_, context) ->
            IntStream.range(0, KEYS)
                .forEach(key -> context.keyedState("values", String.class).put("" + key, value)))
        .join();
    b.outputWriter().append("0\n").flush();
    assertThat(b.waitFor()).isZero();
    assertThat(directory.resolve("B.log")).content().contains("-Xmx", "use checkpoint", "-B.1.2");
  }

  @Test
  void aSmallMapCanBeReadBesideALargeOne() throws Exception {
    a.run(
            (_, context) -> {
              context.keyedState("small", Integer.class).put("one", 1);
              IntStream.range(0, 700_000)
                  .forEach(key -> context.keyedState("large", Integer.class).put("" + key, 0));
            })
        .join();
    b.outputWriter().append("0\n").flush();
    assertThat(b.waitFor()).isZero();
    assertThat(directory.resolve("B.log")).content().contains("{one=1}");
  }

  @Test
  void keyedStateThatFillsMoreThanHalfOfTheHeapStartsANewSystem() throws Exception {
    send(KEYS, "a");
    assertThat(firstLetterOfLastValue()).isEqualTo("a");
    a.snapshot(TIMEOUT).join().save(directory.resolve("saved"));
    a.close();
    restartB();
    a = start("A", keeper, directory.toString(), portOfB);
    assertThat(firstLetterOfLastValue()).isEqualTo("a");
  }
}

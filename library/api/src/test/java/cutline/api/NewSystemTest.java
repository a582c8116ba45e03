package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.GlobalSnapshot.InFlight;
import cutline.api.RefusedException.Reason;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Each test starts with a saved snapshot of A and B, in which $7 is in flight from A to B. */
@ExtendWith(QuietLog.class)
@Tag("long")
class NewSystemTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);

  /** Holds cash in its state, and savings in keyed state. */
  static final class Till implements Application<Long, Long> {
    long cash;
    boolean isClosed;
    Runnable onRestore = () -> {};
    Consumer<String> onTimer =
        _ -> {
          throw new IllegalStateException("this keeps the timer");
        };

    @Override
    public void onTimer(String key, Context<Long> context) {
      onTimer.accept(key);
    }

    @Override
    public void deliver(String from, Long dollars, Context<Long> context) {
      cash += dollars;
      if (isClosed) {
        throw new IllegalStateException("the till is closed");
      }
    }

    @Override
    public Long capture() {
      return cash;
    }

    @Override
    public void restore(Long earlier) {
      cash = earlier;
      onRestore.run();
    }
  }

  @TempDir private Path data;
  private final Map<String, String> addresses = new HashMap<>();
  private final List<Node<Long, Long, Till>> running = new ArrayList<>();
  private Node<Long, Long, Till> a;
  private Node<Long, Long, Till> b;
  private GlobalSnapshot<Long, Long> saved;
  private Path file;

  private NodeBuilder<Long, Long, Till> builder(String name, Till till, String members) {
    Map<String, String> peers = new TreeMap<>(addresses);
    peers.keySet().removeIf(peer -> !members.contains(peer));
    return Cutline.node(name, till).inMemory().peers(peers).codec(CODEC);
  }

  private NodeBuilder<Long, Long, Till> fresh(String name, String members) {
    return builder(name, new Till(), members).store(data.resolve("new-" + name));
  }

  private Node<Long, Long, Till> start(NodeBuilder<Long, Long, Till> node) throws IOException {
    running.add(node.start());
    return running.getLast();
  }

  @BeforeEach
  void saveASnapshot() throws IOException {
    try (var one = new ServerSocket(0);
        var two = new ServerSocket(0);
        var three = new ServerSocket(0)) {
      Map.of("A", one, "B", two, "C", three)
          .forEach((name, free) -> addresses.put(name, "localhost:" + free.getLocalPort()));
    }
    b = start(builder("B", new Till(), "AB"));
    a = start(builder("A", new Till(), "AB"));
    a.awaitPeers(TIMEOUT).join();
    b.run(
            (till, context) -> {
              till.isClosed = true;
              till.cash = 20;
              context.keyedState("savings", Long.class).putAll(Map.of("Ann", 1L, "Bob", 2L));
            })
        .join();
    a.run(
            (till, context) -> {
              till.cash = 10;
              context.keyedState("savings", Long.class).put("Ann", 4L);
              context.send("B", 7L);
            })
        .join();
    saved = b.snapshot(TIMEOUT).join();
    assertThat(saved.inFlight()).containsExactly(new InFlight<>("A", "B", 7L));
    file = data.resolve("saved");
    saved.save(file);
  }

  @AfterEach
  void stop() {
    running.forEach(Node::close);
    running.clear();
  }

  @Test
  void aMemberJoinsAndRestartsDoNotApplyTheSnapshotAgain() throws IOException {
    stop();
    start(fresh("C", "ABC").startFrom(file));
    start(fresh("B", "ABC").startFrom(file));
    start(fresh("A", "ABC").startFrom(file)).run((till, _) -> till.cash += 100).join();
    stop();
    start(fresh("C", "ABC").startFrom(file));
    start(fresh("B", "ABC").startFrom(file));
    var now = start(fresh("A", "ABC")).snapshot(TIMEOUT).join();
    assertThat(now.states()).isEqualTo(Map.of("A", 110L, "B", 27L, "C", 0L));
    assertThat(now.inFlight()).isEmpty();
    assertThat(now.keyedState("B", "savings", Long.class)).isEqualTo(Map.of("Ann", 1L, "Bob", 2L));
  }

  @Test
  void aJoiningMemberCanBeGivenKeys() throws IOException {
    stop();
    saved.withKeyedState("C", "savings", Long.class, Map.of("Cy", 3L)).save(file);
    GlobalSnapshot.load(file, CODEC).save(file);
    assertThatThrownBy(() -> start(fresh("A", "AB").startFrom(file)))
        .hasMessageContaining("state of C");
    start(fresh("A", "ABC").store(data.resolve("third-A")).startFrom(file));
    start(fresh("B", "ABC").startFrom(file));
    var c = start(fresh("C", "ABC").startFrom(file));
    assertThat(c.call((_, context) -> context.keyedState("savings", Long.class).get("Cy")).join())
        .isEqualTo(3);
  }

  @Test
  void aStoreWhoseSnapshotWasNeverReadDoesNotStartEmpty() throws IOException {
    stop();
    assertThatThrownBy(() -> start(fresh("A", "AB").startFrom(data.resolve("missing"))))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> start(fresh("A", "AB"))).hasMessageContaining("with startFrom again");
    a = start(fresh("A", "AB").startFrom(file));
    start(fresh("B", "AB").startFrom(file));
    assertThat(a.call((till, _) -> till.cash).join()).isEqualTo(10);
  }

  @Test
  void aNodeThatHasLostItsDirectoryConfirmsNothing() throws IOException {
    b.close();
    var empty = start(fresh("B", "AB"));
    CutlineTest.assertRefused(
        empty.run((till, _) -> till.cash++), Reason.OUTDATED_STATE, "without its latest state");
  }

  @Test
  void aMemberLeavesOnlyIfAnHeirTakesEverything() throws IOException {
    stop();
    assertThatThrownBy(() -> start(fresh("A", "A").startFrom(file)))
        .hasMessageContaining("contains the state of B, which would be lost");
    assertThatThrownBy(() -> saved.without("B", "B", Long::sum))
        .hasMessage("B can't be its own heir");
    assertThatThrownBy(() -> saved.without("B", "X", Long::sum))
        .hasMessage("B and X must both be in [A, B]");
    assertThatThrownBy(() -> saved.without("B", "A", Long::sum))
        .hasMessageStartingWith("B and A both have the entry 'savings Ann'");
    assertThatThrownBy(() -> saved.withKeyedState("A", "my savings", Long.class, Map.of("Ann", 5L)))
        .hasMessageContaining("no spaces");
    saved
        .withKeyedState("A", "savings", Long.class, Map.of("Ann", 5L))
        .withKeyedState("B", "savings", Long.class, Map.of("Bob", 2L))
        .without("B", "A", Long::sum)
        .save(file);
    Till closed = new Till();
    closed.isClosed = true;
    var heir = start(builder("A", closed, "A").startFrom(file));
    var now = heir.snapshot(TIMEOUT).join();
    assertThat(now.states()).isEqualTo(Map.of("A", 30L));
    assertThat(now.inFlight()).containsExactly(new InFlight<>("A", "A", 7L));
    assertThat(now.keyedState("A", "savings", Long.class)).isEqualTo(Map.of("Ann", 5L, "Bob", 2L));
  }

  @Test
  void processesWithDifferentOriginsStayApart() throws IOException {
    a.close();
    var newA = start(fresh("A", "AB").startFrom(file));
    Duration brief = Duration.ofMillis(300);
    assertThatThrownBy(newA.awaitPeers(brief)::join).hasRootCauseMessage("A is not connected to B");
    b.close();
    Path other = data.resolve("other");
    saved.withKeyedState("A", "savings", Long.class, Map.of()).save(other);
    start(fresh("B", "AB").startFrom(other));
    assertThatThrownBy(newA.awaitPeers(Duration.ofMillis(1_500))::join)
        .hasCauseInstanceOf(RefusedException.class);
    stop();
    assertThatThrownBy(() -> start(fresh("B", "AB").startFrom(file)))
        .hasMessageContaining("use a new store");
  }

  record Cash(long dollars) {
    public boolean isEmpty() {
      return dollars == 0;
    }
  }

  record Coins(long cents) {}

  @Test
  void readingAValueAsAnotherTypeDoesNotChangeIt() {
    List<BigDecimal> exact = List.of(new BigDecimal("12345678901234567890.123456789"));
    a.run((_, context) ->
            context.keyedState("p", BigDecimal[].class).put("k", exact.toArray(BigDecimal[]::new)))
        .join();
    assertThatThrownBy(
            a.call((_, context) -> context.keyedState("p", double[].class).get("k"))::join)
        .hasMessageContainingAll("'p k'", "at /0");
    assertThat(a.call((_, context) -> context.keyedState("p", BigDecimal[].class).get("k")).join())
        .containsExactlyElementsOf(exact);
  }

  @Test
  void aSnapshotCanBeConvertedToANewFormat() throws IOException {
    Codec<Cash, Cash> newer = Codec.json(Cash.class, Cash.class);
    assertThatThrownBy(() -> GlobalSnapshot.load(file, newer)).hasMessageContaining("convert");
    GlobalSnapshot.load(file, CODEC).convert(newer, Cash::new, Cash::new).save(file);
    var converted = GlobalSnapshot.load(file, newer);
    assertThat(converted.states()).containsEntry("B", new Cash(20));
    assertThat(converted.inFlight()).containsExactly(new InFlight<>("A", "B", new Cash(7)));
    assertThat(converted.keyedState("A", "savings", Long.class)).containsEntry("Ann", 4L);
    assertThatThrownBy(() -> GlobalSnapshot.load(file, Codec.json(Coins.class, Coins.class)))
        .hasMessageContaining("dollars");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1]++;
    Files.write(file, bytes);
    assertThatThrownBy(() -> GlobalSnapshot.load(file, newer)).hasMessageContaining("is damaged");
    Files.write(file, Arrays.copyOf(bytes, 29));
    assertThatThrownBy(() -> GlobalSnapshot.load(file, newer))
        .hasMessageContaining("is not a snapshot");
  }

  @Test
  void messagesThatBlockAChannelCanBeRetriedOrDropped() {
    a.run((_, context) -> context.send("B", 9L)).join();
    a.snapshot(TIMEOUT).join();
    var blocked = b.blockedChannels().join();
    assertThat(blocked).extracting(each -> each.from() + each.message()).containsExactly("A7");
    String first = blocked.getFirst().messageId();
    CutlineTest.assertRefused(b.retry(first), Reason.FAILED, "the till is closed");
    b.drop(first).join();
    assertThatThrownBy(b.retry(first)::join).hasMessageContaining("no message with the id");
    b.run((till, _) -> till.isClosed = false).join();
    b.retry(b.blockedChannels().join().getFirst().messageId()).join();
    var now = b.snapshot(TIMEOUT).join();
    assertThat(now.states()).containsEntry("B", 29L);
    assertThat(now.inFlight()).isEmpty();
    assertThat(b.restorable().join()).contains(saved.id(), now.id());
  }

  @Test
  void anotherSystemsSnapshotWithTheSameNumberIsNotRestored() throws IOException {
    running.forEach(Node::close);
    b = start(fresh("B", "AB"));
    a = start(fresh("A", "AB"));
    String own = b.snapshot(TIMEOUT).join().id();
    assertThat(List.of(own, saved.id())).allMatch(id -> id.endsWith("-B.1.1"));
    CutlineTest.assertRefused(
        a.restore(saved.id()), RefusedException.Reason.NOT_FOUND, "a different snapshot");

    b.restore(own).join();
    assertThat(b.restorable().join()).containsExactly(own);
  }

  @Test
  void aNodeThatHasMissedTheOutcomeOfARestoreConfirmsNoCall() throws IOException {
    stop();
    b = start(fresh("B", "AB"));
    a = start(fresh("A", "AB"));
    String id = a.snapshot(TIMEOUT).join().id();
    a.run((till, _) -> till.onRestore = b::close).join();
    var _ = a.restore(id);
    assertThat(b.ended()).succeedsWithin(TIMEOUT);
    stop();

    b = start(fresh("B", "AB"));
    List.of(
            b.run((till, _) -> till.cash++),
            b.call((till, _) -> till.cash++),
            b.call((till, _) -> till.cash),
            b.retry("1.1"),
            b.drop("1.1"))
        .forEach(change -> CutlineTest.assertRefused(change, Reason.BUSY, "a restore"));
    assertThat(b.isUp()).isTrue();

    start(fresh("A", "AB"));
    b.awaitPeers(TIMEOUT).join();
    assertThat(b.call((till, _) -> ++till.cash).join()).isOne();
  }

  @Test
  void aCheckpointRestoresKeyedStateAndMessagesInFlight() {
    String id = a.checkpoint(TIMEOUT).join();
    b.run((_, context) -> context.keyedState("savings", Long.class).clear()).join();
    b.drop(b.blockedChannels().join().getFirst().messageId()).join();
    b.restore(id).join();

    var now = b.snapshot(TIMEOUT).join();
    assertThat(now.keyedState("B", "savings", Long.class)).containsOnlyKeys("Ann", "Bob");
    assertThat(now.inFlight()).isEqualTo(saved.inFlight());
  }

  @Test
  void anHeirStartsWithTheTimersOfBoth() throws Exception {
    Map.of(a, "x", b, "y")
        .forEach((node, key) ->
            node.run(
                    (_, context) -> {
                      context.setTimer(key, Instant.MIN);
                      context.keyedState("savings", Long.class).clear();
                    })
                .join());
    a.snapshot(TIMEOUT).join().without("B", "A", Long::sum).save(file);
    stop();
    BlockingQueue<String> fired = new LinkedBlockingQueue<>();
    Till heir = new Till();
    heir.onTimer = fired::add;
    start(builder("A", heir, "A").startFrom(file));

    assertThat(fired.poll(1, TimeUnit.MINUTES)).isEqualTo("x");
    assertThat(fired.poll(1, TimeUnit.MINUTES)).isEqualTo("y");
  }
}

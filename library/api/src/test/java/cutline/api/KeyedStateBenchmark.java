package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures keyed state with 100,000 entries per process; see docs/benchmarks.md. */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class KeyedStateBenchmark {

  private static final int ENTRIES = 100_000;
  private static final int CHANGES_PER_CALL = 1_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  record Article(String name, long crates) {}

  static final class Shelves implements Application<Integer, Integer> {
    @Override
    public void deliver(String from, Integer message, Sender<Integer> sender) {}

    @Override
    public Integer capture() {
      return 0;
    }

    @Override
    public void restore(Integer state) {}
  }

  @TempDir private Path data;
  private final Random random = new Random(1);

  @Test
  void measure() throws IOException {
    Map<String, String> peers;
    try (var one = new ServerSocket(0);
        var two = new ServerSocket(0)) {
      peers =
          Map.of("A", "localhost:" + one.getLocalPort(), "B", "localhost:" + two.getLocalPort());
    }
    try (var a = start("A", peers);
        var b = start("B", peers)) {
      a.awaitPeers(TIMEOUT).join();
      for (String round : List.of("warm-up", "measured")) {
        List<Long> changes = new ArrayList<>();
        List<Long> reads = new ArrayList<>();
        List<Long> quiet = new ArrayList<>();
        List<Long> atInitiator = new ArrayList<>();
        List<Long> atMember = new ArrayList<>();
        List<Long> snapshots = new ArrayList<>();
        for (int turn = 0; turn < 20; turn++) {
          for (int call = 0; call < 5; call++) {
            changes.add(change(a, CHANGES_PER_CALL) / CHANGES_PER_CALL);
          }
          for (int call = 0; call < 500; call++) {
            reads.add(time(() -> a.call((_, sender) -> stock(sender).get("7")).join()));
            quiet.add(change(a, 1));
          }
          long start = System.nanoTime();
          CompletableFuture<GlobalSnapshot<Integer, Integer>> snapshot = a.snapshot(TIMEOUT);
          while (!snapshot.isDone()) {
            atInitiator.add(change(a, 1));
            atMember.add(change(b, 1));
          }
          snapshots.add(System.nanoTime() - start);
          assertThat(snapshot.join().keyedState("B", "stock", Article.class)).hasSize(ENTRIES);
        }
        print(round + ": one of 1,000 changes in a call", changes);
        print(round + ": a call that reads", reads);
        print(round + ": a call with one change", quiet);
        print(round + ": the same during a snapshot, at the initiator", atInitiator);
        print(round + ": the same during a snapshot, at the other process", atMember);
        print(round + ": a snapshot", snapshots);
      }
    }
  }

  private Cutline<Integer, Integer, Shelves> start(String name, Map<String, String> peers)
      throws IOException {
    var node =
        Cutline.node(name, new Shelves())
            .peers(peers)
            .store(data.resolve(name))
            .codec(Codec.json(Integer.class, Integer.class))
            .start();
    node.run((_, sender) -> IntStream.range(0, ENTRIES).forEach(key -> put(key, 0, sender))).join();
    return node;
  }

  private static Map<String, Article> stock(Sender<Integer> sender) {
    return sender.keyedState("stock", Article.class);
  }

  private static void put(int key, long crates, Sender<Integer> sender) {
    stock(sender).put("" + key, new Article("article " + key, crates));
  }

  /** Returns the nanoseconds until the changes are on disk. */
  private long change(Cutline<Integer, Integer, Shelves> node, int count) {
    int[] keys = random.ints(count, 0, ENTRIES).toArray();
    long crates = random.nextInt(1_000_000);
    return time(() ->
        node.run((_, sender) -> IntStream.of(keys).forEach(key -> put(key, crates, sender)))
            .join());
  }

  private static long time(Runnable action) {
    long start = System.nanoTime();
    action.run();
    return System.nanoTime() - start;
  }

  private static void print(String what, List<Long> nanos) {
    nanos.sort(null);
    System.out.printf(
        "%s: p50 %,.1f us, p99 %,.1f us, max %,.1f us (%,d samples)%n",
        what,
        nanos.get(nanos.size() / 2) / 1e3,
        nanos.get(nanos.size() * 99 / 100) / 1e3,
        nanos.getLast() / 1e3,
        nanos.size());
  }
}

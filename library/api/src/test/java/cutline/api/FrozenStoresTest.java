package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.api.GlobalSnapshot.InFlight;
import cutline.api.RefusedException.Reason;
import cutline.servers.Ports;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what each release has stored, in {@code verification/frozen/write}. If a change breaks this
 * test, users' data breaks, too, so never replace these files.
 *
 * <p>In each release's first system, A sent 5, and B sent -1 and set a timer. After a snapshot, A
 * sent 7, and 30 while B was down. The system {@code earlier} is older than 133a6700, and has no
 * timer.
 */
class FrozenStoresTest {

  private static final Codec<Long, Long> CODEC = Codec.json(Long.class, Long.class);

  @TempDir private Path directory;

  /** Adds up its messages, and 1,000 for a timer. A negative message blocks its channel. */
  private static final class Sum implements Application<Long, Long> {
    private long sum;

    @Override
    public void deliver(String from, Long number, Context<Long> context) {
      if (number < 0) {
        throw new IllegalArgumentException("negative");
      }
      sum += number;
      context.keyedState("last", Long.class).put(from, number);
    }

    @Override
    public void onTimer(String key, Context<Long> context) {
      sum += 1_000;
    }

    @Override
    public Long capture() {
      return sum;
    }

    @Override
    public void restore(Long state) {
      sum = state;
    }
  }

  /** Returns a copy of a frozen directory. */
  private Path copy(String system) throws IOException {
    return Frozen.copy(system, directory.resolve("data"));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
  }

  private static void awaitState(Node<Long, Long, Sum> node, long sum, long last) {
    eventually(() -> {
      var snapshot = node.snapshot(TIMEOUT).join();
      assertThat(snapshot.states()).isEqualTo(Map.of("A", 0L, "B", sum));
      assertThat(snapshot.keyedState("B", "last", Long.class)).isEqualTo(Map.of("A", last));
      assertThat(snapshot.inFlight()).containsExactly(new InFlight<>("B", "A", -1L));
    });
  }

  private void assertResumeAndRestore(
      String release, UnaryOperator<NodeBuilder<Long, Long, Sum>> store) throws IOException {
    long timer = release.equals("earlier") ? 0 : 1_000;
    try (Nodes nodes = new Nodes(directory.resolve("data"));
        var a = store.apply(nodes.builder("A", new Sum(), CODEC)).start()) {
      if (release.equals("133a6700")) { // Later releases know that a copy has moved.
        assertThat(a.call((_, context) -> context.backlog("B")).join()).as("alone").isPositive();
      }
      try (var _ = store.apply(nodes.builder("B", new Sum(), CODEC)).start()) {
        a.awaitPeers(TIMEOUT).join();
        String kept = a.restorable().join().getFirst();
        awaitState(a, timer + 42, 30);
        a.restore(kept).join();
        awaitState(a, timer + 5, 5);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"earlier", "133a6700", "33aa115a", "1152c5b4"})
  void nodesResumeFromTheirDirectories(String release) throws IOException {
    copy(release);
    assertResumeAndRestore(release, builder -> builder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"133a6700", "33aa115a", "1152c5b4"})
  @Tag("long")
  void nodesResumeFromTheirDatabase(String release) throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      var source = Frozen.load(release, server);
      assertResumeAndRestore(release, builder -> builder.store(source, "public"));
    }
  }

  @ParameterizedTest
  @CsvSource({"earlier, 5", "133a6700, 1005", "33aa115a, 1005", "1152c5b4, 1005"})
  void aNewSystemStartsFromTheSavedSnapshot(String release, long sum) throws IOException {
    Path saved = Frozen.ALL.resolve(release + "/saved.snapshot");
    try (Nodes nodes = new Nodes(directory);
        var a = nodes.builder("A", new Sum(), CODEC).startFrom(saved).start();
        var _ = nodes.builder("B", new Sum(), CODEC).startFrom(saved).start()) {
      awaitState(a, sum, 5);
    }
  }

  /**
   * A sent B 5, and then both added C. A sent C 7, and C sent -1. After a snapshot, A sent 30 while
   * C was down.
   */
  @ParameterizedTest
  @ValueSource(strings = {"33aa115a", "1152c5b4"})
  void aSystemThatHasGrownResumesAndRestores(String release) throws IOException {
    Path data = copy(release + "/grown");
    var saved = GlobalSnapshot.load(data.resolve("saved.snapshot"), CODEC);
    assertThat(saved.states()).isEqualTo(Map.of("A", 0L, "B", 5L, "C", 7L));
    Map<String, String> third = Map.of("C", "localhost:" + Ports.free());
    try (Nodes nodes = new Nodes(data);
        var a = nodes.builder("A", new Sum(), CODEC).peers(third).start();
        var _ = nodes.builder("B", new Sum(), CODEC).peers(third).start();
        var _ = nodes.builder("C", new Sum(), CODEC).peers(third).start()) {
      eventually(() ->
          assertThat(a.snapshot(TIMEOUT).join().states())
              .isEqualTo(Map.of("A", 0L, "B", 5L, "C", 37L)));
      a.restore(saved.id()).join();
      eventually(() -> {
        var snapshot = a.snapshot(TIMEOUT).join();
        assertThat(snapshot.states()).isEqualTo(saved.states());
        assertThat(snapshot.inFlight()).containsExactly(new InFlight<>("C", "A", -1L));
      });
    }
  }

  /**
   * A timer stopped A, and after a restart, the message 13 did. At B, the order was the reverse.
   * Neither has been started since.
   */
  @ParameterizedTest
  @ValueSource(strings = {"33aa115a", "1152c5b4"})
  void whatHasStoppedANodeStaysBlockedUntilARetry(String release) throws IOException {
    try (Nodes nodes = new Nodes(copy(release + "/stopped"))) {
      for (var node :
          List.of(nodes.start("A", new Sum(), CODEC), nodes.start("B", new Sum(), CODEC))) {
        eventually(() -> assertThat(node.blockedChannels().join()).hasSize(1));
        BlockedChannel<Long> blocked = node.blockedChannels().join().getFirst();
        assertThat(blocked.reason()).contains("StackOverflowError: a fatal message");
        assertThat(node.blockedTimers().join().get("fatal")).contains("a fatal timer");
        assertThat(node.call((sum, _) -> sum.sum).join()).isZero();
        node.retry(blocked.messageId()).join();
        node.retryTimer("fatal").join();
        eventually(() -> assertThat(node.call((sum, _) -> sum.sum).join()).isEqualTo(1_013));
      }
    }
  }

  private static String refusal(Node<Long, Long, Sum> node, String text) {
    var call = node.run((_, _) -> {});
    CutlineTest.assertRefused(call, Reason.OUTDATED_STATE, text);
    return String.valueOf(call.exceptionNow().getMessage());
  }

  /** A was started from a store that lacks something, and has stored B's report of that. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          everything | entries, but was sent only 0    | Start it with its earlier store
          sent       | entries, but was sent only      | If there is none, start anew
          received   | were acknowledged, but only     | If there is none, start anew
          original   | entries that differ from those  | If there is none, start anew
          restore    | in epoch 1, but A is in epoch 0 | If there is none, start anew
          """)
  void aStaleStoreStaysRefusedWithoutItsPeer(String lacks, String cause, String advice)
      throws IOException {
    for (String release : List.of("33aa115a", "1152c5b4")) {
      Path data = Frozen.copy(release + "/lacks-" + lacks, directory.resolve(release));
      try (Nodes nodes = new Nodes(data)) {
        assertThat(refusal(nodes.start("A", new Sum(), CODEC), cause)).contains(advice);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"33aa115a", "1152c5b4"})
  void aStoreThatLacksOnlyAStartCanAcceptThatLoss(String release) throws IOException {
    try (Nodes nodes = new Nodes(copy(release + "/lacks-start"))) {
      String refusal = refusal(nodes.start("A", new Sum(), CODEC), "accept the loss");
      Files.createFile(Path.of(refusal.replaceAll(".*create the file (.+), and restart.*", "$1")));
      var a = nodes.start("A", new Sum(), CODEC);
      nodes.start("B", new Sum(), CODEC);
      eventually(() -> assertThat(a.call((sum, _) -> sum.sum).join()).isEqualTo(5));
    }
  }
}

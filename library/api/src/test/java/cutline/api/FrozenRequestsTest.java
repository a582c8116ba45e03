package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the requests that 0.2.0 has stored, in {@code verification/frozen/write}. If a change
 * breaks this test, users' data breaks, too, so never replace these files. At the node A:
 *
 * <ol>
 *   <li>"ann" paid, and A took the first checkpoint.
 *   <li>"lost" paid, and a restore of that checkpoint forgot it.
 *   <li>"bob" paid. The provider never answered the charge of "stuck", and A never replied to
 *       "idle". Then A took the saved snapshot.
 *   <li>"cat" paid. The mailer's answer stopped A, and the next process blocked it.
 *   <li>A took a last checkpoint, and the request "fatal" stopped it again.
 * </ol>
 *
 * <p>In its directory, B has a state that takes several chunks.
 */
class FrozenRequestsTest {

  private static final String SYSTEM = "1152c5b4/requests";
  private static final Path SAVED = Frozen.ALL.resolve(SYSTEM + "/saved.snapshot");
  private static final Codec<String, String> CODEC = Codec.json(String.class, String.class);

  @TempDir private Path directory;

  private final List<String> charged = new CopyOnWriteArrayList<>();

  private static final class Shop implements Application<String, String> {
    private String paid = "";

    @Override
    public void onRequest(String key, String request, Context<String> context) {
      context.request("provider", key, key);
    }

    @Override
    public void deliver(String from, String answer, Context<String> context) {
      paid += answer + " ";
      context.reply(answer, "paid " + answer);
    }

    @Override
    public String capture() {
      return paid;
    }

    @Override
    public void restore(String state) {
      paid = state;
    }
  }

  private NodeBuilder<String, String, Shop> builder(Nodes nodes, String name) {
    return nodes
        .builder(name, new Shop(), CODEC)
        .keepReplies(Duration.ofDays(3_650))
        .service("mailer", 1, TIMEOUT, (_, mail, _) -> mail)
        .service(
            "provider",
            1,
            TIMEOUT,
            (_, order, _) -> {
              charged.add(order);
              return order;
            });
  }

  private static String buy(Node<String, String, Shop> node, String key) {
    return node.request(key, "buy", TIMEOUT).join();
  }

  private static List<String> forgotten(Node<String, String, Shop> node) {
    return node.forgotten().join().stream().map(Request::message).toList();
  }

  private static void assertAnswerIsBlocked(Node<String, String, Shop> node) {
    await().atMost(TIMEOUT).until(() -> !node.blockedChannels().join().isEmpty());
    assertThat(node.blockedChannels().join())
        .singleElement()
        .satisfies(blocked -> assertThat(blocked.reason()).contains("a fatal answer"));
  }

  /** Returns the length of B's state. */
  private int assertOpensWhole(UnaryOperator<NodeBuilder<String, String, Shop>> store)
      throws IOException {
    try (Nodes nodes = new Nodes(directory.resolve("data"));
        var a = store.apply(builder(nodes, "A")).start();
        var b = store.apply(builder(nodes, "B")).start()) {
      a.awaitPeers(TIMEOUT).join();
      for (String key : List.of("ann", "bob", "cat", "stuck")) {
        assertThat(buy(a, key)).isEqualTo("paid " + key);
      }
      assertThat(charged).containsExactly("stuck");
      assertThat(a.call((shop, _) -> shop.paid).join()).isEqualTo("ann bob cat stuck ");
      var idle = a.request("idle", "wait", TIMEOUT);
      a.run((_, context) -> context.reply("idle", "at last")).join();
      assertThat(idle.join()).isEqualTo("at last");
      assertThat(forgotten(a)).containsExactly("lost");
      CutlineTest.assertRefused(
          a.request("fatal", "crash", TIMEOUT), Reason.FAILED, "a fatal request");
      assertAnswerIsBlocked(a);
      int length = b.call((shop, _) -> shop.paid.length()).join();

      List<String> kept = a.restorable().join();
      assertThat(kept).hasSize(3);
      String upgraded = a.checkpoint(TIMEOUT).join();
      a.restore(kept.getLast()).join();
      assertAnswerIsBlocked(a);
      a.awaitPeers(TIMEOUT).join();
      a.restore(kept.getFirst()).join();
      assertThat(a.call((shop, _) -> shop.paid).join()).isEqualTo("ann ");
      assertThat(forgotten(a)).containsExactlyInAnyOrder("lost", "bob", "stuck", "cat", "hello");
      assertThat(buy(a, "ann")).isEqualTo("paid ann");
      assertThat(a.forgottenReplies())
          .map(ForgottenReply::key)
          .containsExactlyInAnyOrder("bob", "cat", "stuck", "idle");
      a.awaitPeers(TIMEOUT).join();
      a.restore(upgraded).join();
      assertThat(buy(a, "cat")).isEqualTo("paid cat");
      assertThat(forgotten(a)).containsExactly("lost");
      assertThat(charged).containsExactly("stuck");
      return length;
    }
  }

  @Test
  void directoriesOpenWhole() throws IOException {
    Frozen.copy(SYSTEM, directory.resolve("data"));
    assertThat(assertOpensWhole(builder -> builder)).isEqualTo(1_100_000);
  }

  @Test
  @Tag("long")
  void aDatabaseOpensWhole() throws Exception {
    try (PostgresCluster server = new PostgresCluster()) {
      var source = Frozen.load(SYSTEM, server);
      assertThat(assertOpensWhole(builder -> builder.store(source, "public"))).isZero();
    }
  }

  @Test
  void aNewSystemHasTheSavedRequestsAndReplies() throws IOException {
    assertThat(GlobalSnapshot.load(SAVED, CODEC).unanswered())
        .extracting(Request::service, Request::message)
        .containsExactlyInAnyOrder(
            tuple(null, "buy"), tuple(null, "wait"), tuple("provider", "stuck"));
    try (Nodes nodes = new Nodes(directory);
        var a = builder(nodes, "A").startFrom(SAVED).start();
        var _ = builder(nodes, "B").startFrom(SAVED).start()) {
      a.awaitPeers(TIMEOUT).join();
      for (String key : List.of("ann", "bob", "stuck")) {
        assertThat(buy(a, key)).isEqualTo("paid " + key);
      }
      assertThat(charged).containsExactly("stuck");
    }
  }
}

package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node with the wrong store confirms nothing. Of the nodes A, B and C, the first dials its peers
 * and the last is dialed, so most cases are tried with both. A store has a name, which is at first
 * its node's.
 */
abstract class StaleStoreContract {

  static final class Wallet implements Application<Integer, Integer> {
    final AtomicInteger timers = new AtomicInteger();
    int dollars = 100;

    @Override
    public void deliver(String from, Integer amount, Context<Integer> context) {
      dollars += amount;
    }

    @Override
    public void onTimer(String key, Context<Integer> context) {
      timers.incrementAndGet();
    }

    @Override
    public Integer capture() {
      return dollars;
    }

    @Override
    public void restore(Integer state) {
      dollars = state;
    }
  }

  private static final List<String> NAMES = List.of("A", "B", "C");

  /** Each node has two addresses. */
  private final List<String> ports = Nodes.freePorts(2 * NAMES.size());

  private final List<Node<?, ?, ?>> started = new ArrayList<>();
  private final Map<String, Node<Integer, Integer, Wallet>> nodes = new TreeMap<>();

  abstract void useStore(NodeBuilder<?, ?, ?> builder, String store) throws Exception;

  abstract void copy(String store, String to) throws Exception;

  /** Does what a refusal tells the operator to do. */
  abstract void follow(String refusal) throws Exception;

  @AfterEach
  void stopNodes() {
    started.forEach(Node::close);
  }

  private NodeBuilder<Integer, Integer, Wallet> builder(
      String name, String store, int slot, Wallet wallet) throws Exception {
    Map<String, String> peers = new TreeMap<>();
    for (String each : NAMES) {
      int first = 2 * NAMES.indexOf(each);
      peers.put(
          each,
          ports.subList(first, first + 2).stream().map("127.0.0.1:"::concat).collect(joining(",")));
    }
    var builder =
        Cutline.node(name, wallet)
            .peers(peers)
            .listen(Integer.parseInt(ports.get(2 * NAMES.indexOf(name) + slot)))
            .codec(Codec.json(Integer.class, Integer.class));
    useStore(builder, store);
    return builder;
  }

  private Node<Integer, Integer, Wallet> start(NodeBuilder<Integer, Integer, Wallet> builder)
      throws IOException {
    var node = builder.start();
    started.add(node);
    return node;
  }

  /** Starts a node on this store, after stopping the one that {@link #node} returns. */
  private Node<Integer, Integer, Wallet> start(String name, String store) throws Exception {
    stop(name);
    nodes.put(name, start(builder(name, store, 0, new Wallet())));
    return node(name);
  }

  private Node<Integer, Integer, Wallet> startSecond(String name, String store) throws Exception {
    return start(builder(name, store, 1, new Wallet()));
  }

  private Node<Integer, Integer, Wallet> node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void stop(String... names) {
    Stream.of(names).filter(nodes::containsKey).map(nodes::remove).forEach(Node::close);
  }

  private void startAll() throws Exception {
    for (String name : NAMES) {
      start(name, name);
    }
    meet();
  }

  private void meet() {
    nodes.values().forEach(node -> node.awaitPeers(Nodes.TIMEOUT).join());
  }

  private static CompletableFuture<?> pay(Node<Integer, Integer, Wallet> from, String to) {
    return from.run((wallet, context) -> {
      wallet.dollars -= 100;
      context.send(to, 100);
    });
  }

  private static CompletableFuture<Integer> balance(Node<Integer, Integer, Wallet> node) {
    return node.call((wallet, _) -> wallet.dollars);
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Nodes.TIMEOUT).pollInSameThread().ignoreExceptions().untilAsserted(assertion);
  }

  private void awaitBalance(String name, int dollars) {
    eventually(() -> assertThat(balance(node(name)).join()).isEqualTo(dollars));
  }

  /** On a busy machine, the request may give up before the peer that remembers has answered. */
  private static String assertStale(
      Node<Integer, Integer, Wallet> node, CompletableFuture<?> request) {
    assertThat(request).failsWithin(Nodes.TIMEOUT);
    eventually(() -> assertRefused(balance(node), Reason.OUTDATED_STATE, "its latest state"));
    assertThat(node.isUp()).isFalse();
    return refusal(balance(node));
  }

  private static String refusal(CompletableFuture<?> request) {
    return request.handle((_, failure) -> String.valueOf(failure)).join();
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void aStoreThatHasNotMovedNeedsNoPeer(String name) throws Exception {
    startAll();
    stop("A", "B", "C");
    assertThat(pay(start(name, name), "B")).succeedsWithin(Nodes.TIMEOUT);
    assertThat(node(name).isUp()).isTrue();
    start("B", "B");
    awaitBalance("B", 200);
  }

  @ParameterizedTest
  @CsvSource({"A, C, empty", "C, A, empty", "A, C, copy", "C, A, copy"})
  void aLostStoreOrAnOldCopyDoesNotPayWhileThePeerThatRemembersIsDown(
      String name, String payee, String store) throws Exception {
    startAll();
    stop(name, "B");
    copy(name, "copy");
    pay(start(name, name), payee).join();
    awaitBalance(payee, 200);
    stop(name, payee);

    start("B", "B");
    var again = pay(start(name, store), "B");
    assertThat(balance(node("B")).join()).isEqualTo(100);
    start(payee, payee);
    assertStale(node(name), again);

    start(name, name);
    meet();
    assertThat(node("B").snapshot(Nodes.TIMEOUT).join().states())
        .isEqualTo(Map.of(name, 0, "B", 100, payee, 200));
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void noRestartAdmitsAnOldCopyUntilAnOperatorAcceptsTheLoss(String name) throws Exception {
    startAll();
    stop(name);
    copy(name, "copy");
    start(name, name).run((wallet, _) -> wallet.dollars += 500).join();
    meet();
    String refusal = "";
    for (int start = 0; start < 3; start++) {
      var copy = start(name, "copy");
      refusal = assertStale(copy, balance(copy));
    }
    stop(name);
    follow(refusal);
    start(name, "copy");
    awaitBalance(name, 100);
    var formerlyNewest = start(name, name);
    assertStale(formerlyNewest, balance(formerlyNewest));
  }

  @ParameterizedTest
  @CsvSource({"A, empty", "C, empty", "A, copy", "C, copy", "A, A", "C, C"})
  void aSecondProcessConfirmsNothing(String name, String store) throws Exception {
    startAll();
    stop(name);
    copy(name, "copy");
    start(name, store.equals(name) ? "copy" : name);
    meet();
    var second = startSecond(name, store);
    assertStale(second, pay(second, "B"));
    pay(node(name), "B").join();
    awaitBalance("B", 200);
  }

  @ParameterizedTest
  @CsvSource({"A, C", "C, A"})
  void aCopyFromTheMiddleOfARestoreConfirmsNothing(String name, String late) throws Exception {
    startAll();
    String id = node("B").checkpoint(Nodes.TIMEOUT).join();
    eventually(() -> assertThat(node(name).restorable().join()).contains(id));
    CountDownLatch isBusy = new CountDownLatch(1);
    CompletableFuture<Boolean> mayVote = new CompletableFuture<>();
    var _ =
        node(late)
            .run((_, _) -> {
              isBusy.countDown();
              mayVote.join();
            });
    CompletableFuture<?> restored;
    try {
      isBusy.await();
      restored = node("B").restore(id);
      eventually(() -> assertRefused(balance(node(name)), Reason.BUSY, "restore"));
      copy(name, "copy");
    } finally {
      mayVote.complete(true);
    }
    restored.join();
    pay(node(name), "B").join();
    awaitBalance("B", 200);
    var copy = start(name, "copy");
    assertStale(copy, pay(copy, late));
    assertThat(balance(node(late)).join()).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void aNewSystemWaitsUntilAForgottenNodeOfTheSameNameIsGone(String forgotten) throws Exception {
    startAll();
    List<String> others = NAMES.stream().filter(name -> !name.equals(forgotten)).toList();
    others.forEach(this::stop);
    pay(node(forgotten), "B").join();
    var b = start("B", "newb");
    assertStale(b, balance(b));
    stop(forgotten);
    start("A", "newa");
    start("C", "newc");
    awaitBalance("B", 100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void aNodeOfARetiredSystemIsDownWhileTheNewSystemRuns(String name) throws Exception {
    startAll();
    stop("A", "B", "C");
    var retired = startSecond(name, name);
    assertThat(balance(retired).join()).isEqualTo(100);
    for (String each : NAMES) {
      nodes.put(each, start(builder(each, "new" + each, 0, new Wallet()).system("next")));
    }
    eventually(() -> assertThat(retired.isUp()).isFalse());
    retired.close();
    awaitBalance(name, 100);
  }

  @Test
  void standbyNodesWithTheSameWrongStoreStayOutAfterTheOwnersAreGone() throws Exception {
    startAll();
    List<Node<Integer, Integer, Wallet>> wrong = new ArrayList<>();
    for (String name : NAMES) {
      wrong.add(startSecond(name, "wrong" + name));
    }
    wrong.forEach(node -> assertStale(node, balance(node)));
    stop("A", "B", "C");
    await()
        .during(Duration.ofSeconds(1))
        .atMost(Nodes.TIMEOUT)
        .until(() -> wrong.stream().noneMatch(Node::isUp));
  }

  @Test
  void aStoreThatHasOnlyRunAloneSkipsNoPeerUntilAnOperatorTrustsIt() throws Exception {
    var alone =
        Cutline.node("A", new Wallet())
            .listen(Integer.parseInt(ports.getFirst()))
            .codec(Codec.json(Integer.class, Integer.class));
    useStore(alone, "A");
    try (var node = alone.start()) {
      assertThat(balance(node)).succeedsWithin(Nodes.TIMEOUT);
    }
    start("A", "A");
    var refused = balance(start("A", "A"));
    assertRefused(refused, Reason.PEER_OFFLINE, "Its store has only run alone");
    stop("A");

    follow(refusal(refused));
    for (int start = 0; start < 2; start++) {
      assertThat(balance(start("A", "A"))).succeedsWithin(Nodes.TIMEOUT);
    }
  }

  @Test
  void aMovedStoreFiresNoTimerUntilAnOperatorDoesWithoutTheMissingPeer() throws Exception {
    startAll();
    node("B").run((_, context) -> context.setTimer("t", context.now().plusSeconds(5))).join();
    stop("B", "C");
    copy("B", "moved");
    Wallet wallet = new Wallet();
    var moved = start(builder("B", "moved", 0, wallet));
    var refused = balance(moved);
    assertRefused(refused, Reason.PEER_OFFLINE, "B is waiting for C (can't be reached)");
    assertThat(moved.isUp()).isFalse();
    assertThat(wallet.timers).hasValue(0);
    moved.close();

    follow(refusal(refused));
    var trusted = start(builder("B", "moved", 0, wallet));
    assertThat(pay(trusted, "A")).succeedsWithin(Nodes.TIMEOUT);
    awaitBalance("A", 200);
  }
}

package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.RefusedException.Reason;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Node} with one process. {@link NewSystemTest} has several. */
@ExtendWith(QuietLog.class)
class CutlineTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  static final class Counter implements Application<Counter.State, Integer> {

    record State(int count) {}

    private State state = new State(0);
    final BlockingQueue<String> fired = new LinkedBlockingQueue<>();

    int add(int more) {
      state = new State(state.count() + more);
      return state.count();
    }

    @Override
    public void onTimer(String key, Context<Integer> context) {
      if (key.equals("failing")) {
        throw new IllegalStateException("planned");
      }
      fired.add(key);
    }

    @Override
    public void deliver(String from, Integer more, Context<Integer> context) {
      add(more);
    }

    @Override
    public State capture() {
      return state;
    }

    @Override
    public void restore(State earlier) {
      state = earlier;
    }
  }

  @TempDir private Path data;
  private int port;

  @BeforeEach
  void findPort() throws IOException {
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
  }

  private NodeBuilder<Counter.State, Integer, Counter> counter() {
    return Cutline.node("A", new Counter())
        .inMemory()
        .listen(port)
        .codec(Codec.json(Counter.State.class, Integer.class));
  }

  @Test
  void anExceptionUndoesTheCallAndFailsOnlyItsFuture() throws Exception {
    try (var node = counter().start()) {
      CompletableFuture<Integer> failed =
          node.call((counter, _) -> {
            counter.add(5);
            throw new IllegalArgumentException("not so many");
          });
      assertThatThrownBy(failed::join).hasRootCauseMessage("not so many");
      assertThat(node.call((counter, _) -> counter.add(1)).join()).isOne();
    }
  }

  @Test
  void anUnreadableEntryCanBeListedAndDeletedByItsKey() throws Exception {
    try (var node = counter().start()) {
      Map<String, String> words = Map.of("a", "one", "b", "two", "c", "three");
      node.run((_, context) -> context.keyedState("m", String.class).putAll(words)).join();
      node.run(
              (_, context) -> {
                Map<String, Long> map = context.keyedState("m", Long.class);
                assertThatThrownBy(() -> map.merge("a", 1L, Long::sum))
                    .hasMessageContaining("'m a'");
                assertThatThrownBy(() -> map.put("a", 1L)).hasMessageContaining("'m a'");
                map.keySet().removeAll(List.of("a", "b"));
                map.put("a", 1L);
                assertThat(map.keySet()).containsExactly("a", "c");
                assertThat(map).hasSize(2).extractingByKey("a").isEqualTo(1L);
                map.clear();
              })
          .join();
      assertThat(node.call((_, context) -> context.keyedState("m", Long.class).size()).join())
          .isZero();
    }
  }

  record Basket(List<String> fruit) {}

  @Test
  void aCollectionInAKeyedRecordCanBeModifiedInPlace() throws Exception {
    try (var node = counter().start()) {
      Function<Context<?>, List<String>> fruit =
          context ->
              context
                  .keyedState("m", Basket.class)
                  .computeIfAbsent("a", _ -> new Basket(new ArrayList<>()))
                  .fruit();
      node.run((_, context) -> fruit.apply(context).add("fig")).join();
      node.run((_, context) -> fruit.apply(context).add("plum")).join();
      assertThat(node.call((_, context) -> fruit.apply(context)).join())
          .containsExactly("fig", "plum");
    }
  }

  @Test
  void timersFollowTheSystemClock() throws Exception {
    try (var node = counter().start()) {
      Instant soon = Instant.now().plusMillis(200);
      BlockingQueue<String> fired =
          node.call(
                  (counter, context) -> {
                    context.setTimer("never", Instant.MAX);
                    context.setTimer("soon", soon);
                    context.setTimer("past", Instant.MIN);
                    context.setTimer("canceled", Instant.MIN);
                    context.cancelTimer("canceled");
                    return counter.fired;
                  })
              .join();
      assertThat(fired.poll(1, TimeUnit.MINUTES)).isEqualTo("past");
      assertThat(fired.poll(1, TimeUnit.MINUTES)).isEqualTo("soon");
      assertThat(Instant.now()).isAfterOrEqualTo(soon);
      assertThatThrownBy(
              node.run((_, context) -> context.keyedState("cutline.timers", Long.class))::join)
          .hasMessageContaining("is reserved");
      assertThat(fired).isEmpty();
    }
  }

  /** An application whose state is a number. Zero is encoded as an empty array. */
  private record Tank(AtomicInteger content, AtomicBoolean drains)
      implements Application<Integer, Integer>, Codec<Integer, Integer> {

    @Override
    public void onTimer(String key, Context<Integer> context) {
      if (drains.get()) {
        content.set(0);
      } else {
        context.setTimer(key, context.now());
      }
    }

    @Override
    public void deliver(String from, Integer more, Context<Integer> context) {
      content.addAndGet(more);
    }

    @Override
    public Integer capture() {
      return content.get();
    }

    @Override
    public void restore(Integer earlier) {
      content.set(earlier);
    }

    @Override
    public byte[] encodeState(Integer state) {
      return state == 0 ? new byte[0] : new byte[] {state.byteValue()};
    }

    @Override
    public Integer decodeState(byte[] bytes) {
      return bytes.length == 0 ? 0 : (int) bytes[0];
    }

    @Override
    public byte[] encodeMessage(Integer message) {
      return encodeState(message);
    }

    @Override
    public Integer decodeMessage(byte[] bytes) {
      return decodeState(bytes);
    }
  }

  private Node<Integer, Integer, Tank> tank(boolean drains) throws IOException {
    Tank tank = new Tank(new AtomicInteger(), new AtomicBoolean(drains));
    return Cutline.node("A", tank).listen(port).codec(tank).store(data).start();
  }

  private static int add(Node<Integer, Integer, Tank> node, int more) {
    return node.call((tank, _) -> tank.content().addAndGet(more)).join();
  }

  /**
   * Restores a state of 20, which the application immediately changes to 0. If the node didn't save
   * this change, the state would be 20 again after a restart.
   */
  @Test
  void changesRightAfterARestoreAreSavedEvenIfTheStateIsEmpty() throws Exception {
    try (var node = tank(false)) {
      add(node, 20);
      node.run((_, context) -> context.setTimer("drain", Instant.MIN)).join();
      String full = node.snapshot(TIMEOUT).join().id();
      node.call((tank, _) -> tank.drains().getAndSet(true)).join();
      node.restore(full).join();
      while (add(node, 0) > 0) {}
    }
    try (var node = tank(false)) {
      assertThat(add(node, 0)).isZero();
    }
  }

  @Test
  void aSnapshotWithoutAllProcessesFailsWithTheReason() throws Exception {
    try (var node = counter().peers(Map.of("B", "localhost:1")).start()) {
      assertRefused(
          node.snapshot(Duration.ofMillis(10)), Reason.TIMED_OUT, "no snapshot: no report from B");
    }
  }

  @Test
  void manySnapshotsCanRunAtOnce() throws Exception {
    try (var node = counter().start()) {
      Stream.generate(() -> node.snapshot(TIMEOUT))
          .limit(40)
          .toList()
          .forEach(snapshot -> assertThat(snapshot.join().states()).containsOnlyKeys("A"));
    }
  }

  @Test
  void aRestoreNeedsAllProcesses() throws Exception {
    try (var node = counter().peers(Map.of("B", "localhost:1")).start()) {
      assertRefused(
          node.restore("5f3a9c01-A.1.1"),
          Reason.PEER_OFFLINE,
          "B is offline, but a restore needs all nodes");
    }
  }

  @Test
  void closingFailsPendingFutures() throws Exception {
    CompletableFuture<?> waits;
    try (var node = counter().peers(Map.of("B", "localhost:1")).start()) {
      waits = node.snapshot(TIMEOUT);
      node.call((counter, _) -> counter.add(1)).join();
    }
    assertRefused(waits, Reason.STOPPED, "A is closed");
  }

  @Test
  void aCallIsUncertainOnlyIfTheNodeStopsWhileItIsPending() throws Exception {
    try (var node = counter().start()) {
      CompletableFuture<?> pending =
          node.run((_, _) -> {
            throw new AssertionError("planned");
          });
      assertThatThrownBy(pending::join).hasCauseInstanceOf(OutcomeUnknownException.class);
      assertThatThrownBy(node.run((_, _) -> {})::join).hasCauseInstanceOf(RefusedException.class);
      assertRefused(node.ended(), Reason.STOPPED, "planned");
    }
  }

  @Test
  void misusedContextsAndNodesFailWithAReason() throws Exception {
    try (var node = counter().start()) {
      Context<Integer> kept = node.call((_, context) -> context).join();
      assertThatThrownBy(() -> kept.send("B", 1)).hasMessageContaining("another thread");
      List<Consumer<Context<Integer>>> changes =
          List.of(
              context -> context.send("B", 1),
              context -> context.afterCommit(() -> {}),
              context -> context.setTimer("t", Instant.MAX),
              context -> context.cancelTimer("t"),
              context -> context.keyedState("map", Long.class).tailMap("a").clear());
      for (Consumer<Context<Integer>> change : changes) {
        CompletableFuture<Context<Integer>> committed = new CompletableFuture<>();
        CompletableFuture<?> changed = committed.thenAccept(change);
        node.run((_, context) -> context.afterCommit(() -> committed.complete(context))).join();
        assertThatThrownBy(changed::join).hasMessageContaining("only during the call");
      }
      CompletableFuture<Object> within =
          node.call((_, _) -> node.call((counter, _) -> counter.add(1)).join());
      assertThatThrownBy(within::join)
          .isInstanceOf(CompletionException.class)
          .hasMessageContaining("must not call its own node");
    }
  }

  @Test
  void missingSettingsAreNamed() {
    assertThatThrownBy(() -> Cutline.node("A", new Counter()).start())
        .hasMessage("A needs a codec");
    var codec = Codec.json(Counter.State.class, Integer.class);
    assertThatThrownBy(() -> Cutline.node("A", new Counter()).listen(port).codec(codec).start())
        .hasMessageContaining("call store(directory), or inMemory()");
    assertThatThrownBy(() -> counter().peers(Map.of("B", "nowhere")))
        .hasMessage("the address of B is 'nowhere', not host:port");
  }

  @Test
  void otherMachinesNeedTlsOrConsent() throws IOException {
    Map<String, String> far = Map.of("B", "192.0.2.1:7101");
    Map<String, String> own = Map.of("A", "192.0.2.1:7101");
    assertThatThrownBy(() -> counter().listen("0.0.0.0", port).start().close())
        .hasMessageContainingAll("A would listen on 0.0.0.0", "tls(", "insecure()");
    assertThatThrownBy(() -> counter().peers(far).start().close())
        .hasMessageContainingAll("B is on another machine", "tls(", "insecure()");
    assertThatThrownBy(() -> counter().peers(own).listen("localhost", port).start().close())
        .hasMessageContaining("A is on another machine");
    counter().peers(own).listen("localhost", port).insecure().start().close();
  }

  @Test
  void containerNamesAndIpv6AddressesAreAccepted() throws Exception {
    counter().peers(Map.of("B", "order_service:7101"));
    counter().peers(Map.of("B", "[::1]:1")).listen("localhost", port).start().close();
  }

  @Test
  void futuresCompleteWhileTheCommonPoolIsBusy() throws Exception {
    Semaphore gate = new Semaphore(0);
    int threads = ForkJoinPool.commonPool().getParallelism();
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(gate::acquireUninterruptibly);
    }
    try {
      CompletableFuture<?> ended;
      try (var node = counter().peers(Map.of("B", "localhost:1")).start()) {
        ended = node.ended();
        assertThat(node.call((counter, _) -> counter.add(1))).succeedsWithin(TIMEOUT);
        assertThat(node.awaitPeers(Duration.ofMillis(10)))
            .failsWithin(TIMEOUT)
            .withThrowableThat()
            .withMessageContaining("not connected to B");
      }
      assertThat(ended).succeedsWithin(TIMEOUT);
    } finally {
      gate.release(threads);
    }
  }

  @Test
  void savingDeletesOnlyOldLeftoversOfTheSameFile() throws Exception {
    partialFile("latest", Instant.EPOCH);
    String inUse = partialFile("latest", Instant.now());
    String other = partialFile("other", Instant.EPOCH);
    try (var node = counter().start()) {
      node.snapshot(TIMEOUT).join().save(data.resolve("latest"));
    }
    assertThat(data.toFile().list()).containsOnly("latest", inUse, other);
  }

  private String partialFile(String target, Instant written) throws IOException {
    Path file = Files.createTempFile(data, ".%08x-".formatted(target.hashCode()), ".partial");
    return Files.setLastModifiedTime(file, FileTime.from(written)).toFile().getName();
  }

  @Test
  void aTakenPortIsNamedAndTheStoreIsReleased() throws Exception {
    try (ServerSocket _ = new ServerSocket(port)) {
      assertThatThrownBy(() -> counter().store(data).start())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("port " + port + " on ")
          .hasMessageEndingWith(" is taken");
    }
    counter().store(data).start().close();
  }

  @Test
  void metricsShowTheAgeOfTheLastSnapshotAndAStoppedNode() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (var node = counter().start()) {
      new CutlineMetrics(node).bindTo(registry);
      assertThat(registry.get("cutline.snapshot.age").gauge().value()).isPositive();
      long before = System.nanoTime();
      node.snapshot(TIMEOUT).join();
      assertThat(registry.get("cutline.snapshot.age").gauge().value())
          .isBetween(0.0, (System.nanoTime() - before) / 1e9);
      assertThat(registry.get("cutline.peers.connected").gauge().value()).isZero();
    }
    try (var node = counter().start()) {
      new CutlineMetrics(node).bindTo(registry);
      assertThat(registry.get("cutline.up").gauge().value()).isOne();
      var _ =
          node.run((_, _) -> {
            throw new AssertionError("planned");
          });
      assertThat(node.ended()).failsWithin(TIMEOUT);
      assertThat(registry.get("cutline.up").gauge().value()).isZero();
    }
  }

  @Test
  void aStandbyNeedsADatabaseAndANodeWithSeveralAddressesAPort() {
    assertThatThrownBy(counter().standby()::start).hasMessageContaining("store(dataSource)");
    var twice =
        Cutline.node("A", new Counter())
            .codec(Codec.json(Counter.State.class, Integer.class))
            .peers(Map.of("A", "localhost:1, localhost:2"));
    assertThatThrownBy(twice::start).hasMessageContaining("choose one with listen");
    assertThatThrownBy(() -> twice.peers(Map.of("B", "b:1,")))
        .hasMessageContaining("not host:port");
  }

  @Test
  void metricsShowHowLateAFailingTimerIs() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (var node = counter().start()) {
      new CutlineMetrics(node).bindTo(registry);
      Gauge lag = registry.get("cutline.timer.lag").gauge();
      assertThat(lag.value()).isZero();
      node.run((_, context) -> context.setTimer("failing", context.now().minusSeconds(7_200)))
          .join();
      assertThat(lag.value()).isBetween(7_199.0, 10_000.0);
      node.run((_, context) -> context.setTimer("failing", context.now().plusSeconds(7_200)))
          .join();
      assertThat(lag.value()).isZero();
    }
  }

  @Test
  void unknownIdsAreRefused() throws Exception {
    try (var node = counter().start()) {
      assertRefused(node.restore("A.1.1"), Reason.NOT_FOUND, "snapshot A.1.1");
      assertRefused(node.restore("5f3a9c01-A.1.1"), Reason.NOT_FOUND, "snapshot A.1.1");
      assertRefused(node.drop("1.1"), Reason.NOT_FOUND, "no message with the id 1.1");
    }
  }

  @Test
  void anApplicationCanCatchTheRefusalOfAFullChannel() throws Exception {
    try (var node = counter().peers(Map.of("B", "localhost:1")).start()) {
      CompletableFuture<Reason> reason =
          node.call((_, context) -> {
            try {
              while (true) {
                context.send("B", 1);
              }
            } catch (RefusedException e) {
              return e.reason();
            }
          });
      assertThat(reason.join()).isEqualTo(Reason.CHANNEL_FULL);
    }
  }

  static void assertRefused(CompletableFuture<?> future, Reason reason, String message) {
    assertThatThrownBy(future::join)
        .cause()
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void aSavedSnapshotThatWouldFillTheHeapIsRefused() throws Exception {
    Path file = data.resolve("sparse");
    try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.writeBytes("cutline.global-snapshot/2\n");
      sparse.setLength(Runtime.getRuntime().maxMemory());
    }
    assertThatThrownBy(counter().startFrom(file)::start).hasMessageContaining("-Xmx");
  }
}

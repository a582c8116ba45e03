package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.runtime.DueTime;
import cutline.runtime.EngineApplication;
import cutline.runtime.NodeConfig;
import cutline.runtime.Sender;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeDriverTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final class Spender implements EngineApplication<State, Coins> {
    private final Purse purse = new Purse(World.SHARE, Purse.Habit.KEEP);
    private final List<String> others;
    private volatile boolean spending = true;
    private int turn;

    Spender(Topology topology, String name) {
      this.others = topology.names().stream().filter(other -> !other.equals(name)).toList();
    }

    @Override
    public void deliver(String from, Coins coins, Sender<Coins> sender) {
      purse.deliver(from, coins, sender);
    }

    @Override
    public void tick(long now, Sender<Coins> sender) {
      if (spending && purse.capture().balance() > 0) {
        purse.pay(others.get(turn++ % others.size()), 1, 0, sender);
      }
    }

    @Override
    public long nextTick() {
      return spending ? 0 : Long.MAX_VALUE;
    }

    @Override
    public State capture() {
      return purse.capture();
    }

    @Override
    public void restore(State state) {
      purse.restore(state);
    }
  }

  private final Logger driverLog = Logger.getLogger(NodeDriver.class.getName());
  private final MemoryNetwork network = new MemoryNetwork();
  private final Topology topology = World.complete("A", "B", "C");
  private final Ticker ticker = Ticker.system();
  private final Map<String, Spender> spenders = new LinkedHashMap<>();
  private final Map<String, Engine<State, Coins>> engines = new LinkedHashMap<>();
  private final List<NodeDriver> drivers = new ArrayList<>();
  private final BlockingQueue<SnapshotResult<State, Coins>> decided = new LinkedBlockingQueue<>();
  private final List<String> halts = new CopyOnWriteArrayList<>();

  private final class Listener implements NodeListener<State, Coins> {
    @Override
    public void decided(String request, DecidedSnapshot<State, Coins> decision) {
      decided.add(decision.snapshot());
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      halts.add(reason);
    }
  }

  private Engine<State, Coins> engine(String name, EngineApplication<State, Coins> application) {
    return engine(name, topology, application);
  }

  private Engine<State, Coins> engine(
      String name, Topology within, EngineApplication<State, Coins> application) {
    try {
      Engine<State, Coins> engine =
          new Engine<>(
              NodeConfig.of("bank", name, within, () -> name.hashCode()),
              application,
              new PurseCodec(0),
              new MemoryStore(),
              network.transport(name),
              new Listener(),
              ticker.nanos());
      network.listen(name, Endpoint.of(engine));
      return engine;
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  private void start() {
    start((name, engine) -> new NodeDriver(name, engine, ticker));
  }

  private void start(BiFunction<String, Engine<State, Coins>, NodeDriver> driver) {
    for (String name : topology.names()) {
      Spender spender = new Spender(topology, name);
      spenders.put(name, spender);
      Engine<State, Coins> engine = engine(name, spender);
      engines.put(name, engine);
      drivers.add(driver.apply(name, engine));
    }
  }

  private Engine<State, Coins> engine(String name) {
    return Objects.requireNonNull(engines.get(name));
  }

  @BeforeEach
  void expectBugs() {
    driverLog.setLevel(Level.OFF);
  }

  @AfterEach
  void close() {
    drivers.forEach(NodeDriver::close);
    driverLog.setLevel(null);
  }

  @Test
  void snapshotsAreExactUnderFullLoad() throws InterruptedException {
    start();
    demandExactSnapshots();
  }

  @Test
  void nodesMayShareAThread() throws InterruptedException {
    try (ScheduledExecutorService shared = Executors.newSingleThreadScheduledExecutor()) {
      start((_, engine) -> new NodeDriver(engine, shared, ticker));
      demandExactSnapshots();
      drivers.forEach(NodeDriver::close);
      assertThat(shared.isShutdown()).isFalse();
    }
  }

  private void demandExactSnapshots() throws InterruptedException {
    Audit audit = new Audit(topology, 3L * World.SHARE);
    int inFlight = 0;
    for (int round = 0; round < 30; round++) {
      if (round % 10 == 5) {
        network.cut("A", "B");
      }
      Engine<State, Coins> engine = engine(topology.name(round % 3));
      String request = "request " + round;
      engine.post(access -> access.initiate(request, TIMEOUT));
      SnapshotResult<State, Coins> snapshot = decided.poll(20, TimeUnit.SECONDS);
      assertThat(snapshot).isNotNull();
      audit.exact(snapshot);
      inFlight += snapshot.channels().isEmpty() ? 0 : 1;
    }
    assertThat(inFlight).as("snapshots with coins in flight, out of 30").isGreaterThan(5);
    assertThat(halts).isEmpty();
  }

  private static void awaitTurn(Engine<State, Coins> engine) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    engine.post(_ -> done.countDown());
    assertThat(done.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aTimerFiresSoonAfterItsClockHasJumpedForward() throws Exception {
    long year = Duration.ofDays(365).toNanos();
    AtomicLong clock = new AtomicLong();
    CountDownLatch fired = new CountDownLatch(1);
    var diary =
        new KeyedStateTest.Texts() {
          @Override
          public long timerClock(long now) {
            return clock.get();
          }

          @Override
          public void onTimer(String key, Sender<String> sender) {
            fired.countDown();
          }
        };
    NodeConfig config = NodeConfig.of("diary", "A", World.complete("A"), () -> 1);
    var engine =
        new Engine<>(
            config,
            diary,
            diary,
            new MemoryStore(),
            (_, _) -> {},
            new NodeListener<String, String>() {},
            0);
    try (var executor = Executors.newSingleThreadScheduledExecutor();
        var _ = new NodeDriver(engine, executor, ticker)) {
      engine
          .call(
              Need.NOTHING,
              access ->
                  "" + access.keyedState(DueTime.MAP, DueTime.class).put("t", new DueTime(year)))
          .get();
      executor.submit(() -> clock.set(year)).get(); // After the driver has planned its next turn.
      assertThat(fired.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void nothingRunsAfterTheClose() throws InterruptedException {
    Engine<State, Coins> engine = engine("A", new Spender(topology, "A"));
    AtomicInteger late = new AtomicInteger();
    NodeDriver driver = new NodeDriver("A", engine, ticker);
    awaitTurn(engine);
    driver.close();
    engine.post(_ -> late.incrementAndGet());
    assertThat(late).hasValue(0);
  }

  @Test
  void aNodeMayCloseItsOwnDriver() throws InterruptedException {
    Engine<State, Coins> engine = engine("A", new Spender(topology, "A"));
    NodeDriver driver = new NodeDriver("A", engine, ticker);
    CountDownLatch closed = new CountDownLatch(1);
    engine.post(_ -> {
      driver.close();
      closed.countDown();
    });
    assertThat(closed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    driver.close();
    assertThat(engine.isHalted()).isFalse();
  }

  private static final class Clockwork implements EngineApplication<State, Coins> {
    private final Purse purse = new Purse(World.SHARE, Purse.Habit.KEEP);
    private final CountDownLatch ticks = new CountDownLatch(50);
    private long next;

    @Override
    public void deliver(String from, Coins coins, Sender<Coins> sender) {}

    @Override
    public void tick(long now, Sender<Coins> sender) {
      if (now >= next) {
        ticks.countDown();
        next = now + 1_000_000;
      }
    }

    @Override
    public long nextTick() {
      return next;
    }

    @Override
    public State capture() {
      return purse.capture();
    }

    @Override
    public void restore(State state) {}
  }

  @Test
  void timeAloneDrivesANode() throws InterruptedException {
    Clockwork clockwork = new Clockwork();
    drivers.add(new NodeDriver("A", engine("A", World.complete("A"), clockwork), ticker));
    assertThat(clockwork.ticks.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aWaitingNodeWakesUpForPostedActions() throws InterruptedException {
    // With peers, the engine would also wake up to dial them.
    Engine<State, Coins> engine = engine("A", World.complete("A"), new Purse(0, Purse.Habit.KEEP));
    drivers.add(new NodeDriver("A", engine, ticker));
    for (int i = 0; i < 100; i++) {
      awaitTurn(engine);
    }
  }

  @Test
  void aBugHaltsTheNodeWithASentence() {
    Engine<State, Coins> engine = engine("A", new Spender(topology, "A"));
    drivers.add(new NodeDriver("A", engine, ticker));
    engine.post(_ -> {
      throw new AssertionError("no coins\nleft");
    });
    await().atMost(TIMEOUT).until(() -> !halts.isEmpty());
    assertThat(engine.isHalted()).isTrue();
    assertThat(halts)
        .containsExactly(
            "A stops: there is a bug in Cutline or in the application:"
                + " java.lang.AssertionError: no coins left");
  }

  @Test
  void aBugStopsNoOtherNode() throws InterruptedException {
    start();
    engine("A")
        .post(_ -> {
          throw new AssertionError("a bug");
        });
    await().atMost(TIMEOUT).until(() -> !halts.isEmpty());
    awaitTurn(engine("B"));
    awaitTurn(engine("C"));
    assertThat(halts).hasSize(1);
  }
}

package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.Sender;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Outbox;
import cutline.runtime.channel.SequenceSet;
import cutline.runtime.channel.Session;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.process.Turn;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.saved.SavedProcess;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Simulates several processes, each with a {@link Purse}, in one thread and in virtual time. A seed
 * determines which process runs next, and how many events it handles. A process runs only if
 * something has arrived or {@link Engine#nextStep} is due. So if an engine doesn't ask to be woken
 * up in time, a test fails.
 */
public final class World {

  static final int SHARE = 1_000;
  static final Duration LONG = Duration.ofDays(1);

  private static final Sender<Coins> NO_SENDER =
      new Sender<>() {
        @Override
        public void send(String to, Coins coins) {
          throw new AssertionError("this purse must not send");
        }

        @Override
        public int unacknowledged(String to) {
          return 0;
        }

        @Override
        public boolean isConnected(String to) {
          return false;
        }

        @Override
        public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
          throw new AssertionError("there is no keyed state");
        }

        @Override
        public void afterCommit(Runnable action) {}
      };

  /**
   * The probabilities of transfers, requests and faults in one turn of {@link #run}, in
   * thousandths. {@code padding} is the maximum number of extra bytes in a message.
   */
  public record Mix(int pay, int snapshot, int restore, int cut, int crash, int padding) {

    public Mix(int pay, int snapshot, int cut, int crash, int padding) {
      this(pay, snapshot, 0, cut, crash, padding);
    }
  }

  final class Host {
    final String name;
    final FragileStore store;
    final Told told = new Told();
    final Map<String, Initiation> initiations = new LinkedHashMap<>();

    private final List<Mail> pending = new ArrayList<>();

    private @Nullable Engine<State, Coins> engine;
    private Purse purse = purse(SHARE);
    int incarnations;

    private long epoch;

    Host(String name, FragileStore store) {
      this.name = name;
      this.store = store;
    }

    private Purse purse(long balance) {
      return new Purse(balance, habit, from -> order(from, name) == ChannelOrder.FIFO);
    }

    boolean isUp() {
      return engine != null;
    }

    Engine<State, Coins> engine() {
      return Objects.requireNonNull(engine);
    }

    State state() {
      return purse.capture();
    }

    void post(Consumer<NodeAccess<State, Coins>> action) {
      if (engine != null) {
        engine.post(action);
      }
    }

    Optional<SnapshotId> restoring() {
      CompletableFuture<Optional<SnapshotId>> answer =
          engine().call(Need.NOTHING, NodeAccess::restoring);
      collect(this);
      Steps.take(engine(), now, List.of(pending.removeLast()));
      assertThat(answer).isDone();
      return answer.join();
    }

    long epoch() {
      return saved(this).getEpoch();
    }

    void pay(String to, int amount, int padding) {
      post(access -> {
        if (state().balance() >= amount) {
          purse.pay(to, amount, padding, access);
        }
      });
    }

    void initiate(String request, Duration timeout) {
      post(access -> initiations.put(request, access.initiate(request, timeout)));
    }

    /** If the process refuses the request, the reason is recorded as the outcome of the restore. */
    void restore(String request, SnapshotId snapshot, Duration timeout) {
      post(access -> {
        try {
          access.restore(request, snapshot, timeout);
        } catch (EngineRefusedException e) {
          told.restoreEnded(request, e.sentence());
        }
      });
    }
  }

  record Restore(String request, String coordinator, SnapshotResult<State, Coins> snapshot) {}

  final MemoryNetwork network = new MemoryNetwork();
  final Random random;
  final Topology topology;
  final PurseCodec codec;
  private final Purse.Habit habit;
  private final Function<NodeConfig, NodeConfig> configuration;
  private final Map<String, Host> hosts = new LinkedHashMap<>();

  final Map<String, String> requests = new LinkedHashMap<>();

  final List<Restore> restoreRequests = new ArrayList<>();

  /**
   * Maps each epoch, except the first, to the saved data of the first process that entered the
   * epoch.
   */
  final SortedMap<Long, SavedProcess> epochs = new TreeMap<>();

  private final Set<Channel> apart = new HashSet<>();

  long now;

  World(
      long seed,
      Topology topology,
      PurseCodec codec,
      Purse.Habit habit,
      Function<NodeConfig, NodeConfig> configuration) {
    this(seed, topology, codec, habit, configuration, _ -> new FragileStore());
  }

  /** Creates a process with FIFO channels for each of these stores. */
  public World(long seed, Map<String, FragileStore> stores) {
    this(
        seed,
        Topology.complete(stores.keySet(), ChannelOrder.FIFO),
        new PurseCodec(0),
        Purse.Habit.KEEP,
        config -> config,
        name -> Objects.requireNonNull(stores.get(name)));
  }

  private World(
      long seed,
      Topology topology,
      PurseCodec codec,
      Purse.Habit habit,
      Function<NodeConfig, NodeConfig> configuration,
      Function<String, FragileStore> stores) {
    this.random = new Random(seed);
    this.topology = topology;
    this.codec = codec;
    this.habit = habit;
    this.configuration = configuration;
    topology.names().forEach(name -> hosts.put(name, new Host(name, stores.apply(name))));
    topology.names().forEach(this::start);
  }

  static World of(long seed, String... names) {
    return new World(seed, complete(names), new PurseCodec(0), Purse.Habit.KEEP, config -> config);
  }

  /**
   * The kinds of channels in a topology. With {@code MIXED}, the seed chooses a kind for each
   * channel.
   */
  enum Channels {
    FIFO,
    NON_FIFO,
    MIXED;

    Topology topology(long seed, String... names) {
      Random random = new Random(seed);
      SortedMap<Channel, ChannelOrder> channels = complete(names).channels();
      channels.replaceAll((_, _) ->
          this == FIFO || (this == MIXED && random.nextBoolean())
              ? ChannelOrder.FIFO
              : ChannelOrder.NON_FIFO);
      return Topology.of(List.of(names), channels);
    }
  }

  static Topology complete(String... names) {
    return Topology.complete(List.of(names), ChannelOrder.FIFO);
  }

  private ChannelOrder order(String from, String to) {
    return topology.channels().getOrDefault(new Channel(from, to), ChannelOrder.FIFO);
  }

  Host host(String name) {
    return Objects.requireNonNull(hosts.get(name));
  }

  void start(String name) {
    Host host = host(name);
    NodeConfig config =
        configuration.apply(NodeConfig.of("bank", name, topology, () -> random.nextLong()));
    host.purse = host.purse(SHARE);
    if (++host.incarnations == 1) {
      config = config.with(Probes.SKIPPED); // So that a test's first steps already carry messages.
    }
    try {
      Engine<State, Coins> engine =
          new Engine<>(config, host.purse, codec, host.store, transport(name), host.told, now);
      host.engine = engine;
      network.listen(name, Endpoint.of(engine));
    } catch (FragileStore.Crash e) {
      host.store.close();
      start(name); // A start commits if it has to finish a restore.
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  private Transport transport(String name) {
    Transport transport = network.transport(name);
    return (peer, dialer) -> {
      if (isApart(name, peer)) {
        dialer.failed(DialFailure.of("there is no connection to " + peer));
      } else {
        transport.dial(peer, dialer);
      }
    };
  }

  private boolean isApart(String a, String b) {
    return apart.contains(new Channel(a, b)) || apart.contains(new Channel(b, a));
  }

  void separate(String a, String b) {
    apart.add(new Channel(a, b));
    cut(a, b);
  }

  void join(String a, String b) {
    apart.remove(new Channel(a, b));
  }

  void crash(String name) {
    Host host = host(name);
    network.leave(name);
    host.engine = null;
    host.store.close();
    host.pending.clear();
    hosts.keySet().stream().filter(other -> !other.equals(name)).forEach(o -> lose(o, name));
  }

  void cut(String a, String b) {
    network.cut(a, b);
    lose(a, b);
    lose(b, a);
  }

  /**
   * Drops a random number of the last events from a closed connection, as if they had never
   * arrived.
   */
  private void lose(String name, String peer) {
    Host host = host(name);
    collect(host);
    List<Mail> brought =
        host.pending.stream()
            .filter(event ->
                switch (event) {
                  case Mail.Arrived arrived -> isOver(host, arrived.session(), peer);
                  case Mail.Greeted greeted -> isOver(host, greeted.session(), peer);
                  default -> false;
                })
            .toList();
    Set<Mail> lost = Collections.newSetFromMap(new IdentityHashMap<>());
    lost.addAll(brought.subList(random.nextInt(brought.size() + 1), brought.size()));
    host.pending.removeIf(lost::contains);
  }

  private static boolean isOver(Host host, Session session, String peer) {
    return session.remote().equals(peer) && host.pending.contains(new Mail.Closed(session));
  }

  private void collect(Host host) {
    if (host.engine == null) {
      return;
    }
    List<Mail> some;
    do {
      some = Steps.drain(host.engine());
      some.forEach(event -> collect(host, event));
    } while (!some.isEmpty());
  }

  /**
   * On non-FIFO channels, entries that have arrived together become separate events, so that they
   * can be handled in any order.
   */
  private void collect(Host host, Mail event) {
    if (!(event instanceof Mail.Arrived arrived) || !isUnordered(host, arrived)) {
      host.pending.add(event);
      return;
    }
    host.pending.add(
        new Mail.Arrived(arrived.session(), List.of(), arrived.acknowledged(), arrived.last()));
    arrived
        .entries()
        .forEach(entry ->
            host.pending.add(
                new Mail.Arrived(arrived.session(), List.of(entry), new SequenceSet(0), null)));
  }

  private boolean isUnordered(Host host, Mail.Arrived arrived) {
    return order(arrived.session().remote(), host.name) == ChannelOrder.NON_FIFO;
  }

  private void shuffleWhatIsUnordered(Host host) {
    Map<Session, List<Integer>> slots = new LinkedHashMap<>();
    for (int slot = 0; slot < host.pending.size(); slot++) {
      if (host.pending.get(slot) instanceof Mail.Arrived arrived && isUnordered(host, arrived)) {
        slots.computeIfAbsent(arrived.session(), _ -> new ArrayList<>()).add(slot);
      }
    }
    slots
        .values()
        .forEach(each -> {
          List<Mail> events = new ArrayList<>(each.stream().map(host.pending::get).toList());
          Collections.shuffle(events, random);
          for (int i = 0; i < events.size(); i++) {
            host.pending.set(each.get(i), events.get(i));
          }
        });
  }

  private boolean wantsStep(Host host) {
    collect(host);
    return host.isUp()
        && !host.engine().isHalted()
        && (!host.pending.isEmpty() || host.engine().nextStep() <= now);
  }

  /**
   * Lets a random process handle some events. Returns false if no process has anything to do now.
   */
  boolean step() {
    List<Host> ready = hosts.values().stream().filter(this::wantsStep).toList();
    if (ready.isEmpty()) {
      return false;
    }
    step(ready.get(random.nextInt(ready.size())));
    return true;
  }

  private void step(Host host) {
    shuffleWhatIsUnordered(host);
    int size = host.pending.size();
    List<Mail> some =
        host.pending.subList(0, random.nextBoolean() ? size : random.nextInt(size + 1));
    List<Mail> batch = List.copyOf(some);
    some.clear();
    try {
      if (host.epoch() != host.epoch) {
        // The process has restarted right after the restore, so check its state before it handles
        // any event.
        Steps.take(host.engine(), now, List.of());
        assertBeginning(host);
      }
      Steps.take(host.engine(), now, batch);
      host.engine().checkInvariants();
      if (host.epoch() != host.epoch) {
        assertBeginning(host);
      }
      for (int more = Outbox.WINDOW / Turn.BATCH;
          more > 0 && host.engine().nextStep() <= now;
          more--) {
        Steps.take(host.engine(), now, List.of()); // A step handles only one batch of entries.
      }
      if (!host.engine().isHalted() && host.engine().nextStep() <= now) {
        throw new AssertionError(host.name + " has not done everything that is due");
      }
    } catch (FragileStore.Crash e) {
      crash(host.name);
    }
  }

  /**
   * Checks that a process starts an epoch with its part of the restored snapshot, and has received
   * each message in flight exactly once.
   */
  private void assertBeginning(Host host) {
    host.epoch = host.epoch();
    SavedProcess saved = saved(host);
    SavedProcess known = epochs.computeIfAbsent(host.epoch, _ -> saved);
    assertThat(saved.getEpoch()).isEqualTo(host.epoch);
    assertThat(saved.getEpochAttempt()).isEqualTo(known.getEpochAttempt());
    assertThat(saved.getRestored()).isEqualTo(known.getRestored());
    assertThat(host.store.count("replay")).isZero();
    SnapshotResult<State, Coins> snapshot = restored(host.epoch);
    Purse expected =
        new Purse(0, Purse.Habit.KEEP, from -> order(from, host.name) == ChannelOrder.FIFO);
    expected.restore(Objects.requireNonNull(snapshot.states().get(host.name)));
    snapshot
        .channels()
        .forEach((channel, messages) -> {
          if (channel.to().equals(host.name)) {
            messages.forEach(message -> expected.deliver(channel.from(), message, NO_SENDER));
          }
        });
    assertThat(host.state())
        .as("state of %s after the restore of %s", host.name, snapshot.id())
        .isEqualTo(expected.capture());
  }

  private static SavedProcess saved(Host host) {
    try {
      return Untrusted.parse(SavedProcess.parser(), host.store.get("process"));
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  SnapshotResult<State, Coins> restored(long epoch) {
    SavedProcess saved = Objects.requireNonNull(epochs.get(epoch));
    return restoreRequests.stream()
        .map(Restore::snapshot)
        .filter(snapshot ->
            SnapshotIds.encode(Objects.requireNonNull(snapshot.id())).equals(saved.getRestored()))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Advances time to the next step that is due in any process. Returns false if no step is due
   * before {@code limit}.
   */
  boolean advance(long limit) {
    long next =
        hosts.values().stream()
            .filter(Host::isUp)
            .mapToLong(host -> host.engine().nextStep())
            .min()
            .orElse(Long.MAX_VALUE);
    if (next > limit) {
      return false;
    }
    now = Math.max(now, next);
    return true;
  }

  void runUntil(long time) {
    do {
      while (step()) {}
    } while (advance(time));
    now = Math.max(now, time);
  }

  void runFor(Duration time) {
    runUntil(now + time.toNanos());
  }

  public World settle() {
    for (int round = 0; ; round++) {
      assertThat(round).as("rounds without coming to rest").isLessThan(100_000);
      hosts.values().stream().filter(host -> !host.isUp()).forEach(host -> start(host.name));
      if (!step() && !advance(now + Duration.ofHours(1).toNanos())) {
        return this;
      }
    }
  }

  public World run(int turns, Mix mix) {
    for (int turn = 0; turn < turns; turn++) {
      Host anyone = host(topology.name(random.nextInt(topology.size())));
      int choice = random.nextInt(1_000);
      if ((choice -= mix.pay()) < 0) {
        anyone.pay(neighbour(anyone), 1 + random.nextInt(20), random.nextInt(mix.padding() + 1));
      } else if ((choice -= mix.snapshot()) < 0) {
        request(anyone.name, anyone.name + "-" + requests.size());
      } else if ((choice -= mix.restore()) < 0) {
        restoreRecent(anyone);
      } else if ((choice -= mix.cut()) < 0) {
        cut(anyone.name, neighbour(anyone));
      } else if ((choice -= mix.crash()) < 0) {
        crashSomehow(anyone);
      } else if (!step()) {
        advance(now + Duration.ofHours(1).toNanos());
      }
      for (Host host : hosts.values()) {
        if (!host.isUp() && random.nextInt(20) == 0) {
          start(host.name);
        }
      }
    }
    return this;
  }

  private void crashSomehow(Host host) {
    int next = host.store.commits() + 1;
    switch (random.nextInt(3)) {
      case 0 -> crash(host.name);
      case 1 -> host.store.crashBefore(next);
      default -> host.store.crashAfter(next);
    }
  }

  private String neighbour(Host host) {
    int[] outgoing = topology.outgoing(topology.index(host.name));
    return topology.name(outgoing[random.nextInt(outgoing.length)]);
  }

  private void restoreRecent(Host host) {
    List<SnapshotResult<State, Coins>> complete = complete();
    if (!complete.isEmpty()) {
      int late = Math.max(0, complete.size() - 1 - random.nextInt(5));
      Duration timeout = random.nextInt(4) == 0 ? Duration.ofMillis(30) : LONG;
      requestRestore(host.name, complete.get(late), timeout);
    }
  }

  List<SnapshotResult<State, Coins>> complete() {
    return hosts.values().stream()
        .flatMap(host -> host.told.decisions.stream())
        .map(decision -> decision.decided().snapshot())
        .filter(SnapshotResult::isComplete)
        .toList();
  }

  Restore requestRestore(
      String coordinator, SnapshotResult<State, Coins> snapshot, Duration timeout) {
    Restore wanted = new Restore("restore " + restoreRequests.size(), coordinator, snapshot);
    restoreRequests.add(wanted);
    host(coordinator).restore(wanted.request(), Objects.requireNonNull(snapshot.id()), timeout);
    return wanted;
  }

  World restore(Restore wanted) {
    Host host = host(wanted.coordinator());
    if (host.told.endsOf(wanted.request()).stream().noneMatch(end -> end.failure() == null)) {
      host.restore(wanted.request(), Objects.requireNonNull(wanted.snapshot().id()), LONG);
    }
    return settle();
  }

  World assertTogether() {
    hosts
        .values()
        .forEach(host -> {
          assertThat(host.told.halts).isEmpty();
          assertThat(host.restoring()).as("restore in progress at %s", host.name).isEmpty();
          assertThat(host.epoch()).as("epoch of %s", host.name).isEqualTo(epochs.size());
          assertThat(host.store.count("restore")).as("restores kept by %s", host.name).isZero();
          assertThat(host.store.count("recording ")).as("recordings of %s", host.name).isZero();
        });
    new Audit(topology, (long) SHARE * topology.size()).atRest(states());
    return this;
  }

  private SortedMap<String, State> states() {
    SortedMap<String, State> states = new TreeMap<>();
    hosts.forEach((name, host) -> states.put(name, host.state()));
    return states;
  }

  public void request(String name, String request) {
    requests.put(request, name);
    host(name).initiate(request, LONG);
  }

  /**
   * Repeats every request whose decision hasn't been reported. Does this twice, because a planned
   * crash may interrupt the first attempt.
   */
  public World repeatRequests() {
    for (int round = 0; round < 2; round++) {
      requests.forEach((request, name) -> {
        if (host(name).told.decisionsOn(request).isEmpty()) {
          host(name).initiate(request, LONG);
        }
      });
      settle();
    }
    return this;
  }

  /** Returns how often processes have started again. */
  public int restarts() {
    return hosts.values().stream().mapToInt(host -> host.incarnations - 1).sum();
  }

  /** Checks that no coin is lost or duplicated, and returns the requested snapshots, all exact. */
  public List<SnapshotResult<State, Coins>> audit() {
    Audit audit = new Audit(topology, (long) SHARE * topology.size());
    audit.atRest(states());
    List<SnapshotResult<State, Coins>> snapshots = new ArrayList<>();
    requests.forEach((request, name) -> {
      List<SnapshotResult<State, Coins>> told = host(name).told.decisionsOn(request);
      assertThat(told).as("decisions on %s", request).isNotEmpty();
      told.forEach(audit::exact);
      assertThat(told.stream().map(SnapshotResult::id).distinct()).hasSize(1);
      snapshots.add(told.getFirst());
    });
    return snapshots;
  }
}

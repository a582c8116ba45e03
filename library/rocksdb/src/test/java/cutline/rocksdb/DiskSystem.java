package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.rocksdb.Account.State;
import cutline.rocksdb.Account.Transfer;
import cutline.rocksdb.CrashingStore.Crash;
import cutline.runtime.NodeConfig;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Engine;
import cutline.runtime.store.Store.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Simulates several processes with durable state in one thread. A seed determines who pays whom and
 * which process runs next.
 */
final class DiskSystem implements AutoCloseable {

  private static final Topology TOPOLOGY =
      Topology.complete(List.of("A", "B", "Zürich"), ChannelOrder.FIFO);

  final Random random;
  private final Path directory;
  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<String, Host> hosts = new LinkedHashMap<>();
  private final Map<String, String> requests = new LinkedHashMap<>();
  private final Map<String, SnapshotResult<State, Transfer>> decided = new LinkedHashMap<>();
  private long now;
  private int crashes;

  DiskSystem(Path directory, long seed) throws StoreException {
    this.directory = directory;
    this.random = new Random(seed);
    for (String name : TOPOLOGY.names()) {
      hosts.put(name, new Host(name));
    }
  }

  static List<String> names() {
    return TOPOLOGY.names();
  }

  Host host(String name) {
    return Objects.requireNonNull(hosts.get(name));
  }

  Host anyone() {
    return host(TOPOLOGY.name(random.nextInt(TOPOLOGY.size())));
  }

  int crashes() {
    return crashes;
  }

  DiskSystem run(int turns) throws StoreException {
    for (int turn = 0; turn < turns; turn++) {
      now += 1_000_000;
      if (random.nextBoolean()) {
        anyone().pay();
      } else {
        anyone().step();
      }
    }
    return this;
  }

  void request(String name, String request) {
    requests.put(request, name);
    host(name).initiate(request);
  }

  /** Runs until all messages have arrived. Repeats snapshot requests that were lost in a crash. */
  DiskSystem settle() throws StoreException {
    for (int round = 0; round < 100; round++) {
      if (round % 20 == 0) {
        requests.forEach((request, name) -> {
          if (!decided.containsKey(request)) {
            host(name).initiate(request);
          }
        });
      }
      now += 100_000_000;
      for (Host host : hosts.values()) {
        host.step();
      }
    }
    return this;
  }

  /**
   * Checks that no transfer is lost or duplicated, and that all requested snapshots are complete
   * and exact.
   *
   * @return the number of snapshots with money in flight
   */
  int audit() {
    SortedMap<String, State> states = new TreeMap<>();
    hosts.forEach((name, host) -> states.put(name, host.account.capture()));
    audit(states, new TreeMap<>());
    assertThat(decided.keySet()).containsAll(requests.keySet());
    int inFlight = 0;
    for (SnapshotResult<State, Transfer> snapshot : decided.values()) {
      assertThat(snapshot.isComplete()).as("%s: %s", snapshot.id(), snapshot.reason()).isTrue();
      audit(snapshot.states(), snapshot.channels());
      inFlight += snapshot.channels().isEmpty() ? 0 : 1;
    }
    return inFlight;
  }

  int snapshots() {
    return decided.size();
  }

  /**
   * Checks that each channel contains exactly the transfers that were sent but not yet received, in
   * order.
   */
  private static void audit(
      SortedMap<String, State> states, SortedMap<Channel, List<Transfer>> inFlight) {
    long sum = states.values().stream().mapToLong(State::balance).sum();
    for (Channel channel : TOPOLOGY.channels().keySet()) {
      List<Transfer> transfers = inFlight.getOrDefault(channel, List.of());
      State from = Objects.requireNonNull(states.get(channel.from()));
      State to = Objects.requireNonNull(states.get(channel.to()));
      assertThat(transfers.stream().map(Transfer::number))
          .as("numbers in flight on %s", channel)
          .containsExactlyElementsOf(
              LongStream.rangeClosed(to.received(channel.from()) + 1, from.sent(channel.to()))
                  .boxed()
                  .toList());
      sum += transfers.stream().mapToLong(Transfer::amount).sum();
    }
    assertThat(sum).isEqualTo(Account.SHARE * TOPOLOGY.size());
  }

  @Override
  public void close() {
    hosts.values().forEach(host -> host.store.close());
  }

  final class Host implements NodeListener<State, Transfer> {
    final String name;
    Account account = new Account();
    CrashingStore store;
    private Engine<State, Transfer> engine;

    Host(String name) throws StoreException {
      this.name = name;
      this.store = open();
      this.engine = engine();
      network.listen(name, Endpoint.of(engine));
    }

    private CrashingStore open() throws StoreException {
      return new CrashingStore(directory.resolve(name), random);
    }

    private Engine<State, Transfer> engine() throws StoreException {
      NodeConfig config = NodeConfig.of("bank", name, TOPOLOGY, random::nextLong);
      return new Engine<>(
          config, account, new Account.Codec(), store, network.transport(name), this, now);
    }

    void step() throws StoreException {
      try {
        engine.step(now);
      } catch (Crash e) {
        crash();
      }
    }

    void crash() throws StoreException {
      crashes++;
      network.leave(name);
      store.close();
      store = open();
      account = new Account();
      try {
        engine = engine();
      } catch (Crash e) {
        throw new AssertionError("it crashes only once per incarnation", e);
      }
      network.listen(name, Endpoint.of(engine));
    }

    void pay() {
      List<String> others = TOPOLOGY.names().stream().filter(other -> !other.equals(name)).toList();
      String to = others.get(random.nextInt(others.size()));
      long amount = 1L + random.nextInt(20);
      engine.post(access -> account.pay(to, amount, access));
    }

    private void initiate(String request) {
      engine.post(access -> access.initiate(request, Duration.ofHours(1)));
    }

    @Override
    public void decided(String request, DecidedSnapshot<State, Transfer> result) {
      decided.put(request, result.snapshot());
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      throw new AssertionError(name + " halted: " + reason);
    }
  }
}

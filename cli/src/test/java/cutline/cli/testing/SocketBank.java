package cutline.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.branch.Branch;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.Controller;
import cutline.bank.controller.ControllerListener;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.member.MemberCallbacks;
import cutline.bank.member.MemberEnvironment;
import cutline.netty.ConnectionLimits;
import cutline.operations.TransportProtocol;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.Warning;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.network.Network;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import cutline.tcp.TcpNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

public final class SocketBank implements AutoCloseable {

  /** Longer than the programs wait for a branch to start, so that a failure shows their error. */
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Transfers are frequent, so that money is always in flight. */
  public static final TrafficSettings TRAFFIC =
      TrafficSettings.irregular(
          Duration.ofMillis(5), new DurationRange(Duration.ZERO, Duration.ofMillis(50)), 100, 7);

  public final Queue<String> halted = new ConcurrentLinkedQueue<>();
  public final Queue<String> warnings = new ConcurrentLinkedQueue<>();

  private final TransportProtocol protocol;
  private final Callable<Network> networks;
  private final Network network;
  private final Map<String, Network.Server> ports = new LinkedHashMap<>();
  private final Map<String, Branch> branches = new LinkedHashMap<>();
  private final AtomicLong nonces = new AtomicLong();

  public SocketBank(int count) throws Exception {
    this(TransportProtocol.TCP, count);
  }

  public SocketBank(TransportProtocol protocol, int count) throws Exception {
    this(protocol, count, protocol::open);
  }

  private SocketBank(TransportProtocol protocol, int count, Callable<Network> networks)
      throws Exception {
    this.protocol = protocol;
    this.networks = networks;
    this.network = networks.call();
    for (int branch = 0; branch < count; branch++) {
      start("B" + branch);
    }
  }

  /**
   * Starts branches that don't check the user's key, so that tests can connect through relays or
   * send raw bytes.
   */
  public static SocketBank forAnybody(int count) throws Exception {
    return new SocketBank(
        TransportProtocol.TCP, count, () -> new TcpNetwork(1, ConnectionLimits.DEFAULT, null));
  }

  private void start(String name) throws IOException {
    Branch branch =
        server(
            name,
            new MemberEnvironment(
                bank -> network.transport(bank.address().sockets()),
                network.order(),
                new MemoryStore(),
                Ticker.system(),
                Clock.systemUTC(),
                network.executor(),
                nonces::incrementAndGet,
                new Log(),
                false,
                false));
    branches.put(name, branch);
    ports.put(
        name,
        network.listen(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), branch.acceptor()));
  }

  private static Branch server(String name, MemberEnvironment environment) {
    try {
      return Branch.start(name, environment);
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  public List<String> names() {
    return List.copyOf(branches.keySet());
  }

  public InetSocketAddress address(String name) {
    Network.Server server = ports.get(name);
    assertThat(server).as(name).isNotNull();
    return server == null ? new InetSocketAddress(0) : server.address();
  }

  public List<Member> members() {
    return names().stream()
        .map(name -> new Member(name, "127.0.0.1", address(name).getPort()))
        .toList();
  }

  public BankDefinition of(long total) {
    return BankDefinition.ofBranches(total, members(), TRAFFIC).withOrder(protocol.order());
  }

  public List<BankSnapshot> take(BankDefinition bank, int count) throws Exception {
    return take(bank, count, InstantSource.system());
  }

  /**
   * Takes snapshots, and returns them when all have ended.
   *
   * @param clock read at the start of each snapshot
   */
  public List<BankSnapshot> take(BankDefinition bank, int count, InstantSource clock)
      throws Exception {
    List<BankSnapshot> taken = new ArrayList<>();
    ControllerSettings options =
        new ControllerSettings(count, Duration.ZERO, TIMEOUT, nonces.incrementAndGet());
    try (Network own = networks.call();
        Controller controller =
            new Controller(
                bank,
                options,
                own.transport(bank.address().sockets()),
                Ticker.system(),
                clock,
                nonces.incrementAndGet(),
                new Collector(taken))) {
      controller.takeSnapshots(controller.initBranches());
    }
    return taken;
  }

  public List<BankSnapshot> takeExact(BankDefinition bank, int count) throws Exception {
    List<BankSnapshot> taken = take(bank, count);
    assertThat(taken).hasSize(count).allSatisfy(SocketBank::assertExact);
    return taken;
  }

  public static void assertExact(BankSnapshot snapshot) {
    assertThat(snapshot.snapshot().reason()).isNull();
    assertThat(snapshot.violation()).isEmpty();
  }

  @Override
  public void close() {
    ports.values().forEach(Network.Server::close);
    branches.values().forEach(Branch::close);
    network.close();
  }

  private record Collector(List<BankSnapshot> taken) implements ControllerListener {

    @Override
    public void waiting(List<String> branches) {}

    @Override
    public void running(BankDefinition bank, boolean attached) {}

    @Override
    public void snapshot(BankSnapshot snapshot) {
      taken.add(snapshot);
    }
  }

  private final class Log implements MemberCallbacks {

    @Override
    public void joined(BankDefinition bank) {}

    @Override
    public void warning(Warning warning) {
      warnings.add(warning.sentence());
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      halted.add(reason);
    }
  }
}

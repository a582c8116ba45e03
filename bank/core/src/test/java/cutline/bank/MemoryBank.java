package cutline.bank;

import cutline.bank.branch.Branch;
import cutline.bank.client.Client;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.Controller;
import cutline.bank.controller.ControllerException;
import cutline.bank.controller.ControllerListener;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.member.MemberCallbacks;
import cutline.bank.member.MemberEnvironment;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Request;
import cutline.bank.wire.Status;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.Warning;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.network.Transport;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;

public final class MemoryBank implements AutoCloseable {

  public static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final TrafficSettings TRAFFIC =
      TrafficSettings.irregular(
          Duration.ofMillis(2), new DurationRange(Duration.ZERO, Duration.ofMillis(15)), 100, 1);

  public final Queue<String> halted = new ConcurrentLinkedQueue<>();
  public final Queue<String> events = new ConcurrentLinkedQueue<>();
  public final Queue<String> commands = new ConcurrentLinkedQueue<>();
  public final Queue<String> warnings = new ConcurrentLinkedQueue<>();

  /** The members that only a controller can dial. */
  public final Set<String> firewalled = ConcurrentHashMap.newKeySet();

  private final MemoryNetwork network = new MemoryNetwork();
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private final Map<String, Branch> branches = new TreeMap<>();
  private final Map<String, Store> stores = new TreeMap<>();
  private final Map<String, Client> clients = new TreeMap<>();
  private final AtomicLong nonces = new AtomicLong();
  private ChannelOrder order;

  public MemoryBank(String... names) {
    this(ChannelOrder.FIFO, names);
  }

  public MemoryBank(ChannelOrder order, String... names) {
    this.order = order;
    List.of(names).forEach(this::start);
  }

  public void setOrder(ChannelOrder of) {
    order = of;
  }

  /** Starts a branch with a new, empty store. To keep the old store, call {@link #restart}. */
  public void start(String name) {
    stores.put(name, new MemoryStore());
    restart(name);
  }

  public void restart(String name) {
    try {
      Branch branch = Branch.start(name, environment(name));
      branches.put(name, branch);
      network.listen(name, branch.acceptor());
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  public void useStore(String name, Store store) {
    stores.put(name, store);
  }

  public Client join(String name, BankDefinition bank) throws Store.StoreException {
    Client client = new Client(name, bank, environment(name));
    clients.put(name, client);
    network.listen(name, client.start());
    return client;
  }

  public static BankDefinition ofClients(
      List<String> names, List<Long> balances, TrafficSettings traffic) {
    return BankDefinition.ofClients(members(names), balances, traffic);
  }

  private MemberEnvironment environment(String name) {
    return new MemberEnvironment(
        _ ->
            (peer, dialer) ->
                network.transport(name).dial(firewalled.contains(peer) ? "nobody" : peer, dialer),
        order,
        stores.computeIfAbsent(name, _ -> new MemoryStore()),
        Ticker.system(),
        InstantSource.system(),
        executor,
        nonces::incrementAndGet,
        new Log(name),
        true,
        false);
  }

  public BankConnection connection(BankDefinition bank, Duration timeout) {
    return new BankConnection(
        bank.address(),
        transport("asker"),
        timeout,
        Ticker.system(),
        InstantSource.system(),
        nonces.incrementAndGet());
  }

  public void kill(String name) {
    network.leave(name);
    Client client = clients.remove(name);
    if (client != null) {
      client.close();
    }
    Branch branch = branches.remove(name);
    if (branch != null) {
      branch.close();
    }
  }

  public Branch server(String name) {
    return Objects.requireNonNull(branches.get(name));
  }

  public BankDefinition of(long total) {
    return of(total, List.copyOf(branches.keySet()));
  }

  public BankDefinition of(long total, List<String> names) {
    return BankDefinition.ofBranches(total, members(names), TRAFFIC).withOrder(order);
  }

  private static List<Member> members(List<String> names) {
    List<Member> members = new ArrayList<>();
    for (String name : names) {
      members.add(new Member(name, "memory", members.size() + 1));
    }
    return members;
  }

  public Transport transport(String from) {
    return network.transport(from);
  }

  public ControllerSettings options(int count, Duration timeout) {
    return new ControllerSettings(count, Duration.ZERO, timeout, nonces.incrementAndGet());
  }

  public Controller controller(
      BankDefinition bank, ControllerSettings options, ControllerListener log) {
    return controller(bank, options, transport("controller"), log);
  }

  public Controller controller(
      BankDefinition bank,
      ControllerSettings options,
      Transport transport,
      ControllerListener log) {
    return new Controller(
        bank,
        options,
        transport,
        Ticker.system(),
        InstantSource.system(),
        nonces.incrementAndGet(),
        log);
  }

  public RecordingListener take(BankDefinition bank, int count, Duration timeout)
      throws ControllerException, InterruptedException {
    RecordingListener taken = new RecordingListener();
    try (Controller controller = controller(bank, options(count, timeout), taken)) {
      controller.takeSnapshots(controller.initBranches());
    }
    return taken;
  }

  public RecordingListener take(BankDefinition bank, int count)
      throws ControllerException, InterruptedException {
    return take(bank, count, TIMEOUT);
  }

  public Status status(String name) {
    try (RawConnection asker = new RawConnection(transport("asker"), name)) {
      return asker
          .ask(Request.newBuilder().setInquiry(Inquiry.getDefaultInstance()).build())
          .getStatus();
    }
  }

  @Override
  public void close() {
    List.copyOf(branches.keySet()).forEach(this::kill);
    List.copyOf(clients.keySet()).forEach(this::kill);
    executor.shutdownNow();
  }

  private final class Log implements MemberCallbacks {

    private final String name;

    Log(String name) {
      this.name = name;
    }

    @Override
    public void recovered(BankDefinition bank, long balance) {
      events.add("%s recovered with $%d".formatted(name, balance));
    }

    @Override
    public void commandGiven(String line) {
      commands.add(line);
    }

    @Override
    public void startedInEpoch(long epoch) {
      events.add("%s started in epoch %d".formatted(name, epoch));
    }

    @Override
    public void restored(SnapshotId snapshot) {
      events.add("%s restored %s".formatted(name, snapshot));
    }

    @Override
    public void connected(String member) {
      events.add("%s connected to %s".formatted(name, member));
    }

    @Override
    public void disconnected(String member) {
      events.add("%s disconnected from %s".formatted(name, member));
    }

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

package cutline.bank;

import cutline.bank.domain.Bank;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BankApplication;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.bank.domain.TransferRefusal;
import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.core.SnapshotStatus;
import cutline.runtime.DecidedSnapshot;
import cutline.runtime.DialFailure;
import cutline.runtime.HaltCause;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeListener;
import cutline.runtime.PeerStatus;
import cutline.runtime.ProcessObserver;
import cutline.runtime.RefusedException;
import cutline.runtime.Store;
import cutline.runtime.Transport;
import cutline.runtime.Warning;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Node;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.NodeDriver;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs one branch of a bank. Each returned future completes only when everything that its result
 * depends on is durable.
 */
public final class MemberNode implements AutoCloseable {

  private final String name;
  private volatile BankDefinition bank;
  private Transport transport;
  private final MemberEnvironment environment;

  /** Only the node's thread may use the branch. */
  final BankApplication branch;

  final Node<BranchState, Transfer> node;

  /**
   * The largest transfer delay before the traffic settings last changed. Some transfers with that
   * delay may still be in flight.
   */
  private Duration earlierDelay = Duration.ZERO;

  private long earlierDelayEnds;
  private final String requestPrefix;
  private long requests;

  private final Map<String, Consumer<DecidedSnapshot<BranchState, Transfer>>> waiting =
      new LinkedHashMap<>();

  /**
   * Callbacks for restores, by request id. Each callback receives the reason for a failure, or an
   * empty value for success.
   */
  private final Map<String, Consumer<Optional<String>>> restoring = new LinkedHashMap<>();

  private final EventSubscriptions observers;
  private @Nullable NodeDriver driver;

  public MemberNode(String name, BankDefinition bank, MemberEnvironment environment)
      throws Store.StoreException {
    this.name = name;
    this.bank = bank;
    this.environment = environment;
    this.transport = environment.transport().apply(bank);
    this.requestPrefix = "%016x-".formatted(environment.nonce().getAsLong());
    this.observers = new EventSubscriptions(this, environment.clock());
    SplittableRandom random = new SplittableRandom(bank.traffic().seed() * 31 + name.hashCode());
    SplittableRandom delays = random.split();
    this.branch =
        new BankApplication(
            name,
            bank.bank(),
            bank.traffic(),
            random,
            environment.logsTransfers() ? environment.log() : null,
            environment.keepsLedger(),
            bank.order());
    this.node =
        new Node<>(
            new NodeConfig(
                bank.id(),
                name,
                bank.topology(),
                environment.nonce(),
                Limits.DEFAULT,
                () -> branch.traffic().drawDelay(delays),
                this::largestDelay),
            branch,
            new BankCodec(bank.total()),
            environment.store(),
            (peer, dialer) -> transport.dial(peer, dialer),
            new Listener(),
            environment.ticker().nanos());
  }

  public String name() {
    return name;
  }

  public BankDefinition bank() {
    return bank;
  }

  public Transport.Acceptor start() {
    Endpoint endpoint =
        new Endpoint(
            new Permissions(
                name, environment.log(), environment.clock(), new RequestHandler(this, _ -> {})));
    node.post(_ -> branch.start(environment.ticker().nanos()));
    start(endpoint);
    return endpoint;
  }

  void start(Endpoint endpoint) {
    node.post(access -> {
      long epoch = access.epoch();
      if (epoch > 0) {
        access.afterCommit(() -> environment.log().startedInEpoch(epoch));
      }
    });
    endpoint.attach(node);
    driver = new NodeDriver(node, environment.executor(), environment.ticker());
  }

  public CompletableFuture<Optional<TransferRefusal>> transfer(String to, long amount) {
    return transfer(to, 0, 0, amount);
  }

  public CompletableFuture<Optional<TransferRefusal>> transfer(
      String to, int fromAccount, int toAccount, long amount) {
    return node.call(access -> branch.transfer(to, fromAccount, toAccount, amount, access));
  }

  public CompletableFuture<MemberStatus> status() {
    return node.call(this::statusNow);
  }

  public CompletableFuture<MemberStatus> pause(boolean pause) {
    return node.call(access -> {
      branch.pause(pause);
      return statusNow(access);
    });
  }

  public CompletableFuture<MemberStatus> changeTraffic(UnaryOperator<TrafficSettings> change) {
    return node.call(access -> {
      earlierDelay = largestDelay();
      earlierDelayEnds = environment.ticker().nanos() + earlierDelay.toNanos();
      branch.setTraffic(change.apply(branch.traffic()));
      return statusNow(access);
    });
  }

  private Duration largestDelay() {
    Duration delay = branch.traffic().delay().max();
    boolean isEarlierOver = environment.ticker().nanos() >= earlierDelayEnds;
    return isEarlierOver || delay.compareTo(earlierDelay) > 0 ? delay : earlierDelay;
  }

  /**
   * Takes a snapshot. The result arrives within {@code timeout} plus three times the largest
   * transfer delay. The timeout can be up to a day.
   */
  public CompletableFuture<BankSnapshot> snapshot(Duration timeout) {
    Instant startedAt = environment.clock().instant();
    CompletableFuture<BankSnapshot> taken = new CompletableFuture<>();
    node.post(access -> {
      String reason = neverSeen(access);
      if (reason != null) {
        access.afterCommit(
            () -> taken.complete(none(SnapshotStatus.INCOMPLETE, reason, startedAt)));
        return;
      }
      Initiation initiation =
          initiate(
              access,
              requestPrefix + ++requests,
              timeout,
              decided ->
                  taken.complete(
                      new BankSnapshot(
                          decided.snapshot(),
                          bank.total(),
                          startedAt,
                          decided.took(),
                          decided.tag())));
      if (initiation instanceof Initiation.Busy busy) {
        access.afterCommit(
            () -> taken.complete(none(SnapshotStatus.ABORTED, busy.reason(), startedAt)));
      }
    });
    return taken;
  }

  private BankSnapshot none(SnapshotStatus status, String reason, Instant startedAt) {
    return BankSnapshot.none(name, status, reason, bank.total(), startedAt);
  }

  MemberListener log() {
    return environment.log();
  }

  EventSubscriptions observers() {
    return observers;
  }

  // Only the node's thread may call the package-private methods below.

  /** From now on, dials the members at these addresses. Open connections continue. */
  void useAddresses(BankDefinition moved) {
    bank = moved;
    transport = environment.transport().apply(moved);
  }

  void startTransfers() {
    branch.start(environment.ticker().nanos());
  }

  MemberStatus statusNow(NodeAccess<BranchState, Transfer> access) {
    return new MemberStatus(
        branch.isStarted(),
        branch.isPaused(),
        branch.balance(),
        branch.sent(),
        branch.received(),
        branch.traffic(),
        access.peers(),
        access.openSnapshots(),
        access.epoch());
  }

  @Nullable String neverSeen(NodeAccess<BranchState, Transfer> access) {
    if (bank.bank().mode() == Bank.Mode.CONTROLLER) {
      return null;
    }
    List<String> unmet =
        access.peers().stream().filter(peer -> !peer.wasConnected()).map(PeerStatus::name).toList();
    return unmet.isEmpty()
        ? null
        : "%s %s never connected"
            .formatted(String.join(", ", unmet), unmet.size() == 1 ? "has" : "have");
  }

  Initiation initiate(
      NodeAccess<BranchState, Transfer> access,
      String request,
      Duration timeout,
      Consumer<DecidedSnapshot<BranchState, Transfer>> whenDecided) {
    waiting.put(request, whenDecided);
    Initiation initiation = access.initiate(request, timeout);
    if (initiation instanceof Initiation.Busy) {
      waiting.remove(request);
    }
    return initiation;
  }

  boolean isUndecided(String request) {
    return waiting.containsKey(request);
  }

  void restore(
      NodeAccess<BranchState, Transfer> access,
      String request,
      SnapshotId snapshot,
      OptionalInt tag,
      Duration timeout,
      Consumer<Optional<String>> whenEnded) {
    restoring.put(request, whenEnded);
    try {
      access.restore(request, snapshot, tag, timeout);
    } catch (RefusedException e) {
      access.afterCommit(() -> ended(request, Optional.of(e.sentence())));
    }
  }

  private void ended(String request, Optional<String> failure) {
    Consumer<Optional<String>> callback = restoring.remove(request);
    if (callback != null) {
      callback.accept(failure);
    }
  }

  /** Not thread-safe. Call this method only before {@link #start} or after {@link #close}. */
  public long balance() {
    return branch.balance();
  }

  @Override
  public void close() {
    if (driver != null) {
      driver.close();
    }
  }

  private final class Listener implements NodeListener<BranchState, Transfer> {

    @Override
    public @Nullable ProcessObserver<BranchState, Transfer> observer() {
      return environment.log().observer(name, bank);
    }

    @Override
    public void decided(String request, DecidedSnapshot<BranchState, Transfer> decided) {
      Consumer<DecidedSnapshot<BranchState, Transfer>> callback = waiting.remove(request);
      if (callback != null) {
        callback.accept(decided);
      }
    }

    @Override
    public void restoreEnded(String request, @Nullable String failure) {
      ended(request, Optional.ofNullable(failure));
    }

    @Override
    public void restoring(String coordinator, SnapshotId snapshot) {
      Instant now = environment.clock().instant().truncatedTo(ChronoUnit.SECONDS);
      environment
          .log()
          .commandGiven(
              "%s %s: %s is coordinating a restore of %s"
                  .formatted(now, name, coordinator, snapshot));
    }

    @Override
    public void restored(SnapshotId snapshot) {
      environment.log().restored(snapshot);
    }

    @Override
    public void connected(String peer) {
      observers.connected(peer);
      environment.log().connected(peer);
    }

    @Override
    public void disconnected(String peer) {
      observers.disconnected(peer);
      environment.log().disconnected(peer);
    }

    @Override
    public void unreachable(String peer, DialFailure failure, String sentence) {
      environment.log().unreachable(peer, failure, sentence);
    }

    @Override
    public void warning(Warning warning) {
      environment.log().warning(warning);
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      environment.log().halted(cause, reason);
    }
  }
}

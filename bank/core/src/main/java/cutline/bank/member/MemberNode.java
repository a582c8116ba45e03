package cutline.bank.member;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.Bank;
import cutline.bank.domain.BankApplication;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankCodec;
import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.NodeConfig;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.NodeDriver;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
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
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a member of a bank, whether it is a branch or a client. It puts the bank's rules, a {@link
 * BankApplication}, into an {@link Engine} of the runtime, which provides the durable channels and
 * the snapshot algorithm.
 *
 * <p>Everything happens on the engine's thread. Other threads use {@link #post} and {@link #call}.
 */
public final class MemberNode implements AutoCloseable {

  private final String name;
  private volatile BankDefinition bank;
  private Transport transport;
  private final MemberEnvironment environment;

  private final BankApplication application;

  private final Engine<BranchState, Transfer> engine;

  /**
   * The largest transfer delay before the traffic settings last changed. Some transfers with that
   * delay may still be in flight.
   */
  private Duration earlierDelay = Duration.ZERO;

  private long earlierDelayEnds;

  /** Callbacks for this member's undecided snapshots, by request id. */
  private final Map<String, Consumer<DecidedSnapshot<BranchState, Transfer>>> undecided =
      new LinkedHashMap<>();

  /**
   * Callbacks for restores, by request id. Each callback receives the reason for a failure, or an
   * empty value for success.
   */
  private final Map<String, Consumer<Optional<String>>> restoring = new LinkedHashMap<>();

  private final EventSubscriptions subscriptions;
  private @Nullable NodeDriver driver;

  /**
   * Creates a member with its opening balance, or resumes it from its store.
   *
   * @throws Store.StoreException if the store is damaged, or belongs to another member or bank
   */
  public MemberNode(String name, BankDefinition bank, MemberEnvironment environment)
      throws Store.StoreException {
    this.name = name;
    this.bank = bank;
    this.environment = environment;
    this.transport = environment.transport().apply(bank);

    this.subscriptions = new EventSubscriptions(this, environment.clock());
    SplittableRandom random = new SplittableRandom(bank.traffic().seed() * 31 + name.hashCode());
    SplittableRandom delays = random.split();
    this.application =
        new BankApplication(
            name,
            bank.bank(),
            bank.traffic(),
            random,
            environment.logsTransfers() ? environment.listener() : null,
            environment.keepsLedger(),
            bank.order());
    this.engine =
        new Engine<>(
            new NodeConfig(
                bank.id(),
                name,
                bank.topology(),
                environment.nonce(),
                Limits.DEFAULT,
                () -> application.traffic().drawDelay(delays), // Of each transfer, in its channel.
                this::largestDelay),
            application,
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

  /** Connects to the other members, and accepts their connections through {@code endpoint}. */
  public void start(Endpoint endpoint) {
    engine.post(access -> {
      long epoch = access.epoch();
      if (epoch > 0) {
        access.afterCommit(() -> environment.listener().startedInEpoch(epoch));
      }
    });
    endpoint.attach(engine);
    driver = new NodeDriver(engine, environment.executor(), environment.ticker());
  }

  /** See {@link Engine#post}. */
  public void post(Consumer<NodeAccess<BranchState, Transfer>> action) {
    engine.post(action);
  }

  /** Asks a question that the process answers in every state. See {@link Engine#call}. */
  public <T> CompletableFuture<T> call(Function<NodeAccess<BranchState, Transfer>, T> question) {
    return engine.call(Need.NOTHING, question);
  }

  /**
   * Like {@link #call}, for anything that a user may rely on. It runs only once the peers have
   * verified this process's store.
   */
  public <T> CompletableFuture<T> request(Function<NodeAccess<BranchState, Transfer>, T> action) {
    return engine.call(Need.CURRENT_STATE, action);
  }

  private Duration largestDelay() {
    Duration delay = application.traffic().delay().max();
    boolean isEarlierOver = environment.ticker().nanos() >= earlierDelayEnds;
    return isEarlierOver || delay.compareTo(earlierDelay) > 0 ? delay : earlierDelay;
  }

  MemberCallbacks listener() {
    return environment.listener();
  }

  EventSubscriptions subscriptions() {
    return subscriptions;
  }

  // While the engine runs, only its thread may call the methods below.

  public BankApplication application() {
    return application;
  }

  public void changeTraffic(UnaryOperator<TrafficSettings> change) {
    earlierDelay = largestDelay();
    earlierDelayEnds = environment.ticker().nanos() + earlierDelay.toNanos();
    application.setTraffic(change.apply(application.traffic()));
  }

  /** From now on, uses this bank's addresses and traffic. Open connections continue. */
  public void useSettings(BankDefinition changed) {
    bank = changed;
    transport = environment.transport().apply(changed);
    changeTraffic(_ -> changed.traffic());
  }

  public void startTransfers() {
    application.start(environment.ticker().nanos());
  }

  public MemberStatus status(NodeAccess<BranchState, Transfer> access) {
    return new MemberStatus(
        application.isStarted(),
        application.isPaused(),
        application.balance(),
        application.sent(),
        application.received(),
        application.traffic(),
        access.peers(),
        access.openSnapshots(),
        access.epoch());
  }

  /**
   * Returns why no snapshot can be taken yet; {@code null} if one can. A snapshot needs every
   * member, and clients start at any time, so each must have been online at least once.
   */
  public @Nullable String notReadyReason(NodeAccess<BranchState, Transfer> access) {
    if (bank.bank().mode() == Bank.Mode.CONTROLLER) {
      return null;
    }
    List<String> neverConnected =
        access.peers().stream().filter(peer -> !peer.wasConnected()).map(PeerStatus::name).toList();
    return neverConnected.isEmpty()
        ? null
        : (neverConnected.size() == 1
                ? "Client %s has never connected"
                : "Clients %s have never connected")
            .formatted(String.join(", ", neverConnected));
  }

  /**
   * B7: starts a snapshot here. {@link SnapshotMachine} is the algorithm, and the runtime's {@code
   * SnapshotParticipant} carries out its steps: it records this member's balance, sends a marker to
   * every other member, and records the transfers in flight (B8). The others do the same when their
   * first marker arrives, and report their parts to this member. Unless the result is {@code Busy},
   * {@code whenDecided} receives all members' parts, or the reason why some are missing.
   */
  public Initiation initiate(
      NodeAccess<BranchState, Transfer> access,
      String request,
      Duration timeout,
      Consumer<DecidedSnapshot<BranchState, Transfer>> whenDecided) {
    undecided.put(request, whenDecided);
    Initiation initiation = access.initiate(request, timeout);
    if (initiation instanceof Initiation.Busy) {
      undecided.remove(request);
    }
    return initiation;
  }

  boolean isUndecided(String request) {
    return undecided.containsKey(request);
  }

  void restore(
      NodeAccess<BranchState, Transfer> access,
      String request,
      SnapshotId snapshot,
      OptionalInt tag,
      Duration timeout,
      Consumer<Optional<String>> whenEnded) {
    access.restore(request, snapshot, tag, timeout);
    restoring.put(request, whenEnded);
  }

  private void ended(String request, Optional<String> failure) {
    Consumer<Optional<String>> callback = restoring.remove(request);
    if (callback != null) {
      callback.accept(failure);
    }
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
      return environment.listener().observer(name, bank);
    }

    @Override
    public void decided(String request, DecidedSnapshot<BranchState, Transfer> decided) {
      Consumer<DecidedSnapshot<BranchState, Transfer>> callback = undecided.remove(request);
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
          .listener()
          .commandGiven(
              "%s %s: %s is coordinating a restore of %s"
                  .formatted(now, name, coordinator, snapshot));
    }

    @Override
    public void restored(SnapshotId snapshot) {
      environment.listener().restored(snapshot);
    }

    @Override
    public void connected(String peer) {
      subscriptions.connected(peer);
      environment.listener().connected(peer);
    }

    @Override
    public void disconnected(String peer) {
      subscriptions.disconnected(peer);
      environment.listener().disconnected(peer);
    }

    @Override
    public void unreachable(String peer, DialFailure failure, String sentence) {
      environment.listener().unreachable(peer, failure, sentence);
    }

    @Override
    public void warning(Warning warning) {
      environment.listener().warning(warning);
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      environment.listener().halted(cause, reason);
    }
  }
}

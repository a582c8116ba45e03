package cutline.bank.client;

import static cutline.core.SnapshotStatus.ABORTED;
import static cutline.core.SnapshotStatus.INCOMPLETE;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.ClientsConfig;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.TransferRefusal;
import cutline.bank.domain.TransferSchedule;
import cutline.bank.member.MemberEnvironment;
import cutline.bank.member.MemberNode;
import cutline.bank.member.MemberStatus;
import cutline.bank.member.Permissions;
import cutline.bank.member.RequestHandler;
import cutline.core.Initiation;
import cutline.core.SnapshotStatus;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * A client: a member of a bank that has no controller. This is what {@code ./client} runs. The
 * numbers C1 to C4 refer to docs/requirements.md.
 *
 * <p>A client moves money and takes part in snapshots exactly as a branch does, in a {@link
 * MemberNode}. The difference is who is in charge. A branch gets its bank and its commands from a
 * controller, over the network. A client reads its bank from a file, starts by itself, and gets its
 * commands from its user, through the methods below. Its peers may not have started yet, so it
 * refuses a transfer to one that is offline.
 *
 * <p>A future completes once its result is durable, and never if the client stops first.
 */
public final class Client implements AutoCloseable {

  final MemberNode node;
  private final MemberEnvironment environment;

  /** A random prefix keeps request ids from repeating after a restart. */
  private final String requestPrefix;

  private long requests;

  /**
   * C1: returns the bank in {@code config.json}, with each client's address and opening balance.
   * {@code random} chooses the seed if the file has none.
   */
  public static BankDefinition bank(ClientsConfig config, RandomGenerator random) {
    return BankDefinition.ofClients(
        config.clients().stream().map(ClientsConfig.Entry::member).toList(),
        config.clients().stream().map(ClientsConfig.Entry::balance).toList(),
        new TrafficSettings(
            // C2: every interval, an automatic transfer with this probability.
            new TransferSchedule.Regular(config.interval(), config.probability()),
            // C3: the runtime's Outbox holds each transfer this long. A marker has no delay of its
            // own.
            config.delay(),
            config.maxAmount(),
            config.seed().orElseGet(random::nextLong)));
  }

  /**
   * Creates the client {@code id} with its opening balance, or resumes it from its store.
   *
   * @throws Store.StoreException if the store is damaged, or belongs to another client or bank
   */
  public Client(String id, BankDefinition bank, MemberEnvironment environment)
      throws Store.StoreException {
    this.requestPrefix = "%016x-".formatted(environment.nonce().getAsLong());
    this.node = new MemberNode(id, bank, environment);
    this.environment = environment;
  }

  /**
   * C2: connects to the other clients, and starts the automatic transfers, which {@link
   * BankApplication#tick} makes. Returns the acceptor for this client's port.
   */
  public Transport.Acceptor start() {
    Endpoint endpoint =
        new Endpoint(
            new Permissions(
                id(), environment.listener(), environment.clock(), new RequestHandler(node)));
    node.post(_ -> node.startTransfers());
    node.start(endpoint);
    return endpoint;
  }

  /**
   * C2: sends {@code amount} dollars to another client. The result is empty, or says why not. The
   * transfer waits up to 10 seconds for the {@link #awaitedPeers}.
   */
  public CompletableFuture<Optional<TransferRefusal>> transfer(String to, long amount) {
    Optional<TransferRefusal> mistake = node.application().mistake(to, amount);
    if (mistake.isPresent()) {
      return CompletableFuture.completedFuture(mistake);
    }
    return node.request(access -> node.application().transfer(to, amount, access))
        .exceptionallyCompose(failure ->
            failure instanceof EngineRefusedException refused
                ? CompletableFuture.completedFuture(
                    Optional.of(
                        new TransferRefusal.NotNow("Nothing was sent: " + refused.sentence())))
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Returns the clients that must still verify this one's store. Waits up to {@code timeout} for
   * them, because after a start, they usually answer within moments.
   */
  public CompletableFuture<List<String>> awaitedPeers(Duration timeout) {
    return node.request(_ -> true)
        .exceptionally(_ -> false)
        .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
        .thenCompose(_ -> node.call(NodeAccess::awaitedPeers));
  }

  /** Changes the settings, such as the delay. Money that is in flight keeps its delay. */
  public CompletableFuture<MemberStatus> changeTraffic(UnaryOperator<TrafficSettings> change) {
    return node.call(access -> {
      node.changeTraffic(change);
      return node.status(access);
    });
  }

  /**
   * C4: starts a snapshot now, even if others are running. The result, complete or not, arrives
   * within {@code timeout} (at most a day) plus three times the largest transfer delay.
   */
  public CompletableFuture<BankSnapshot> snapshot(Duration timeout) {
    Instant startedAt = environment.clock().instant();
    CompletableFuture<BankSnapshot> taken = new CompletableFuture<>();
    node.post(access -> {
      String notReady = node.notReadyReason(access);
      if (notReady != null) {
        access.afterCommit(() -> taken.complete(none(INCOMPLETE, notReady, startedAt)));
        return;
      }
      Initiation initiation =
          node.initiate(
              access,
              requestPrefix + ++requests,
              timeout,
              decided -> taken.complete(BankSnapshot.of(decided, bank().total(), startedAt)));
      if (initiation instanceof Initiation.Busy busy) {
        access.afterCommit(() -> taken.complete(none(ABORTED, busy.reason(), startedAt)));
      }
    });
    return taken;
  }

  private BankSnapshot none(SnapshotStatus status, String reason, Instant startedAt) {
    return BankSnapshot.none(id(), status, reason, bank().total(), startedAt);
  }

  /** Pauses or resumes the automatic transfers. */
  public CompletableFuture<MemberStatus> pause(boolean pause) {
    return node.call(access -> {
      node.application().pause(pause);
      return node.status(access);
    });
  }

  public CompletableFuture<MemberStatus> status() {
    return node.call(node::status);
  }

  public String id() {
    return node.name();
  }

  public BankDefinition bank() {
    return node.bank();
  }

  /**
   * Returns the balance in dollars. Call this only before {@link #start} or after {@link #close}.
   */
  public long balance() {
    return node.application().balance();
  }

  @Override
  public void close() {
    environment.store().stopWaiting();
    node.close();
  }
}

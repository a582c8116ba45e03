package cutline.bank;

import static java.util.Objects.requireNonNull;

import cutline.bank.config.Durations;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.Start;
import cutline.bank.wire.Status;
import cutline.runtime.Ticker;
import cutline.runtime.Transport;
import cutline.runtime.Untrusted;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns branches into a bank, starts their transfers and takes snapshots repeatedly. You can kill
 * and restart a controller at any time, because its requests are idempotent.
 */
public final class Controller implements AutoCloseable {

  private static final Request INQUIRY =
      Request.newBuilder().setInquiry(Inquiry.newBuilder().setMembers(true)).build();
  private static final Request START =
      Request.newBuilder().setStart(Start.getDefaultInstance()).build();

  /** The wait is short, because the initiator has a copy of every part. */
  private static final Duration RETRIEVAL_TIMEOUT = Duration.ofSeconds(2);

  private final BankDefinition bank;
  private final ControllerSettings options;
  private final ControllerListener log;
  private final Ticker ticker;
  private final MemberConnections connections;
  private final InstantSource clock;
  private final long nonce;
  private final SplittableRandom random;

  /** {@code nonce} is a random number that makes this controller's request ids unique. */
  public Controller(
      BankDefinition bank,
      ControllerSettings options,
      Transport transport,
      Ticker ticker,
      InstantSource clock,
      long nonce,
      ControllerListener log) {
    this.bank = bank;
    this.options = options;
    this.log = log;
    this.ticker = ticker;
    this.connections = new MemberConnections(bank.names(), transport, ticker);
    this.clock = clock;
    this.nonce = nonce;
    this.random = new SplittableRandom(options.seed());
  }

  public void run() throws ControllerException, InterruptedException {
    takeSnapshots(initBranches());
  }

  /** Takes snapshots of the running bank, as many and as often as the options say. */
  public void takeSnapshots(BankDefinition running) throws InterruptedException {
    SnapshotTaker taker =
        new SnapshotTaker(running.address(), connections, options.timeout(), ticker, clock, nonce);
    Integer count = options.count();
    Duration pause = untilMoneyMoves();
    for (int number = 1; count == null || number <= count; number++) {
      connections.pause(ticker.nanos() + pause.toNanos(), (_, _) -> false);
      log.snapshot(snapshot(taker));
      pause = options.interval();
    }
  }

  private Duration untilMoneyMoves() {
    Duration firstArrival = bank.traffic().schedule().every().plus(bank.traffic().delay().max());
    return firstArrival.compareTo(options.interval()) < 0 ? firstArrival : options.interval();
  }

  private BankSnapshot snapshot(SnapshotTaker taker) throws InterruptedException {
    String initiator = bank.names().get(random.nextInt(bank.members().size()));
    BankSnapshot decided = taker.take(initiator, log.taking());
    if (!decided.snapshot().isComplete()) {
      return decided;
    }
    SnapshotRetrieval retrieval = new SnapshotRetrieval(decided);
    BankSnapshot retrieved =
        retrieval.run(connections, Collections.min(List.of(RETRIEVAL_TIMEOUT, options.timeout())));
    if (!retrieval.missing().isEmpty()) {
      log.notRetrieved(retrieved, retrieval.missing());
    }
    return retrieved;
  }

  /**
   * Gives each branch its share of the total, and starts the transfers. If a controller is
   * interrupted while doing this, another controller can finish the work. If the bank already
   * exists, only tells its branches their current addresses.
   *
   * @return the bank, with the id that its branches hold
   */
  public BankDefinition initBranches() throws ControllerException, InterruptedException {
    Map<String, Status> found = inquire(bank.names());
    BankDefinition agreed = agreeOnId(found);
    List<String> fresh = in(found, Status.Phase.FRESH);
    List<String> started = in(found, Status.Phase.STARTED);
    // Transfers start only once all branches have their shares. If some branches have started, a
    // branch that reported no share must therefore have lost its state, unless another controller
    // has given it a share in the meantime. Ask again to find out.
    if (!started.isEmpty() && !fresh.isEmpty()) {
      fresh = in(inquire(fresh), Status.Phase.FRESH);
    }
    if (!started.isEmpty() && !fresh.isEmpty()) {
      throw new ControllerException(
          ControllerException.Kind.OTHER_BANK,
          "%s has lost its state, but the bank is running: start this branch with its previous directory (./branch --data DIR) or, if that directory is gone, start all branches with new directories, and then a new bank from a snapshot (./controller --from ID)"
              .formatted(String.join(", ", fresh)));
    }
    requireOneBank(sendInitBranch(bank.names(), agreed));
    bank.members().stream().filter(member -> hasMoved(member, found)).forEach(log::moved);
    ask(bank.names(), _ -> START);
    log.running(agreed, started.size() == bank.members().size());
    return agreed;
  }

  /**
   * Proposes this controller's random id to one branch, and adopts the id that this branch then
   * holds. If all branches are fresh, every controller chooses the same one, so that two
   * controllers can't create two banks at the same time.
   */
  private BankDefinition agreeOnId(Map<String, Status> found)
      throws ControllerException, InterruptedException {
    String first = requireOneBank(found).orElse(Collections.min(bank.names()));
    try {
      return bank.withId(requireNonNull(sendInitBranch(List.of(first), bank).get(first)).getBank());
    } catch (IllegalArgumentException e) {
      throw new ControllerException(
          ControllerException.Kind.OTHER_BANK, first + ": " + e.getMessage());
    }
  }

  private static boolean hasMoved(Member member, Map<String, Status> found) {
    return found.values().stream()
        .flatMap(status -> status.getMembersList().stream())
        .filter(known -> known.getName().equals(member.name()))
        .anyMatch(
            known -> !known.getHost().equals(member.host()) || known.getPort() != member.port());
  }

  /** Returns a branch that belongs to a bank; empty if all are fresh. */
  private Optional<String> requireOneBank(Map<String, Status> found) throws ControllerException {
    Map<String, String> branchByBank = new LinkedHashMap<>();
    new TreeMap<>(found)
        .forEach((branch, status) -> branchByBank.putIfAbsent(status.getBank(), branch));
    branchByBank.remove("");
    if (branchByBank.size() > 1) {
      throw new ControllerException(
          ControllerException.Kind.OTHER_BANK,
          "these branches belong to different banks: %s. Check their addresses and their data directories"
              .formatted(describe(List.copyOf(branchByBank.values()))));
    }
    return branchByBank.values().stream().findFirst();
  }

  private Map<String, Status> sendInitBranch(List<String> branches, BankDefinition definition)
      throws ControllerException, InterruptedException {
    return ask(
        branches,
        branch -> Request.newBuilder().setInitBranch(definition.initBranch(branch)).build());
  }

  private Map<String, Status> inquire(List<String> branches)
      throws ControllerException, InterruptedException {
    return ask(branches, _ -> INQUIRY);
  }

  private static List<String> in(Map<String, Status> found, Status.Phase phase) {
    return found.values().stream()
        .filter(status -> status.getPhase() == phase)
        .map(Status::getName)
        .toList();
  }

  private Map<String, Status> ask(List<String> branches, Function<String, Request> requests)
      throws ControllerException, InterruptedException {
    Map<String, Status> statuses = new LinkedHashMap<>();
    StringBuilder problem = new StringBuilder();
    long deadline = ticker.nanos() + options.timeout().toNanos();
    List<String> missing =
        connections.ask(
            branches,
            requests,
            (branch, reply) -> {
              String wrong = wrong(branch, reply);
              if (wrong != null && problem.isEmpty()) {
                problem.append(wrong);
              }
              statuses.put(branch, reply.getStatus());
              return reply.hasStatus() || reply.hasRefused();
            },
            () -> deadline,
            new MemberConnections.PeriodicAction(Duration.ofSeconds(1), log::waiting));
    if (!problem.isEmpty()) {
      throw new ControllerException(ControllerException.Kind.OTHER_BANK, problem.toString());
    }
    if (!missing.isEmpty()) {
      String message =
          "no answer within %s from %s"
              .formatted(Durations.text(options.timeout()), describe(missing));
      throw new ControllerException(
          ControllerException.Kind.UNREACHABLE,
          message,
          missing.stream().filter(connections::isAbsent).findFirst().orElse(null));
    }
    return statuses;
  }

  private @Nullable String wrong(String branch, Reply reply) {
    if (reply.hasRefused()) {
      Refused refused = reply.getRefused();
      return "%s: %s".formatted(branch, Untrusted.line(refused.getReason()));
    }
    Status status = reply.getStatus();
    if (reply.hasStatus() && !status.getName().equals(branch)) {
      return "%s: this is branch %s"
          .formatted(describe(List.of(branch)), Untrusted.line(status.getName()));
    }
    return null;
  }

  private String describe(List<String> branches) {
    return String.join(
        ", ",
        bank.members().stream()
            .filter(member -> branches.contains(member.name()))
            .map(this::describe)
            .toList());
  }

  private String describe(Member member) {
    String where = "%s (%s:%d)".formatted(member.name(), member.host(), member.port());
    String failure = connections.failure(member.name());
    return failure.isEmpty() ? where : where + ": " + failure;
  }

  @Override
  public void close() {
    connections.close();
  }
}

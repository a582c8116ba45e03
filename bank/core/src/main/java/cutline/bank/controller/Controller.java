package cutline.bank.controller;

import static java.util.Objects.requireNonNull;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Durations;
import cutline.bank.config.Member;
import cutline.bank.controller.ControllerException.Kind;
import cutline.bank.controller.ControllerSettings.Waits;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.Start;
import cutline.bank.wire.Status;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The controller, which {@code ./controller} runs: it turns branches into a bank with {@link
 * #initBranches}, and then calls {@link #takeSnapshots}. The numbers B3 to B10 refer to
 * docs/requirements.md.
 *
 * <p>All its requests are idempotent, so you can kill a controller at any time. The next one
 * finishes its work.
 */
public final class Controller implements AutoCloseable {

  private static final Request INQUIRY =
      Request.newBuilder().setInquiry(Inquiry.newBuilder().setMembers(true)).build();
  private static final Request START =
      Request.newBuilder().setStart(Start.getDefaultInstance()).build();

  /** How long to wait for an answer that the controller can do without. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

  private final BankDefinition bank;
  private final ControllerSettings settings;
  private final ControllerListener listener;
  private final Ticker ticker;
  private final MemberConnections connections;
  private final InstantSource clock;
  private final long nonce;
  private final SplittableRandom random;

  /** {@code nonce} is a random number that makes this controller's request ids unique. */
  public Controller(
      BankDefinition bank,
      ControllerSettings settings,
      Transport transport,
      Ticker ticker,
      InstantSource clock,
      long nonce,
      ControllerListener listener) {
    this.bank = bank;
    this.settings = settings;
    this.listener = listener;
    this.ticker = ticker;
    this.connections = new MemberConnections(bank.names(), transport, ticker);
    this.clock = clock;
    this.nonce = nonce;
    this.random = new SplittableRandom(settings.seed());
  }

  /**
   * B3: gives each branch its opening balance and the list of all branches. Then starts their
   * transfers (B5). If the bank already exists, only tells its branches the current addresses and
   * pace.
   *
   * @return the bank, with the id that its branches hold
   * @throws ControllerException if a branch doesn't answer in time, or can't be part of this bank
   */
  public BankDefinition initBranches() throws ControllerException, InterruptedException {
    Map<String, Status> found = ask(bank.names(), _ -> INQUIRY);

    List<String> started = namesInPhase(found, Status.Phase.STARTED);
    BankDefinition agreed = agreeOnId(found);
    if (!started.isEmpty()) {
      requireNoLostState(namesInPhase(found, Status.Phase.FRESH));
    }
    requireOneBank(sendInitBranch(bank.names(), agreed));
    bank.members().stream().filter(member -> hasMoved(member, found)).forEach(listener::moved);
    ask(bank.names(), _ -> START);
    listener.running(agreed, started.size() == bank.members().size());
    return agreed;
  }

  /**
   * B6: takes snapshots periodically, as many and as often as the settings say, and passes each to
   * the listener, which prints it (B10).
   *
   * @param running the result of {@link #initBranches}
   */
  public void takeSnapshots(BankDefinition running) throws InterruptedException {
    SnapshotTaker taker =
        new SnapshotTaker(running.address(), connections, settings.timeout(), ticker, clock, nonce);
    Integer count = settings.count();
    Duration pause = untilMoneyMoves();
    for (int number = 1; count == null || number <= count; number++) {
      connections.pause(ticker.nanos() + pause.toNanos(), (_, _) -> false);
      if (number == 1 && settings.waits() != Waits.NO_LONGER) {
        awaitConnections();
      }
      // B6: InitSnapshot goes to one branch. The branches then run the algorithm (B7, B8).
      BankSnapshot decided = taker.take(chooseInitiator(), listener.taking());
      listener.snapshot(decided.snapshot().isComplete() ? retrieve(decided) : decided);
      pause = settings.interval();
    }
  }

  /**
   * Waits while the branches are connecting to each other, which can take longer than a snapshot
   * may. If they make no progress, the snapshot fails, and says what is missing.
   */
  private void awaitConnections() throws InterruptedException {
    Reachability reachability = new Reachability(bank.names());
    Wait wait = new Wait();
    while (true) {
      List<String> silent =
          connections.ask(
              bank.names(),
              SnapshotTaker.INQUIRY,
              (branch, reply) -> {
                if (reachability.showsProgress(branch, reply)) {
                  wait.progressed();
                }
                return reachability.heard(branch, reply, ticker.nanos());
              },
              shortTimeout());
      // A branch that is too busy to answer may still be connecting, unlike one that is gone.
      boolean isSlow = !silent.isEmpty() || reachability.isConnecting();
      if (!isSlow
          || silent.stream().anyMatch(connections::isAbsent)
          || ticker.nanos() >= wait.deadline) {
        return;
      }
      listener.connecting(reachability.connections(), reachability.pairs());
      long pause = SnapshotTaker.inquiryInterval(bank.names().size()).toNanos();
      connections.pause(ticker.nanos() + pause, (_, _) -> false);
    }
  }

  /** Returns a random branch, preferably one that answers. */
  private String chooseInitiator() throws InterruptedException {
    List<String> silent =
        connections.ask(
            bank.names(),
            SnapshotTaker.INQUIRY,
            (_, reply) -> Reachability.isPresent(reply),
            shortTimeout());
    if (!silent.isEmpty()) {
      listener.waiting(silent);
    }
    List<String> candidates = new ArrayList<>(bank.names());
    if (silent.size() < candidates.size()) {
      candidates.removeAll(silent);
    }
    return candidates.get(random.nextInt(candidates.size()));
  }

  /**
   * B9: sends {@code RetrieveSnapshot} to every branch, and returns what they recorded. The
   * initiator has already collected all parts, to learn that the algorithm has finished. Its copies
   * serve as a check.
   */
  private BankSnapshot retrieve(BankSnapshot decided) throws InterruptedException {
    SnapshotRetrieval retrieval = new SnapshotRetrieval(decided);
    BankSnapshot retrieved = retrieval.run(connections, ticker, shortTimeout());
    if (!retrieval.missing().isEmpty()) {
      listener.notRetrieved(retrieved, retrieval.missing());
    }
    return retrieved;
  }

  private Duration shortTimeout() {
    return Collections.min(List.of(SHORT_TIMEOUT, settings.timeout()));
  }

  private Duration untilMoneyMoves() {
    Duration firstArrival = bank.traffic().schedule().every().plus(bank.traffic().delay().max());
    return firstArrival.compareTo(settings.interval()) < 0 ? firstArrival : settings.interval();
  }

  /**
   * Transfers start only once all branches have their shares. So if some have started, a fresh
   * branch has lost its state. But another controller may have given it a share since we asked, so
   * we ask again.
   */
  private void requireNoLostState(List<String> fresh)
      throws ControllerException, InterruptedException {
    List<String> lost = namesInPhase(ask(fresh, _ -> INQUIRY), Status.Phase.FRESH);
    if (!lost.isEmpty()) {
      throw new ControllerException(
          Kind.LOST_STATE,
          String.join(", ", lost) + " has lost its state, but the bank is running");
    }
  }

  /**
   * Proposes this controller's random id to one branch, and adopts the id that this branch then
   * holds. If all branches are fresh, every controller chooses the same one, so that two
   * controllers can't create two banks at the same time.
   */
  private BankDefinition agreeOnId(Map<String, Status> found)
      throws ControllerException, InterruptedException {
    String first = requireOneBank(found).orElse(Collections.min(bank.names()));
    BankDefinition proposed =
        bank.inOrder(
            requireNonNull(found.get(first)).getMembersList().stream()
                .map(known -> known.getName())
                .toList());
    try {
      return proposed.withId(
          requireNonNull(sendInitBranch(List.of(first), proposed).get(first)).getBank());
    } catch (IllegalArgumentException e) {
      throw new ControllerException(Kind.CONFLICT, first + ": " + e.getMessage());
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
          Kind.CONFLICT,
          "these branches belong to different banks: %s. Check their addresses and their data directories"
              .formatted(describe(List.copyOf(branchByBank.values()))));
    }
    return branchByBank.values().stream().findFirst();
  }

  private Map<String, Status> sendInitBranch(List<String> branches, BankDefinition definition)
      throws ControllerException, InterruptedException {
    return ask(
        branches,
        branch ->
            Request.newBuilder()
                .setInitBranch(BankRequests.initBranch(definition, branch))
                .build());
  }

  private static List<String> namesInPhase(Map<String, Status> found, Status.Phase phase) {
    return found.values().stream()
        .filter(status -> status.getPhase() == phase)
        .map(Status::getName)
        .toList();
  }

  private Map<String, Status> ask(List<String> branches, Function<String, Request> requests)
      throws ControllerException, InterruptedException {
    Map<String, Status> statuses = new LinkedHashMap<>();
    List<ControllerException> refusals = new ArrayList<>();
    Wait wait = new Wait();
    List<String> missing =
        connections.ask(
            branches,
            requests,
            (branch, reply) -> {
              refusal(branch, reply).ifPresent(refusals::add);
              if (statuses.put(branch, reply.getStatus()) == null) {
                wait.progressed();
              }
              return reply.hasStatus() || reply.hasRefused();
            },
            wait::deadline,
            new MemberConnections.PeriodicAction(Duration.ofSeconds(1), wait::report));
    if (!refusals.isEmpty()) {
      throw refusals.getFirst();
    }
    if (!missing.isEmpty()) {
      throw unreachable(missing);
    }
    return statuses;
  }

  /**
   * A wait for the branches' answers. With {@link Waits#FOR_START}, the timeout runs only once
   * something listens at every address. So the user can take any time to start a branch, but a
   * failure that waiting won't fix, such as a wrong certificate, still ends the wait.
   */
  private final class Wait {
    private long deadline = ticker.nanos() + settings.timeout().toNanos();
    private long overdueAt = deadline;

    long deadline() {
      if (settings.waits() == Waits.FOR_START
          && connections.unanswered().stream().anyMatch(connections::isAbsent)) {
        progressed();
      }
      return deadline;
    }

    void progressed() {
      if (settings.waits() != Waits.NO_LONGER) {
        deadline = ticker.nanos() + settings.timeout().toNanos();
      }
    }

    void report(List<String> missing) {
      listener.waiting(missing);
      if (ticker.nanos() >= overdueAt && ticker.nanos() < deadline() && !missing.isEmpty()) {
        overdueAt = Long.MAX_VALUE;
        listener.overdue(unreachable(missing));
      }
    }
  }

  private ControllerException unreachable(List<String> missing) {
    return new ControllerException(
        Kind.UNREACHABLE,
        "no answer within %s from %s"
            .formatted(Durations.text(settings.timeout()), describe(missing)),
        missing.stream().filter(connections::isAbsent).findFirst().orElse(null));
  }

  private Optional<ControllerException> refusal(String branch, Reply reply) {
    if (reply.hasRefused()) {
      Refused refused = reply.getRefused();

      Kind kind =
          refused.getCode() == Refused.Code.OTHER_BANK ? Kind.OTHER_SETTINGS : Kind.CONFLICT;
      String reason = Untrusted.line(refused.getReason());
      String startOver =
          refused.getStartOver().isEmpty() ? null : Untrusted.line(refused.getStartOver());
      return Optional.of(new ControllerException(kind, branch + ": " + reason, startOver));
    }
    String name = reply.getStatus().getName();
    if (reply.hasStatus() && !name.equals(branch)) {
      String reason = describe(List.of(branch)) + ": this is branch " + Untrusted.line(name);
      return Optional.of(new ControllerException(Kind.CONFLICT, reason));
    }
    return Optional.empty();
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

package cutline.bank.controller;

import cutline.bank.config.BankAddress;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankReplies;
import cutline.bank.wire.InitSnapshot;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.SnapshotDecided;
import cutline.bank.wire.Status;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** B6: sends {@code InitSnapshot} to one member, and waits until the snapshot is decided. */
final class SnapshotTaker {

  static final Request INQUIRY =
      Request.newBuilder().setInquiry(Inquiry.getDefaultInstance()).build();

  /** Extra time for an answer, on top of the branches' own timeouts. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

  /**
   * The longest time that an initiator can make its caller wait: a timeout of one day, plus three
   * transfer delays of one day each.
   */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(4);

  private final BankAddress bank;
  private final List<String> members;
  private final MemberConnections connections;
  private final Duration timeout;
  private final Ticker ticker;
  private final InstantSource clock;
  private final long nonce;
  private int taken;

  SnapshotTaker(
      BankAddress bank,
      MemberConnections connections,
      Duration timeout,
      Ticker ticker,
      InstantSource clock,
      long nonce) {
    this.bank = bank;
    this.members = bank.names();
    this.connections = connections;
    this.timeout = timeout;
    this.ticker = ticker;
    this.clock = clock;
    this.nonce = nonce;
  }

  /** Returns how often to ask all members for their status, without slowing a large bank down. */
  static Duration inquiryInterval(int members) {
    return Duration.ofMillis(Math.clamp(25L * members, 100, 1_000));
  }

  private static final class InitiatorReplies {
    @Nullable SnapshotId id;
    @Nullable Duration maxWait;

    Fragments fragments = new Fragments();

    @Nullable SnapshotResult<BranchState, Transfer> snapshot;
    Duration took = Duration.ZERO;
    int tag;

    SnapshotStatus status = SnapshotStatus.INCOMPLETE;
    @Nullable String reason;
  }

  BankSnapshot take(String initiator, @Nullable SnapshotProgress progress)
      throws InterruptedException {
    Instant startedAt = clock.instant();
    InitiatorReplies answers = initiate(initiator, progress);
    SnapshotResult<BranchState, Transfer> snapshot = answers.snapshot;
    boolean isCanceled = progress != null && progress.isCancelled();
    if (snapshot == null) {
      String what = answers.id == null ? "no answer from " : "no decision from ";
      String silence = isCanceled ? what + initiator : connections.describe(what, initiator);
      String reason = answers.reason == null ? silence : answers.reason;
      snapshot =
          new SnapshotResult<>(
              answers.id, initiator, answers.status, reason, new TreeMap<>(), new TreeMap<>(), 0);
    } else if (snapshot.status() == SnapshotStatus.INCOMPLETE) {
      snapshot = withCause(snapshot);
    }
    if (isCanceled
        && !snapshot.isComplete()
        && !String.valueOf(snapshot.reason()).startsWith(BankSnapshot.CANCELED)) {
      snapshot =
          withReason(snapshot, "%s (%s)".formatted(BankSnapshot.CANCELED, snapshot.reason()));
    }
    return new BankSnapshot(snapshot, bank.total(), startedAt, answers.took, answers.tag);
  }

  private InitiatorReplies initiate(String initiator, @Nullable SnapshotProgress progress)
      throws InterruptedException {
    String request = "%016x-%d".formatted(nonce, ++taken);
    InitiatorReplies answers = new InitiatorReplies();
    long asked = ticker.nanos();
    Map<String, Integer> closed = new HashMap<>();
    Reachability reachability = new Reachability(members);
    connections.ask(
        List.of(initiator),
        _ -> initSnapshot(request, false),
        (branch, reply) -> {
          reachability.heard(branch, reply, ticker.nanos());
          if (reply.hasStatus() && answers.id != null) {
            closed.merge(branch, closed(answers.id, reply.getStatus()), Math::max);
          }
          return branch.equals(initiator) && handle(answers, request, reply);
        },
        () ->
            progress != null && progress.isCancelled() && !connections.failure(initiator).isEmpty()
                ? asked
                : asked + maxWait(answers).toNanos(),
        progress == null
            ? MemberConnections.PeriodicAction.NONE
            : new MemberConnections.PeriodicAction(
                inquiryInterval(members.size()),
                _ -> {
                  if (answers.id == null) {
                    progress.unanswered();
                  } else {
                    int arrived = closed.values().stream().mapToInt(Integer::intValue).sum();
                    int all = members.size() * (members.size() - 1);
                    progress.markers(answers.id, arrived, all, awaited(reachability, asked));
                  }
                  connections.tell(INQUIRY);
                  if (progress.isCancelled()) {
                    connections.request(List.of(initiator), _ -> initSnapshot(request, true));
                  }
                }));
    return answers;
  }

  /** Returns the members that don't answer or, if all do, the connections that are missing. */
  private List<String> awaited(Reachability reachability, long asked) {
    long since = ticker.nanos() - GRACE_PERIOD.toNanos();
    if (since < asked) {
      return connections.unreachable();
    }
    Set<String> away = new TreeSet<>(connections.unreachable());
    away.addAll(reachability.silentSince(since));
    return away.isEmpty()
        ? reachability.missingConnections().map("a connection "::concat).stream().toList()
        : List.copyOf(away);
  }

  private Request initSnapshot(String request, boolean cancel) {
    return Request.newBuilder()
        .setInitSnapshot(
            InitSnapshot.newBuilder()
                .setRequest(request)
                .setTimeoutNanos(timeout.toNanos())
                .setCancel(cancel)
                .setBank(bank.id()))
        .build();
  }

  private int closed(SnapshotId id, Status member) {
    return member.getOpenList().stream()
        .filter(open -> open.getSnapshot().equals(id.toString()))
        .mapToInt(open -> Math.clamp(open.getClosed(), 0, members.size() - 1))
        .sum();
  }

  private Duration maxWait(InitiatorReplies answers) {
    return answers.maxWait == null ? timeout : answers.maxWait.plus(GRACE_PERIOD);
  }

  private boolean handle(InitiatorReplies answers, String request, Reply reply)
      throws MalformedException {
    if (reply.hasSnapshotStarted() && reply.getSnapshotStarted().getRequest().equals(request)) {
      answers.id = BankReplies.snapshotId(reply.getSnapshotStarted().getSnapshot());
      answers.maxWait =
          Duration.ofNanos(
              Math.clamp(reply.getSnapshotStarted().getTimeoutNanos(), 0, MAX_TIMEOUT.toNanos()));
      return false;
    }
    if (reply.hasSnapshotDecided() && reply.getSnapshotDecided().getRequest().equals(request)) {
      SnapshotDecided decided = reply.getSnapshotDecided();
      SnapshotId id = BankReplies.snapshotId(decided.getSnapshot());
      if (!id.equals(answers.id)) {
        answers.id = id;
        answers.fragments = new Fragments();
      }
      byte[] whole =
          answers.fragments.add(
              decided.getFragment(), decided.getFragments(), decided.getData().toByteArray());
      if (whole == null) {
        return false;
      }
      answers.snapshot = BankReplies.snapshot(decided, whole, Set.copyOf(members));
      answers.tag = decided.getTag();
      answers.took = Duration.ofNanos(decided.getTookNanos());
      return true;
    }
    if (reply.hasRefused() && reply.getRefused().getSubject().equals(request)) {
      answers.status =
          reply.getRefused().getCode() == Refused.Code.NOT_READY
              ? SnapshotStatus.INCOMPLETE
              : SnapshotStatus.ABORTED;
      answers.reason = Untrusted.line(reply.getRefused().getReason());
      return true;
    }
    return false;
  }

  /**
   * In an incomplete snapshot, some branches may be missing only because they are waiting for
   * markers from others. The returned snapshot's reason therefore names only branches that are gone
   * or have lost their state or, if all answer, the pairs that aren't connected.
   */
  private SnapshotResult<BranchState, Transfer> withCause(
      SnapshotResult<BranchState, Transfer> snapshot) throws InterruptedException {
    Reachability reachability = new Reachability(members);
    List<String> silent =
        connections.ask(
            members,
            INQUIRY,
            (member, reply) -> reachability.heard(member, reply, ticker.nanos()),
            GRACE_PERIOD);
    Optional<String> cause =
        silent.isEmpty()
            ? reachability.missingConnections().map("no connection "::concat)
            : Optional.of("no report from " + String.join(", ", silent));
    return cause.map(reason -> withReason(snapshot, reason)).orElse(snapshot);
  }

  private static SnapshotResult<BranchState, Transfer> withReason(
      SnapshotResult<BranchState, Transfer> snapshot, String reason) {
    return new SnapshotResult<>(
        snapshot.id(),
        snapshot.initiator(),
        snapshot.status(),
        reason,
        snapshot.states(),
        snapshot.channels(),
        snapshot.markers());
  }
}

package cutline.bank.controller;

import static cutline.runtime.time.Deadlines.AT_ONCE;

import cutline.bank.config.BankAddress;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.Durations;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Pause;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Request;
import cutline.bank.wire.RestoreSnapshot;
import cutline.bank.wire.Status;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Transport;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lets a command such as {@code cutline status} talk to a running bank. Not thread-safe. */
public final class BankConnection implements AutoCloseable {

  private final BankAddress bank;
  private final MemberConnections connections;
  private final Duration timeout;
  private final SnapshotTaker snapshots;
  private final Map<String, String> strangers = new HashMap<>();
  private final long nonce;
  private int restores;

  /** {@code nonce} is a random number that makes this connection's request ids unique. */
  public BankConnection(
      BankAddress bank,
      Transport transport,
      Duration timeout,
      Ticker ticker,
      InstantSource clock,
      long nonce) {
    this.bank = bank;
    this.timeout = timeout;
    this.nonce = nonce;
    this.connections = new MemberConnections(bank.names(), transport, ticker);
    this.snapshots = new SnapshotTaker(bank, connections, timeout, ticker, clock, nonce);
  }

  /**
   * Asks one member for the bank's id, total balance and members.
   *
   * @param member the member's name in {@code transport}, which may differ from its name in the
   *     bank
   * @throws ConfigurationException if the member is not part of a bank yet
   * @throws ControllerException if the member does not answer in time
   */
  public static BankAddress find(
      String member, Transport transport, Duration timeout, Ticker ticker)
      throws ConfigurationException, ControllerException, InterruptedException {
    List<Status> answers = new ArrayList<>();
    try (MemberConnections connections =
        new MemberConnections(List.of(member), transport, ticker)) {
      long deadline = ticker.nanos() + timeout.toNanos();
      connections.ask(
          List.of(member),
          _ -> inquiry(Inquiry.newBuilder().setMembers(true)),
          (_, reply) -> reply.hasStatus() && answers.add(reply.getStatus()),
          // Stop waiting as soon as the connection fails, because the address may be mistyped.
          () -> connections.failure(member).isEmpty() ? deadline : AT_ONCE,
          MemberConnections.PeriodicAction.NONE);
      if (answers.isEmpty()) {
        String failure = connections.failure(member);
        throw new ControllerException(
            ControllerException.Kind.UNREACHABLE,
            "no bank found: "
                + (failure.isEmpty()
                    ? "no answer within %s from %s".formatted(Durations.text(timeout), member)
                    : failure));
      }
    }
    Status status = answers.getFirst();
    if (status.getMembersList().isEmpty()) {
      throw new ConfigurationException(
          "%s is waiting for a controller and isn't part of a bank yet"
              .formatted(Untrusted.line(status.getName())));
    }
    try {
      return new BankAddress(
          Untrusted.line(status.getBank()),
          status.getTotal(),
          BankRequests.members(status.getMembersList()),
          BankRequests.order(status.getNonFifo()));
    } catch (IllegalArgumentException e) {
      throw new ConfigurationException("%s: %s".formatted(member, e.getMessage()), e);
    }
  }

  public BankAddress bank() {
    return bank;
  }

  /**
   * Returns the status of each member by name. Members that don't answer in time or belong to a
   * different bank are left out.
   *
   * @param unacknowledged whether to include the money that receivers have not acknowledged yet
   */
  public SequencedMap<String, Status> statuses(Duration maxWait, boolean unacknowledged)
      throws InterruptedException {
    return ask(
        bank.names(), inquiry(Inquiry.newBuilder().setUnacknowledged(unacknowledged)), maxWait);
  }

  /**
   * Reads the members' balances one by one, as you would without snapshots. The sum misses money in
   * flight, and may miss or double-count money that moves between two reads.
   */
  public SequencedMap<String, Long> naiveBalances() throws InterruptedException {
    SequencedMap<String, Long> balances = new TreeMap<>();
    for (String name : bank.names()) {
      ask(List.of(name), inquiry(Inquiry.newBuilder()), timeout)
          .forEach((member, status) -> balances.put(member, status.getBalance()));
    }
    return balances;
  }

  /** Pauses or resumes all automatic transfers. Returns the status of each member that answered. */
  public SequencedMap<String, Status> pause(boolean paused) throws InterruptedException {
    return ask(
        bank.names(),
        Request.newBuilder().setPause(Pause.newBuilder().setPaused(paused)).build(),
        timeout);
  }

  /** Takes a snapshot from this member. A failure is reported in the result's status. */
  public BankSnapshot snapshot(String initiator, @Nullable SnapshotProgress progress)
      throws InterruptedException {
    return snapshots.take(initiator, progress);
  }

  /**
   * If {@code isKnown} is false, the restore may have succeeded, or may still succeed. {@code
   * failure} is a sentence for users, or {@code null} if the restore succeeded. {@code isMissing}
   * is true if the bank has no such snapshot to restore.
   */
  public record RestoreResult(boolean isKnown, @Nullable String failure, boolean isMissing) {

    public RestoreResult(boolean isKnown, @Nullable String failure) {
      this(isKnown, failure, false);
    }
  }

  public String newRestoreRequest() {
    return "%016x-restore-%d".formatted(nonce, ++restores);
  }

  /**
   * Restores the whole bank to a snapshot. If you repeat a call with the same request id and
   * coordinator, the bank is restored only once.
   *
   * @param tag the tag of a saved snapshot; empty for whichever snapshot has this id in this bank
   * @param maxWait how long to wait for the outcome. A restore takes at most the connection's
   *     timeout plus three times the largest transfer delay
   */
  public RestoreResult restore(
      String request, String coordinator, SnapshotId snapshot, OptionalInt tag, Duration maxWait)
      throws InterruptedException {
    RestoreSnapshot.Builder restore =
        RestoreSnapshot.newBuilder()
            .setRequest(request)
            .setSnapshot(snapshot.toString())
            .setTimeoutNanos(timeout.toNanos());
    tag.ifPresent(restore::setTag);
    List<RestoreResult> answers = new ArrayList<>();
    connections.ask(
        List.of(coordinator),
        Request.newBuilder().setRestoreSnapshot(restore).build(),
        (_, reply) -> {
          if (reply.hasRestoreEnded() && reply.getRestoreEnded().getRequest().equals(request)) {
            String failure = Untrusted.line(reply.getRestoreEnded().getFailure());
            return answers.add(new RestoreResult(true, failure.isEmpty() ? null : failure));
          }
          return reply.hasRefused()
              && reply.getRefused().getSubject().equals(request)
              && answers.add(
                  new RestoreResult(
                      true,
                      Untrusted.line(reply.getRefused().getReason()),
                      reply.getRefused().getCode() == Refused.Code.NO_SUCH_SNAPSHOT));
        },
        maxWait);
    return answers.isEmpty()
        ? new RestoreResult(false, connections.describe("no answer from ", coordinator))
        : answers.getFirst();
  }

  public RestoreResult restore(String coordinator, SnapshotId snapshot, Duration maxWait)
      throws InterruptedException {
    return restore(newRestoreRequest(), coordinator, snapshot, OptionalInt.empty(), maxWait);
  }

  /**
   * Returns why a member can't be reached or isn't part of this bank; empty if nothing is known.
   */
  public String failureReason(String member) {
    String failure = connections.failure(member);
    return failure.isEmpty() ? strangers.getOrDefault(member, "") : failure;
  }

  private static Request inquiry(Inquiry.Builder inquiry) {
    return Request.newBuilder().setInquiry(inquiry).build();
  }

  private SequencedMap<String, Status> ask(List<String> members, Request request, Duration maxWait)
      throws InterruptedException {
    TreeMap<String, Status> statuses = new TreeMap<>();
    connections.ask(
        members,
        request,
        (member, reply) -> {
          if (!reply.hasStatus()) {
            return reply.hasRefused();
          }
          String other = reply.getStatus().getBank();
          if (other.equals(bank.id())) {
            statuses.put(member, reply.getStatus());
            strangers.remove(member);
          } else {
            strangers.put(
                member, other.isEmpty() ? "is not part of a bank" : "is part of another bank");
          }
          return true;
        },
        maxWait);
    return statuses;
  }

  @Override
  public void close() {
    connections.close();
  }
}

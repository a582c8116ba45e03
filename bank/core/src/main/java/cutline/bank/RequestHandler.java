package cutline.bank;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.wire.InitSnapshot;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.RestoreSnapshot;
import cutline.bank.wire.SnapshotStarted;
import cutline.core.Initiation;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.runtime.MalformedException;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.NodeAccess;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Answers the requests of controllers and other clients, between two of the branch's messages. */
final class RequestHandler implements Permissions.Requests {

  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  private final MemberNode process;
  private final Consumer<NodeAccess<BranchState, Transfer>> started;

  RequestHandler(MemberNode process, Consumer<NodeAccess<BranchState, Transfer>> started) {
    this.process = process;
    this.started = started;
  }

  @Override
  public void closed(ControlConnection connection) {
    process.observers().closed(connection);
  }

  @Override
  public void answer(ControlConnection connection, Request request) throws MalformedException {
    if (request.hasObserve()) {
      process.observers().asked(connection);
      return;
    }
    connection.ask(
        process.node::post, request.getSerializedSize(), access -> handle(access, connection, request));
  }

  void answerStatus(ControlConnection connection) throws MalformedException {
    answer(connection, Request.newBuilder().setInquiry(Inquiry.getDefaultInstance()).build());
  }

  private void handle(NodeAccess<BranchState, Transfer> access, ControlConnection connection, Request request) {
    switch (request.getKindCase()) {
      case START -> {
        process.startTransfers();
        started.accept(access);
        reply(access, connection, BankMessages.status(process, access, Inquiry.getDefaultInstance()));
      }
      case PAUSE -> {
        process.branch.pause(request.getPause().getPaused());
        reply(access, connection, BankMessages.status(process, access, Inquiry.getDefaultInstance()));
      }
      case INIT_SNAPSHOT -> initiate(access, connection, request.getInitSnapshot());
      case RETRIEVE_SNAPSHOT ->
          retrieve(access, connection, request.getRetrieveSnapshot().getSnapshot());
      case RESTORE_SNAPSHOT -> restore(access, connection, request.getRestoreSnapshot());
      case INIT_BRANCH -> {
        String reason = BankMessages.holds(process.bank().total()) + " and needs no controller";
        reply(access, connection, BankMessages.refused(Refused.Code.OTHER_BANK, reason, ""));
      }
      case OBSERVE -> throw new IllegalStateException("Observers must answer this request");
      case INQUIRY, KIND_NOT_SET ->
          reply(access, connection, BankMessages.status(process, access, request.getInquiry()));
    }
  }

  private void initiate(
      NodeAccess<BranchState, Transfer> access, ControlConnection connection, InitSnapshot request) {
    String requestId = request.getRequest();
    Duration timeout = Duration.ofNanos(request.getTimeoutNanos());
    if (refuses(access, connection, requestId, timeout)) {
      return;
    }
    if (!request.getBank().isEmpty() && !request.getBank().equals(process.bank().id())) {
      String reason = process.name() + " belongs to another bank now: start this program again";
      reply(access, connection, BankMessages.refused(Refused.Code.OTHER_BANK, reason, requestId));
      return;
    }
    Initiation initiation =
        process.initiate(
            access,
            requestId,
            timeout,
            decided -> BankMessages.send(connection, BankMessages.decided(requestId, decided)));
    if (request.getCancel()) {
      access.cancel(requestId);
    }
    switch (initiation) {
      case Initiation.Started started -> {
        Reply reply =
            Reply.newBuilder()
                .setSnapshotStarted(
                    SnapshotStarted.newBuilder()
                        .setRequest(requestId)
                        .setSnapshot(started.id().toString())
                        .setTimeoutNanos(access.totalTimeout(timeout).toNanos()))
                .build();
        // Skip this reply if the decision has already been sent. If the client is still reading a
        // large decision, any further message could exceed Connection.limitUnread and end the
        // connection.
        access.afterCommit(() -> {
          if (process.isUndecided(requestId)) {
            BankMessages.send(connection, reply);
          }
        });
      }
      case Initiation.Busy busy ->
          reply(access, connection, BankMessages.refused(Refused.Code.BUSY, busy.reason(), requestId));
    }
  }

  private boolean refuses(
      NodeAccess<BranchState, Transfer> access, ControlConnection connection, String requestId, Duration timeout) {
    String neverSeen = process.neverSeen(access);
    if (requestId.isEmpty() || timeout.isNegative() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      String reason = "the request needs an id and a timeout of at most a day";
      reply(access, connection, BankMessages.refused(Refused.Code.INVALID, reason, requestId));
    } else if (neverSeen != null) {
      reply(access, connection, BankMessages.refused(Refused.Code.NOT_READY, neverSeen, requestId));
    } else {
      return false;
    }
    return true;
  }

  private void restore(
      NodeAccess<BranchState, Transfer> access, ControlConnection connection, RestoreSnapshot request) {
    String requestId = request.getRequest();
    Duration timeout = Duration.ofNanos(request.getTimeoutNanos());
    if (refuses(access, connection, requestId, timeout)) {
      return;
    }
    SnapshotId snapshot;
    try {
      snapshot = BankMessages.snapshotId(request.getSnapshot());
    } catch (MalformedException e) {
      String reason = String.valueOf(e.getMessage());
      reply(access, connection, BankMessages.refused(Refused.Code.INVALID, reason, requestId));
      return;
    }
    process.restore(
        access,
        requestId,
        snapshot,
        request.hasTag() ? OptionalInt.of(request.getTag()) : OptionalInt.empty(),
        timeout,
        failure ->
            BankMessages.send(connection, BankMessages.restoreEnded(requestId, snapshot, failure)));
  }

  private void retrieve(NodeAccess<BranchState, Transfer> access, ControlConnection connection, String snapshot) {
    Optional<LocalSnapshot<BranchState, Transfer>> part;
    try {
      part = access.part(SnapshotId.parse(snapshot));
    } catch (IllegalArgumentException e) {
      part = Optional.empty();
    }
    if (part.isEmpty()) {
      String reason =
          "%s has not finished its part of snapshot %s, no longer has it, or can't decode it"
              .formatted(process.name(), snapshot);
      reply(access, connection, BankMessages.refused(Refused.Code.NO_SUCH_SNAPSHOT, reason, snapshot));
    } else {
      List<Reply> replies = BankMessages.returnSnapshot(part.get());
      SnapshotId id = part.get().id();
      access.afterCommit(() -> {
        BankMessages.send(connection, replies);
        process.log().retrieved(id);
      });
    }
  }

  private void reply(NodeAccess<BranchState, Transfer> access, ControlConnection connection, Reply reply) {
    access.afterCommit(() -> BankMessages.send(connection, reply));
  }
}

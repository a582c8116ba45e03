package cutline.bank.member;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankReplies;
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
import cutline.runtime.EngineRefusedException;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.NodeAccess;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Answers the requests that both branches and clients accept, from a controller or from a command
 * such as {@code cutline status}. Each request runs between two of the member's messages.
 */
public final class RequestHandler implements Permissions.Handler {

  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  private final MemberNode node;

  public RequestHandler(MemberNode node) {
    this.node = node;
  }

  @Override
  public void closed(ControlConnection connection) {
    node.subscriptions().closed(connection);
  }

  @Override
  public void answer(ControlConnection connection, Request request) throws MalformedException {
    if (request.hasObserve()) {
      node.subscriptions().fetch(connection);
      return;
    }
    connection.ask(
        node::post, request.getSerializedSize(), access -> handle(access, connection, request));
  }

  public void answerStatus(ControlConnection connection) throws MalformedException {
    answer(connection, Request.newBuilder().setInquiry(Inquiry.getDefaultInstance()).build());
  }

  private void handle(
      NodeAccess<BranchState, Transfer> access, ControlConnection connection, Request request) {
    switch (request.getKindCase()) {
      case PAUSE -> {
        node.application().pause(request.getPause().getPaused());
        reply(access, connection, StatusReply.of(node, access, Inquiry.getDefaultInstance()));
      }
      case INIT_SNAPSHOT -> initiate(access, connection, request.getInitSnapshot());
      case RETRIEVE_SNAPSHOT ->
          retrieve(access, connection, request.getRetrieveSnapshot().getSnapshot());
      case RESTORE_SNAPSHOT -> restore(access, connection, request.getRestoreSnapshot());
      // A branch handles INIT_BRANCH and START itself. A client has started long ago.
      case INIT_BRANCH -> {
        String reason =
            String.format(
                Locale.ROOT, "this bank holds $%,d and needs no controller", node.bank().total());
        reply(access, connection, BankReplies.refused(Refused.Code.INVALID, reason, ""));
      }
      case OBSERVE -> throw new IllegalStateException("this request never reaches the node");
      case INQUIRY, START, KIND_NOT_SET ->
          reply(access, connection, StatusReply.of(node, access, request.getInquiry()));
    }
  }

  /** B7: starts a snapshot. The replies are its id and, once it is decided, its result. */
  private void initiate(
      NodeAccess<BranchState, Transfer> access,
      ControlConnection connection,
      InitSnapshot request) {
    String requestId = request.getRequest();
    Duration timeout = Duration.ofNanos(request.getTimeoutNanos());
    if (refuseIfInvalid(access, connection, requestId, timeout)) {
      return;
    }
    if (!request.getBank().isEmpty() && !request.getBank().equals(node.bank().id())) {
      String reason = node.name() + " belongs to another bank now: start this program again";
      reply(access, connection, BankReplies.refused(Refused.Code.OTHER_BANK, reason, requestId));
      return;
    }
    Initiation initiation =
        node.initiate(
            access,
            requestId,
            timeout,
            decided -> BankReplies.send(connection, BankReplies.decided(requestId, decided)));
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
        // While the controller is reading a large decision, any further message could exceed
        // Connection.limitUnread and end the connection. So skip this reply after the decision.
        access.afterCommit(() -> {
          if (node.isUndecided(requestId)) {
            BankReplies.send(connection, reply);
          }
        });
      }
      case Initiation.Busy busy ->
          reply(
              access, connection, BankReplies.refused(Refused.Code.BUSY, busy.reason(), requestId));
    }
  }

  private boolean refuseIfInvalid(
      NodeAccess<BranchState, Transfer> access,
      ControlConnection connection,
      String requestId,
      Duration timeout) {
    String notReadyReason = node.notReadyReason(access);
    if (requestId.isEmpty() || timeout.isNegative() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      String reason = "the request needs an id and a timeout of at most a day";
      reply(access, connection, BankReplies.refused(Refused.Code.INVALID, reason, requestId));
    } else if (notReadyReason != null) {
      reply(
          access,
          connection,
          BankReplies.refused(Refused.Code.NOT_READY, notReadyReason, requestId));
    } else {
      return false;
    }
    return true;
  }

  private void restore(
      NodeAccess<BranchState, Transfer> access,
      ControlConnection connection,
      RestoreSnapshot request) {
    String requestId = request.getRequest();
    Duration timeout = Duration.ofNanos(request.getTimeoutNanos());
    if (refuseIfInvalid(access, connection, requestId, timeout)) {
      return;
    }
    SnapshotId snapshot;
    try {
      snapshot = BankReplies.snapshotId(request.getSnapshot());
    } catch (MalformedException e) {
      String reason = String.valueOf(e.getMessage());
      reply(access, connection, BankReplies.refused(Refused.Code.INVALID, reason, requestId));
      return;
    }
    try {
      node.restore(
          access,
          requestId,
          snapshot,
          request.hasTag() ? OptionalInt.of(request.getTag()) : OptionalInt.empty(),
          timeout,
          failure ->
              BankReplies.send(connection, BankReplies.restoreEnded(requestId, snapshot, failure)));
    } catch (EngineRefusedException e) {
      Refused.Code code =
          e.kind() == EngineRefusedException.Kind.NOT_FOUND
              ? Refused.Code.NO_SUCH_SNAPSHOT
              : Refused.Code.BUSY;
      reply(access, connection, BankReplies.refused(code, e.sentence(), requestId));
    }
  }

  /** B9: answers with what this member recorded: its balance, and each incoming channel. */
  private void retrieve(
      NodeAccess<BranchState, Transfer> access, ControlConnection connection, String snapshot) {
    Optional<LocalSnapshot<BranchState, Transfer>> part;
    try {
      part = access.part(SnapshotId.parse(snapshot));
    } catch (IllegalArgumentException e) {
      part = Optional.empty();
    }
    if (part.isEmpty()) {
      String reason = "%s has no finished part of snapshot %s".formatted(node.name(), snapshot);
      reply(
          access, connection, BankReplies.refused(Refused.Code.NO_SUCH_SNAPSHOT, reason, snapshot));
    } else {
      List<Reply> replies = BankReplies.returnSnapshot(part.get());
      SnapshotId id = part.get().id();
      access.afterCommit(() -> {
        BankReplies.send(connection, replies);
        node.listener().retrieved(id);
      });
    }
  }

  private void reply(
      NodeAccess<BranchState, Transfer> access, ControlConnection connection, Reply reply) {
    access.afterCommit(() -> BankReplies.send(connection, reply));
  }
}

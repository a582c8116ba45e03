package cutline.bank.protocol;

import com.google.protobuf.UnsafeByteOperations;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.wire.BranchSnapshot;
import cutline.bank.wire.InFlight;
import cutline.bank.wire.Incoming;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.RestoreEnded;
import cutline.bank.wire.ReturnSnapshot;
import cutline.bank.wire.SnapshotDecided;
import cutline.bank.wire.WholeSnapshot;
import cutline.core.Channel;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.node.ControlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds and reads the replies in {@code bank.proto}, which a member sends to a controller. */
public final class BankReplies {

  private BankReplies() {}

  public static void send(ControlConnection connection, Reply reply) {
    send(connection, List.of(reply));
  }

  public static void send(ControlConnection connection, List<Reply> replies) {
    connection.send(replies.stream().map(Reply::toByteArray).toList());
  }

  public static Reply parse(byte[] bytes) throws MalformedException {
    Reply reply = Untrusted.parse(Reply.parser(), bytes);
    if (reply.getKindCase() == Reply.KindCase.KIND_NOT_SET) {
      throw new MalformedException("a reply of an unknown kind");
    }
    return reply;
  }

  public static Reply refused(Refused.Code code, String reason, String subject) {
    return Reply.newBuilder()
        .setRefused(
            Refused.newBuilder()
                .setCode(code)
                .setReason(Untrusted.line(reason))
                .setSubject(subject))
        .build();
  }

  public static List<Reply> decided(
      String request, DecidedSnapshot<BranchState, Transfer> decided) {
    SnapshotResult<BranchState, Transfer> snapshot = decided.snapshot();
    WholeSnapshot.Builder whole = WholeSnapshot.newBuilder();
    snapshot.states().forEach((name, state) -> whole.putBalances(name, state.balance()));
    snapshot
        .channels()
        .forEach((channel, transfers) ->
            whole.addInFlight(
                InFlight.newBuilder()
                    .setFrom(channel.from())
                    .setTo(channel.to())
                    .addAllAmounts(amounts(transfers))));
    SnapshotDecided.Builder message =
        SnapshotDecided.newBuilder()
            .setRequest(request)
            .setSnapshot(String.valueOf(snapshot.id()))
            .setStatus(SnapshotDecided.Status.valueOf(snapshot.status().name()))
            .setTookNanos(decided.took().toNanos())
            .setTag(decided.tag());
    String reason = snapshot.reason();
    if (reason != null) {
      message.setReason(Untrusted.line(reason)); // It must fit into a frame beside a fragment.
    }
    List<byte[]> fragments = Fragments.split(whole.build().toByteArray());
    message.setFragments(fragments.size());
    List<Reply> replies = new ArrayList<>();
    for (byte[] each : fragments) {
      message.setFragment(replies.size()).setData(UnsafeByteOperations.unsafeWrap(each));
      replies.add(Reply.newBuilder().setSnapshotDecided(message).build());
    }
    return replies;
  }

  private static List<Long> amounts(List<Transfer> transfers) {
    return transfers.stream().map(Transfer::amount).toList();
  }

  public static SnapshotResult<BranchState, Transfer> snapshot(
      SnapshotDecided decided, byte[] whole, Set<String> members) throws MalformedException {
    SnapshotId id = snapshotId(decided.getSnapshot());
    SnapshotStatus status = status(decided.getStatus());
    SortedMap<String, BranchState> states = new TreeMap<>();
    SortedMap<Channel, List<Transfer>> channels = new TreeMap<>();
    WholeSnapshot recorded = Untrusted.parse(WholeSnapshot.parser(), whole);
    try {
      recorded
          .getBalancesMap()
          .forEach((name, balance) -> states.put(name, new BranchState(balance)));
      for (InFlight each : recorded.getInFlightList()) {
        channels.put(
            new Channel(each.getFrom(), each.getTo()),
            each.getAmountsList().stream().map(Transfer::new).toList());
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()), e);
    }
    if (!members.containsAll(states.keySet())
        || !channels.keySet().stream()
            .allMatch(each -> members.contains(each.from()) && states.containsKey(each.to()))) {
      throw new MalformedException("a snapshot includes processes that are not members");
    }
    boolean isComplete = status == SnapshotStatus.COMPLETE;
    if (isComplete && states.size() < members.size()) {
      throw new MalformedException("a snapshot is marked as complete, but parts are missing");
    }
    return new SnapshotResult<>(
        id,
        id.initiator(),
        status,
        isComplete ? null : Untrusted.line(decided.getReason()),
        states,
        channels,
        states.size() * (members.size() - 1));
  }

  public static Reply restoreEnded(String request, SnapshotId snapshot, Optional<String> failure) {
    return Reply.newBuilder()
        .setRestoreEnded(
            RestoreEnded.newBuilder()
                .setRequest(request)
                .setSnapshot(snapshot.toString())
                .setFailure(failure.map(Untrusted::line).orElse("")))
        .build();
  }

  static SnapshotStatus status(SnapshotDecided.Status status) throws MalformedException {
    return switch (status) {
      case COMPLETE -> SnapshotStatus.COMPLETE;
      case INCOMPLETE -> SnapshotStatus.INCOMPLETE;
      case ABORTED -> SnapshotStatus.ABORTED;
      case STATUS_UNSPECIFIED, UNRECOGNIZED ->
          throw new MalformedException("a decision with an unknown status");
    };
  }

  public static SnapshotId snapshotId(String text) throws MalformedException {
    try {
      return SnapshotId.parse(text);
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()), e);
    }
  }

  public static List<Reply> returnSnapshot(LocalSnapshot<BranchState, Transfer> part) {
    BranchSnapshot.Builder snapshot =
        BranchSnapshot.newBuilder().setName(part.process()).setBalance(part.state().balance());
    part.channels()
        .forEach((from, transfers) ->
            snapshot.addIncoming(
                Incoming.newBuilder().setFrom(from).addAllAmounts(amounts(transfers))));
    List<byte[]> fragments = Fragments.split(snapshot.build().toByteArray());
    ReturnSnapshot.Builder message =
        ReturnSnapshot.newBuilder()
            .setSnapshot(part.id().toString())
            .setFragments(fragments.size());
    List<Reply> replies = new ArrayList<>();
    for (byte[] each : fragments) {
      message.setFragment(replies.size()).setData(UnsafeByteOperations.unsafeWrap(each));
      replies.add(Reply.newBuilder().setReturnSnapshot(message).build());
    }
    return replies;
  }
}

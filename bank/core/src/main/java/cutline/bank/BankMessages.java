package cutline.bank;

import com.google.protobuf.UnsafeByteOperations;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.Ledger;
import cutline.bank.domain.TransferSchedule;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.bank.wire.BranchSnapshot;
import cutline.bank.wire.InFlight;
import cutline.bank.wire.Incoming;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.LedgerEntry;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Refused;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.RestoreEnded;
import cutline.bank.wire.ReturnSnapshot;
import cutline.bank.wire.SnapshotDecided;
import cutline.bank.wire.Status;
import cutline.bank.wire.WholeSnapshot;
import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.DecidedSnapshot;
import cutline.runtime.MalformedException;
import cutline.runtime.OpenSnapshot;
import cutline.runtime.Fragments;
import cutline.runtime.PeerStatus;
import cutline.runtime.Untrusted;
import cutline.runtime.node.ControlConnection;
import cutline.runtime.node.NodeAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

final class BankMessages {

  private static final int MAX_ID = 200;

  private BankMessages() {}

  static Request request(byte[] bytes) throws MalformedException {
    Request request = Untrusted.parse(Request.parser(), bytes);
    if (request.getKindCase() == Request.KindCase.KIND_NOT_SET) {
      throw new MalformedException("a request of an unknown kind");
    }
    // Replies repeat the ids from a request, so a very long id would make a reply too large for a
    // frame.
    if (request.getInitSnapshot().getRequest().length() > MAX_ID
        || request.getRestoreSnapshot().getRequest().length() > MAX_ID
        || request.getRestoreSnapshot().getSnapshot().length() > MAX_ID
        || request.getRetrieveSnapshot().getSnapshot().length() > MAX_ID) {
      throw new MalformedException("an id is longer than " + MAX_ID + " characters");
    }
    return request;
  }

  static void send(ControlConnection connection, Reply reply) {
    send(connection, List.of(reply));
  }

  static void send(ControlConnection connection, List<Reply> replies) {
    connection.send(replies.stream().map(Reply::toByteArray).toList());
  }

  static Reply reply(byte[] bytes) throws MalformedException {
    Reply reply = Untrusted.parse(Reply.parser(), bytes);
    if (reply.getKindCase() == Reply.KindCase.KIND_NOT_SET) {
      throw new MalformedException("a reply of an unknown kind");
    }
    return reply;
  }

  static cutline.bank.wire.Traffic traffic(TrafficSettings traffic) {
    cutline.bank.wire.Traffic.Builder message =
        cutline.bank.wire.Traffic.newBuilder()
            .setEveryNanos(traffic.schedule().every().toNanos())
            .setDelayMinNanos(traffic.delay().min().toNanos())
            .setDelayMaxNanos(traffic.delay().max().toNanos())
            .setMaxAmount(traffic.maxAmount())
            .setSeed(traffic.seed());
    if (traffic.schedule() instanceof TransferSchedule.Regular regular) {
      message.setProbability(regular.probability());
    }
    return message.build();
  }

  static TrafficSettings traffic(cutline.bank.wire.Traffic message) {
    Duration every = Duration.ofNanos(message.getEveryNanos());
    return new TrafficSettings(
        message.hasProbability()
            ? new TransferSchedule.Regular(every, message.getProbability())
            : new TransferSchedule.Irregular(every),
        new DurationRange(
            Duration.ofNanos(message.getDelayMinNanos()),
            Duration.ofNanos(message.getDelayMaxNanos())),
        message.getMaxAmount(),
        message.getSeed());
  }

  static Reply refused(Refused.Code code, String reason, String subject) {
    return Reply.newBuilder()
        .setRefused(
            Refused.newBuilder()
                .setCode(code)
                .setReason(Untrusted.line(reason))
                .setSubject(subject))
        .build();
  }

  static Reply status(
      MemberNode process, NodeAccess<BranchState, Transfer> access, Inquiry inquiry) {
    MemberStatus now = process.statusNow(access);
    BankDefinition bank = process.bank();
    Status.Builder status =
        Status.newBuilder()
            .setName(process.name())
            .setPhase(now.isStarted() ? Status.Phase.STARTED : Status.Phase.READY)
            .setBank(bank.id())
            .setTotal(bank.total())
            .setBalance(now.balance())
            .setSent(now.sent())
            .setReceived(now.received())
            .setPaused(now.isPaused())
            .setEpoch(now.epoch())
            .setNonFifo(isNonFifo(bank.order()));
    if (inquiry.getMembers()) {
      bank.members().forEach(member -> status.addMembers(member(bank, member)));
    }
    for (PeerStatus peer : now.peers()) {
      Peer.Builder reported =
          Peer.newBuilder()
              .setName(peer.name())
              .setConnected(peer.isConnected())
              .setWasConnected(peer.wasConnected())
              .setMessagesSent(peer.messagesSent())
              .setMessagesReceived(peer.messagesReceived())
              .setMessagesSetAside(peer.messagesSetAside());
      if (inquiry.getUnacknowledged()) {
        List<Transfer> transfers = access.unacknowledgedMessages(peer.name());
        reported
            .setUnacknowledged(BankSnapshot.sum(transfers).longValue())
            .setUnacknowledgedTransfers(transfers.size());
      }
      Ledger ledger = process.branch.ledger();
      if (ledger != null) {
        Ledger.Entry entry = ledger.entry(peer.name(), access);
        reported.setLedger(
            LedgerEntry.newBuilder()
                .setSent(entry.sent())
                .setApplied(entry.applied())
                .setMissing(entry.missing())
                .setRepeated(entry.repeated()));
      }
      status.addPeers(reported);
    }
    for (OpenSnapshot open : now.open()) {
      status.addOpen(
          cutline.bank.wire.OpenSnapshot.newBuilder()
              .setSnapshot(open.id().toString())
              .setClosed(open.closedChannels())
              .setIncoming(now.peers().size())
              .setReported(open.reported()));
    }
    return Reply.newBuilder().setStatus(status).build();
  }

  static cutline.bank.wire.Member member(BankDefinition bank, Member member) {
    return cutline.bank.wire.Member.newBuilder()
        .setName(member.name())
        .setHost(member.host())
        .setPort(member.port())
        .setShare(bank.share(member.name()))
        .build();
  }

  static boolean isNonFifo(ChannelOrder order) {
    return order == ChannelOrder.NON_FIFO;
  }

  static ChannelOrder order(boolean isNonFifo) {
    return isNonFifo ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO;
  }

  static String holds(long total) {
    return String.format(Locale.ROOT, "this bank holds $%,d", total);
  }

  static String otherBank(String difference, BankDefinition wanted) {
    // A bank that starts from a snapshot needs the archive in cutline-data.
    String step =
        wanted.origin().isEmpty()
            ? "run `rm -r cutline-data` (this deletes all balances and saved snapshots;"
                + " if you use ./branch --data, delete those directories instead)"
            : "give each a new directory (./branch --data DIR)";
    return "%s; use the same settings to resume it. To start a new bank, stop all branches, %s, and start them again"
        .formatted(difference, step);
  }

  static List<Reply> decided(String request, DecidedSnapshot<BranchState, Transfer> decided) {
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
      message.setReason(Untrusted.line(reason)); // It must fit into a frame beside a part.
    }
    List<byte[]> parts = Fragments.split(whole.build().toByteArray());
    message.setFragments(parts.size());
    List<Reply> replies = new ArrayList<>();
    for (byte[] part : parts) {
      message.setFragment(replies.size()).setData(UnsafeByteOperations.unsafeWrap(part));
      replies.add(Reply.newBuilder().setSnapshotDecided(message).build());
    }
    return replies;
  }

  private static List<Long> amounts(List<Transfer> transfers) {
    return transfers.stream().map(Transfer::amount).toList();
  }

  static SnapshotResult<BranchState, Transfer> snapshot(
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

  static Reply restoreEnded(String request, SnapshotId snapshot, Optional<String> failure) {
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

  static SnapshotId snapshotId(String text) throws MalformedException {
    try {
      return SnapshotId.parse(text);
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()), e);
    }
  }

  static List<Reply> returnSnapshot(LocalSnapshot<BranchState, Transfer> part) {
    BranchSnapshot.Builder snapshot =
        BranchSnapshot.newBuilder().setName(part.process()).setBalance(part.state().balance());
    part.channels()
        .forEach((from, transfers) ->
            snapshot.addIncoming(
                Incoming.newBuilder().setFrom(from).addAllAmounts(amounts(transfers))));
    List<byte[]> parts = Fragments.split(snapshot.build().toByteArray());
    ReturnSnapshot.Builder message =
        ReturnSnapshot.newBuilder().setSnapshot(part.id().toString()).setFragments(parts.size());
    List<Reply> replies = new ArrayList<>();
    for (byte[] each : parts) {
      message.setFragment(replies.size()).setData(UnsafeByteOperations.unsafeWrap(each));
      replies.add(Reply.newBuilder().setReturnSnapshot(message).build());
    }
    return replies;
  }
}

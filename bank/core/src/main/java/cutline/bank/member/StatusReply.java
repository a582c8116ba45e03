package cutline.bank.member;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Ledger;
import cutline.bank.domain.Transfer;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.Inquiry;
import cutline.bank.wire.LedgerEntry;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Status;
import cutline.runtime.listener.OpenSnapshot;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.node.NodeAccess;

/** Answers an {@code Inquiry} with a member's balance, its peers and its undecided snapshots. */
final class StatusReply {

  private StatusReply() {}

  static Reply of(MemberNode node, NodeAccess<BranchState, Transfer> access, Inquiry inquiry) {
    MemberStatus now = node.status(access);
    BankDefinition bank = node.bank();
    Status.Builder status =
        Status.newBuilder()
            .setName(node.name())
            .setPhase(now.isStarted() ? Status.Phase.STARTED : Status.Phase.READY)
            .setBank(bank.id())
            .setTotal(bank.total())
            .setBalance(now.balance())
            .setSent(now.sent())
            .setReceived(now.received())
            .setPaused(now.isPaused())
            .setEpoch(now.epoch())
            .setCheck(
                switch (access.startupState()) {
                  case RUNNING -> Status.Check.PASSED;
                  case PROBING, CONNECTING -> Status.Check.WAITING;
                  case STALE -> Status.Check.STALE;
                })
            .setAwaited(access.awaitedPeers().size())
            .setNonFifo(BankRequests.isNonFifo(bank.order()));
    if (inquiry.getMembers()) {
      status.addAllMembers(BankRequests.members(bank));
    }
    for (PeerStatus peer : now.peers()) {
      Peer.Builder reported =
          Peer.newBuilder()
              .setName(peer.name())
              .setConnected(peer.isConnected())
              .setWasConnected(peer.wasConnected())
              .setMessagesSent(peer.messagesSent())
              .setMessagesReceived(peer.messagesReceived())
              .setMessagesBlocked(peer.messagesBlocked());
      if (inquiry.getUnacknowledged()) {
        reported.setUnacknowledgedTransfers(access.unacknowledgedMessages(peer.name()).size());
      }
      Ledger ledger = node.application().ledger();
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
}

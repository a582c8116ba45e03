package cutline.bank.controller;

import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.wire.BranchSnapshot;
import cutline.bank.wire.Incoming;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.bank.wire.RetrieveSnapshot;
import cutline.bank.wire.ReturnSnapshot;
import cutline.core.Channel;
import cutline.core.SnapshotResult;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * B9: retrieves each branch's part of a complete snapshot from that branch, and compares it with
 * the copy that the initiator collected.
 */
final class SnapshotRetrieval {

  private final BankSnapshot decided;
  private final SnapshotResult<BranchState, Transfer> copy;
  private final String id;
  private final Map<String, Fragments> arriving = new HashMap<>();
  private final SortedMap<String, BranchState> states;
  private final SortedMap<Channel, List<Transfer>> channels;
  private final SortedSet<String> missing;
  private final SortedSet<String> disputed = new TreeSet<>();

  SnapshotRetrieval(BankSnapshot decided) {
    this.decided = decided;
    this.copy = decided.snapshot();
    this.id = String.valueOf(copy.id());
    this.states = new TreeMap<>(copy.states());
    this.channels = new TreeMap<>(copy.channels());
    this.missing = new TreeSet<>(states.keySet());
  }

  /** Returns the branches' own parts, with the initiator's copy for each {@link #missing} part. */
  BankSnapshot run(MemberConnections connections, Ticker ticker, Duration timeout)
      throws InterruptedException {
    Request request =
        Request.newBuilder()
            .setRetrieveSnapshot(RetrieveSnapshot.newBuilder().setSnapshot(id))
            .build();
    // A large bank on a busy machine answers one by one, so we wait as long as parts keep coming.
    connections.request(missing(), _ -> request);
    int before;
    do {
      before = missing.size();
      long deadline = ticker.nanos() + timeout.toNanos();
      connections.await(this::handle, () -> deadline, MemberConnections.PeriodicAction.NONE);
    } while (missing.size() < before);
    connections.forgetRequests();
    return new BankSnapshot(
        new SnapshotResult<>(
            copy.id(), copy.initiator(), copy.status(), null, states, channels, copy.markers()),
        decided.expected(),
        decided.startedAt(),
        decided.took(),
        decided.tag(),
        List.copyOf(disputed));
  }

  /** Returns the branches that haven't returned their parts. */
  List<String> missing() {
    return List.copyOf(missing);
  }

  private boolean handle(String branch, Reply reply) {
    if (reply.hasRefused()) {
      return reply.getRefused().getSubject().equals(id);
    }
    ReturnSnapshot fragment = reply.getReturnSnapshot();
    if (!fragment.getSnapshot().equals(id)) {
      return false;
    }
    try {
      byte[] whole =
          arriving
              .computeIfAbsent(branch, _ -> new Fragments())
              .add(
                  fragment.getFragment(),
                  fragment.getFragments(),
                  fragment.getData().toByteArray());
      if (whole == null) {
        return false;
      }
      replace(branch, Untrusted.parse(BranchSnapshot.parser(), whole));
    } catch (MalformedException | IllegalArgumentException e) {
      // An impossible part, such as a negative balance, differs from any copy.
      disputed.add(branch);
    }
    missing.remove(branch);
    return true;
  }

  private void replace(String branch, BranchSnapshot part) throws MalformedException {
    if (!part.getName().equals(branch)) {
      throw new MalformedException("the part of another branch");
    }
    BranchState state = new BranchState(part.getBalance());
    Map<String, List<Transfer>> incoming = incoming(part);
    if (!state.equals(states.put(branch, state))) {
      disputed.add(branch);
    }
    for (String from : states.keySet()) {
      Channel channel = new Channel(from, branch);
      List<Transfer> returned = incoming.getOrDefault(from, List.of());
      if (!returned.equals(channels.getOrDefault(channel, List.of()))) {
        disputed.add(branch);
        channels.compute(channel, (_, _) -> returned.isEmpty() ? null : returned);
      }
    }
  }

  private Map<String, List<Transfer>> incoming(BranchSnapshot part) throws MalformedException {
    Map<String, List<Transfer>> incoming = new HashMap<>();
    for (Incoming each : part.getIncomingList()) {
      List<Transfer> transfers = each.getAmountsList().stream().map(Transfer::new).toList();
      if (!states.containsKey(each.getFrom()) || incoming.put(each.getFrom(), transfers) != null) {
        throw new MalformedException("an unknown or repeated channel");
      }
    }
    return incoming;
  }
}

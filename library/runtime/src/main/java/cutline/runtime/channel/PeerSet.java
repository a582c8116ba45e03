package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;

import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.Store;
import cutline.runtime.Untrusted;
import cutline.runtime.wire.Hello;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** All other processes in the system, sorted by name. */
public final class PeerSet implements Iterable<Peer> {

  private final NodeContext<?, ?> context;
  private final List<Peer> peers = new ArrayList<>();
  private @Nullable String outdatedReason;

  /**
   * The snapshot that is being restored, if any. During a restore, the application can send only
   * replies.
   */
  private @Nullable SnapshotId restoring;

  private @Nullable String disagreement;

  public PeerSet(NodeContext<?, ?> context, Membership membership) {
    this.context = context;
    for (int index = 0; index < context.topology().size(); index++) {
      if (index != context.self()) {
        boolean isAdded = membership.added().contains(context.topology().name(index));
        peers.add(
            new Peer(
                context.topology(), context.self(), index, context.config().channels(), isAdded));
      }
    }
  }

  @Override
  public Iterator<Peer> iterator() {
    return peers.iterator();
  }

  public List<Peer> list() {
    return peers;
  }

  public Peer get(int index) {
    if (index < 0 || index == context.self()) {
      throw new IllegalArgumentException(context.name() + " has no peer with index " + index);
    }
    return peers.get(index < context.self() ? index : index - 1);
  }

  public Peer get(String name) {
    return get(context.topology().index(name));
  }

  /** Returns the peer whose handshake on this connection is complete; {@code null} if none. */
  public @Nullable Peer connectedBy(Session session) {
    for (Peer peer : peers) {
      if (peer.session() == session) {
        return peer;
      }
    }
    return null;
  }

  /** Replaces the peers of the previous epoch, and closes their connections. */
  public void takeOver(PeerSet earlier) {
    for (Peer peer : earlier) {
      disconnect(peer);
      get(peer.index()).takeOver(peer);
    }
  }

  public void disconnect(Peer peer) {
    if (peer.disconnect()) {
      context.afterCommit(() -> context.listener().disconnected(peer.name()));
    }
  }

  public long nextAction() {
    long next = Long.MAX_VALUE;
    for (Peer peer : peers) {
      next = Math.min(next, peer.nextAction());
    }
    return next;
  }

  /**
   * Returns whether the commit can be postponed. It can if only an acknowledgement depends on it,
   * and the acknowledgement isn't due yet.
   */
  public boolean mayWait(long now) {
    boolean owesAcknowledgement = false;
    for (Peer peer : peers) {
      if (peer.hasEntriesToSave()) {
        return false;
      }
      owesAcknowledgement |= peer.isConnected() && peer.isOwedAcknowledgement();
    }
    return owesAcknowledgement && nextAction() > now;
  }

  /** Notes which processes a peer has listed in its hello. */
  void heardOfProcesses(Peer peer, Hello hello) {
    if (!peer.processes().equals(hello.getProcessesList())) {
      peer.setProcesses(hello.getProcessesList());
      String before = disagreement;
      disagreement = compareProcesses();
      if (!Objects.equals(before, disagreement)) {
        context.reportMembership(
            Objects.requireNonNullElse(
                disagreement, context.name() + " no longer knows of a node with different peers"));
      }
    }
  }

  private @Nullable String compareProcesses() {
    Map<String, List<String>> lists = new TreeMap<>();
    peers.forEach(peer -> lists.put(peer.name(), peer.processes()));
    lists.put(context.name(), context.topology().names());
    lists.values().removeIf(List::isEmpty);
    Set<String> all = new TreeSet<>();
    lists.values().forEach(all::addAll);
    String gaps =
        lists.entrySet().stream()
            .filter(list -> !list.getValue().containsAll(all))
            .map(list ->
                list.getKey()
                    + " lacks "
                    + String.join(" and ", Membership.without(all, list.getValue())))
            .collect(Collectors.joining(", "));
    return gaps.isEmpty() ? null : Untrusted.line("not all nodes have the same peers yet: " + gaps);
  }

  /**
   * Returns which processes lack which others, in a sentence; {@code null} if all have the same
   * peers, as far as this process knows. This only makes a snapshot or a restore fail early: see
   * {@link Membership} for what keeps them exact.
   */
  public @Nullable String disagreement() {
    return disagreement;
  }

  public @Nullable String outdatedReason() {
    return outdatedReason;
  }

  /** Throws an {@link EngineRefusedException} if this process knows that its state is outdated. */
  public void requireUpToDate() {
    if (outdatedReason != null) {
      throw outdated();
    }
  }

  EngineRefusedException outdated() {
    return new EngineRefusedException(
        EngineRefusedException.Kind.OUTDATED_STATE,
        "this process was started without its latest state: %s. %s"
            .formatted(outdatedReason, wayOut()));
  }

  /** A store that has never known a peer still counts as empty at the next start. */
  boolean wasStoreEmpty() {
    return peers.stream().allMatch(peer -> peer.incarnation() == null);
  }

  /** Returns what to do about an outdated store, in sentences. */
  String wayOut() {
    if (wasStoreEmpty() || context.store().howToAcceptLoss().isEmpty()) {
      return "Start it with its earlier store. If that is lost, start anew from a saved snapshot";
    }
    boolean lacksOnlyStarts =
        peers.stream()
            .map(Peer::outdatedReason)
            .allMatch(why -> why == null || Starts.isAbout(why));
    return "Put back the newest copy. If there is none, "
        + (lacksOnlyStarts
            ? "accept the loss of what no peer has seen: %s, and restart"
                .formatted(context.store().howToAcceptLoss())
            : "start anew from a saved snapshot");
  }

  public void forgetObjections() {
    peers.forEach(peer -> setOutdatedReason(peer, null));
  }

  void setOutdatedReason(Peer by, @Nullable String sentence) {
    by.setOutdatedReason(sentence);
    outdatedReason = null;
    for (Peer peer : peers) {
      outdatedReason = outdatedReason == null ? peer.outdatedReason() : outdatedReason;
    }
  }

  public @Nullable SnapshotId restoring() {
    return restoring;
  }

  /**
   * Throws an {@link EngineRefusedException} while this process waits for the outcome of a restore.
   */
  public void requireNoRestore() {
    if (restoring != null) {
      throw new EngineRefusedException(EngineRefusedException.Kind.BUSY, inProgress(restoring));
    }
  }

  /** Returns the reason to give for refusing work during a restore of this snapshot. */
  public static String inProgress(SnapshotId snapshot) {
    return "a restore of snapshot " + snapshot + " is in progress";
  }

  public void restoring(@Nullable SnapshotId snapshot) {
    restoring = snapshot;
  }

  public void save(BufferedStore store, SnapshotMachine<?> machine) throws Store.StoreException {
    for (Peer peer : peers) {
      peer.save(store, machine);
    }
  }

  public boolean isChanged() {
    for (Peer peer : peers) {
      if (peer.isChanged()) {
        return true;
      }
    }
    return false;
  }

  public void committed() {
    peers.forEach(Peer::committed);
  }

  public void load(long now) throws Store.StoreException {
    for (Peer peer : peers) {
      peer.load(context, now);
      setOutdatedReason(peer, peer.outdatedReason());
    }
  }

  public void checkInvariants(SnapshotMachine<?> machine) {
    for (Peer peer : peers) {
      peer.checkInvariants(machine);
      check(
          outdatedReason == null || !peer.isConnected(), "an outdated process has no connections");
    }
  }
}

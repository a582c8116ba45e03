package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.SnapshotMachine;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.Membership;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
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
  private @Nullable String disagreement;

  public PeerSet(NodeContext<?, ?> context, Links links, Membership membership)
      throws Store.StoreException {
    this.context = context;
    for (int index = 0; index < context.topology().size(); index++) {
      if (index != context.self()) {
        String name = context.topology().name(index);
        peers.add(new Peer(context, index, links.to(name), membership.added().contains(name)));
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

  /** Ends all connections and handshakes, because their hellos belong to the previous epoch. */
  public void resetLinks() {
    for (Peer peer : peers) {
      disconnect(peer);
      peer.link().reset();
    }
  }

  public void disconnect(Peer peer) {
    if (peer.disconnect()) {
      context.afterCommit(() -> context.listener().disconnected(peer.name()));
    }
  }

  /** Returns when there is something to send. */
  public long dueAt() {
    long next = NEVER;
    for (Peer peer : peers) {
      next = Math.min(next, peer.dueAt());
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
    return owesAcknowledgement && dueAt() > now;
  }

  /**
   * Remembers which processes a peer's hello lists, and reports it if the nodes' lists now differ.
   */
  void heardOfProcesses(Peer peer, Hello hello) {
    if (!peer.processes().equals(hello.getProcessesList())) {
      peer.setProcesses(hello.getProcessesList());
      String before = disagreement;
      disagreement = compareProcesses();
      if (disagreement != null && !disagreement.equals(before)) {
        context.reportMembership(disagreement);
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

  /** Returns whether the process is connected to every peer. */
  public boolean areAllConnected() {
    return peers.stream().allMatch(Peer::isConnected);
  }

  /**
   * Returns any peer's report that this process's store is stale; {@code null} if there is none.
   */
  Peer.@Nullable StaleReport staleReport() {
    return peers.stream().map(Peer::staleReport).filter(Objects::nonNull).findFirst().orElse(null);
  }

  public void clearStaleReports() {
    peers.forEach(peer -> peer.setStaleReport(null));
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

  public void checkInvariants(SnapshotMachine<?> machine) {
    for (Peer peer : peers) {
      peer.checkInvariants(machine);
      check(staleReport() == null || !peer.isConnected(), "a stale process has no connections");
    }
  }
}

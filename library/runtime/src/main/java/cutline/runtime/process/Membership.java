package cutline.runtime.process;

import cutline.core.Topology;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.SavedTopology;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The processes of the system, as this process's store knows them. The <i>initial members</i> are
 * those that the store was created with. A node of the library can <i>add</i> others when it
 * restarts. An added process is a <i>joining node</i> until the two have been connected.
 *
 * <p><b>Invariant:</b> a complete snapshot contains every process that has exchanged a message with
 * one of its members. Three rules ensure that, without a coordinator:
 *
 * <ol>
 *   <li>A process never drops a peer that it may have been connected to, or has messages for.
 *   <li>It records each part with one set of processes. A part is stamped with the {@link #added}
 *       names, and can be neither continued nor restored while those are different.
 *   <li>An initiator accepts only parts that have exactly its own set's channels.
 * </ol>
 *
 * <p>A change rewrites nothing but the list of names. It is committed with the first step, so a
 * start that fails or crashes earlier leaves the store as it was.
 */
public final class Membership {

  private final NodeContext<?, ?> context;
  private final BufferedStore store;

  private List<String> added = List.of();
  private List<String> justAdded = List.of();
  private List<String> justDropped = List.of();
  private boolean isChanged;

  /**
   * Compares the configured processes with the stored ones, and accepts or refuses the change.
   *
   * @param isUninitialized see {@link LocalProcess#isUninitialized}
   */
  Membership(NodeContext<?, ?> context, boolean isUninitialized) throws Store.StoreException {
    this.context = context;
    this.store = context.store();
    SavedTopology stored = store.get(StoreKey.TOPOLOGY.key(), SavedTopology.parser());
    added = List.copyOf(stored.getAddedList());
    if (stored.getProcessesCount() == 0) {
      isChanged = true;
    } else if (!stored.equals(configured())) {
      if (!context.config().isLibrary()) {
        throw otherTopology(stored);
      }
      change(stored.getProcessesList(), isUninitialized && !store.isAtRecordedLocation());
    }
  }

  /**
   * Applies a changed list of peers. If this store is new and has never connected, the user is
   * fixing a mistake ({@code isCorrection}), so the list replaces the initial members. Otherwise,
   * the extra names are joining nodes.
   */
  private void change(List<String> before, boolean isCorrection) throws Store.StoreException {
    List<String> names = context.topology().names();
    justAdded = without(names, before);
    justDropped = without(before, names);
    for (String name : justDropped) {
      requireRemovable(name, isCorrection);
    }
    added = isCorrection ? List.of() : without(names, without(before, added));
    isChanged = true;
  }

  /**
   * Adds the change, if any, to the next commit, which must also have the {@link
   * IncarnationHistory}.
   */
  public void save() {
    if (isChanged) {
      store.put(StoreKey.TOPOLOGY.key(), configured());
    }
    for (String name : justDropped) {
      store.delete(StoreKey.PEER.key(name));
      store.delete(StoreKey.DECISIONS.key(name));
      store.deletePrefix(StoreKey.OUTBOX.key(name + " "));
    }
  }

  /**
   * Refuses to drop a peer that may know something about this store, or has messages waiting here.
   * Dropping it would lose those messages, or let a stale store pass the start-up check.
   */
  private void requireRemovable(String name, boolean isCorrection) throws Store.StoreException {
    SavedPeer peer = store.get(StoreKey.PEER.key(name), SavedPeer.parser());
    if (!peer.getOutdatedReason().isEmpty()) {
      throw missing(name, "knows that this store isn't the newest");
    } else if (!isCorrection
        && (!added.contains(name)
            || peer.getIncarnation() > 0
            || IncarnationHistory.mayHaveMet(store, name))) {
      throw missing(name, "is part of the system");
    } else if (peer.getMessagesSent() > 0) {
      throw missing(name, "has messages waiting for it here");
    }
  }

  private static Store.StoreException missing(String name, String reason) {
    return new Store.StoreException(
        ("%s is missing from the peers, but %s: put it back. To remove a node, save a snapshot, hand"
                + " the node's state to another with GlobalSnapshot.without, and start a new system"
                + " from the result")
            .formatted(name, reason));
  }

  private Store.StoreException otherTopology(SavedTopology saved) {
    return new Store.StoreException(
        ("it was created for a different topology, with the processes %s and with channels to %s"
                + " and from %s; the processes are now %s")
            .formatted(
                String.join(", ", saved.getProcessesList()),
                String.join(", ", saved.getToList()),
                String.join(", ", saved.getFromList()),
                String.join(", ", context.topology().names())));
  }

  private SavedTopology configured() {
    Topology topology = context.topology();
    SavedTopology.Builder saved =
        SavedTopology.newBuilder().addAllProcesses(topology.names()).addAllAdded(added);
    for (int to : topology.outgoing(context.self())) {
      saved.addTo(topology.name(to));
    }
    for (int from : topology.incoming(context.self())) {
      saved.addFrom(topology.name(from));
    }
    return saved.build();
  }

  /** Returns the processes that aren't initial members, sorted. */
  public List<String> added() {
    return added;
  }

  /** Returns the processes that the store didn't know before this start. */
  public List<String> justAdded() {
    return justAdded;
  }

  /** Tells the listener what this start has changed, once that is committed. */
  public void reportChange() {
    if (!justAdded.isEmpty()) {
      context.reportMembership(
          "%s has added %s to its peers".formatted(context.name(), String.join(", ", justAdded)));
    }
    if (!justDropped.isEmpty()) {
      context.reportMembership(
          "%s has taken %s out of its peers"
              .formatted(context.name(), String.join(", ", justDropped)));
    }
  }

  public static List<String> without(Collection<String> all, Collection<String> some) {
    List<String> rest = new ArrayList<>(all);
    rest.removeAll(some);
    return List.copyOf(rest);
  }
}

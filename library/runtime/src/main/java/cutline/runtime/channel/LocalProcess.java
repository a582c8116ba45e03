package cutline.runtime.channel;

import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.ChannelOrderException;
import cutline.runtime.MalformedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.OtherProcessException;
import cutline.runtime.Store;
import cutline.runtime.StoreKey;
import cutline.runtime.saved.SavedProcess;
import cutline.runtime.saved.SavedTopology;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** This process's durable identity: its system, name, topology, incarnation and epoch. */
public final class LocalProcess {

  /** More starts than a store that has lost some is likely to have lost. */
  private static final int LOST_STARTS = 1_000;

  private final NodeContext<?, ?> context;
  private final BufferedStore store;

  private SavedProcess before = SavedProcess.getDefaultInstance();

  private @Nullable SnapshotId restored;

  private LocalProcess(NodeContext<?, ?> context) {
    this.context = context;
    this.store = context.store();
  }

  /** Checks that the store belongs to the configured process, and begins a new incarnation. */
  public static LocalProcess load(NodeContext<?, ?> context) throws Store.StoreException {
    LocalProcess local = new LocalProcess(context);
    BufferedStore store = context.store();
    store.read(StoreKey.PROCESS.key(), SavedProcess.parser(), (key, saved) -> local.resume(saved));
    if (local.isResumed()) {
      local.requireSameProcess();
    } else if (store.contains(StoreKey.UNFINISHED.key())) {
      throw new Store.StoreException(
          "its start from a saved snapshot didn't finish: start it with startFrom again, or on a new store");
    }
    List<SavedTopology> topology = new ArrayList<>();
    store.read(
        StoreKey.TOPOLOGY.key(), SavedTopology.parser(), (key, saved) -> topology.add(saved));
    SavedTopology now = topology(context);
    if (topology.isEmpty()) {
      store.put(StoreKey.TOPOLOGY.key(), now);
    } else if (!topology.getFirst().equals(now)) {
      throw otherTopology(topology.getFirst(), context.topology());
    }
    return local;
  }

  private void resume(SavedProcess saved) throws MalformedException {
    before = saved;
    restored = saved.getEpoch() == 0 ? null : WireMessages.id(saved.getRestored());
  }

  private void requireSameProcess() throws Store.StoreException {
    NodeConfig config = context.config();
    if (!before.getSystem().equals(config.system()) || !before.getName().equals(config.name())) {
      throw new OtherProcessException(
          "it contains the state of %s in the system %s, but this is %s in the system %s"
              .formatted(before.getName(), before.getSystem(), config.name(), config.system()));
    }
    ChannelOrder stored = before.getNonFifo() ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO;
    if (stored != config.topology().order()) {
      throw new ChannelOrderException(stored);
    }
  }

  private static Store.StoreException otherTopology(SavedTopology saved, Topology now) {
    return new Store.StoreException(
        ("it was created for a different topology, with the processes %s and with channels to %s"
                + " and from %s; the processes are now %s")
            .formatted(
                String.join(", ", saved.getProcessesList()),
                String.join(", ", saved.getToList()),
                String.join(", ", saved.getFromList()),
                String.join(", ", now.names())));
  }

  private static SavedTopology topology(NodeContext<?, ?> context) {
    Topology topology = context.topology();
    SavedTopology.Builder saved = SavedTopology.newBuilder().addAllProcesses(topology.names());
    for (int to : topology.outgoing(context.self())) {
      saved.addTo(topology.name(to));
    }
    for (int from : topology.incoming(context.self())) {
      saved.addFrom(topology.name(from));
    }
    return saved.build();
  }

  /** Makes this incarnation later than any that the store has lost, but a peer may remember. */
  public void skipLostStarts() {
    before = before.toBuilder().setIncarnation(before.getIncarnation() + LOST_STARTS).build();
  }

  public void save(long lastSnapshot) {
    store.put(
        StoreKey.PROCESS.key(),
        before.toBuilder()
            .setIncarnation(incarnation())
            .setLastSnapshot(lastSnapshot)
            .setSystem(context.config().system())
            .setName(context.name())
            .setNonFifo(context.topology().order() == ChannelOrder.NON_FIFO)
            .build());
  }

  public long incarnation() {
    return before.getIncarnation() + 1;
  }

  public boolean isResumed() {
    return before.getIncarnation() > 0;
  }

  public long lastSnapshot() {
    return before.getLastSnapshot();
  }

  public long epoch() {
    return before.getEpoch();
  }

  /** Returns the id of the restore attempt that started this epoch; empty in epoch 0. */
  public String epochAttempt() {
    return before.getEpochAttempt();
  }

  public @Nullable SnapshotId restored() {
    return restored;
  }

  /** Returns whether this request has already led to a restore. Old requests are forgotten. */
  public boolean hasRestored(String request, SnapshotId snapshot) {
    return before.getRestoreRequestsList().contains(storedRequest(request, snapshot));
  }

  public static String storedRequest(String request, SnapshotId snapshot) {
    return snapshot + " " + request;
  }
}

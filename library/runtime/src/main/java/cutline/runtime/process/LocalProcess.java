package cutline.runtime.process;

import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.runtime.NodeConfig;
import cutline.runtime.SystemName;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.saved.SavedProcess;
import cutline.runtime.store.ChannelOrderException;
import cutline.runtime.store.OtherProcessException;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.Hello;
import org.jspecify.annotations.Nullable;

/** This process's durable identity: its system, name, topology, incarnation and epoch. */
public final class LocalProcess {

  /**
   * How many incarnations {@link #skipLostIncarnations} skips: more than any store is likely to
   * have lost.
   */
  private static final int LOST_INCARNATIONS = 1_000;

  private final NodeContext<?, ?> context;
  private final BufferedStore store;

  private final Membership membership;

  /** What the store says, except that the incarnation is the previous one. */
  private SavedProcess stored = SavedProcess.getDefaultInstance();

  private @Nullable SnapshotId restored;

  /** Checks that the store belongs to the configured process, and begins a new incarnation. */
  public LocalProcess(NodeContext<?, ?> context) throws Store.StoreException {
    this.context = context;
    this.store = context.store();
    store.read(StoreKey.PROCESS.key(), SavedProcess.parser(), (key, saved) -> resume(saved));
    if (isResumed()) {
      requireSameProcess();
    } else if (store.contains(StoreKey.UNFINISHED.key())) {
      throw new Store.StoreException(
          "its start from a saved snapshot didn't finish: start it with startFrom again, or on a new store");
    } else {
      stored = stored.toBuilder().setSystem(context.config().system()).setBlank(true).build();
    }
    membership = new Membership(context, isUninitialized());
    if (!context.config().isLibrary() || context.topology().size() == 1) {
      stored = stored.toBuilder().clearBlank().build();
    }
  }

  private void resume(SavedProcess saved) throws MalformedException {
    stored = saved;
    restored = saved.hasRestored() ? SnapshotIds.decode(saved.getRestored()) : null;
  }

  private void requireSameProcess() throws Store.StoreException {
    NodeConfig config = context.config();
    boolean isSameSystem =
        config.isLibrary()
            ? SystemName.differOnlyInOrigin(system(), config.system())
            : system().equals(config.system());
    if (!isSameSystem || !stored.getName().equals(config.name())) {
      throw new OtherProcessException(
          "it contains the state of %s in the system %s, but this is %s in the system %s"
              .formatted(stored.getName(), stored.getSystem(), config.name(), config.system()));
    }
    ChannelOrder order = stored.getNonFifo() ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO;
    if (order != config.topology().order()) {
      throw new ChannelOrderException(order);
    }
  }

  public Membership membership() {
    return membership;
  }

  /**
   * Returns whether this process began with no state of its own, and has never been connected to a
   * peer. Such a process may still correct its peers, and {@link #join} a running system.
   */
  public boolean isUninitialized() {
    return stored.getBlank();
  }

  /** Takes over the system's full name and its epoch from a peer that has added this process. */
  public void join(Hello invitation) {
    stored =
        stored.toBuilder()
            .setSystem(invitation.getSystem())
            .setEpoch(invitation.getEpoch())
            .setEpochAttempt(invitation.getEpochAttempt())
            .build();
    save(lastSnapshot());
  }

  /** Called after each handshake. From the first one on, the process is no longer uninitialized. */
  public void connected() {
    if (isUninitialized()) {
      stored = stored.toBuilder().clearBlank().build();
      save(lastSnapshot());
    }
  }

  /** Returns the system's full name; see {@link SystemName}. */
  public String system() {
    return stored.getSystem();
  }

  /**
   * Raises the incarnation's number after an operator has accepted a loss. Peers may remember
   * incarnations that this store has lost, and would refuse ours unless its number is higher.
   */
  public void skipLostIncarnations() {
    stored = stored.toBuilder().setIncarnation(stored.getIncarnation() + LOST_INCARNATIONS).build();
  }

  public void save(long lastSnapshot) {
    stored = stored.toBuilder().setLastSnapshot(lastSnapshot).build();
    store.put(
        StoreKey.PROCESS.key(),
        stored.toBuilder()
            .setIncarnation(incarnation())
            .setName(context.name())
            .setNonFifo(context.topology().order() == ChannelOrder.NON_FIFO)
            .build());
  }

  public long incarnation() {
    return stored.getIncarnation() + 1;
  }

  /** Returns whether the store already held this process's state when this incarnation began. */
  public boolean isResumed() {
    return stored.getIncarnation() > 0;
  }

  /**
   * Returns the number of the last snapshot that this process has initiated in this epoch; 0 if
   * none.
   */
  public long lastSnapshot() {
    return stored.getLastSnapshot();
  }

  public long epoch() {
    return stored.getEpoch();
  }

  /** Returns the id of the restore attempt that started this epoch; empty in epoch 0. */
  public String epochAttempt() {
    return stored.getEpochAttempt();
  }

  public @Nullable SnapshotId restored() {
    return restored;
  }

  /** Returns whether this request id has already led to a restore. Old ids are forgotten. */
  public boolean hasRestored(String requestId, SnapshotId snapshot) {
    return stored.getRestoreRequestsList().contains(storedRequestId(requestId, snapshot));
  }

  public static String storedRequestId(String requestId, SnapshotId snapshot) {
    return snapshot + " " + requestId;
  }
}

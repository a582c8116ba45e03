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

  /** More starts than a store that has lost some is likely to have lost. */
  private static final int LOST_STARTS = 1_000;

  private final NodeContext<?, ?> context;
  private final BufferedStore store;

  private final Membership membership;

  /** What the store says, except that the incarnation is the previous one. */
  private SavedProcess before = SavedProcess.getDefaultInstance();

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
      before = before.toBuilder().setSystem(context.config().system()).setBlank(true).build();
    }
    membership = new Membership(context, isBlank());
    if (!context.config().mayGrow() || context.topology().size() == 1) {
      before = before.toBuilder().clearBlank().build();
    }
  }

  private void resume(SavedProcess saved) throws MalformedException {
    before = saved;
    restored = saved.hasRestored() ? SnapshotIds.decode(saved.getRestored()) : null;
  }

  private void requireSameProcess() throws Store.StoreException {
    NodeConfig config = context.config();
    boolean isSameSystem =
        config.mayGrow()
            ? SystemName.differOnlyInOrigin(system(), config.system())
            : system().equals(config.system());
    if (!isSameSystem || !before.getName().equals(config.name())) {
      throw new OtherProcessException(
          "it contains the state of %s in the system %s, but this is %s in the system %s"
              .formatted(before.getName(), before.getSystem(), config.name(), config.system()));
    }
    ChannelOrder stored = before.getNonFifo() ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO;
    if (stored != config.topology().order()) {
      throw new ChannelOrderException(stored);
    }
  }

  public Membership membership() {
    return membership;
  }

  /**
   * Returns whether this process began with no state of its own, and has never been connected to a
   * peer. Such a process may still correct its peers, and {@link #join} a running system.
   */
  public boolean isBlank() {
    return before.getBlank();
  }

  /** Takes over the system's full name and its epoch from a peer that has added this process. */
  public void join(Hello invitation) {
    before =
        before.toBuilder()
            .setSystem(invitation.getSystem())
            .setEpoch(invitation.getEpoch())
            .setEpochAttempt(invitation.getEpochAttempt())
            .build();
    save(lastSnapshot());
  }

  public void connected() {
    if (isBlank()) {
      before = before.toBuilder().clearBlank().build();
      save(lastSnapshot());
    }
  }

  /** Returns the system's full name; see {@link SystemName}. */
  public String system() {
    return before.getSystem();
  }

  /** Makes this incarnation later than any that the store has lost, but a peer may remember. */
  public void skipLostStarts() {
    before = before.toBuilder().setIncarnation(before.getIncarnation() + LOST_STARTS).build();
  }

  public void save(long lastSnapshot) {
    before = before.toBuilder().setLastSnapshot(lastSnapshot).build();
    store.put(
        StoreKey.PROCESS.key(),
        before.toBuilder()
            .setIncarnation(incarnation())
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

package cutline.runtime.node;

import cutline.runtime.channel.PeerSet;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;

/** The second phase of a step: makes all of its changes durable, as one batch. */
final class CommitPhase {

  private final Components<?, ?> components;
  private final Answers answers;

  CommitPhase(Components<?, ?> components, Answers answers) {
    this.components = components;
    this.answers = answers;
  }

  long dueAt() {
    return Math.min(components.ownerCheck().dueAt(), components.events().dueAt());
  }

  /** Returns whether everything is durable. It isn't if the commit can wait, or must not begin. */
  boolean run(long now) throws Store.StoreException {
    boolean hasApplicationChanged = saveApplication();
    if ((!hasApplicationChanged && mayWait(now))
        || !answers.beginCommit(components.context().afterCommit().list())) {
      return false;
    }
    commit(now);
    components.trust().recordPlace();
    answers.committed();
    return true;
  }

  /** If the state can't be encoded, any of the step's calls may be the cause. */
  private boolean saveApplication() {
    try {
      return components.invoker().save();
    } catch (RuntimeException | Error e) {
      answers.blameAll(components.context().afterCommit().list());
      throw e;
    }
  }

  /**
   * Returns whether nothing depends on a commit yet. That way, the markers of a snapshot don't each
   * cause a separate commit.
   */
  private boolean mayWait(long now) {
    return !components.restores().isDecided()
        && components.ownerCheck().dueAt() > now
        && components.peers().mayWait(now)
        && !components.context().afterCommit().isAwaited()
        && components.events().mayWait(now)
        && components.questions().dueAt(now) > now
        && components.handshakes().dueAt(now) > now;
  }

  private void commit(long now) throws Store.StoreException {
    PeerSet peers = components.peers();
    BufferedStore store = components.context().store();
    components.events().save();
    components.snapshots().save();
    if (!store.isEmpty() || peers.isChanged()) {
      peers.save(store, components.machine());
      store.commit();
      peers.committed();
      components.keyed().committed();
      components.ownerCheck().proved();
    } else if (components.ownerCheck().dueAt() <= now) {
      store.checkOwner();
      components.ownerCheck().proved();
    }
  }
}

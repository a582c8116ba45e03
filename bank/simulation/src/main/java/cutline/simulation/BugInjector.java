package cutline.simulation;

import cutline.core.Effects;
import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.store.Store;
import java.util.List;
import java.util.function.Consumer;

/**
 * Plants a bug in a simulated world. Each method can replace a component of a process with a faulty
 * version; by default, nothing changes. Each world needs a new instance.
 */
public interface BugInjector {

  BugInjector NONE = new BugInjector() {};

  /**
   * Gives an injector access to one process. The same instance stays valid when the process
   * restarts.
   */
  interface Site {

    int process();

    String name();

    int processes();

    /** Runs an action after the process has finished its current step. */
    void post(Consumer<NodeAccess<TracedState, TracedTransfer>> action);

    /** Passes an encoded message directly to the application, bypassing all checks. */
    void deliver(int from, byte[] encoded);

    /**
     * Returns the messages from {@code sender} that this process has not acknowledged, oldest
     * first.
     */
    List<ArrivedMessage<TracedTransfer>> outboxOf(int sender);

    List<SnapshotId> undecided();

    /** Returns whether a message is blocked on a FIFO channel from this process. */
    boolean isBlocked(String from);

    boolean hasFullChannel();
  }

  default Effects<ArrivedMessage<TracedTransfer>> effects(
      Site site, Effects<ArrivedMessage<TracedTransfer>> real) {
    return real;
  }

  default Store store(Site site, Store real) {
    return real;
  }

  /** Whether the branches may have keyed state. */
  default boolean allowsKeyedState() {
    return true;
  }

  /** Whether the store keeps the first half of a commit if the process dies during the write. */
  default boolean keepsTornWrites() {
    return false;
  }

  default List<byte[]> outgoingFrames(int from, int to, List<byte[]> frames) {
    return frames;
  }

  default byte[] incomingFrame(Site site, int from, byte[] frame, boolean isDuplicate)
      throws MalformedException {
    return frame;
  }

  /**
   * Returns the number that identifies a new incarnation, instead of the random number {@code
   * drawn}.
   */
  default long nonce(Site site, long drawn) {
    return drawn;
  }
}

package cutline.api;

/** Thrown if a node can't carry out a call. Nothing has changed, so it's safe to try again. */
public final class RefusedException extends RuntimeException {

  /** Why a call was refused. */
  public enum Reason {
    /**
     * Too many calls are waiting, kept replies fill their share of the heap, a restore or too many
     * snapshots are running, the nodes don't all have the same peers, or a channel is blocked or
     * holds too much for a snapshot.
     */
    BUSY,
    /**
     * The receiver hasn't acknowledged 65,536 messages, or 64 MiB, a service hasn't answered as
     * many requests, or the receiver's follow-ups (the messages that it sends from {@link
     * Application#deliver}) have filled another channel. Try again later.
     */
    CHANNEL_FULL,
    /** This node's disk is full. The node continues by itself once there is room. */
    STORE_FULL,
    /** This node is waiting for its database, and continues by itself once that is back. */
    STORE_UNAVAILABLE,
    /**
     * The call needs all nodes, but some aren't connected, or they haven't {@linkplain
     * NodeBuilder#start verified} this node's store yet. The message names them. See {@link
     * Node#awaitPeers}.
     */
    PEER_OFFLINE,
    /** Some nodes didn't deliver their part of a snapshot in time. */
    TIMED_OUT,
    /** There is no such restorable snapshot, or no such blocked message, timer or request. */
    NOT_FOUND,
    /**
     * The snapshot, restore or delivery started, but had to be abandoned, or the request has
     * stopped an earlier process.
     */
    FAILED,
    /**
     * This node's store is stale: it is empty, or an old copy. Start the node from its newest
     * store.
     */
    OUTDATED_STATE,
    /** This node has stopped, or is being closed. See {@link Node#ended}. */
    STOPPED
  }

  private final Reason reason;

  /** Creates an exception, for example for a {@link Context} in your tests. */
  public RefusedException(Reason reason, String message) {
    // Omits the stack trace, because creating one is slow and channels may often be full.
    super(message, null, false, false);
    this.reason = reason;
  }

  /** Returns the reason for your code to switch on. The message has the details for people. */
  public Reason reason() {
    return reason;
  }
}

package cutline.runtime;

/**
 * Thrown if a call can't be carried out now, for example because a channel is full or a process is
 * offline. Nothing has changed, so it's safe to try again.
 */
public final class EngineRefusedException extends RuntimeException {

  /** Why a call was refused. */
  public enum Kind {
    /** Other snapshots or a restore must end first, or a peer must catch up. */
    BUSY,
    /** The receiver must acknowledge earlier messages first. */
    CHANNEL_FULL,
    /** The process hasn't passed its start-up check yet, because it is waiting for some peers. */
    PEER_OFFLINE,
    /** Some processes didn't answer in time. */
    TIMED_OUT,
    /** The snapshot can't be restored, or the message isn't blocked. */
    NOT_FOUND,
    /** A client has used the same key for another request. */
    KEY_REUSED,

    /** The work started, but had to be abandoned. */
    FAILED,
    /** This process's store is stale: a peer remembers something that it lacks. */
    OUTDATED_STATE,
    /** The disk is full. */
    STORE_FULL,
    /** The process is waiting for its database. */
    STORE_UNAVAILABLE,
    /** The process has stopped, or is being closed. */
    STOPPED
  }

  private final Kind kind;

  /** Creates an exception with {@code sentence} as its message. */
  public EngineRefusedException(Kind kind, String sentence) {
    // Omits the stack trace, because creating one is slow and channels may often be full.
    super(sentence, null, false, false);
    this.kind = kind;
  }

  /** Returns why the call was refused, for programs. */
  public Kind kind() {
    return kind;
  }

  /** Returns why the call was refused, for people. */
  public String sentence() {
    return String.valueOf(getMessage());
  }
}

package cutline.runtime.listener;

import cutline.core.Effects;
import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.EngineApplication;
import cutline.runtime.Progress;
import cutline.runtime.network.DialFailure;
import cutline.runtime.time.Deadlines;
import org.jspecify.annotations.Nullable;

/**
 * Receives events from an {@code Engine}. All methods are called on the thread that drives the
 * engine. Events are reported only after they have been committed.
 */
public interface NodeListener<S, M> {

  /** Returns an observer of everything the process does; {@code null} for none, which is faster. */
  default @Nullable ProcessObserver<S, M> observer() {
    return null;
  }

  /**
   * Returns the {@link Effects} that the snapshot algorithm calls. A simulation can wrap {@code
   * actual} to watch or break the algorithm.
   */
  default Effects<ArrivedMessage<M>> effects(Effects<ArrivedMessage<M>> actual) {
    return actual;
  }

  /** Returns the object in which the engine shows what its thread is doing. Called once. */
  default Progress progress() {
    return new Progress();
  }

  /**
   * Returns whether {@link #decided} needs the states and messages of the snapshot with this
   * request id. If not, they are left out, and never decoded. If they can't be decoded, the result
   * is ABORTED, although the snapshot can be restored.
   */
  default boolean needsContent(String requestId) {
    return true;
  }

  /** Called when a snapshot that this process initiated has ended, whether it succeeded or not. */
  default void decided(String requestId, DecidedSnapshot<S, M> decided) {}

  /**
   * Called when a restore that this process coordinated has ended. After a successful restore, some
   * processes may still be offline. They are restored when they reconnect.
   *
   * @param failure why nothing was restored, in a sentence; {@code null} if the restore succeeded
   */
  default void restoreEnded(String requestId, @Nullable String failure) {}

  /** Called when this process has agreed to restore a snapshot. The restore may still fail. */
  default void restoring(String coordinator, SnapshotId snapshot) {}

  /** Called after this process and its application have been restored to a snapshot. */
  default void restored(SnapshotId snapshot) {}

  /**
   * Called after each commit for each peer, and in the library, for each service and this process.
   *
   * @param backlog how many messages the peer hasn't acknowledged
   * @param isBlocked whether a message from the peer is blocked
   */
  default void measured(String peer, long backlog, boolean isBlocked) {}

  /**
   * Called after each commit.
   *
   * @param earliestTimer when the earliest timer is or was due, on {@link
   *     EngineApplication#timerClock}; {@link Deadlines#NEVER} if there is no timer
   */
  default void measuredTimers(long earliestTimer) {}

  /**
   * Called after each commit for each service, and with an empty name, for the clients.
   *
   * @param unanswered how many requests have no answer yet
   * @param oldest when the oldest of them was made, on {@link EngineApplication#timerClock}; {@link
   *     Deadlines#NEVER} if there is none
   */
  default void measuredRequests(String service, int unanswered, long oldest) {}

  /** Called after each commit, in the library. */
  default void measuredJournal(JournalSize size) {}

  /** Called when a service has failed to answer a request. It is called again later. */
  default void attemptFailed(String service, String id, Throwable cause) {}

  /** Called when this process has changed its peers, or finds that another has different ones. */
  default void membershipChanged(String sentence) {}

  /** Called when the handshake with a peer has succeeded. */
  default void connected(String peer) {}

  /** Called when the connection to a peer has ended. Messages wait for the next one. */
  default void disconnected(String peer) {}

  /**
   * Called when a peer can't be reached. The engine keeps trying to connect, and calls this method
   * again only if the reason changes.
   */
  default void unreachable(String peer, DialFailure failure, String sentence) {
    warning(new Warning(Warning.Kind.UNREACHABLE, sentence));
  }

  /** Called when there is a problem that doesn't stop the engine. */
  default void warning(Warning warning) {}

  /**
   * Called when the application, or an action that was passed to the engine, has thrown an
   * exception. The engine keeps running. By default, the exception is logged.
   *
   * @param sentence the consequence, for example that an action was undone
   */
  default void failed(String sentence, Exception failure) {
    System.getLogger("cutline.runtime").log(System.Logger.Level.ERROR, sentence, failure);
  }

  /**
   * Called when an error has ended a step. The store is still open, and {@link #halted} follows.
   */
  default void crashed(Throwable error) {}

  /** Called when the engine has stopped for good. {@code reason} is a sentence. */
  default void halted(HaltCause cause, String reason) {}
}

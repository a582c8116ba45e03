package cutline.runtime;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.time.Deadlines;
import java.util.Optional;

/**
 * The application that runs in a process. The process calls one method at a time, and the
 * application may change its state only during these calls.
 *
 * @param <S> the type of the application's state, which must be immutable
 */
public interface EngineApplication<S, M> {

  /**
   * Returns the reason why a message can't be valid, in a few words; empty if it may be valid. A
   * rejected message isn't delivered. It is blocked as if {@link #deliver} had thrown an exception,
   * and a warning names the sender.
   */
  default Optional<String> rejectionReason(String from, M message) {
    return Optional.empty();
  }

  /**
   * Handles a message. All changes made in this call are committed together with the message's
   * receipt. If this method throws an exception, its changes are undone and the message is blocked:
   * snapshots record the message as in flight, and it is delivered again when you retry it or the
   * process next starts. Later messages from the same sender wait for it.
   */
  void deliver(String from, M message, Sender<M> sender);

  /**
   * Called when the time returned by {@link #nextTick} has come, so that the application can act
   * even if no message arrives.
   *
   * @param now the current time in nanoseconds since an arbitrary origin; never decreases
   */
  default void tick(long now, Sender<M> sender) {}

  /** Returns when {@link #tick} must be called next; {@link Deadlines#NEVER} if it needn't be. */
  default long nextTick() {
    return NEVER;
  }

  /**
   * Called for a {@linkplain DueTime timer} that is due, which this call removes. If it throws an
   * exception, it is undone, and repeated after a second or more.
   */
  default void onTimer(String key, Sender<M> sender) {}

  /** Called for a client's request whose key is new. If it throws an exception, it is undone. */
  default void onRequest(String key, M request, Sender<M> sender) {}

  /** Returns the application's services, and how long replies are kept. These must not change. */
  default RequestSettings<M> requestSettings() {
    return RequestSettings.defaults();
  }

  /**
   * Returns the time that timers and replies follow, in nanoseconds. It may jump in either
   * direction.
   *
   * @param now the time as in {@link #tick}, whose origin may change at a restart
   */
  default long timerClock(long now) {
    return now;
  }

  /**
   * Returns the application's current state, except for its {@linkplain Sender#keyedState keyed
   * state}. This method must be fast, because it is called for every message.
   */
  S capture();

  /**
   * Replaces the application's state with an earlier result of {@link #capture}. The process
   * restores keyed state by itself.
   */
  void restore(S state);
}

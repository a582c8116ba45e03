package cutline.api;

import java.time.Instant;
import java.util.Optional;

/**
 * Your part of a node: an object whose state changes when messages arrive. The node calls one
 * method at a time, and the application may change its state only during these calls.
 *
 * @param <S> the type of the application's state, which must be immutable
 * @param <M> the type of the application's messages
 */
public interface Application<S, M> {

  /**
   * Handles a message. All changes made in this call are committed together with the message's
   * receipt. If this method throws an exception, its changes are undone and the channel is
   * {@linkplain BlockedChannel blocked}: snapshots record the message as in flight, and it is
   * delivered again when you retry it or the node next starts. Later messages from the same sender
   * wait for it.
   */
  void deliver(String from, M message, Context<M> context);

  /**
   * Called when the time returned by {@link #nextTick} has come, so that the application can act
   * even if no message arrives. It must clear or advance that time, or it is called again at once.
   * If it throws an exception, its changes are undone, and it is called again after a pause.
   */
  default void tick(Context<M> context) {}

  /**
   * Returns when {@link #tick} must be called next; empty if no timer is set. Compute this time
   * from {@link Context#now}, not from the system clock.
   */
  default Optional<Instant> nextTick() {
    return Optional.empty();
  }

  /**
   * Returns the application's current state, except for its {@linkplain Context#keyedState keyed
   * state}. This method must be fast, because it is called for every message.
   */
  S capture();

  /**
   * Replaces the application's state with an earlier result of {@link #capture}. The node restores
   * keyed state by itself.
   */
  void restore(S state);
}

package cutline.api;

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
   * wait for it. An {@link Error} stops the node, and the next process blocks the channel until you
   * retry or drop the message.
   *
   * @param from the name of the node that has sent the message, or of the {@link Service} whose
   *     answer it is
   */
  void deliver(String from, M message, Context<M> context);

  /**
   * Handles a {@linkplain Context#setTimer timer} that is due. All changes made in this call are
   * committed together with the timer's removal, so each timer takes effect exactly once. If this
   * method throws an exception, its changes are undone, and it is called again after a second, or
   * later if more than 1,000 timers are failing. Other timers don't wait for that. An {@link Error}
   * stops the node, and the next process {@linkplain Node#blockedTimers blocks} the timer.
   *
   * <p>The default throws an {@link UnsupportedOperationException}, which is enough for an
   * application without timers.
   */
  default void onTimer(String key, Context<M> context) {
    throw new UnsupportedOperationException("for timers, the application needs onTimer");
  }

  /**
   * Handles a client's {@linkplain Node#request request}, once for each key. Call {@link
   * Context#reply} with that key, now or in a later call. If this method throws an exception, its
   * changes are undone, the client gets the exception, and the key stays unused. An {@link Error}
   * stops the node, and later processes {@linkplain Node#blockedRequests refuse the key}.
   *
   * <p>The default throws an {@link UnsupportedOperationException}, which is enough for an
   * application without clients.
   */
  default void onRequest(String key, M request, Context<M> context) {
    throw new UnsupportedOperationException("for requests, the application needs onRequest");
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

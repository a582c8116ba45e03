package cutline.runtime;

import java.util.SortedMap;

/**
 * Lets an application send messages and use its keyed state. Use a sender only during the call that
 * it was passed to, and only on the same thread.
 */
public interface Sender<M> {

  /**
   * Sends a message, which arrives exactly once. The message leaves this process only after
   * everything that the application has done so far is durable.
   *
   * @throws EngineRefusedException if the message can't be sent now. If you don't catch the
   *     exception, the current call to the application is undone. Messages sent from {@link
   *     EngineApplication#deliver} are never refused
   * @throws IllegalArgumentException if there is no channel to {@code to}
   */
  void send(String to, M message);

  /** Returns the name of this process. The bank doesn't need this, or the next three methods. */
  default String name() {
    throw new UnsupportedOperationException();
  }

  /** Replies to a client's request. The API's {@code Context} has the rules. */
  default void reply(String key, M reply) {
    throw new UnsupportedOperationException();
  }

  /** Makes a request to an {@link EngineService}. The API's {@code Context} has the rules. */
  default void request(String service, String key, M request) {
    throw new UnsupportedOperationException();
  }

  /** Settles a forgotten request. The API's {@code Context} has the rules. */
  default void settle(long number, String id, M answer) {
    throw new UnsupportedOperationException();
  }

  /** Returns whether there is a connection to a peer now. You can send messages without one. */
  boolean isConnected(String to);

  /**
   * Returns how many messages have been sent to another process but not acknowledged yet, including
   * those that are waiting for a connection. Later messages and snapshots may have to wait for
   * them, so an application that sends at full speed should keep this number low.
   */
  int unacknowledged(String to);

  /**
   * Like {@link #unacknowledged}, but without the messages that this process is holding back, for
   * example to delay them.
   */
  default int inTransit(String to) {
    return unacknowledged(to);
  }

  /** Returns a durable map that is part of snapshots. The API's {@code Context} has the rules. */
  <V> SortedMap<String, V> keyedState(String name, Class<V> type);

  /**
   * Runs an action, such as sending a response, once everything that the application has done so
   * far is durable.
   */
  void afterCommit(Runnable action);
}

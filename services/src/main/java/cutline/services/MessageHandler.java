package cutline.services;

import java.sql.Connection;

@FunctionalInterface
public interface MessageHandler {

  /**
   * Handles a message. This method may be called several times for the same message, but only one
   * call's changes to the database are committed. It must be thread-safe, because {@link
   * Service#retry} calls it while other messages are being handled.
   *
   * <p>Let serialization failures, deadlocks and lock timeouts propagate ({@link
   * java.sql.SQLException#getSQLState} 40... and 55P03), so that Cutline can retry the message.
   *
   * @param connection a connection to the service's database. This method must neither commit nor
   *     roll back the connection's transaction
   * @throws Exception if the message can't be handled. Cutline tries again a few times, or for a
   *     few minutes if the problem may be temporary. If that doesn't help, Cutline sets aside the
   *     message and later messages with the same key: see {@link Service#retry}
   */
  void handle(Connection connection, String sender, Message message) throws Exception;

  /**
   * Lets waiting messages share a transaction, which is much faster. Pass the result directly to
   * {@link Service#start}. If a batch fails, its messages are handled again, one at a time.
   *
   * <p>Use this only if neither {@code handler} nor its SQL functions and triggers rely on having a
   * transaction to themselves. The messages in a batch share temporary tables, settings, locks, the
   * transaction's id and {@code now()}. Deferred constraints are checked after the last message.
   * Waiting for a lock fails after 100 ms, and no function may catch that error.
   *
   * <p>Batching is turned off if a framework such as Spring runs the {@link Transactions}.
   */
  static MessageHandler batched(MessageHandler handler) {
    return new Batch.Handler(handler);
  }
}

package cutline.services;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * The table {@code cutline.set_aside}, which contains the messages that could not be handled, and
 * later messages with the same key. The table {@code cutline.hanging} names messages that will be
 * set aside when they arrive again.
 */
final class SetAside {

  /** Messages with the same {@code order} must be handled in the order of their ids. */
  private record Waiting(long id, String sender, String order) {}

  /** Says nothing about the message, so it must not replace the stored reason. */
  private static final class Locked extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /**
   * An SQL expression for the reason why a message must be set aside, if any. Its parameters are
   * the sender, partition and number, and again the sender and the key.
   *
   * <p>While {@link #retry} is handling the last message with a key, this waits for the lock on
   * that message. Otherwise, the next message would be set aside although nothing precedes it any
   * longer.
   */
  static final String REASON =
      """
      CASE
        WHEN EXISTS (SELECT FROM cutline.hanging WHERE sender = ? AND partition = ? AND number = ?)
          THEN 'its handler did not return in time'
        WHEN EXISTS (SELECT FROM cutline.set_aside WHERE sender = ? AND key = ? FOR KEY SHARE)
          THEN 'an earlier message with the same key was set aside' END\
      """;

  private SetAside() {}

  static int addHanging(Connection connection, ChannelName origin, long number)
      throws SQLException {
    String sql = "INSERT INTO cutline.hanging VALUES (?, ?, ?) ON CONFLICT DO NOTHING";
    return Database.update(connection, sql, origin.peer(), origin.partition(), number);
  }

  static void put(
      Database database,
      Connection connection,
      ChannelName origin,
      long number,
      Message message,
      String reason)
      throws SQLException {
    String[] headers = StoredMessage.headers(message);
    for (int i = 0; i < headers.length; i++) {
      headers[i] = database.storable(connection, headers[i]);
    }
    Database.update(
        connection,
        """
        INSERT INTO cutline.set_aside (sender, %s, reason) VALUES (?, ?, ?, ?::text[], ?, ?);
        DELETE FROM cutline.hanging WHERE sender = ? AND partition = ? AND number = ?
        """
            .formatted(StoredMessage.COLUMNS),
        origin.peer(),
        message.key() == null ? null : database.storable(connection, message.key()),
        database.storable(connection, message.type()),
        headers,
        message.payload(),
        database.storable(connection, reason),
        origin.peer(),
        origin.partition(),
        number);
  }

  static int retry(Database database, MessageHandler handler, Consumer<String> log)
      throws Exception {
    String sql =
        "SELECT id, sender, coalesce(sender || ' ' || key, id::text) FROM cutline.set_aside ORDER BY id";
    Database.Row<Waiting> waiting =
        row -> new Waiting(row.getLong(1), row.getString(2), row.getString(3));
    database.requireReady();
    Set<String> refused = new HashSet<>();
    int taken = 0;
    int before;
    do { // Meanwhile, later messages with the same keys may have been set aside.
      before = taken;
      for (Waiting each :
          database.transaction(connection -> Database.query(connection, waiting, sql))) {
        if (refused.contains(each.order())) {
          continue;
        }
        // The caller's thread may carry state, such as JPA's cached entities, that handlers must
        // not share.
        Future<Integer> attempt =
            Database.THREADS.submit(
                () -> database.handling(own -> take(database, own, handler, each)));
        try {
          taken += attempt.get(database.handlerTimeout().plusSeconds(5).toNanos(), NANOSECONDS);
        } catch (InterruptedException e) {
          throw e;
        } catch (Throwable e) {
          database.requireReady(); // Otherwise, the message isn't to blame.
          refused.add(each.order());
          String why =
              attempt.state() == Future.State.FAILED
                  ? Retries.text(attempt.exceptionNow())
                  : "its handler did not return in time";
          String failed = "could not retry the set-aside message %s: ".formatted(each.id());
          if (e.getCause() instanceof Locked) {
            log.accept(failed + "it is locked, perhaps because another instance is retrying it");
          } else if (!setReason(database, each.id(), why)) {
            log.accept(failed + why);
          }
        }
      }
    } while (taken > before);
    return taken;
  }

  /** Returns false if the message is locked. */
  private static boolean setReason(Database database, long id, String why) throws Exception {
    String sql = "UPDATE cutline.set_aside SET reason = ? WHERE id = ?";
    try {
      database.transaction(own -> Database.update(own, sql, database.storable(own, why), id));
      return true;
    } catch (SQLException e) {
      if (!Retries.LOCK_TIMEOUT.equals(e.getSQLState())) { // Another instance may be retrying it.
        throw e;
      }
      return false;
    }
  }

  private static int take(
      Database database, Connection connection, MessageHandler handler, Waiting waiting)
      throws Exception {
    String sql = "DELETE FROM cutline.set_aside WHERE id = ? RETURNING " + StoredMessage.COLUMNS;
    List<Message> messages;
    try {
      messages = database.begin(connection, row -> StoredMessage.read(row, 1), sql, waiting.id());
    } catch (SQLException e) {
      if (Retries.LOCK_TIMEOUT.equals(e.getSQLState())) {
        throw new Locked();
      }
      throw e;
    }
    for (Message message : messages) {
      database.call(handler, connection, waiting.sender(), message);
    }
    database.handled(connection, true);
    return messages.size();
  }
}

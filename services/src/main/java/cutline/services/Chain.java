package cutline.services;

import cutline.services.Envelope.Numbered;
import cutline.services.Received.Arrival;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Waiting messages that are handled one after another on one connection. Unlike in a {@link Batch},
 * each message has its own transaction, so the temporary tables, local settings and savepoints of
 * one handler can't change the effect of the next message.
 *
 * <p>One round trip commits a message and begins the next one's transaction, with {@code COMMIT AND
 * CHAIN}. Even a pooler can't switch servers in between, so only the first transaction reads the
 * service's state. If the service makes a cut in the meantime, messages that need that cut start a
 * new chain. If it stops, a few more handlers may run. That is safe, because {@link Losses} locks a
 * channel before it skips any messages.
 *
 * <p>A chain ends before a message that is repeated or too early, has failed before, must be set
 * aside, or has to wait for a cut or a lock.
 */
final class Chain {

  static final Duration MAX_TIME = Duration.ofMillis(100);

  private final Database database;
  private final Retries retries;
  private final Queue<ConsumerRecord<String, byte[]>> records;
  private final long maxNanos;
  private final long began = System.nanoTime();
  private Incoming current;

  /**
   * Starts a chain at the head of {@code records}, which must be a message. Records are removed
   * when they are done, so after an exception, the head is the one that has failed. After {@code
   * maxTime}, the chain takes no more messages.
   */
  Chain(
      Database database,
      Retries retries,
      Queue<ConsumerRecord<String, byte[]>> records,
      Duration maxTime) {
    this.database = database;
    this.retries = retries;
    this.records = records;
    maxNanos = maxTime.toNanos();
    current = Incoming.of(records.element());
  }

  Incoming current() {
    return current;
  }

  /**
   * Commits the current message. Returns the arrival of the next message, which becomes the current
   * one, or {@code null} if the chain ends.
   */
  @Nullable Arrival commit(Connection connection, Arrival arrival, BooleanSupplier mayContinue)
      throws SQLException {
    Incoming next = mayContinue.getAsBoolean() ? next(arrival.state()) : null;
    if (next == null) {
      database.handled(connection, records.size() == 1);
      return null;
    }
    Connection session = DriverConnection.of(connection);
    Arrival after;
    try {
      after = Received.commitAndArrive(database, connection, next, arrival.state());
    } catch (SQLException e) {
      if (!Database.hasSkippedCommit(e)
          && Database.hasCommitted(connection, session, arrival.transaction())) {
        return null; // The error belongs to the next message, whose channel may be locked.
      }
      throw e;
    }
    // After a slow commit, the state is too old, and the next handler wouldn't get its full time.
    boolean isLate = System.nanoTime() - began > 2 * maxNanos;
    if (isLate || !after.isNext() || after.reason() != null || !mayContinue.getAsBoolean()) {
      connection.rollback();
      return null;
    }
    removeCurrent(true);
    current = next;
    return after;
  }

  void removeCurrent(boolean isHandled) {
    retries.handled(records.remove().partition(), isHandled ? current.numbered().fingerprint() : 0);
  }

  private @Nullable Incoming next(ServiceRow.State state) {
    var waiting = records.iterator();
    waiting.next();
    var record = waiting.hasNext() ? waiting.next() : null;
    return record != null
            && !database.hasFramework()
            && System.nanoTime() - began <= maxNanos
            && Envelope.of(record) instanceof Numbered numbered
            && numbered.snapshot() <= state.cut()
            && !database.encoding().hasNewCharacters(record.key())
            && !retries.isSuspect(record.partition(), numbered.fingerprint())
        ? new Incoming(record, numbered)
        : null;
  }
}

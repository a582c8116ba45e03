package cutline.services;

import cutline.services.Envelope.Confirmation;
import cutline.services.Envelope.Numbered;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transactions for a {@link Receiver}, and commits each message's number together with its
 * effect. Only the next number in a channel is accepted. Messages that arrive too early are
 * dropped, because their sender will send them again.
 *
 * <p>{@code isDurable} says whether a commit waits for the disk, which takes longer than handling
 * most messages.
 */
final class Delivery {

  private static final Duration HANDOVER_DELAY = Duration.ofMillis(500);

  private static final String SLOW =
      "a message handler or its commit has been running for more than 20 seconds";

  private static final String SET_ASIDE =
      "a message from %s will be set aside (see cutline.set_aside): %s";

  private record Running(
      ChannelName origin, Numbered message, Connection session, long transaction) {}

  static final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    /** Whether the message may have caused the failure. */
    final boolean isToBlame;

    Refused(boolean isToBlame, Throwable cause) {
      super(null, cause); // super(cause) would call toString(), which may throw.
      this.isToBlame = isToBlame;
    }
  }

  private final Service service;
  private final Database database;
  private final Cuts cuts;
  private final MessageHandler handler;
  private final Retries retries;
  private final Confirmations confirmations;
  private final Handled handled = new Handled();

  /**
   * The database's id when the receiver started reading. The id changes when the service joins
   * again, for example after a failover. Then the database may have lost messages that were already
   * read.
   */
  private @Nullable String id;

  private volatile @Nullable Running running;

  /** The last handler that was still running at a check, after 20 seconds or more. */
  private volatile @Nullable Running slow;

  /** The handler that was running during an outage, unless its transaction has survived. */
  private volatile @Nullable Running disconnected;

  private volatile boolean isReplaced;

  /** Whether the last message arrived before its predecessor. */
  private boolean isEarly;

  /** When the receiver last took a step, or a handler ended. */
  private volatile Duration activeAt = Receiver.now();

  Delivery(
      Service service,
      Database database,
      Cuts cuts,
      MessageHandler handler,
      Retries retries,
      Confirmations confirmations) {
    this.service = service;
    this.database = database;
    this.cuts = cuts;
    this.handler = handler;
    this.retries = retries;
    this.confirmations = confirmations;
  }

  /** Call this before reading from the stored {@link TopicPositions}. */
  void expectDatabase(String id) {
    this.id = id;
    handled.clear();
    confirmations.expectDatabase(id);
  }

  Handled handled() {
    return handled;
  }

  void markReplaced() {
    isReplaced = true;
  }

  boolean isReplaced() {
    return isReplaced;
  }

  void markActive() {
    activeAt = Receiver.now();
  }

  Duration activeAt() {
    return activeAt;
  }

  @Nullable String blocked() {
    return slow != null && slow.equals(running) ? SLOW : retries.blocked();
  }

  /**
   * Deletes confirmed messages, and returns false if some are left. Doesn't wait long for the
   * relay's locks, because the relay may be frozen.
   */
  boolean confirm(List<Confirmation> all) throws Exception {
    try {
      return database.transaction(connection -> {
        requireActive(ServiceRow.state(connection), all.getFirst());
        Sql.update(connection, Received.SHORT_LOCK_TIMEOUT);
        return Confirmations.apply(connection, all);
      });
    } catch (SQLException e) {
      throw Errors.LOCK_TIMEOUT.equals(e.getSQLState()) ? new Refused(false, e) : e;
    }
  }

  /** Returns whether the chain's first message was skipped because it arrived too early. */
  boolean handle(Chain chain) throws Exception {
    AtomicBoolean isHandled = new AtomicBoolean();
    boolean isChecking = false;
    try {
      database.handling(
          connection -> isHandled.getAndSet(takeChain(connection, chain)),
          new KeepAlive(database.handlerTimeout(), this::abandonHandler, this::hasLostTransaction)
              .ifStuck(this::abandonConnection));
      isChecking = true;
      Running last = running;
      if (last != null) {
        database.requireCommitted(last.transaction());
      }
      if (isHandled.get()) {
        handled.add(chain.current());
      }
      chain.removeCurrent(isHandled.get());
      return isEarly;
    } catch (Refused e) {
      throw e;
    } catch (Throwable e) {
      if (isChecking && e instanceof SQLException) {
        throw e; // Only the check has failed, for example because the pool is exhausted.
      }
      // If there was a lock conflict before the handler was called, the message isn't to blame:
      // another instance is still handling the same partition.
      if (isHandled.get() || Errors.state(e).matches(Errors.CONFLICT)) {
        throw new Refused(isHandled.get(), e);
      }
      throw e;
    } finally {
      afterHandler();
    }
  }

  /** Returns whether the batch has committed. It may have become shorter. */
  boolean handle(Batch batch, boolean isDurable) {
    try {
      return database.handling(
          connection -> takeBatch(connection, batch, isDurable),
          new KeepAlive(Batch.HANDLER_TIMEOUT, this::abandonBatch, () -> false));
    } catch (Throwable e) {
      service.log(Level.DEBUG, "handling messages one at a time: " + Errors.text(e), null);
      return false;
    } finally {
      afterHandler();
    }
  }

  void setAside(ConsumerRecord<String, byte[]> record, @Nullable Throwable why) throws Exception {
    Incoming incoming = Incoming.of(record);
    Numbered numbered = incoming.numbered();
    String reason = retries.verdict(record.partition(), numbered.fingerprint());
    String sentence = SET_ASIDE.formatted(numbered.sender(), reason);
    // An SQL error's message says enough, but it may wrap the handler's own exception.
    Throwable trace = why instanceof SQLException ? why.getCause() : why;
    service.log(Level.WARNING, sentence, trace);
    database.handling(connection -> take(connection, incoming, reason));
  }

  /** Returns whether the chain's last message was the next one in its channel. */
  private boolean takeChain(Connection connection, Chain chain) throws Exception {
    Received.Arrival arrival = Received.arrive(database, connection, chain.current());
    while (true) {
      Incoming current = chain.current();
      String verdict =
          retries.verdict(current.record().partition(), current.numbered().fingerprint());
      boolean isNext = handleOrSetAside(connection, current, arrival, verdict);
      boolean hasCalledHandler = running != null;
      try {
        arrival =
            chain.commit(
                connection, arrival, () -> hasCalledHandler && service.isOpen() && !isReplaced);
      } catch (SQLException | IllegalStateException e) {
        if (Database.hasSkippedCommit(e)) {
          setAsideIfCommitted(connection, current, e);
        }
        throw new Refused(isNext, e);
      }
      if (arrival == null) {
        return isNext;
      }
      handled.add(current);
      afterHandler();
    }
  }

  /** Runs a whole transaction for one message. */
  boolean take(Connection connection, Incoming incoming, @Nullable String reason) throws Exception {
    boolean isNext =
        handleOrSetAside(
            connection, incoming, Received.arrive(database, connection, incoming), reason);
    database.handled(connection, true);
    return isNext;
  }

  /**
   * Handles a message, or sets it aside if {@code reason} is given. Returns whether the message was
   * the next one in its channel.
   */
  private boolean handleOrSetAside(
      Connection connection, Incoming incoming, Received.Arrival arrival, @Nullable String reason)
      throws Exception {
    ChannelName origin = incoming.origin();
    Numbered numbered = incoming.numbered();
    requireActive(arrival.state(), numbered);
    confirmations.received(origin);
    long last = arrival.isNext() ? numbered.number() - 1 : Received.last(connection, origin);
    long before = Math.max(numbered.deleted(), numbered.number() - 1);
    if (database.hasFramework() && last < Math.max(before, handled.last(origin))) {
      requireCurrent(origin, last);
    }
    handled.check(origin, last);
    if (numbered.deleted() > last) {
      throw Service.outdated(
          connection,
          "%s has deleted messages that this database has not received"
              .formatted(numbered.sender()));
    }
    boolean isFirst = last == 0 && numbered.number() == 1;
    if (isFirst && !arrival.isNext()) {
      // Another instance may be handling this message for minutes.
      Sql.update(connection, Received.SHORT_LOCK_TIMEOUT);
      Received.start(connection, origin, numbered.position());
      Sql.update(connection, Database.LOCK_TIMEOUT);
    }
    boolean isNext = arrival.isNext() || isFirst;
    isEarly = !isNext && numbered.number() > last;
    if (isNext) {
      String why = reason == null ? arrival.reason() : reason;
      try {
        if (why == null) {
          call(connection, incoming, arrival, false);
        } else {
          SetAside.put(database, connection, origin, numbered.number(), incoming.message(), why);
        }
      } catch (Throwable e) {
        setAsideIfCommitted(connection, incoming, e);
        throw new Refused(true, e);
      }
    }
    return isNext;
  }

  /**
   * A framework may continue a transaction that the pool began earlier. At {@code REPEATABLE READ},
   * that transaction misses the newest commits, which would look as if the database had lost them,
   * or as if the message had arrived too early.
   */
  private void requireCurrent(ChannelName origin, long last) throws Exception {
    long current =
        database.transaction(other -> {
          ServiceRow.state(other).requireId(id);
          return Received.last(other, origin);
        });
    if (current > last) {
      throw new SQLException(
          "the connection pool began the transaction before the message arrived", "40001");
    }
  }

  /** A handler's commit also moves the channel, so the next attempt would skip the message. */
  private void setAsideIfCommitted(Connection connection, Incoming incoming, Throwable why)
      throws Exception {
    Running failed = running;
    if (failed != null) {
      Database.ifCommitted(
          connection,
          failed.session(),
          failed.transaction(),
          own -> {
            long number = failed.message().number();
            if (Received.isMovedBy(own, failed.origin(), number, failed.transaction())) {
              String reason = SetAside.COMMITTED + Errors.text(why);
              service.warn(SET_ASIDE.formatted(failed.origin().peer(), reason));
              SetAside.put(database, own, failed.origin(), number, incoming.message(), reason);
            }
            return null;
          });
    }
  }

  private boolean takeBatch(Connection connection, Batch batch, boolean isDurable)
      throws Exception {
    Received.Arrival arrival = batch.arrive(database, connection);
    requireActive(arrival.state(), batch.entries().getFirst().numbered());
    if (!arrival.isNext() || arrival.reason() != null) {
      throw new IllegalStateException(
          "a message has arrived twice or too early, or has to be set aside");
    }
    Runnable terminate = () -> database.terminate(arrival.transaction(), service::warn);
    try (KeepAlive limit = new KeepAlive(Batch.TIMEOUT, terminate, () -> false)) {
      limit.start(connection);
      long commitAt = System.nanoTime() + Batch.COMMIT_DELAY.toNanos();
      int count = 0;
      do {
        call(connection, batch.entries().get(count++), arrival, true);
      } while (count < batch.entries().size()
          && System.nanoTime() - commitAt < 0
          && !Thread.currentThread().isInterrupted());
      batch.keepFirst(connection, count);
      database.handled(connection, isDurable);
      batch.entries().forEach(handled::add);
      return true;
    }
  }

  private void call(
      Connection connection, Incoming entry, Received.Arrival arrival, boolean isBatch)
      throws Exception {
    Connection session = DriverConnection.of(connection);
    running = new Running(entry.origin(), entry.numbered(), session, arrival.transaction());
    database.call(handler, connection, entry.origin().peer(), entry.message(), isBatch);
    if (isReplaced) { // The handler may have stopped halfway when it was interrupted.
      throw new InterruptedException("the handler was interrupted");
    }
  }

  private void afterHandler() {
    markActive();
    running = null;
    if (!isReplaced) {
      Thread.interrupted(); // A handler may set this flag, which would interrupt the next one.
    }
  }

  private void requireActive(ServiceRow.State state, Envelope envelope) throws Exception {
    service.requireJoined(state);
    state.requireId(id);
    cuts.seen(state.cut());
    if (!state.isRelayed() || envelope.snapshot() > state.cut()) {
      throw new Refused(
          false, new IllegalStateException("no instance of this service is sending messages"));
    }
  }

  /**
   * Starts a new receiver, because a handler has not returned for minutes. If the handler is to
   * blame, its message is set aside when it arrives again.
   */
  private void abandonHandler() {
    Running hanging = running;
    if (hanging == null) {
      return;
    }
    service.warn("interrupting a handler that did not return");
    try {
      if (database.transaction(connection -> markHanging(connection, hanging))) {
        service.warn(
            "a message from %s will be set aside if it arrives again, because its handler did not return"
                .formatted(hanging.origin().peer()));
      }
      // An instance that is already waiting for the message's lock doesn't see the new row.
      Thread.sleep(HANDOVER_DELAY);
    } catch (Exception | OutOfMemoryError e) { // The pool may have failed to start a thread.
      service.warn("could not tell the next instance to set the message aside: " + e);
    }
    if (!isReplaced) {
      service.replaceReceiver();
    }
    database.terminate(hanging.transaction(), service::warn);
  }

  /** Spares a message that any instance has handled, or whose transaction was lost in an outage. */
  private boolean markHanging(Connection connection, Running hanging) throws SQLException {
    String sql = "SELECT concat(pg_xact_status(?::text::xid8))";
    String status = Sql.one(connection, row -> row.getString(1), sql, hanging.transaction());
    boolean isToBlame =
        status.equals("in progress") || (status.equals("aborted") && !hanging.equals(disconnected));
    long number = hanging.message().number();
    return isToBlame
        && Received.last(connection, hanging.origin()) < number
        && SetAside.addHanging(connection, hanging.origin(), number) > 0;
  }

  /**
   * Starts a new receiver, which handles the slow message alone. The batch no longer holds that
   * message's lock, so the message would otherwise hold up one instance after another.
   */
  private void abandonBatch() {
    Running hanging = running;
    if (hanging != null && !isReplaced) {
      service.warn("interrupting a message handler that is too slow for a batch");
      retries.suspect(
          hanging.origin().partition(), hanging.message().fingerprint(), Receiver.now());
      service.replaceReceiver();
    }
  }

  private void abandonConnection() {
    if (!isReplaced) {
      service.warn(
          "restarting the receiver, because its database connection is dead and can't be closed");
      service.replaceReceiver();
    }
  }

  private boolean hasLostTransaction() throws Exception {
    Running current = running;
    if (current != null && !current.equals(slow)) {
      slow = current;
      service.warn(SLOW);
    }
    try {
      boolean isLost = current != null && database.isLost(current.transaction(), service::warn);
      if (!isLost) {
        disconnected = null;
      }
      return isLost;
    } catch (SQLException e) {
      disconnected = current;
      throw e;
    }
  }
}

package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import cutline.servers.PostgresCluster;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;

/** Frozen instances and hanging handlers lose their locks, but slow handlers keep them. */
@Tag("long")
class TimeLimitsTest extends ServiceFixture {

  @Test
  void anInstanceThatFreezesInTheMiddleOfABatchLosesItsLocks() throws Exception {
    DataSource database = database("half-batch");
    start("half-batch", database);
    send(database, "half-batch", "Aa");
    awaitEffects(database, "Aa");
    Connection frozen = freeze("half-batch", "UPDATE cutline.received SET checksum = checksum");
    try {
      send(database, "half-batch", "BB"); // The same hash code, and so the same partition.
      awaitEffects(database, "Aa", "BB");
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @Test
  void aRelayThatFreezesInTheMiddleOfAStatementLosesItsLocks() throws Exception {
    DataSource database = database("half-statement");
    Service service = idle("half-statement", database);
    execute(database, "UPDATE cutline.service SET joined = NULL, relay_until = '-infinity'");
    Connection frozen = freeze(service.name(), "SELECT FROM cutline.service FOR NO KEY UPDATE");
    try {
      start(service.name(), database);
      send(database, service.name(), "one");
      awaitEffects(database, "one");
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"take", "accept-loss"})
  void aCommandEndsTheTransactionOfAFrozenCommand(String command) throws Exception {
    DataSource database = database(command);
    try (Service _ = start(command, database)) {
      send(database, command, "one");
      awaitEffects(database, "one");
    }
    Map<String, DataSource> databases = Map.of(command, database);
    if (command.equals("accept-loss")) {
      execute(database, "UPDATE cutline.service SET stopped = 'it has lost data'");
    }
    Connection frozen = freeze(command, "SELECT FROM cutline.service FOR NO KEY UPDATE");
    try (ServiceSnapshots snapshots = new ServiceSnapshots(Servers.KAFKA.settings(), databases)) {
      if (command.equals("accept-loss")) {
        Losses.between(Servers.KAFKA.settings(), databases).accept();
      }
      await().atMost(TIMEOUT).until(() -> snapshots.take(true).reasons().isEmpty());
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @Test
  void aFrozenInstanceIsEndedAlthoughTheClockOfTheDatabaseWasSetBack() throws Exception {
    DataSource source = database("frozen-set-back");
    AtomicLong ended = new AtomicLong();
    Connection frozen = freeze("frozen-set-back", "SELECT FROM cutline.service FOR NO KEY UPDATE");
    try (OpenTransaction idle = OpenTransaction.begin(source)) {
      run(idle.connection(), "UPDATE cutline.sent SET deleted = number");
      setClock(source, "pg_catalog.clock_timestamp() - interval '1 hour'");
      execute(source, "CREATE FUNCTION public.now() RETURNS timestamptz RETURN clock_timestamp()");
      await()
          .atMost(TIMEOUT)
          .until(() -> ended.addAndGet(new Database(source).transaction(FrozenSessions::end)) >= 2);
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @Test
  void aFrozenInstanceIsEndedAlthoughTheInstancesUseOtherRoles() throws Exception {
    database("roles");
    Servers.POSTGRES.execute("CREATE ROLE shared ROLE service");
    Servers.POSTGRES.execute("GRANT pg_signal_backend TO backup");
    for (String role : List.of(PostgresCluster.SERVICE, PostgresCluster.BACKUP)) {
      try (Connection other =
          DriverManager.getConnection(Servers.POSTGRES.url("roles"), role, null)) {
        if (role.equals(PostgresCluster.SERVICE)) {
          run(other, "SET ROLE shared");
        }
        Connection frozen = freeze("roles", "SELECT FROM cutline.service");
        try {
          await().atMost(TIMEOUT).until(() -> FrozenSessions.end(other) > 0);
        } finally {
          frozen.abort(Runnable::run);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anApplicationThatFreezesInTheMiddleOfAStatementLosesItsLocks(boolean hasSidecar)
      throws Exception {
    String name = "half-upload-" + hasSidecar;
    DataSource database = database(name);
    PipedOutputStream rest = new PipedOutputStream();
    InputStream half = new PipedInputStream(rest, 500_000);
    rest.write(new byte[500_000]);
    String lock =
        hasSidecar
            ? "SELECT cutline.receive()"
            : "SELECT cutline.send('other', 'text', NULL, 'one')";
    Connection importing = freeze(name, lock);
    try (Connection frozen = database.getConnection();
        Connection other = database.getConnection()) {
      frozen.setAutoCommit(false);
      run(frozen, lock);
      PreparedStatement upload =
          frozen.prepareStatement("SELECT /* not a copy statement */ length(?)");
      upload.setBinaryStream(1, half, 1_000_000);
      Future<Boolean> uploaded = Database.THREADS.submit(() -> upload.execute());
      try {
        Callable<Long> end =
            () -> hasSidecar ? Inbox.endFrozen(database) : FrozenSessions.end(other);
        assertThat(await().atMost(TIMEOUT).until(end, n -> n > 0))
            .as("ended sessions, without the one that runs COPY")
            .isOne();
      } finally {
        rest.close();
        await().atMost(TIMEOUT).until(uploaded::isDone);
        importing.abort(Runnable::run);
      }
    }
  }

  @Test
  void aRetryTakesAMessageAwayFromAFrozenInstance() throws Exception {
    DataSource source = database("half-retry");
    execute(
        source,
        "INSERT INTO cutline.set_aside (sender, type, headers, payload, reason) VALUES ('', '', '{}', '', '')");
    Service service = idle("half-retry", source);
    Connection frozen = freeze("half-retry", "DELETE FROM cutline.set_aside");
    try {
      assertThat(service.retry() + service.retry()).isOne();
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @Test
  void aFrozenHandlerIsEndedAlthoughItsSessionLooksIdle() throws Exception {
    DataSource source = database("looks-idle");
    try (OpenTransaction admin = OpenTransaction.begin(source);
        OpenTransaction frozen = OpenTransaction.begin(source);
        Connection other = source.getConnection()) {
      run(admin.connection(), "DELETE FROM cutline.set_aside; DELETE FROM cutline.hanging");
      Received.arrive(new Database(source), frozen.connection(), Incoming.of(record(0, 1, 0)));
      run(frozen.connection(), "SET LOCAL idle_in_transaction_session_timeout = 0");
      await().atMost(TIMEOUT).until(() -> FrozenSessions.end(other) > 0);
      admin.connection().commit();
    }
  }

  @Test
  void aFrozenInstanceIsEndedAlthoughHandlersHaveTheirOwnTimeout() throws Exception {
    DataSource source = database("impatient");
    Connection frozen = freeze("impatient", "SELECT pg_advisory_xact_lock(1) FROM cutline.service");
    try {
      start(
          "impatient",
          source,
          (connection, sender, message) -> {
            run(connection, "SET LOCAL statement_timeout = '1s'");
            run(connection, "SELECT pg_advisory_xact_lock(1)");
            store(connection, sender, message);
          });
      send(source, "impatient", "one");
      awaitEffects(source, "one");
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  /** If the database's clock is set back, running timeouts are late. Here, there are none. */
  @Test
  void aHandlerWaitsForAFrozenInstanceOnlyUntilTheNextCheck() throws Exception {
    Database database = new Database(database("late-timeout"));
    Connection frozen = freeze("late-timeout", "SELECT FROM cutline.service FOR UPDATE");
    try (OpenTransaction handler = database.open()) {
      long id = Database.number(handler.connection(), "SELECT pg_current_xact_id()");
      var update = Database.THREADS.submit(() -> ServiceRow.set(handler.connection(), "cut = 1"));
      await().atMost(TIMEOUT).until(() -> !database.isLost(id, _ -> {}) && update.isDone());
      assertThat(update.get()).isOne();
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  /** If only the client gave up, its session would stay in the server for as long as the lock. */
  @Test
  void theDatabaseEndsAQueryThatWaitsForALock() throws Exception {
    Database database = new Database(database("locked-state"));
    try (OpenTransaction migration = database.open()) {
      run(migration.connection(), "LOCK cutline.service");
      assertThatThrownBy(() -> ServiceRow.state(database)).hasMessageContaining("lock timeout");
    }
  }

  /** An unfinished COPY leaves the server in the same state as half of a statement does. */
  private static Connection freeze(String database, String lock) throws SQLException {
    Connection frozen =
        DriverManager.getConnection(Servers.POSTGRES.url(database), PostgresCluster.SERVICE, null);
    frozen.setAutoCommit(false);
    run(frozen, lock);
    frozen.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY effect FROM STDIN");
    return frozen;
  }

  @Test
  void aMessageWhoseHandlerNeverReturnsIsSetAside() throws Exception {
    DataSource source = database("hangs");
    Duration maxHandling = Duration.ofSeconds(5);
    Database database = new Database(source, null, maxHandling);
    Map<String, Object> settings = new HashMap<>(Servers.KAFKA.settings());
    // Let Kafka reassign a hanging handler's messages after 6 seconds instead of 40.
    settings.put("max.poll.interval.ms", "6000");
    CountDownLatch never = new CountDownLatch(1);
    Service service =
        closeLater(
            Service.start(
                "hangs",
                database,
                settings,
                (connection, sender, message) -> {
                  store(connection, sender, message);
                  if (text(message).equals("batch")) {
                    run(connection, MANY_STATEMENTS);
                  }
                  while (text(message).startsWith("hangs") && never.getCount() > 0) {
                    try {
                      never.await();
                    } catch (InterruptedException e) {
                      if (text(message).endsWith("interrupted")) {
                        return; // The other handler can't be stopped at all.
                      }
                    }
                  }
                }));
    send(source, "hangs", "one", "hangs", "hangs until it is interrupted", "batch", "two");
    awaitEffects(source, "one", "two");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == 3);
    awaitEffects(source, "one", "two");
    var pool = source.unwrap(HikariDataSource.class).getHikariPoolMXBean();
    await().atMost(TIMEOUT).until(() -> pool.getActiveConnections() == 0);
    never.countDown();
  }

  /** No timeout applies to a commit, which is when a deferred trigger normally runs. */
  @Test
  void aDeferredTriggerHasTheHandlersTimeLimit() throws Exception {
    DataSource source = database("deferred");
    execute(
        source,
        """
        CREATE FUNCTION hang() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN LOOP PERFORM pg_sleep(1); END LOOP; END';
        CREATE CONSTRAINT TRIGGER hang AFTER INSERT ON effect INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION hang()
        """);
    try (OpenTransaction transaction = OpenTransaction.begin(source)) {
      Database database = new Database(source, null, Duration.ofSeconds(1));
      Connection connection = transaction.connection();
      database.begin(connection, row -> row, "INSERT INTO effect VALUES ('one') RETURNING what");
      assertThatThrownBy(() -> database.handled(connection, true))
          .hasMessageContaining("statement timeout");
    }
  }

  @Test
  void aRetryContinuesAfterAHandlerThatNeverReturns() throws Exception {
    DataSource source = database("stuck");
    execute(
        source,
        "INSERT INTO cutline.set_aside (sender, type, headers, payload, reason)"
            + " SELECT '', type, '{}', '', '' FROM unnest(ARRAY['hangs', 'good']) type");
    CountDownLatch never = new CountDownLatch(1);
    MessageHandler handler =
        (_, _, message) -> {
          if (message.type().equals("hangs")) {
            assertThat(never.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
          }
        };
    assertThat(
            new SetAsideRetry(
                    new Database(source, null, Duration.ofSeconds(3)), handler, line -> {})
                .run())
        .isOne();
    never.countDown();
    assertThat(read(source, "SELECT reason FROM cutline.set_aside"))
        .containsExactly("its handler did not return");
  }

  @Test
  void aRetryEndsAHandlerThatKeepsItsDatabaseBusy() throws Exception {
    DataSource source = database("polls");
    execute(
        source,
        "INSERT INTO cutline.set_aside (sender, type, headers, payload, reason) VALUES ('', '', '{}', '', '')");
    Database database = new Database(source, null, Duration.ofSeconds(2));
    MessageHandler busy = (connection, _, _) -> run(connection, MANY_STATEMENTS);
    assertThat(new SetAsideRetry(database, busy, line -> {}).run()).isZero();
    assertThat(read(source, "SELECT reason FROM cutline.set_aside"))
        .containsExactly("its handler did not return");
  }

  /** No statement reaches a time limit, and the server doesn't notice a closed connection. */
  private static final String MANY_STATEMENTS = "SELECT FROM pg_sleep(1);".repeat(150);

  /**
   * No other transaction can see the rows of a channel while its first message is being handled.
   */
  @Test
  void aConnectionThatDiesSilentlyDuringTheFirstMessageIsClosed() throws Exception {
    DataSource database = database("silent");
    AtomicBoolean hasDied = new AtomicBoolean();
    start(
        "silent",
        database,
        (connection, sender, message) -> {
          if (!hasDied.getAndSet(true)) { // The transaction is gone, and no answer comes.
            run(connection.unwrap(BaseConnection.class), "ROLLBACK; SELECT pg_sleep(600)");
          }
          store(connection, sender, message);
        });
    send(database, "silent", "one");
    awaitEffects(database, "one");
  }

  @Test
  void aLoneInstanceEndsItsTransactionIfHalfOfAStatementIsLost() throws Exception {
    DataSource database = database("half-lost");
    AtomicBoolean isLost = new AtomicBoolean();
    try (PipedOutputStream rest = new PipedOutputStream()) {
      InputStream half = new PipedInputStream(rest, 500_000);
      rest.write(new byte[500_000]);
      start(
          "half-lost",
          database,
          (connection, sender, message) -> {
            if (!isLost.getAndSet(true)) {
              run(connection, "SELECT pg_advisory_xact_lock(1)");
              PreparedStatement upload = connection.prepareStatement("SELECT length(?)");
              upload.setBinaryStream(1, half, 1_000_000);
              upload.execute();
            }
            store(connection, sender, message);
          });
      send(database, "half-lost", "one");
      for (String isFree : List.of("f", "t")) {
        await()
            .atMost(TIMEOUT.plusSeconds(20))
            .until(() -> read(database, "SELECT pg_try_advisory_xact_lock(1)").contains(isFree));
      }
    }
    awaitEffects(database, "one");
  }

  @Test
  void aSlowStatementIsReportedButKeepsRunning() throws Exception {
    DataSource database = database("slow-handler");
    AtomicInteger attempts = new AtomicInteger();
    Service service =
        start(
            "slow-handler",
            database,
            (connection, _, _) -> {
              attempts.incrementAndGet();
              run(
                  connection,
                  "DO $$ BEGIN WHILE NOT EXISTS (TABLE effect) LOOP PERFORM pg_sleep(0.1); END LOOP; END $$");
            });
    send(database, "slow-handler", "one");
    await()
        .during(Duration.ofSeconds(2)) // The connection would have been closed by then.
        .atMost(TIMEOUT.plusSeconds(20))
        .untilAsserted(() -> assertThat(service.status().blocked()).contains("has been running"));
    execute(database, "INSERT INTO effect VALUES ('end')");
    await().atMost(TIMEOUT).until(() -> service.status().blocked() == null);
    assertThat(attempts).hasValue(1);
  }

  @Test
  void aFrozenProcessLosesItsLocksButASlowHandlerKeepsThem() throws Exception {
    DataSource source = database("frozen-handler");
    Database database = new Database(source);
    execute(source, "INSERT INTO effect VALUES ('frozen'), ('slow')");
    String change = "UPDATE effect SET what = what WHERE what = '%s'";
    CountDownLatch isSlow = new CountDownLatch(1);
    CountDownLatch mayEnd = new CountDownLatch(1);
    CompletableFuture<Integer> slow =
        CompletableFuture.supplyAsync(() -> {
          try {
            return database.handling(connection -> {
              database.begin(connection, row -> row, "SELECT 1");
              run(connection, change.formatted("slow"));
              isSlow.countDown();
              mayEnd.await();
              database.handled(connection, true);
              return 1;
            });
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        });
    isSlow.await();
    assertThatThrownBy(() ->
            database.transaction(connection -> {
              run(connection, change.formatted("frozen"));
              // The inner transaction waits for the outer transaction's lock. To the database, the
              // outer transaction looks idle, so the database ends it.
              return database.transaction(other -> {
                run(other, change.formatted("frozen"));
                return 1;
              });
            }))
        .isInstanceOf(SQLException.class);
    mayEnd.countDown();
    assertThat(slow.get()).isEqualTo(1);
  }

  /** Without pings, as in a frozen process, the transaction would end after the same time. */
  @Test
  void aFrameworkThatIsSlowToCommitKeepsItsTransaction() throws Exception {
    DataSource source = database("framework");
    Transactions slow =
        new Transactions() {
          @Override
          public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
            try (OpenTransaction own = OpenTransaction.begin(source)) {
              T result = work.in(own.connection());
              String limit = "SHOW idle_in_transaction_session_timeout";
              assertThat(Database.query(own.connection(), row -> row.getString(1), limit))
                  .containsExactly("3s");
              execute(source, "DO $$ BEGIN PERFORM pg_sleep(4); END $$");
              own.connection().commit();
              return result;
            }
          }

          @Override
          public boolean isReady() {
            return true;
          }
        };
    Database database = new Database(source, slow, Database.HANDLER_TIMEOUT);
    database.handling(connection -> {
      database.begin(connection, row -> row, "INSERT INTO effect VALUES ('one') RETURNING what");
      database.handled(connection, true);
      return 1;
    });
    awaitEffects(source, "one");
  }

  @Test
  void aConnectionWithoutATransactionIsClosedOnlyIfItIsSilent() throws Exception {
    DataSource source = database("after-commit");
    CountDownLatch checks = new CountDownLatch(2); // The second check shows that the first is over.
    try (Connection connection = source.getConnection();
        KeepAlive keepAlive =
            new KeepAlive(
                Database.HANDLER_TIMEOUT,
                () -> {},
                () -> {
                  checks.countDown();
                  return true; // The transaction has ended, as it has after a commit.
                })) {
      keepAlive.start(connection);
      await().atMost(TIMEOUT).until(() -> checks.getCount() == 0);
      assertThat(connection.isValid(0)).isTrue();
      assertThatThrownBy(
              () -> run(connection, "SELECT pg_sleep(%d)".formatted(TIMEOUT.toSeconds())))
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  void aTimeoutIsReportedAlthoughFrozenSessionsCannotBeListed() throws Exception {
    DataSource source = database("no-activity");
    execute(source, "CREATE TABLE pg_stat_activity ()"); // Hides the real view.
    execute(
        source, "INSERT INTO cutline.set_aside VALUES (DEFAULT, now(), 'a', '', '', '{}', '', '')");
    MessageHandler slow =
        (connection, sender, message) -> {
          throw new SQLException("too slow", "57014");
        };
    List<String> log = new ArrayList<>();
    assertThat(new SetAsideRetry(new Database(source), slow, log::add).run()).isZero();
    assertThat(log).anyMatch(line -> line.contains("could not look for frozen instances"));
    assertThat(read(source, "SELECT reason FROM cutline.set_aside").getFirst())
        .contains("too slow");
  }
}

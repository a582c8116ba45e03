package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.core.BaseConnection;

/** Hanging handlers and dead connections lose their locks, but slow handlers keep them. */
@Tag("long")
class TimeLimitsTest extends ServiceFixture {

  /** If only the client gave up, its session would stay in the server for as long as the lock. */
  @Test
  void theDatabaseEndsAQueryThatWaitsForALock() throws Exception {
    Database database = new Database(database("locked-state"));
    try (OpenTransaction migration = database.open()) {
      run(migration.connection(), "LOCK cutline.service");
      assertThatThrownBy(() -> ServiceRow.state(database)).hasMessageContaining("lock timeout");
    }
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
  void aRetryInterruptsAHandlerThatNeverReturnsAndContinues() throws Exception {
    DataSource source = database("stuck");
    setAside(source, null, "hangs", "good");
    MessageHandler handler =
        new MessageHandler() {
          @Override // The second message needs the lock that the first one holds.
          public synchronized void handle(Connection connection, String sender, Message message)
              throws InterruptedException {
            if (text(message).equals("hangs")) {
              Thread.sleep(TIMEOUT);
            }
          }
        };
    assertThat(
            new SetAsideRetry(
                    new Database(source, null, Duration.ofSeconds(3)), handler, line -> {})
                .run())
        .isOne();
    assertThat(reasons(source)).containsExactly("its handler did not return");
  }

  @Test
  void aRetryEndsAHandlerThatKeepsItsDatabaseBusy() throws Exception {
    DataSource source = database("polls");
    setAside(source, null, "one");
    Database database = new Database(source, null, Duration.ofSeconds(2));
    MessageHandler busy = (connection, _, _) -> run(connection, MANY_STATEMENTS);
    assertThat(new SetAsideRetry(database, busy, line -> {}).run()).isZero();
    assertThat(reasons(source)).containsExactly("its handler did not return");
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
              assertThat(Sql.query(own.connection(), row -> row.getString(1), limit))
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
}

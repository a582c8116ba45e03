package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import cutline.servers.PostgresCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/**
 * Whatever a handler does, each message must take effect exactly once or be set aside, and must not
 * prevent other messages from being handled.
 */
class HandlerTest extends ServiceFixture {

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Test
  void aHandlerCannotEndItsTransactionOrChangeItsSession() throws Exception {
    DataSource database = database("ends");
    AtomicBoolean hidesError = new AtomicBoolean();
    Service service =
        start(
            "ends",
            database,
            (connection, sender, message) -> {
              store(connection, sender, message);
              if (text(message).startsWith("bad ")) {
                try {
                  execute(connection, text(message).substring("bad ".length()));
                } catch (SQLException e) {
                  if (hidesError.getAndSet(!hidesError.get())) {
                    throw e;
                  }
                }
                run(connection, "INSERT INTO effect VALUES ('after the transaction')");
              }
            });
    List<String> ways =
        List.of(
            "ROLLBACK",
            "COMMIT",
            "SELECT 1; COMMIT",
            "SELECT 1; ROLLBACK",
            "commit()",
            "COMMIT twice",
            "CLOSE ALL, then COMMIT",
            "setSchema()",
            "SET default_transaction_read_only = on");
    send(database, "ends", "one", "two");
    send(database, "ends", ways.stream().map(way -> "bad " + way).toArray(String[]::new));
    send(database, "ends", "three");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == ways.size());
    awaitEffects(database, "one", "two", "three");
  }

  private static void execute(Connection connection, String way) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      switch (way) {
        case "commit()" -> statement.getConnection().commit();
        case "setSchema()" -> statement.getConnection().setSchema("pg_catalog");
        case "COMMIT twice" -> {
          try {
            statement.execute("SELECT 1; COMMIT");
          } catch (SQLException e) {
            statement.execute("INSERT INTO effect VALUES ('second try'); COMMIT");
          }
        }
        case "CLOSE ALL, then COMMIT" -> {
          statement.execute("CLOSE ALL");
          statement.execute("SELECT 1; COMMIT");
        }
        default -> statement.execute(way);
      }
    }
  }

  @Test
  void aHandlerThatKeepsTryingToCommitHasNoEffect() throws Exception {
    DataSource database = database("stubborn");
    Service service =
        start(
            "stubborn",
            database,
            (connection, sender, message) -> {
              store(connection, sender, message);
              if (text(message).equals("bad")) {
                try (Statement statement = connection.createStatement()) {
                  commitAnyway(statement.getConnection());
                }
              }
            });
    send(database, "stubborn", "one", "bad", "two");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == 1);
    awaitEffects(database, "one", "two");
  }

  @Test
  void aHandlerThatHidesTheRefusalOfItsRollbackFails() throws Exception {
    Database database = new Database(database("hides-rollback"));
    MessageHandler handler =
        (own, _, _) -> assertThatThrownBy(own::rollback).hasMessageContaining("must not end");
    try (OpenTransaction transaction = database.open()) {
      assertThatThrownBy(
              () -> database.call(handler, transaction.connection(), "a", message("b", "c")))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  private static void commitAnyway(Connection connection) throws SQLException {
    try {
      connection.commit();
    } catch (SQLException | IllegalStateException e) {
      connection.rollback();
      run(connection, "INSERT INTO effect VALUES ('again')");
      connection.commit();
    }
  }

  /** An unfinished COPY leaves the server in the same state as half of a batch does. */
  @Test
  void anInstanceThatFreezesInTheMiddleOfABatchLosesItsLocks() throws Exception {
    DataSource database = database("half-batch");
    start("half-batch", database);
    send(database, "half-batch", "Aa");
    awaitEffects(database, "Aa");
    Connection frozen =
        DriverManager.getConnection(
            Servers.POSTGRES.url("half-batch"), PostgresCluster.SERVICE, null);
    try {
      frozen.setAutoCommit(false);
      run(frozen, "UPDATE cutline.received SET sent_at = sent_at");
      frozen.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY effect FROM STDIN");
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
    Connection frozen =
        DriverManager.getConnection(
            Servers.POSTGRES.url(service.name()), PostgresCluster.SERVICE, null);
    try {
      frozen.setAutoCommit(false);
      run(frozen, "SELECT FROM cutline.service FOR NO KEY UPDATE");
      frozen.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY effect FROM STDIN");
      start(service.name(), database);
      send(database, service.name(), "one");
      awaitEffects(database, "one");
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @Test
  void aConnectionIsNotUsedAgainAfterAStackOverflow() throws Exception {
    Database database = new Database(database("overflow"));
    try (OpenTransaction transaction = database.open()) {
      Connection connection = transaction.connection();
      MessageHandler recursive =
          (own, sender, message) -> {
            throw new StackOverflowError();
          };
      assertThatThrownBy(() -> database.call(recursive, connection, "a", message("b", "c")))
          .isInstanceOf(StackOverflowError.class);
      assertThat(connection.isValid(0)).isFalse();
    }
  }

  @Test
  void worksInALocaleWithItsOwnDigits() throws Exception {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG"));
    try {
      DataSource database = database("digits");
      start("digits", database);
      send(database, "digits", "one");
      awaitEffects(database, "one");
    } finally {
      Locale.setDefault(before);
    }
  }

  /** Such as a thread whose result the handler has not waited for. */
  @Test
  void aConnectionCannotBeUsedAfterItsHandlerHasEnded() throws Exception {
    DataSource database = database("leftover");
    BlockingQueue<Connection> used = new LinkedBlockingQueue<>();
    start(
        "leftover",
        database,
        (connection, sender, message) -> {
          store(connection, sender, message);
          used.add(connection);
          if (text(message).equals("bad")) {
            throw new TimeoutException();
          }
        });
    send(database, "leftover", "bad", "good");
    awaitEffects(database, "good");
    assertThat(used)
        .hasSizeGreaterThanOrEqualTo(2)
        .allSatisfy(connection ->
            assertThatThrownBy(() -> run(connection, "INSERT INTO effect VALUES ('late')"))
                .hasMessageContaining("the message handler has ended"));
    awaitEffects(database, "good");
  }

  @Test
  void aTemporaryTableContainsOneMessageOnly() throws Exception {
    DataSource database = database("temporary");
    start(
        "temporary",
        database,
        (connection, sender, message) -> {
          run(connection, "CREATE TEMP TABLE IF NOT EXISTS own (text text) ON COMMIT DELETE ROWS");
          run(connection, "INSERT INTO own VALUES ('%s')".formatted(text(message)));
          run(connection, "INSERT INTO effect SELECT text FROM own");
        });
    send(database, "temporary", "one", "two", "three", "four");
    awaitEffects(database, "one", "two", "three", "four");
  }

  @Test
  void aSettingAppliesToOneMessageOnly() throws Exception {
    DataSource database = database("settings");
    start(
        "settings",
        database,
        (connection, sender, message) -> {
          if (text(message).equals("set")) {
            run(connection, "SET LOCAL cutline.tenant = 'other'");
          }
          run(
              connection,
              "INSERT INTO effect VALUES (concat('%s', current_setting('cutline.tenant', true)))"
                  .formatted(text(message)));
        });
    send(database, "settings", "a", "set", "b", "c");
    awaitEffects(database, "a", "setother", "b", "c");
  }

  @Test
  void aMessageWhoseHandlerNeverReturnsIsSetAside() throws Exception {
    DataSource source = database("hangs");
    Duration maxHandling = Duration.ofSeconds(5);
    Database database = new Database(source, null, maxHandling);
    Map<String, Object> settings = new HashMap<>(Servers.KAFKA.settings());
    // Let Kafka reassign a hanging handler's messages after 6 seconds. The default is 5 minutes.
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
                  while (text(message).equals("hangs") && never.getCount() > 0) {
                    try {
                      never.await();
                    } catch (InterruptedException e) {
                      // Ignore the interrupt, to simulate a handler that can't be stopped.
                    }
                  }
                }));
    send(source, "hangs", "one", "hangs", "two");
    awaitEffects(source, "one", "two");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == 1);
    var pool = source.unwrap(HikariDataSource.class).getHikariPoolMXBean();
    await().atMost(TIMEOUT).until(() -> pool.getActiveConnections() == 0);
    never.countDown();
  }

  @Tag("long")
  @Test
  void theStatusShowsASlowHandler() throws Exception {
    DataSource database = database("slow-handler");
    CountDownLatch mayEnd = new CountDownLatch(1);
    Service service = start("slow-handler", database, (_, _, _) -> mayEnd.await());
    send(database, "slow-handler", "one");
    await()
        .atMost(TIMEOUT.plusSeconds(20))
        .untilAsserted(() -> assertThat(service.status().blocked()).contains("has been running"));
    mayEnd.countDown();
    await().atMost(TIMEOUT).until(() -> service.status().blocked() == null);
  }

  @Test
  void aMessageIsOnDiskBeforeItIsConfirmed() throws Exception {
    DataSource source = database("durable");
    Database database = new Database(source);
    for (boolean isDurable : List.of(true, false)) {
      String written =
          database.handling(connection -> {
            database.begin(connection, row -> row, "SELECT 1");
            run(connection, "SET LOCAL synchronous_commit = off");
            run(connection, "INSERT INTO effect VALUES ('%s')".formatted(isDurable));
            String position =
                Database.query(
                        connection, row -> row.getString(1), "SELECT pg_current_wal_insert_lsn()")
                    .getFirst();
            database.handled(connection, isDurable);
            return position;
          });
      if (!isDurable) {
        database.transaction(ServiceRow::durableState); // As for each confirmation.
      }
      assertThat(read(source, "SELECT pg_current_wal_flush_lsn() > '%s'".formatted(written)))
          .containsExactly("t");
    }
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
  void theStatusSaysWhyMessagesAreWaiting() throws Exception {
    DataSource database = database("conflicts");
    AtomicBoolean isOver = new AtomicBoolean();
    Service service =
        start(
            "conflicts",
            database,
            (connection, sender, message) -> {
              if (!isOver.get()) {
                throw new SQLException("another transaction changed the order", "40001");
              }
              store(connection, sender, message);
            });
    send(database, "conflicts", "one", "two");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(service.status().blocked())
                .contains("another transaction changed the order"));
    isOver.set(true);
    awaitEffects(database, "one", "two");
    assertThat(service.status().blocked()).isNull();
  }

  @Test
  void aRetryLeavesNothingSetAside() throws Exception {
    DataSource source = database("retried");
    Database database = new Database(source);
    String setAside =
        "INSERT INTO cutline.set_aside (sender, key, type, headers, payload, reason)"
            + " VALUES ('other', 'key', '', '{}', '%s', '')";
    String reason = "SET lock_timeout = '100ms'; SELECT " + SetAside.REASON.replace("?", "'%s'");
    String next = reason.formatted("other", 0, 3, "other", "key");
    execute(source, setAside.formatted("one"));
    List<String> handled = new ArrayList<>();
    int taken =
        SetAside.retry(
            database,
            (connection, sender, message) -> {
              handled.add(text(message));
              if (handled.size() == 1) { // The next message has arrived just before.
                execute(source, setAside.formatted("two"));
              } else { // The next message must not be set aside, because nothing will precede it.
                assertThatThrownBy(() -> execute(source, next))
                    .hasMessageContaining("lock timeout");
              }
            });
    assertThat(handled).containsExactly("one", "two");
    assertThat(taken).isEqualTo(2);
  }

  @Test
  void otherMessagesAreHandledWhateverAHandlerThrowsOrHides() throws Exception {
    DataSource database = database("handler");
    Service service =
        start(
            "handler",
            database,
            (connection, sender, message) -> {
              if (text(message).equals("error")) {
                throw new AssertionError("error");
              }
              try (connection) {
                store(connection, sender, message);
              } catch (SQLException e) {
                // Hide the error, as a careless handler might.
              }
            });
    send(database, "handler", "one", "error", "two");
    awaitEffects(database, "one", "two");
    // The text "one" is already stored, so storing it again fails, and the handler hides the error.
    new Database(database)
        .transaction(connection -> {
          Service.send(connection, "handler", message("again", "one"));
          Service.send(connection, "handler", message("again", "three"));
          Service.send(connection, "handler", message("else", "four"));
          return null;
        });
    awaitEffects(database, "one", "two", "four");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == 3);
    execute(database, "DELETE FROM effect WHERE what = 'one'");
    assertThat(service.retry()).isEqualTo(2);
    awaitEffects(database, "one", "two", "three", "four");
  }
}

package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import cutline.servers.PostgresCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whatever a handler does, each message must take effect exactly once or be set aside, and must not
 * prevent other messages from being handled.
 */
class HandlerTest extends ServiceFixture {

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
            "unwrap(), COMMIT",
            "unwrap(), ROLLBACK",
            "SELECT 1; CLOSE ALL; COMMIT",
            "commit()",
            "COMMIT twice",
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
        case "unwrap(), COMMIT" -> run(connection.unwrap(Connection.class), "COMMIT");
        case "unwrap(), ROLLBACK" -> run(connection.unwrap(Connection.class), "ROLLBACK");
        default -> statement.execute(way);
      }
    }
  }

  /** Hibernate's {@code find} returns {@code null} after such errors. */
  @ParameterizedTest
  @CsvSource({
    "hides-outage, SELECT pg_terminate_backend(pg_backend_pid())",
    "hides-full-disk, DO $$ BEGIN RAISE disk_full; END $$"
  })
  void anErrorIsTemporaryEvenIfTheHandlerHidesIt(String name, String sql) throws Exception {
    DataSource database = database(name);
    AtomicInteger attempts = new AtomicInteger();
    Service service =
        start(
            name,
            database,
            (connection, sender, message) -> {
              if (attempts.incrementAndGet() <= 5) {
                assertThatThrownBy(() -> run(connection, sql));
                throw new IllegalArgumentException("no such account");
              }
              store(connection, sender, message);
            });
    send(database, name, "one");
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> service.status().unconfirmed() == 0);
    assertThat(reasons(database)).isEmpty();
    awaitEffects(database, "one");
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
              () -> database.call(handler, transaction.connection(), "a", message("b", "c"), false))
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

  @Test
  void aConnectionIsNotUsedAgainAfterAStackOverflow() throws Exception {
    Database database = new Database(database("overflow"));
    try (OpenTransaction transaction = database.open()) {
      Connection connection = transaction.connection();
      MessageHandler recursive =
          (own, sender, message) -> {
            throw new StackOverflowError();
          };
      assertThatThrownBy(() -> database.call(recursive, connection, "a", message("b", "c"), false))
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

  /** The receiver is replaced if the clock is set back. That must not count as the last attempt. */
  @Test
  void aHandlerThatReturnsWhenItIsInterruptedIsCalledAgain() throws Exception {
    DataSource database = database("returns");
    AtomicInteger attempts = new AtomicInteger();
    Service service =
        start(
            "returns",
            database,
            (connection, sender, message) -> {
              try {
                if (attempts.incrementAndGet() < 5) {
                  throw new SQLException("deadlock", "40P01");
                } else if (attempts.get() == 5) {
                  Thread.sleep(TIMEOUT);
                }
                store(connection, sender, message);
              } catch (InterruptedException e) {
                // Hide the interrupt, as a careless handler might.
              }
            });
    send(database, "returns", "one");
    await().atMost(TIMEOUT).until(() -> attempts.get() == 5);
    service.replaceReceiver();
    awaitEffects(database, "one");
  }

  @Test
  void anInterruptThatAHandlerLeavesDoesNotReachTheNextOne() throws Exception {
    DataSource database = database("flag");
    new Database(database)
        .transaction(connection -> {
          for (String text : List.of("one", "two", "three", "four")) {
            Service.send(connection, "flag", message("same key", text));
          }
          return null;
        });
    start(
        "flag",
        database,
        (connection, sender, message) -> {
          if (!Thread.currentThread().isInterrupted()) {
            store(connection, sender, message);
          }
          if (!text(message).equals("one")) { // A confirmation follows, which would clear the flag.
            Thread.currentThread().interrupt();
          }
        });
    awaitEffects(database, "one", "two", "three", "four");
  }

  /** The message may have crashed the database, and another attempt would crash it again. */
  @Test
  void aHandlerIsNotCalledAgainIfSettingItsMessageAsideFails() throws Exception {
    DataSource database = database("verdict");
    execute(
        database,
        "CREATE SEQUENCE tries; ALTER TABLE cutline.set_aside ADD CHECK (nextval('tries') > 2)");
    AtomicInteger attempts = new AtomicInteger();
    Service service =
        start(
            "verdict",
            database,
            (_, _, _) -> {
              throw new SQLException("attempt " + attempts.incrementAndGet());
            });
    send(database, "verdict", "one");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == 1);
    assertThat(attempts).hasValue(5);
    assertThat(reasons(database)).containsExactly("java.sql.SQLException: attempt 5");
  }

  /** For example, a handler may decrypt the payload in place. */
  @Test
  void eachAttemptGetsTheOriginalPayload() throws Exception {
    DataSource database = database("wipes");
    AtomicBoolean hasFailed = new AtomicBoolean();
    start(
        "wipes",
        database,
        (connection, sender, message) -> {
          store(connection, sender, message);
          Arrays.fill(message.payload(), (byte) '*');
          if (!hasFailed.getAndSet(true)) {
            throw new SQLException("deadlock", "40P01");
          }
        });
    send(database, "wipes", "one");
    awaitEffects(database, "one");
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

  /** Without auto-commit, the pool leaves its own statements uncommitted. */
  @Test
  void theSettingsOfThePoolAreKept() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(Servers.POSTGRES.url(PostgresCluster.USER));
      pool.setUsername(PostgresCluster.USER);
      pool.setAutoCommit(false);
      pool.setConnectionInitSql("SET search_path = shop");
      assertThat(read(pool, "SHOW search_path")).containsExactly("shop");
    }
  }

  @Test
  void aMessageIsOnDiskBeforeItIsConfirmed() throws Exception {
    DataSource source = database("durable");
    Database database = new Database(source);
    Confirmations confirmations = new Confirmations(idle("durable", source), database);
    confirmations.expectDatabase(ServiceRow.state(database).id());
    for (boolean isDurable : List.of(true, false)) {
      String written =
          database.handling(connection -> {
            database.begin(connection, row -> row, "SELECT 1");
            run(connection, "SET LOCAL synchronous_commit = off");
            run(connection, "INSERT INTO effect VALUES ('%s')".formatted(isDurable));
            String position =
                Sql.query(connection, row -> row.getString(1), "SELECT pg_current_wal_insert_lsn()")
                    .getFirst();
            database.handled(connection, isDurable);
            return position;
          });
      if (!isDurable) {
        confirmations.load(); // Reads the positions in the same way as each confirmation.
      }
      assertThat(read(source, "SELECT pg_current_wal_flush_lsn() > '%s'".formatted(written)))
          .containsExactly("t");
    }
  }

  @Test
  @Tag("long")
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

  @Test
  void aMessageAlwaysUsesIndexesButLeavesTheHandlersPlansAlone() throws Exception {
    DataSource source = database("plans");
    execute(
        source,
        "INSERT INTO cutline.set_aside (sender, key, type, headers, payload, reason)"
            + " SELECT 'a', 'hot', '', '{}', '', '' FROM generate_series(1, 2000);"
            + " INSERT INTO cutline.received VALUES ('a', 0, 1, 0); ANALYZE cutline.received, cutline.set_aside");
    String scans =
        "SELECT count(*) FILTER (WHERE idx_scan > 0) FROM pg_stat_xact_user_tables WHERE relname IN ('received', 'set_aside')";
    try (OpenTransaction transaction = OpenTransaction.begin(source)) {
      Connection connection = transaction.connection();
      Database database = new Database(source);
      Received.arrive(database, connection, Incoming.of(record(0, 2, 0)));
      assertThat(Sql.number(connection, scans)).isEqualTo(2);
      assertThat(Sql.query(connection, row -> row.getString(1), "SHOW enable_seqscan"))
          .containsExactly("on");
    }
  }
}

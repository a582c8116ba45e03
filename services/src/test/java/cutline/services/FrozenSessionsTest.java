package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.servers.PostgresCluster;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** An instance that freezes in the middle of a statement loses its locks. */
@Tag("long")
class FrozenSessionsTest extends ServiceFixture {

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
      Future<Boolean> uploaded = Threads.POOL.submit(() -> upload.execute());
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
    setAside(source, null, "one");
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
      long id = Sql.number(handler.connection(), "SELECT pg_current_xact_id()");
      var update = Threads.POOL.submit(() -> ServiceRow.set(handler.connection(), "cut = 1"));
      await().atMost(TIMEOUT).until(() -> !database.isLost(id, _ -> {}) && update.isDone());
      assertThat(update.get()).isOne();
    } finally {
      frozen.abort(Runnable::run);
    }
  }

  @Test
  void aTimeoutIsReportedAlthoughFrozenSessionsCannotBeListed() throws Exception {
    DataSource source = database("no-activity");
    execute(source, "CREATE TABLE pg_stat_activity ()"); // Hides the real view.
    setAside(source, null, "one");
    MessageHandler slow =
        (connection, sender, message) -> {
          throw new SQLException("too slow", "57014");
        };
    List<String> log = new ArrayList<>();
    assertThat(new SetAsideRetry(new Database(source), slow, log::add).run()).isZero();
    assertThat(log).anyMatch(line -> line.contains("could not look for frozen instances"));
    assertThat(reasons(source).getFirst()).contains("too slow");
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
}

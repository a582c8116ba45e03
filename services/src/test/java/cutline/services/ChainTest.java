package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;

import cutline.services.Delivery.Refused;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;

class ChainTest extends ServiceFixture {

  private static final String END_SESSION = "SELECT pg_terminate_backend(pg_backend_pid())";
  private static final String POSITIONS = "SELECT number FROM cutline.received ORDER BY partition";

  private final Queue<ConsumerRecord<String, byte[]>> records = new ArrayDeque<>();

  /** Starts again after the first messages, with 0/2, {@code second} and 0/3 waiting. */
  private Chain chain(DataSource database, ConsumerRecord<String, byte[]> second, Duration maxTime)
      throws Exception {
    execute(
        database,
        "DELETE FROM effect; UPDATE cutline.received SET number = 1, checksum = " + checksum(1));
    records.clear();
    records.addAll(List.of(record(0, 2, 0), second, record(0, 3, 0)));
    return new Chain(new Database(database), new Retries(reason -> {}), records, maxTime);
  }

  private Chain chain(DataSource database) throws Exception {
    return chain(database, record(1, 2, 0), TIMEOUT);
  }

  private void assertOnlyTheFirstIsDone(DataSource database) throws Exception {
    assertThat(records).hasSize(2);
    assertThat(read(database, POSITIONS)).containsExactly("2", "1");
    assertThat(read(database, "SELECT what FROM effect")).containsExactly("0/2");
  }

  @Test
  void eachMessageHasItsOwnTransactionWithTheSameSettings() throws Exception {
    DataSource database = database("chain");
    List<List<String>> settings = new ArrayList<>();
    MessageHandler handler =
        (connection, sender, message) -> {
          settings.add(
              Sql.query(
                  connection,
                  row -> row.getString(1),
                  "SELECT name || setting FROM pg_settings WHERE source = 'session' AND name !~ '^transaction'"));
          run(connection, "SET LOCAL work_mem = 999; CREATE TEMP TABLE t () ON COMMIT DROP");
          store(connection, sender, message);
        };
    delivery(afterFirstMessages("chain", database), database, handler).handle(chain(database));
    assertThat(records).isEmpty();
    assertThat(read(database, "SELECT DISTINCT xmin::text FROM effect")).hasSize(3);
    assertThat(settings).containsOnly(settings.getFirst());
    assertThat(settings.getLast()).contains("lock_timeout10000");
  }

  @Test
  void aChainEndsBeforeAMessageThatCannotBeHandledNow() throws Exception {
    DataSource database = database("chain-ends");
    Service service = afterFirstMessages("chain-ends", database);
    for (var second : List.of(record(0, 2, 0), record(1, 3, 0), record(1, 2, 1))) {
      delivery(service, database, ServiceFixture::store).handle(chain(database, second, TIMEOUT));
      assertOnlyTheFirstIsDone(database);
    }
    delivery(service, database, ServiceFixture::store)
        .handle(chain(database, record(1, 2, 0), Duration.ZERO));
    assertOnlyTheFirstIsDone(database);

    Chain locked = chain(database);
    try (OpenTransaction other = OpenTransaction.begin(database)) {
      Received.lock(other.connection(), new ChannelName("a", 1));
      delivery(service, database, ServiceFixture::store).handle(locked);
    }
    assertOnlyTheFirstIsDone(database);

    execute(database, "INSERT INTO cutline.hanging VALUES ('a', 1, 2)");
    delivery(service, database, ServiceFixture::store).handle(chain(database));
    assertOnlyTheFirstIsDone(database);
  }

  @Test
  void aChainEndsWhenTheServiceIsClosed() throws Exception {
    DataSource database = database("chain-closed");
    Service service = afterFirstMessages("chain-closed", database);
    MessageHandler closing =
        (connection, sender, message) -> {
          store(connection, sender, message);
          service.close();
        };
    delivery(service, database, closing).handle(chain(database));
    assertOnlyTheFirstIsDone(database);
  }

  @Test
  void aMessageThatFailsInTheMiddleOfAChainIsBlamed() throws Exception {
    DataSource database = database("chain-fails");
    Service service = afterFirstMessages("chain-fails", database);
    execute(database, "CREATE TABLE late (n integer UNIQUE INITIALLY DEFERRED)");
    Map<String, String> states =
        Map.of(
            "SELECT 1 / 0", "22012",
            "INSERT INTO late VALUES (1), (1)", "23505",
            "SELECT 1; COMMIT", "2D000",
            "SELECT 1; ROLLBACK", Database.NO_SUCH_CURSOR);
    for (var way : states.entrySet()) {
      MessageHandler handler =
          (connection, sender, message) -> {
            store(connection, sender, message);
            run(
                connection.unwrap(Connection.class),
                text(message).equals("1/2") ? way.getKey() : "SELECT 1");
          };
      assertThatThrownBy(() -> delivery(service, database, handler).handle(chain(database)))
          .isInstanceOfSatisfying(
              Refused.class,
              refused -> {
                assertThat(refused.isToBlame).isTrue();
                assertThat(Errors.state(refused)).isEqualTo(way.getValue());
              });
      assertOnlyTheFirstIsDone(database);
    }
  }

  @Test
  void aMessageWhoseHandlerManagesToCommitIsSetAside() throws Exception {
    DataSource database = database("chain-commits");
    Service service = afterFirstMessages("chain-commits", database);
    String aside = "SELECT concat(id, ' ', key, ' ', reason) FROM cutline.set_aside";
    for (String then : List.of("returns", "throws", "hides an error")) {
      MessageHandler handler =
          (connection, _, _) -> {
            Connection driver = connection.unwrap(Connection.class);
            run(driver, "CLOSE ALL; COMMIT; RESET ALL"); // A pooler may switch sessions, too.
            switch (then) {
              case "throws" -> throw new SQLTransientException("try again");
              case "hides an error" -> {
                var _ = catchException(() -> run(driver, "SELECT 1 / 0"));
              }
              default -> {}
            }
          };
      execute(database, "DELETE FROM cutline.set_aside");
      assertThatThrownBy(() -> delivery(service, database, handler).handle(chain(database)))
          .isInstanceOf(Refused.class);
      List<String> rows = read(database, aside);
      assertThat(rows).as(then).singleElement().asString().contains("0/2 " + SetAside.COMMITTED);
      assertThat(new SetAsideRetry(new Database(database), handler, _ -> {}).run()).isZero();
      assertThat(read(database, aside)).isEqualTo(rows);
    }
  }

  /** After a crash, another transaction may get the handler's id, and commit. */
  @Test
  void aHandlerThatLosesItsConnectionIsNeverTakenForOneThatCommitted() throws Exception {
    DataSource database = database("chain-reused-id");
    Service service = afterFirstMessages("chain-reused-id", database);
    execute(
        database,
        "CREATE FUNCTION public.pg_xact_status(xid8) RETURNS text RETURN 'committed';"
            + " GRANT EXECUTE ON FUNCTION public.pg_xact_status TO PUBLIC");
    MessageHandler handler =
        (connection, _, _) -> {
          var _ = catchException(() -> run(connection, END_SESSION));
        };
    for (DataSource source : List.of(database, reconnecting(database))) {
      assertThatThrownBy(() -> delivery(service, source, handler).handle(chain(database)))
          .isInstanceOf(Refused.class);
      assertThat(reasons(database)).isEmpty();
    }
    setAside(database, null, "one");
    assertThat(new SetAsideRetry(new Database(reconnecting(database)), handler, _ -> {}).run())
        .isZero();
    assertThat(reasons(database)).singleElement().asString().doesNotContain(SetAside.COMMITTED);
    MessageHandler overtaken =
        (connection, sender, message) -> {
          handler.handle(connection, sender, message);
          execute(database, "DELETE FROM cutline.set_aside"); // Another instance handles it.
        };
    new SetAsideRetry(new Database(reconnecting(database)), overtaken, _ -> {}).run();
    assertThat(reasons(database)).isEmpty();
  }

  @Test
  void aHandlerCannotContinueInANewSession() throws Exception {
    DataSource database = database("chain-new-session");
    Service service = afterFirstMessages("chain-new-session", database);
    List<String> states = new ArrayList<>();
    MessageHandler handler =
        (connection, _, _) -> {
          for (String sql : List.of(END_SESSION, "SELECT 1")) {
            states.add(Errors.state(catchException(() -> run(connection, sql))));
          }
        };
    states.add(
        Errors.state(
            catchException(
                () -> delivery(service, reconnecting(database), handler).handle(chain(database)))));
    assertThat(states).containsExactly("57P01", "08006", "08006");
  }

  /** {@link KeepAlive} returns the connection of a handler that hangs. */
  @Test
  void aLateHandlerLeavesTheNextUserOfItsConnectionAlone() throws Exception {
    DataSource database = database("chain-lent");
    Service service = afterFirstMessages("chain-lent", database);
    List<Connection> lent = new ArrayList<>();
    DataSource watched =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, _, _) -> {
                  lent.add(database.getConnection());
                  return lent.getLast();
                });
    List<Connection> next = new ArrayList<>();
    MessageHandler handler =
        (_, sender, _) -> {
          Connection session = DriverConnection.of(lent.getLast());
          lent.getLast().rollback();
          lent.getLast().close();
          do {
            next.add(database.getConnection());
          } while (!DriverConnection.of(next.getLast()).equals(session));
          next.getLast().setAutoCommit(false);
          store(next.getLast(), sender, message("key", "the application's own"));
          throw new IOException("late");
        };
    assertThatThrownBy(() -> delivery(service, watched, handler).handle(chain(database)))
        .hasRootCauseMessage("late");
    next.getLast().commit();
    for (Connection each : next) {
      each.close();
    }
    assertThat(read(database, "SELECT what FROM effect")).contains("the application's own");
  }

  /** Imitates a driver that silently replaces a lost connection. */
  private static DataSource reconnecting(DataSource database) {
    ClassLoader loader = ChainTest.class.getClassLoader();
    return (DataSource)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {DataSource.class},
            (_, _, _) -> {
              Connection[] current = {database.getConnection()};
              return Proxy.newProxyInstance(
                  loader,
                  new Class<?>[] {Connection.class},
                  (_, method, arguments) -> {
                    if (current[0].isClosed()) {
                      current[0] = database.getConnection();
                      current[0].setAutoCommit(false);
                    }
                    try {
                      return method.invoke(current[0], arguments);
                    } catch (InvocationTargetException e) {
                      throw e.getCause();
                    }
                  });
            });
  }

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aHandlerThatLeavesACopyOpenFailsAtOnce() throws Exception {
    DataSource database = database("chain-copy");
    Service service = afterFirstMessages("chain-copy", database);
    for (String reason : List.of("must finish its COPY", "no more rows")) {
      MessageHandler handler =
          (connection, _, _) -> {
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY effect FROM STDIN");
            if (reason.equals("no more rows")) {
              throw new IOException(reason);
            }
          };
      assertThatThrownBy(() -> delivery(service, database, handler).handle(chain(database)))
          .cause()
          .hasMessageContaining(reason);
    }
    delivery(service, database, ServiceFixture::store).handle(chain(database));
    assertThat(records).isEmpty();
  }

  @Test
  void anUndoneCommitIsNoticedInEachChannelOfAChainOrABatch() throws Exception {
    DataSource database = database("chain-undone");
    Service service = afterFirstMessages("chain-undone", database);
    for (boolean isBatch : List.of(false, true)) {
      Delivery delivery = delivery(service, database, ServiceFixture::store);
      Chain chain = chain(database);
      if (isBatch) {
        assertThat(delivery.handle(new Batch(List.of(record(1, 2, 0)), 0), false)).isTrue();
      } else {
        delivery.handle(chain);
      }
      try (Connection connection = database.getConnection()) {
        delivery.handled().checkAll(connection);
        run(connection, "UPDATE cutline.received SET number = 1 WHERE partition = 1");
        assertThatThrownBy(() -> delivery.handled().checkAll(connection))
            .hasMessageContaining("lost its last commits");
      }
    }
  }
}

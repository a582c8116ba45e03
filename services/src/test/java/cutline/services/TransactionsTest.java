package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A framework, such as Spring, may begin and commit a handler's transaction. */
class TransactionsTest extends ServiceFixture {

  @Test
  void aCommitThatSilentlyRollsBackCountsAsAFailure() throws Exception {
    DataSource source = database("silent-commit");
    AtomicBoolean hasListener = new AtomicBoolean();
    Transactions framework =
        framework(
            source,
            _ -> null,
            own ->
                hasListener.getAndSet(false)
                    ? catchException(() -> run(own, "SELECT 1 / 0"))
                    : null);
    MessageHandler handler =
        (connection, sender, message) -> {
          store(connection, sender, message);
          hasListener.set(text(message).equals("bad"));
        };
    Service service =
        closeLater(
            Service.start("silent-commit", source, framework, Servers.KAFKA.settings(), handler));
    send(source, "silent-commit", "bad", "good");
    await().atMost(TIMEOUT).until(() -> service.status().setAside() == 1);
    awaitEffects(source, "good");
    assertThat(service.retry()).isZero();
    assertThat("" + reasons(source)).contains("rolled back");
  }

  @Test
  void aMessageIsNotBlamedIfOnlyTheCheckOfItsCommitFails() throws Exception {
    DataSource source = database("unchecked");
    Service service = afterFirstMessages("unchecked", source);
    execute(
        source,
        "CREATE FUNCTION public.pg_xact_status(xid8) RETURNS text LANGUAGE plpgsql AS 'BEGIN RAISE ''offline''; END';"
            + " GRANT EXECUTE ON FUNCTION public.pg_xact_status TO PUBLIC");
    setAside(source, null, "one");
    Database database = new Database(source, framework(source, _ -> null, _ -> null), TIMEOUT);
    assertThatThrownBy(() -> handle(service, database, record(0, 2, 0)))
        .isInstanceOf(SQLException.class);
    assertThatThrownBy(new SetAsideRetry(database, ServiceFixture::store, _ -> {})::run)
        .hasMessageContaining("could not check");
  }

  @Test
  void commitsThatATransactionCannotSeeAreNotMistakenForLost() throws Exception {
    DataSource source = database("early-begin");
    Service service = afterFirstMessages("early-begin", source);
    Transactions.Work<?> setUp =
        own -> {
          run(own, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT 1");
          execute(source, "UPDATE cutline.received SET number = 2"); // By another instance.
          return null;
        };
    Database database = new Database(source, framework(source, setUp, _ -> null), TIMEOUT);
    ConsumerRecord<String, byte[]> third = new ConsumerRecord<>("", 0, 0, "key", new byte[0]);
    Envelope envelope = new Envelope.Numbered("a", 3, 0, 3, checksum(1, 2), 2, 0, "text");
    third.headers().add(Envelope.HEADER, envelope.bytes());
    assertThatThrownBy(() -> handle(service, database, third))
        .isInstanceOf(Delivery.Refused.class)
        .hasStackTraceContaining("before the message arrived");
    execute(source, "UPDATE cutline.received SET number = 1");
    assertThatThrownBy(() -> handle(service, database, record(0, 3, 0))) // It only looks too early.
        .hasStackTraceContaining("before the message arrived");
    execute(source, "UPDATE cutline.received SET number = 1"); // This is a real loss.
    Database reset = new Database(source, framework(source, _ -> null, _ -> null), TIMEOUT);
    assertThatThrownBy(() -> handle(service, reset, third)).isInstanceOf(Service.Stopped.class);
  }

  @Test
  void aRetryDoesNotSkipAMessageThatItsTransactionCannotSee() throws Exception {
    DataSource source = database("early-retry");
    try (OpenTransaction early = OpenTransaction.begin(source)) {
      run(early.connection(), "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
      String old =
          Sql.one(early.connection(), row -> row.getString(1), "SELECT pg_export_snapshot()");
      setAside(source, "key", "one", "two");
      AtomicBoolean isFirst = new AtomicBoolean(true);
      String sql =
          "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '" + old + "'";
      Transactions.Work<?> setUp = own -> isFirst.getAndSet(false) ? Sql.update(own, sql) : 0;
      Database database = new Database(source, framework(source, setUp, _ -> null), TIMEOUT);
      assertThatThrownBy(new SetAsideRetry(database, ServiceFixture::store, _ -> {})::run)
          .hasMessageContaining("try again");
      assertThat(new SetAsideRetry(database, ServiceFixture::store, _ -> {}).run()).isEqualTo(2);
    }
  }

  private static void handle(
      Service service, Database database, ConsumerRecord<String, byte[]> record) throws Exception {
    Retries retries = new Retries(_ -> {});
    new Delivery(
            service,
            database,
            new Cuts(service, database),
            ServiceFixture::store,
            retries,
            new Confirmations(service, database))
        .handle(new Chain(database, retries, new ArrayDeque<>(List.of(record)), TIMEOUT));
  }

  @Test
  void theStatusSaysWhyAnApplicationThatIsNotRunningHandlesNothing() throws Exception {
    DataSource source = database("paused");
    Transactions paused =
        new Transactions() {
          @Override
          public <T extends @Nullable Object> T run(Work<T> work) {
            throw new AssertionError();
          }

          @Override
          public boolean isReady() {
            return false;
          }
        };
    Database database = new Database(source, paused, Database.HANDLER_TIMEOUT);
    Service service =
        new Service("paused", database, idle("paused", source).broker(), ServiceFixture::store);
    assertThat(service.status().blocked()).contains("starting, paused or stopping");
  }

  @Test
  void aPauseDoesNotCountAsAFailedAttempt() throws Exception {
    DataSource source = database("resumed");
    AtomicInteger checksUntilReady = new AtomicInteger();
    Transactions pausing = pausing(source, checksUntilReady);
    AtomicInteger attempts = new AtomicInteger();
    MessageHandler handler =
        (connection, sender, message) -> {
          if (attempts.incrementAndGet() < 5) {
            throw new SQLTransientException("busy");
          } else if (attempts.get() == 5) {
            checksUntilReady.set(5);
            throw new IllegalStateException("paused");
          }
          store(connection, sender, message);
        };
    closeLater(Service.start("resumed", source, pausing, Servers.KAFKA.settings(), handler));
    send(source, "resumed", "one");
    awaitEffects(source, "one");
  }

  /** After a failover, a service reads messages again that their sender has already deleted. */
  @Test
  void aShortPauseDoesNotSkipMessagesThatNobodySendsAgain() throws Exception {
    DataSource source = database("blinking");
    AtomicInteger checksUntilReady = new AtomicInteger(Integer.MAX_VALUE);
    MessageHandler handler =
        (connection, sender, message) -> {
          store(connection, sender, message);
          checksUntilReady.set(1);
        };
    Transactions pausing = pausing(source, checksUntilReady);
    Service service =
        closeLater(Service.start("blinking", source, pausing, Servers.KAFKA.settings(), handler));
    String topic = Broker.topic(service.epoch(), "blinking");
    await()
        .atMost(TIMEOUT)
        .until(() -> service.broker().services(service.epoch()).contains("blinking"));
    try (var producer = Broker.patient(Servers.KAFKA.settings()).producer()) {
      for (int number = 1; number <= 2; number++) {
        var each = record(0, number, 0);
        producer
            .send(new ProducerRecord<>(topic, 0, each.key(), each.value(), each.headers()))
            .get();
      }
    }
    checksUntilReady.set(0);
    awaitEffects(source, "0/1", "0/2");
  }

  private static Transactions pausing(DataSource source, AtomicInteger checksUntilReady) {
    return new Transactions() {
      @Override
      public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
        return new Database(source).transaction(work);
      }

      @Override
      public boolean isReady() {
        return checksUntilReady.getAndDecrement() <= 0;
      }
    };
  }

  /** Imitates a framework that runs {@code setUp} first, and a listener just before each commit. */
  private static Transactions framework(
      DataSource source, Transactions.Work<?> setUp, Transactions.Work<?> listener) {
    return new Transactions() {
      @Override
      public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
        try (OpenTransaction own = OpenTransaction.begin(source)) {
          setUp.in(own.connection());
          T result = work.in(own.connection());
          listener.in(own.connection());
          own.connection().commit();
          return result;
        }
      }

      @Override
      public boolean isReady() {
        return true;
      }
    };
  }
}

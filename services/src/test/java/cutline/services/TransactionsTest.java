package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.awaitility.Awaitility.await;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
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
    Database database = new Database(source, framework(source, _ -> null), TIMEOUT);
    Retries retries = new Retries(_ -> {});
    Delivery delivery =
        new Delivery(
            service,
            database,
            new Cuts(service, database),
            ServiceFixture::store,
            retries,
            new Confirmations(service, database));
    Chain chain = new Chain(database, retries, new ArrayDeque<>(List.of(record(0, 2, 0))), TIMEOUT);
    assertThatThrownBy(() -> delivery.handle(chain)).isInstanceOf(SQLException.class);
    assertThatThrownBy(new SetAsideRetry(database, ServiceFixture::store, _ -> {})::run)
        .hasMessageContaining("could not check");
  }

  /** Imitates a framework that runs a listener just before each commit. */
  private static Transactions framework(DataSource source, Transactions.Work<?> listener) {
    return new Transactions() {
      @Override
      public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
        try (OpenTransaction own = OpenTransaction.begin(source)) {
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

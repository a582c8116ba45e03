package cutline.services;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages that were set aside can be handled later, once and in order. */
class SetAsideRetryTest extends ServiceFixture {

  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  /** Each round leads another of the retry's connections to the old primary. */
  @Test
  void aRetryKeepsTheOrderIfThePoolAlsoReachesAnOldPrimary() throws Exception {
    DataSource promoted = database("retry-promoted");
    DataSource old = database("retry-old");
    for (int stray = 0; stray < 4; stray++) {
      for (DataSource each : List.of(promoted, old)) {
        execute(each, "TRUNCATE effect, cutline.set_aside RESTART IDENTITY");
        setAside(each, "key", "one", "two");
      }
      execute(old, "DELETE FROM cutline.set_aside WHERE id = 1"); // The failover lost this retry.
      AtomicInteger untilStray = new AtomicInteger(stray);
      DataSource pool =
          (DataSource)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {DataSource.class},
                  (_, _, _) ->
                      (untilStray.getAndDecrement() == 0 ? old : promoted).getConnection());
      assertThatThrownBy(new SetAsideRetry(new Database(pool), ServiceFixture::store, _ -> {})::run)
          .hasMessageContaining("try again");
      new SetAsideRetry(new Database(promoted), ServiceFixture::store, _ -> {}).run();
      assertThat(read(promoted, "SELECT what FROM effect ORDER BY ctid"))
          .containsExactly("one", "two");
    }
  }

  @Test
  void aRetryLeavesNothingSetAside() throws Exception {
    DataSource source = database("retried");
    Database database = new Database(source);
    String next = "DO 'BEGIN PERFORM cutline.reason(''a'', 0, 3, ''key''); END'";
    setAside(source, "key", "one");
    List<String> handled = new ArrayList<>();
    Thread caller = Thread.currentThread(); // In a web request, it may have JPA's cached entities.
    int taken =
        new SetAsideRetry(
                database,
                (connection, sender, message) -> {
                  assertThat(Thread.currentThread()).isNotSameAs(caller);
                  handled.add(text(message));
                  if (handled.size() == 1) { // The next message has arrived just before.
                    setAside(source, "key", "two");
                  } else {
                    // The next message must not be set aside, because nothing will precede it.
                    assertThatThrownBy(() -> execute(source, next))
                        .hasMessageContaining("lock timeout");
                  }
                },
                line -> {})
            .run();
    assertThat(handled).containsExactly("one", "two");
    assertThat(taken).isEqualTo(2);
  }

  @Test
  void aFailureHoldsUpItsKeyOnLaterPages() throws Exception {
    DataSource source = database("retried-pages");
    setAside(source, "key", "bad");
    setAside(source, "key", nCopies(SetAsideRetry.PAGE_SIZE, "later").toArray(String[]::new));
    setAside(source, "other", "good");
    List<String> handled = new ArrayList<>();
    MessageHandler handler =
        (connection, sender, message) -> {
          handled.add(text(message));
          assertThat(text(message)).isNotEqualTo("bad");
        };
    assertThat(new SetAsideRetry(new Database(source), handler, line -> {}).run()).isOne();
    assertThat(handled).containsExactly("bad", "good");
  }

  @Test
  void aHandlerDoesNotInheritTheCallersTenant() throws Exception {
    DataSource source = database("retried-tenant");
    setAside(source, null, "one");
    MessageHandler handler = (connection, sender, message) -> assertThat(TENANT.get()).isNull();
    Semaphore busy = new Semaphore(0);
    for (int i = 0; i < 100; i++) { // Make the pool start a new thread.
      Threads.POOL.execute(busy::acquireUninterruptibly);
    }
    TENANT.set("caller");
    try {
      assertThat(new SetAsideRetry(new Database(source), handler, line -> {}).run()).isOne();
    } finally {
      TENANT.remove();
      busy.release(100);
    }
  }

  @Test
  void aHandlerThatHidesAnInterruptDoesNotCommit() throws Exception {
    DataSource source = database("retried-interrupted");
    setAside(source, null, "one");
    Thread caller = Thread.currentThread();
    MessageHandler handler =
        (connection, sender, message) -> {
          caller.interrupt();
          assertThatThrownBy(() -> Thread.sleep(TIMEOUT));
        };
    assertThatThrownBy(new SetAsideRetry(new Database(source), handler, line -> {})::run)
        .isInstanceOf(InterruptedException.class);
    // The row stays locked until the handler's transaction has ended.
    assertThat(read(source, "SELECT reason FROM cutline.set_aside FOR UPDATE"))
        .containsExactly("a bug");
  }

  @Test
  void anInterruptSparesListenersThatRunAfterTheCommit() throws Exception {
    DataSource source = database("retried-listener");
    setAside(source, null, "one");
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> hasThrown = new CompletableFuture<>();
    CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
    Transactions framework =
        withListener(
            source,
            () -> {
              caller.interrupt();
              hasThrown.join();
              wasInterrupted.complete(Thread.interrupted());
            });
    Database database = new Database(source, framework, TIMEOUT);
    assertThatThrownBy(new SetAsideRetry(database, ServiceFixture::store, line -> {})::run)
        .isInstanceOf(InterruptedException.class);
    hasThrown.complete(true);
    assertThat(wasInterrupted).succeedsWithin(TIMEOUT).isEqualTo(false);
  }

  @Tag("long")
  @Test
  void aMessageCountsAsHandledIfItsListenerHangs() throws Exception {
    DataSource source = database("hanging-listener");
    setAside(source, "key", "one", "two");
    Semaphore turns = new Semaphore(0);
    Transactions framework = withListener(source, turns::acquireUninterruptibly);
    Database database = new Database(source, framework, Duration.ofSeconds(5));
    assertThat(new SetAsideRetry(database, ServiceFixture::store, line -> {}).run()).isEqualTo(2);
    turns.release(2);
    awaitEffects(source, "one", "two");
  }

  /** Returns a framework that runs {@code listener} after each commit. */
  private static Transactions withListener(DataSource source, Runnable listener) {
    return new Transactions() {
      @Override
      public boolean isReady() {
        return true;
      }

      @Override
      public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
        T result = new Database(source).transaction(work);
        listener.run();
        return result;
      }
    };
  }

  @Test
  void aRetriedHandlerGetsTheClassLoaderWithWhichItsServiceStarted() throws Exception {
    DataSource source = database("retried-loader");
    setAside(source, null, "one");
    ClassLoader application = new ClassLoader(getClass().getClassLoader()) {};
    CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    MessageHandler handler =
        (connection, sender, message) ->
            seen.complete(Thread.currentThread().getContextClassLoader());
    Broker broker = idle("retried-loader", source).broker();
    FutureTask<Service> service =
        new FutureTask<>(
            () -> new Service("retried-loader", new Database(source), broker, handler));
    Thread starter = Threads.create("starter", service);
    starter.setContextClassLoader(application);
    starter.start();
    assertThat(service.get().retry()).isOne();
    assertThat(seen).isCompletedWithValue(application);
  }

  @Test
  void aNewReasonStillSaysThatChangesWereCommitted() throws Exception {
    DataSource source = database("retried-committed");
    setAside(source, null, "one");
    execute(source, "UPDATE cutline.set_aside SET reason = '%s'".formatted(SetAside.COMMITTED));
    MessageHandler failing = (connection, sender, message) -> run(connection, "SELECT 1 / 0");
    new SetAsideRetry(new Database(source), failing, line -> {}).run();
    assertThat(reasons(source).getFirst()).startsWith(SetAside.COMMITTED).contains("by zero");
  }

  /** A crash could undo a row that isn't on disk, and give its id to another message. */
  @Test
  void aRetryTakesOnlyMessagesThatAreOnDisk() throws Exception {
    DataSource source = database("retried-early");
    String written =
        read(
                source,
                "SET LOCAL synchronous_commit = off;"
                    + " INSERT INTO cutline.set_aside (sender, type, headers, payload, reason)"
                    + " VALUES ('a', 'text', '{}', '', 'a bug') RETURNING pg_current_wal_insert_lsn()")
            .getFirst();
    String isOnDisk = "SELECT pg_current_wal_flush_lsn() > '%s'".formatted(written);
    List<String> answers = new ArrayList<>();
    MessageHandler asking = (connection, sender, message) -> answers.addAll(read(source, isOnDisk));
    new SetAsideRetry(new Database(source), asking, line -> {}).run();
    assertThat(answers).containsExactly("t");
  }

  @Test
  void aRetryIsRefusedInADatabaseThatMayBeTheWrongOne() throws Exception {
    DataSource database = database("retried-copy");
    Service service = idle("retried-copy", database);
    setAside(database, null, "one");
    execute(database, "UPDATE cutline.service SET stopped = 'a copy'");
    assertThatThrownBy(service::retry).hasMessage("this service has stopped: a copy");
    execute(database, "UPDATE cutline.service SET stopped = NULL, name = 'other'");
    assertThatThrownBy(service::retry).hasMessageContaining("leads to the database of other");
    assertThat(reasons(database)).containsExactly("a bug");
    execute(database, "UPDATE cutline.service SET name = 'retried-copy'");
    assertThat(service.retry()).isOne();
  }

  @Test
  @Tag("long")
  void aRetrySkipsAMessageThatAnotherInstanceIsRetrying() throws Exception {
    DataSource source = database("retried-twice");
    setAside(source, "key", "one", "two");
    List<String> log = new ArrayList<>();
    try (OpenTransaction other = new Database(source).open()) {
      run(other.connection(), "DELETE FROM cutline.set_aside WHERE id = 1");
      assertThat(new SetAsideRetry(new Database(source), ServiceFixture::store, log::add).run())
          .isZero();
    }
    assertThat(log).singleElement().asString().contains("message 1: it is locked");
    assertThat(reasons(source)).containsExactly("a bug", "a bug");
  }
}

package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BatchTest extends ServiceFixture {

  private static final String POSITIONS =
      "SELECT number FROM cutline.received WHERE number > 0 ORDER BY partition";

  private static boolean handle(Service service, DataSource source, MessageHandler handler) {
    return delivery(service, source, handler)
        .handle(new Batch(List.of(record(0, 2, 0), record(0, 3, 0), record(1, 2, 0)), 0), true);
  }

  @Test
  void aBatchEndsAtAGapARepeatedMessageOrALaterSnapshot() {
    for (var last : List.of(record(0, 4, 0), record(0, 2, 0), record(0, 3, 1))) {
      Batch batch = new Batch(List.of(record(0, 2, 0), record(1, 7, 0), last, record(1, 8, 0)), 0);
      assertThat(batch.entries()).hasSize(2);
    }
  }

  @Test
  void aSlowBatchCommitsOnlyTheMessagesThatItHasHandled() throws Exception {
    DataSource database = database("slow-batch");
    Service service = afterFirstMessages("slow-batch", database);
    MessageHandler slow =
        (connection, sender, message) -> {
          store(connection, sender, message);
          Thread.sleep(Batch.COMMIT_DELAY.multipliedBy(2));
        };
    await().atMost(TIMEOUT).until(() -> handle(service, database, slow));
    assertThat(read(database, POSITIONS)).containsExactly("2", "1");
    assertThat(handle(service, database, (connection, sender, message) -> {})).isFalse();
    awaitEffects(database, "0/2");
  }

  @Test
  void aBatchHasNoEffectIfAMessageMustBeSetAside() throws Exception {
    DataSource database = database("aside-batch");
    Service service = afterFirstMessages("aside-batch", database);
    execute(database, "INSERT INTO cutline.hanging VALUES ('a', 0, 3)");
    assertThat(handle(service, database, ServiceFixture::store)).isFalse();
    execute(database, "DELETE FROM cutline.hanging");
    setAside(database, "1/2", "one");
    assertThat(handle(service, database, ServiceFixture::store)).isFalse();
    awaitEffects(database);
    execute(database, "DELETE FROM cutline.set_aside");
    await().atMost(TIMEOUT).until(() -> handle(service, database, Inbox::add));
  }

  @Test
  void aBatchHasNoEffectIfAHandlerCouldAffectOtherMessages() throws Exception {
    DataSource database = database("odd-batch");
    Service service = afterFirstMessages("odd-batch", database);
    for (String way :
        List.of(
            "setSavepoint()",
            "unwrap()",
            "SAVEPOINT s",
            "SET LOCAL timezone = 'UTC'",
            "CREATE TEMP TABLE t ()",
            "SELECT 1; ROLLBACK; INSERT INTO effect VALUES (''); COMMIT")) {
      MessageHandler handler =
          (connection, sender, message) -> {
            store(connection, sender, message);
            try {
              switch (way) {
                case "setSavepoint()" -> connection.setSavepoint();
                case "unwrap()" -> connection.unwrap(Connection.class);
                default -> run(connection, way);
              }
            } catch (IllegalStateException e) {
              // Hiding the error must not help.
            }
          };
      assertThat(handle(service, database, handler)).as(way).isFalse();
    }
    assertThat(read(database, POSITIONS)).containsExactly("1", "1");
    awaitEffects(database);
    await().atMost(TIMEOUT).until(() -> handle(service, database, ServiceFixture::store));
  }

  @Test
  void messagesShareTransactionsButOnlyTheBadOneIsSetAside() throws Exception {
    DataSource database = database("batches");
    Service service = start("batches", database, MessageHandler.batched(ServiceFixture::store));
    String[] texts = IntStream.range(0, 1_000).mapToObj(i -> "" + i).toArray(String[]::new);
    execute(database, "INSERT INTO effect VALUES ('999')");
    send(database, "batches", texts);
    awaitEffects(database, texts);
    await().atMost(TIMEOUT).until(() -> service.status().unconfirmed() == 0);
    assertThat(read(database, "SELECT key FROM cutline.set_aside")).containsExactly("999");
    assertThat(read(database, "SELECT DISTINCT xmin::text FROM effect"))
        .hasSizeLessThan(texts.length);
  }

  @Test
  @Tag("long")
  void aMessageThatHangsInABatchIsHandledAgainAndInOrder() throws Exception {
    DataSource database = database("hanging-batch");
    AtomicBoolean hasHung = new AtomicBoolean();
    String earlier = "SELECT count(*) FROM effect WHERE xmin = pg_current_xact_id()::xid";
    start(
        "hanging-batch",
        database,
        MessageHandler.batched((connection, sender, message) -> {
          if (Sql.number(connection, earlier) > 0 && !hasHung.getAndSet(true)) {
            new CountDownLatch(1).await();
          }
          Sql.update(
              connection,
              "INSERT INTO effect SELECT ? || count(*) FROM effect",
              text(message) + "=");
        }));
    execute(
        database,
        "DO $$ BEGIN PERFORM cutline.send('hanging-batch', '', 'key', i::text) FROM generate_series(0, 499) i; END $$");
    awaitEffects(
        database, IntStream.range(0, 500).mapToObj(i -> i + "=" + i).toArray(String[]::new));
    assertThat(hasHung).isTrue();
  }

  @Test
  @Tag("long")
  void afterABatchIsInterruptedTheNextMessagesAreHandledOneAtATime() throws Exception {
    DataSource database = database("cut-batch");
    AtomicInteger batches = new AtomicInteger();
    String isBatch = "SELECT count(*) WHERE current_setting('lock_timeout') = '100ms'";
    start(
        "cut-batch",
        database,
        MessageHandler.batched((connection, sender, message) -> {
          if (Sql.number(connection, isBatch) > 0) {
            batches.incrementAndGet();
            new CountDownLatch(1).await();
          }
          Thread.sleep(Chain.MAX_TIME); // Ends the chain, so that a batch could follow.
          store(connection, sender, message);
        }));
    execute(
        database,
        "DO $$ BEGIN PERFORM cutline.send('cut-batch', '', 'key', i::text) FROM generate_series(0, 5) i; END $$");
    awaitEffects(database, "0", "1", "2", "3", "4", "5");
    assertThat(batches).hasValue(1);
  }
}

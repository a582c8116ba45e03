package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.services.ServiceRow.RelayRight;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A producer may block, as it does on slow DNS or a blocked log, or its thread may die. */
@Tag("long")
class StuckProducerTest extends ServiceFixture {

  private final CompletableFuture<Boolean> began = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  @AfterEach
  void unblock() {
    ended.complete(true);
  }

  private Service startWithHook(String name, DataSource database, Consumer<String> onEvent)
      throws Exception {
    return closeLater(
        Service.start(name, database, ProducerHook.settings(onEvent), ServiceFixture::store));
  }

  private Consumer<String> blockAt(String events) {
    return event -> {
      if (event.matches(events)) {
        began.complete(true);
        ended.join();
      }
    };
  }

  private static String[] numbers(int count) {
    return IntStream.range(0, count).mapToObj(i -> "" + i).toArray(String[]::new);
  }

  @Test
  void theRightToRelayIsRenewedWhileClientsAreBeingCreated() throws Exception {
    DataSource database = database("slow-clients");
    startWithHook("slow-clients", database, blockAt("create"));
    await().atMost(TIMEOUT).until(began::isDone);
    Set<String> terms = new HashSet<>();
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          terms.addAll(read(database, "SELECT relay_until FROM cutline.service"));
          return terms.size() > 1;
        });
  }

  @Test
  void aRelayDoesNotFinishABatchAfterItsRightHasExpired() throws Exception {
    DataSource database = database("blocked-send");
    send(database, "blocked-send", numbers(8));
    List<String> events = new CopyOnWriteArrayList<>();
    startWithHook(
        "blocked-send",
        database,
        event -> {
          if (!Thread.currentThread().getName().endsWith("-relay")) {
            return;
          } else if (began.isDone()) {
            events.add(event);
          } else if (event.matches("send .*blocked-send")) {
            began.complete(true);
            ended.completeOnTimeout(true, RelayRight.TERM.toMillis(), TimeUnit.MILLISECONDS).join();
          }
        });
    awaitEffects(database, numbers(8));
    assertThat(events).startsWith("create");
  }

  @Tag("endurance")
  @ParameterizedTest
  @CsvSource({"dead-sending, .*dead-sending", "dead-joining, .*"})
  void anInstanceRecoversAfterAProducersThreadHasDied(String name, String topics) throws Exception {
    DataSource database = database(name);
    send(database, name, "first");
    Service service =
        startWithHook(
            name,
            database,
            event -> {
              if (event.matches("acknowledge " + topics) && began.complete(true)) {
                throw new AssertionError("this error ends the producer's thread");
              }
            });
    await().atMost(TIMEOUT).until(began::isDone);
    // These messages fill the dead producer's share of memory. Their handler ignores the padding.
    read(
        database,
        "SELECT cutline.send('%s', 'text', NULL, 'large' || i, ARRAY['padding', repeat('x', 850000)])"
                .formatted(name)
            + " FROM generate_series(1, 20) i");
    await().atMost(TIMEOUT.multipliedBy(2)).until(() -> service.status().unconfirmed() == 0);
    assertThat(read(database, "SELECT what FROM effect")).hasSize(21);
  }

  @Tag("endurance")
  @ParameterizedTest
  @CsvSource({"stuck-sending, .*stuck-sending", "stuck-joining, .*"})
  void anotherInstanceTakesOverFromABlockedProducer(String name, String topics) throws Exception {
    DataSource database = database(name);
    startWithHook(name, database, blockAt("acknowledge " + topics));
    send(database, name, "first");
    await().atMost(TIMEOUT).until(began::isDone);
    Service healthy = start(name, database);
    // These keys lead to all partitions, so the stuck instance gets some of the messages.
    send(database, name, numbers(8));
    await().atMost(TIMEOUT.multipliedBy(3)).until(() -> healthy.status().unconfirmed() == 0);
    awaitEffects(database, "first", "0", "1", "2", "3", "4", "5", "6", "7");
  }
}

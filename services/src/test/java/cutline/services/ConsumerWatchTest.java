package cutline.services;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ConsumerWatchTest extends ServiceFixture {

  private static final Duration POLL = Duration.ofMillis(100);

  /** Returns a watch that checks the heartbeats on every call. */
  private static ConsumerWatch watch(
      Map<String, ?> kafka, Consumer<String, byte[]> consumer, String group) {
    Map<String, Object> settings = new HashMap<>(kafka);
    settings.put("session.timeout.ms", 0);
    return new ConsumerWatch(new Broker(settings), consumer, group, POLL);
  }

  @Test
  void onlyAConsumerWithoutHeartbeatsIsReplaced() throws Exception {
    Map<String, ?> kafka = Servers.KAFKA.settings();
    String topic = Broker.topic(newEpoch(), "first");
    try (var consumer = new Broker(kafka).consumer(topic)) {
      consumer.subscribe(List.of(topic));
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            consumer.poll(POLL);
            return Broker.isPositive(consumer.metrics(), "heartbeat-total");
          });
      ConsumerWatch healthy = watch(kafka, consumer, topic);
      for (int i = 0; i < 3; i++) {
        double before = Broker.value(consumer.metrics(), "heartbeat-total");
        await()
            .atMost(TIMEOUT)
            .until(() -> Broker.value(consumer.metrics(), "heartbeat-total") > before);
        healthy.requireProgress(true);
      }
      consumer.unsubscribe(); // Stops the heartbeats.
      for (String group : List.of(topic, "deleted")) {
        ConsumerWatch dead = watch(kafka, consumer, group);
        dead.requireProgress(true);
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertThatThrownBy(() -> dead.requireProgress(true))
                    .hasMessageContaining("stopped sending heartbeats"));
      }
    }
  }

  @Test
  void aConsumerKeepsReadingWhileItsCoordinatorIsOffline() {
    var offline =
        Map.of(
            "bootstrap.servers", "127.0.0.1:1",
            "request.timeout.ms", 100,
            "default.api.timeout.ms", 100);
    ConsumerWatch watch = watch(offline, new MockConsumer<>("earliest"), "group");
    for (int i = 0; i < 3; i++) {
      assertThatCode(() -> watch.requireProgress(true)).doesNotThrowAnyException();
    }
  }
}

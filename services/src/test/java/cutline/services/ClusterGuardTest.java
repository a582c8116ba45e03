package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ClusterGuardTest extends ServiceFixture {

  private final Broker broker = new Broker(Servers.KAFKA.settings());

  private TopicPartition partition(long epoch) throws Exception {
    broker.create(epoch, "guarded");
    return new TopicPartition(Broker.topic(epoch, "guarded"), 0);
  }

  private static ProducerRecord<String, byte[]> record(TopicPartition to, String key) {
    return new ProducerRecord<>(to.topic(), to.partition(), key, null);
  }

  @Test
  void clientsStopIfTheyReachAnotherCluster() throws Exception {
    long epoch = newEpoch();
    TopicPartition partition = partition(epoch);
    try (var producer = broker.producer()) {
      producer.send(record(partition, "one")).get();
    }
    assertThat(broker.expectCluster("another")).isFalse();
    try (var producer = broker.producer();
        var consumer = broker.impatientConsumer()) {
      assertThatThrownBy(() -> producer.send(record(partition, "two")).get());
      assertThatThrownBy(() -> producer.send(record(partition, "three")).get())
          .hasMessageContaining("another cluster");
      consumer.assign(List.of(partition));
      assertThatThrownBy(() -> consumer.poll(TIMEOUT)).hasMessageContaining("another cluster");
      assertThatThrownBy(() -> consumer.endOffsets(List.of(partition), TIMEOUT))
          .hasMessageContaining("another cluster");
    }
    assertThatThrownBy(() -> broker.create(epoch, "stray")).hasMessageContaining("another cluster");
  }

  /** The long delivery timeout simulates a clock that has been set back. */
  @Test
  void aProducerClosesAlthoughItsRecordsDoNotExpire() throws Exception {
    String topic = partition(newEpoch()).topic();
    var last = new TopicPartition(topic, Broker.PARTITIONS - 1);
    Map<String, Object> settings = new HashMap<>(Servers.KAFKA.settings());
    settings.put("delivery.timeout.ms", Integer.MAX_VALUE);
    var producer = new Broker(settings).producer();
    producer.send(record(last, "one")).get();
    broker.ask(admin -> admin.deleteTopics(List.of(topic)).all());
    await()
        .atMost(TIMEOUT)
        .until(() -> !broker.ask(admin -> admin.listTopics().names()).contains(topic));
    var waiting = producer.send(record(last, "two"));
    assertThat(CompletableFuture.runAsync(producer::close)).succeedsWithin(TIMEOUT);
    assertThatThrownBy(waiting::get).hasMessageContaining("closed forcefully");
  }

  @Test
  void recordsForAnotherClusterAreSkippedEvenIfTheWarningFails() throws Exception {
    TopicPartition partition = partition(newEpoch());
    var stray = record(partition, "stray");
    new ClusterGuard("another", () -> {}).serialize(stray.topic(), stray.headers(), new byte[0]);
    Logger log = Logger.getLogger(Service.class.getName());
    log.setFilter(line -> {
      throw new IllegalStateException("the log's disk is full");
    });
    try (var producer = broker.producer();
        var consumer = broker.impatientConsumer()) {
      producer.send(stray).get();
      producer.send(record(partition, "own")).get();
      consumer.assign(List.of(partition));
      List<String> keys = new ArrayList<>();
      await()
          .atMost(TIMEOUT)
          .until(() -> {
            consumer.poll(TIMEOUT).forEach(each -> keys.add(each.key()));
            return !keys.isEmpty();
          });
      assertThat(keys).containsExactly("own");
    } finally {
      log.setFilter(null);
    }
  }
}

package cutline.services;

import static org.awaitility.Awaitility.await;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another instance takes over if a producer's thread blocks, as it does on a blocked log. */
@Tag("endurance")
class StuckProducerTest extends ServiceFixture {

  private record Block(
      String topics, CompletableFuture<Boolean> began, CompletableFuture<Boolean> ended) {}

  /** Consumers get the same settings, so this class has to intercept them, too. */
  public static final class Blocker
      implements ProducerInterceptor<String, byte[]>, ConsumerInterceptor<String, byte[]> {
    @SuppressWarnings("NullAway.Init") // Kafka calls configure first.
    private Block block;

    @Override
    public void configure(Map<String, ?> settings) {
      block = (Block) Objects.requireNonNull(settings.get("block"));
    }

    @Override
    public ProducerRecord<String, byte[]> onSend(ProducerRecord<String, byte[]> record) {
      return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
      if (failure == null && metadata.topic().matches(block.topics())) {
        block.began().complete(true);
        block.ended().join();
      }
    }

    @Override
    public ConsumerRecords<String, byte[]> onConsume(ConsumerRecords<String, byte[]> records) {
      return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

    @Override
    public void close() {}
  }

  @ParameterizedTest
  @CsvSource({"stuck-sending, .*stuck-sending", "stuck-joining, .*"})
  void allMessagesAreSentAndConfirmed(String name, String topics) throws Exception {
    DataSource database = database(name);
    Block block = new Block(topics, new CompletableFuture<>(), new CompletableFuture<>());
    Map<String, Object> settings = new HashMap<>(Servers.KAFKA.settings());
    settings.put("interceptor.classes", Blocker.class.getName());
    settings.put("block", block);
    try {
      closeLater(Service.start(name, database, settings, ServiceFixture::store));
      send(database, name, "first");
      await().atMost(TIMEOUT).until(block.began()::isDone);
      Service healthy = start(name, database);
      // These keys lead to all partitions, so the stuck instance gets some of the messages.
      send(database, name, IntStream.range(0, 8).mapToObj(i -> "" + i).toArray(String[]::new));
      await().atMost(TIMEOUT.multipliedBy(3)).until(() -> healthy.status().unconfirmed() == 0);
      awaitEffects(database, "first", "0", "1", "2", "3", "4", "5", "6", "7");
    } finally {
      block.ended().complete(true);
    }
  }
}

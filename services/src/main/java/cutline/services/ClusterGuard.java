package cutline.services;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Stops a Kafka client if its address starts leading to another cluster, for example after a change
 * in DNS. The client itself would just continue there. It does tell its serializers, so the guard
 * acts as one.
 */
final class ClusterGuard
    implements ClusterResourceListener, Serializer<byte[]>, Deserializer<byte[]> {

  private final CompletableFuture<String> other = new CompletableFuture<>();
  private final Runnable onChange;
  private volatile String expected;

  /** If {@code expected} is empty, the client stays with the first cluster that it reaches. */
  ClusterGuard(String expected, Runnable onChange) {
    this.expected = expected;
    this.onChange = onChange;
  }

  KafkaConsumer<String, byte[]> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(settings, new StringDeserializer(), this) {
      @Override
      public ConsumerRecords<String, byte[]> poll(Duration timeout) {
        ConsumerRecords<String, byte[]> records = super.poll(timeout);
        check();
        return records;
      }
    };
  }

  KafkaProducer<String, byte[]> producer(Map<String, Object> settings) {
    var producer = new KafkaProducer<>(settings, new StringSerializer(), this);
    var unused = other.thenRun(() -> producer.close(Duration.ZERO)); // Drops the waiting records.
    return producer;
  }

  private void check() {
    if (other.isDone()) {
      throw new KafkaException("Kafka's address now leads to another cluster: " + other.join());
    }
  }

  @Override
  public void onUpdate(ClusterResource cluster) {
    String id = "" + cluster.clusterId();
    if (expected.isEmpty()) {
      expected = id;
    } else if (!expected.equals(id)) {
      onChange.run();
      other.complete(id);
    }
  }

  @Override
  public byte[] serialize(String topic, byte[] value) {
    check();
    return value;
  }

  @Override
  public byte[] deserialize(String topic, byte[] value) {
    return value;
  }

  @Override
  public void configure(Map<String, ?> settings, boolean isKey) {}

  @Override
  public void close() {}
}

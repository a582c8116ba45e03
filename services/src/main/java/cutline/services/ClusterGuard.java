package cutline.services;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InconsistentClusterIdException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Stops a Kafka client if its address starts leading to another cluster, for example after a change
 * in DNS. The client itself would just continue there. It does tell its serializers, so the guard
 * acts as one.
 *
 * <p>A producer may send a few records before it notices. So each record names the cluster it is
 * meant for, and consumers in other clusters skip it.
 */
final class ClusterGuard
    implements ClusterResourceListener, Serializer<byte[]>, Deserializer<byte[]> {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Starts the name of a header that ends with a cluster id. It has no value, so handlers never see
   * it.
   */
  private static final String MARK = "cutline-cluster ";

  private final CompletableFuture<String> other = new CompletableFuture<>();
  private final Runnable onChange;
  private volatile String expected;
  private boolean hasSkipped;

  /** If {@code expected} is empty, the client stays with the first cluster that it reaches. */
  ClusterGuard(String expected, Runnable onChange) {
    this.expected = expected;
    this.onChange = onChange;
  }

  KafkaConsumer<String, byte[]> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(settings, new StringDeserializer(), this) {
      @Override
      public ConsumerRecords<String, byte[]> poll(Duration timeout) {
        return withoutStrays(checked(super.poll(timeout)));
      }

      @Override
      public Map<TopicPartition, Long> endOffsets(
          Collection<TopicPartition> all, Duration timeout) {
        return checked(super.endOffsets(all, timeout));
      }

      @Override
      public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> all) {
        return checked(super.endOffsets(all));
      }

      @Override
      public List<PartitionInfo> partitionsFor(String topic) {
        return checked(super.partitionsFor(topic));
      }
    };
  }

  KafkaProducer<String, byte[]> producer(Map<String, Object> settings) {
    var producer =
        new KafkaProducer<String, byte[]>(settings, new StringSerializer(), this) {
          @Override
          public Future<RecordMetadata> send(
              ProducerRecord<String, byte[]> record, Callback callback) {
            return super.send(checked(record), callback);
          }

          @Override
          public void close() {
            close(CLOSE_TIMEOUT); // If the clock is set back, waiting records expire much later.
          }
        };
    var unused = other.thenRun(() -> producer.close(Duration.ZERO)); // Drops the waiting records.
    return producer;
  }

  private <T> T checked(T result) {
    if (other.isDone()) {
      throw rerouted();
    }
    return result;
  }

  static InconsistentClusterIdException rerouted() {
    return new InconsistentClusterIdException("Kafka's address now leads to another cluster");
  }

  private ConsumerRecords<String, byte[]> withoutStrays(ConsumerRecords<String, byte[]> records) {
    Map<TopicPartition, List<ConsumerRecord<String, byte[]>>> own = new HashMap<>();
    for (TopicPartition each : records.partitions()) {
      own.put(each, records.records(each).stream().filter(this::isOwn).toList());
    }
    return new ConsumerRecords<>(own, records.nextOffsets());
  }

  private boolean isOwn(ConsumerRecord<String, byte[]> record) {
    for (Header header : record.headers()) {
      if (header.value() == null
          && header.key().startsWith(MARK)
          && !header.key().equals(MARK + expected)) {
        if (!hasSkipped) {
          Log.warn(
              "skipping records in %s that were meant for another Kafka cluster"
                  .formatted(record.topic()));
          hasSkipped = true;
        }
        return false;
      }
    }
    return true;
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
    return value;
  }

  @Override
  public byte[] serialize(String topic, Headers headers, byte[] value) {
    headers.add(MARK + expected, null);
    return checked(value);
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

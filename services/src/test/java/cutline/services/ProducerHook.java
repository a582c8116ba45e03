package cutline.services;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs a test's code inside Kafka's clients. Consumers get the same settings as producers, so this
 * class has to intercept them, too.
 */
public final class ProducerHook
    implements ProducerInterceptor<String, byte[]>, ConsumerInterceptor<String, byte[]> {

  private record Hook(Consumer<String> onEvent) {}

  private Consumer<String> onEvent = event -> {};

  /**
   * Returns settings for the tests' Kafka. The events are "create", "send TOPIC" on the caller's
   * thread, and "acknowledge TOPIC" on the producer's thread.
   */
  static Map<String, Object> settings(Consumer<String> onEvent) {
    Map<String, Object> settings = new HashMap<>(ServiceFixture.Servers.KAFKA.settings());
    settings.put("interceptor.classes", ProducerHook.class.getName());
    settings.put("hook", new Hook(onEvent));
    return settings;
  }

  @Override
  public void configure(Map<String, ?> settings) {
    onEvent = ((Hook) Objects.requireNonNull(settings.get("hook"))).onEvent();
    onEvent.accept("create");
  }

  @Override
  public ProducerRecord<String, byte[]> onSend(ProducerRecord<String, byte[]> record) {
    onEvent.accept("send " + record.topic());
    return record;
  }

  @Override
  public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
    if (failure == null) {
      onEvent.accept("acknowledge " + metadata.topic());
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

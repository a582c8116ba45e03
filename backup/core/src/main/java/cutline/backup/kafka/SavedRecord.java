package cutline.backup.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** A Kafka record: one line of a {@link RecordFile}. {@code timestamp} is -1 if it had none. */
@SuppressWarnings(
    "ArrayRecordComponent") // Records are compared with isCopiedBy, never with equals.
public record SavedRecord(
    String topic,
    int partition,
    long offset,
    long timestamp,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers) {

  /** An upper bound for the bytes that Kafka adds to a record that is alone in its batch. */
  private static final int OVERHEAD = 128;

  private static final int HEADER_OVERHEAD = 10;

  record Header(String key, byte @Nullable [] value) {}

  public SavedRecord {
    requireNonNull(topic);
    headers = List.copyOf(headers);
  }

  public static SavedRecord of(ConsumerRecord<byte[], byte[]> record) {
    List<Header> headers =
        Stream.of(record.headers().toArray())
            .map(each -> new Header(each.key(), each.value()))
            .toList();
    return new SavedRecord(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.key(),
        record.value(),
        headers);
  }

  public ProducerRecord<byte[], byte[]> copy() {
    var copy =
        new ProducerRecord<byte[], byte[]>(
            topic, partition, timestamp < 0 ? null : timestamp, key, value);
    headers.forEach(header -> copy.headers().add(header.key(), header.value()));
    return copy;
  }

  TopicPartition topicPartition() {
    return new TopicPartition(topic, partition);
  }

  boolean isCopiedBy(ConsumerRecord<byte[], byte[]> other) {
    return Arrays.equals(key, other.key())
        && Arrays.equals(value, other.value())
        && copy().headers().equals(other.headers())
        && (timestamp == other.timestamp()
            || timestamp < 0
            || other.timestampType() == TimestampType.LOG_APPEND_TIME);
  }

  long maxSize() {
    long size = OVERHEAD + length(key) + length(value);
    for (Header header : headers) {
      size += HEADER_OVERHEAD + length(header.key().getBytes(UTF_8)) + length(header.value());
    }
    return size + size / 1_000; // Compression makes random bytes slightly longer.
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}

package cutline.services;

import cutline.services.Envelope.Numbered;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A Kafka record that contains a message, with its parsed envelope. */
record Incoming(ConsumerRecord<String, byte[]> record, Numbered numbered) {

  static Incoming of(ConsumerRecord<String, byte[]> record) {
    return new Incoming(record, (Numbered) Objects.requireNonNull(Envelope.of(record)));
  }

  ChannelName origin() {
    return new ChannelName(numbered.sender(), record.partition());
  }

  /** Returns whether {@code other} contains a later message in the same channel. */
  boolean precedes(@Nullable ConsumerRecord<String, byte[]> other) {
    return other != null
        && Envelope.of(other) instanceof Numbered later
        && new Incoming(other, later).origin().equals(origin())
        && later.number() > numbered.number();
  }

  Message message() {
    Map<String, String> headers = new LinkedHashMap<>();
    Header envelope = record.headers().lastHeader(Envelope.HEADER);
    for (Header header : record.headers()) {
      byte[] value = header.value();
      if (value != null && !header.equals(envelope)) {
        headers.put(header.key(), new String(value, StandardCharsets.UTF_8));
      }
    }
    // A handler may change the payload, but the next attempt needs the original.
    return new Message(numbered.type(), record.key(), headers, record.value().clone());
  }
}

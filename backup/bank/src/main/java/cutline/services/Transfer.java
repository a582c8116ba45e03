package cutline.services;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Money that has left an account. In Kafka, the key is its id, and the value its amount in dollars.
 */
public record Transfer(String id, long amount) {

  static Transfer of(ConsumerRecord<String, String> record) {
    return new Transfer(record.key(), Long.parseLong(record.value()));
  }
}

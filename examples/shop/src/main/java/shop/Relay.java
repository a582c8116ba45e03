package shop;

import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.stereotype.Component;

@Profile("orders")
@Component
class Relay {

  private final KafkaTemplate<String, OrderPlaced> kafka;

  Relay(KafkaTemplate<String, OrderPlaced> kafka) {
    this.kafka = kafka;
  }

  @Bean
  static NewTopic topic() {
    return TopicBuilder.name("orders").partitions(3).build();
  }

  /** The event stays in the outbox until Kafka has acknowledged it. */
  @ApplicationModuleListener
  void send(OrderPlaced order) {
    kafka.send("orders", order.id().toString(), order).join();
  }
}

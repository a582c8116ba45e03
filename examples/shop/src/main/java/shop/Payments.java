package shop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.stereotype.Component;
import org.springframework.util.backoff.FixedBackOff;
import org.springframework.web.client.RestClient;

@Profile("payments")
@Component
class Payments {

  private final JdbcTemplate database;
  private final RestClient orders;

  Payments(JdbcTemplate database, @Value("${shop.orders}") String orders) {
    this.database = database;
    this.orders = RestClient.create(orders);
  }

  /** By default, spring-kafka skips a record after ten failures, which would lose a payment. */
  @Bean
  static DefaultErrorHandler retryForever() {
    return new DefaultErrorHandler(new FixedBackOff(500, FixedBackOff.UNLIMITED_ATTEMPTS));
  }

  /** Both steps can be repeated. The offset is committed after this method has returned. */
  @KafkaListener(topics = "orders", groupId = "payments")
  void charge(OrderPlaced order) {
    database.update(
        "INSERT INTO payments VALUES (?, ?) ON CONFLICT DO NOTHING", order.id(), order.dollars());
    orders.put().uri("/orders/{id}/paid", order.id()).retrieve().toBodilessEntity();
  }
}

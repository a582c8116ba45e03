package shop.orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.services.Message;
import cutline.services.MessageHandler;
import cutline.spring.Messages;
import cutline.spring.SnapshotHeader;
import java.sql.Connection;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
class Orders implements MessageHandler {

  private final JdbcTemplate database;
  private final Messages messages;
  private final RestClient payments;

  Orders(
      JdbcTemplate database,
      Messages messages,
      SnapshotHeader header,
      @Value("${payments.url}") String url) {
    this.database = database;
    this.messages = messages;
    payments = RestClient.builder().baseUrl(url).requestInterceptor(header).build();
  }

  /**
   * Stores the order and the message to the payments service in one transaction, so that neither
   * can exist without the other.
   */
  @PostMapping("/orders")
  @Transactional
  public long place(@RequestParam long cents) {
    long order =
        database.queryForObject(
            "INSERT INTO orders (cents) VALUES (?) RETURNING id", Long.class, cents);
    messages.send(
        "payments", new Message("order-placed", "" + order, ("" + cents).getBytes(UTF_8)));
    return order;
  }

  /**
   * Refunds the payment, then marks the order as cancelled. A client that gets no response must try
   * again, because after a crash between the two steps, the payment is refunded but the order isn't
   * cancelled.
   */
  @DeleteMapping("/orders/{order}")
  public ResponseEntity<Void> cancel(@PathVariable long order) {
    HttpStatusCode refunded =
        payments
            .delete()
            .uri("/payments/{order}", order)
            .exchange((request, reply) -> reply.getStatusCode());
    if (refunded.is2xxSuccessful()) {
      database.update("UPDATE orders SET cancelled = true WHERE id = ?", order);
    }
    return ResponseEntity.status(refunded).build();
  }

  /**
   * Counts a payment or letter in the same transaction that marks the message as handled, so that
   * nothing is counted twice.
   */
  @Override
  public void handle(Connection connection, String sender, Message message) {
    database.update(
        switch (message.type()) {
          case "order-paid" -> "UPDATE orders SET paid = paid + 1 WHERE id = ?";
          case "customer-notified" -> "UPDATE orders SET notified = notified + 1 WHERE id = ?";
          default -> throw new IllegalArgumentException("unknown type: " + message.type());
        },
        Long.valueOf(message.key()));
  }
}

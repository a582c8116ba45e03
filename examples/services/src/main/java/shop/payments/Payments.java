package shop.payments;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.services.Message;
import cutline.services.MessageHandler;
import cutline.spring.Messages;
import java.sql.Connection;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
class Payments implements MessageHandler {

  private final PaymentRepository payments;
  private final Messages messages;

  Payments(PaymentRepository payments, Messages messages) {
    this.payments = payments;
    this.messages = messages;
  }

  /**
   * Stores the payment and the messages about it in one transaction, so that none can exist without
   * the others.
   */
  @Override
  public void handle(Connection connection, String sender, Message placed) {
    if (!placed.type().equals("order-placed")) {
      throw new IllegalArgumentException("unknown type: " + placed.type());
    }
    long cents = Long.parseLong(new String(placed.payload(), UTF_8));
    payments.save(new Payment(Long.parseLong(placed.key()), cents));
    Message paid = new Message("order-paid", placed.key(), placed.payload());
    messages.send(sender, paid);
    messages.send("shipping", paid);
  }

  @DeleteMapping("/payments/{order}")
  @Transactional
  public void refund(@PathVariable long order) {
    payments
        .findByOrderId(order)
        .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND))
        .refund();
  }
}

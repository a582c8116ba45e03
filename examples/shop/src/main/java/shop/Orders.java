package shop;

import java.util.UUID;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@Profile("orders")
@RestController
class Orders {

  private final JdbcTemplate database;
  private final ApplicationEventPublisher events;

  Orders(JdbcTemplate database, ApplicationEventPublisher events) {
    this.database = database;
    this.events = events;
  }

  /** Spring Modulith saves the event in its outbox, in the same transaction as the order. */
  @PostMapping("/orders")
  @Transactional
  UUID place(@RequestParam long dollars) {
    UUID id = UUID.randomUUID();
    database.update("INSERT INTO orders VALUES (?, ?, false)", id, dollars);
    events.publishEvent(new OrderPlaced(id, dollars));
    return id;
  }

  @PutMapping("/orders/{id}/paid")
  void markPaid(@PathVariable UUID id) {
    database.update("UPDATE orders SET paid = true WHERE id = ?", id);
  }
}

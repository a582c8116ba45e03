package orders;

import cutline.testkit.TestNode;
import cutline.testkit.TestSystem;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import orders.Message.Charge;

/** The three nodes, with a fake gateway. */
final class Shop {

  final TestNode<Integer, Message, Orders> orders;
  final TestNode<Integer, Message, Stock> stock;
  final TestNode<Integer, Message, Payments> payments;

  /** The orders whose money the gateway has taken, and hasn't returned. */
  final Set<String> charged = new TreeSet<>();

  private final TestSystem<Integer, Message> system;

  Shop(TestSystem<Integer, Message> system) {
    this.system = system;
    orders = system.add("orders", Orders::new);
    stock = system.add("stock", Stock::new);
    payments = system.add("payments", () -> new Payments(this::gateway));
  }

  /** Declines the card of the third order, and accepts everything else. */
  private void gateway(Message request) {
    system.log("the gateway gets " + request);
    boolean isAccepted = !request.order().equals("order-3");
    if (request instanceof Charge && isAccepted) {
      charged.add(request.order());
    } else {
      charged.remove(request.order());
    }
    payments.runLater(
        Duration.ofSeconds(2), (app, context) -> app.answered(request, isAccepted, context));
  }
}

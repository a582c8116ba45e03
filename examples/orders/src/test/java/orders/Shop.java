package orders;

import cutline.testkit.TestNode;
import cutline.testkit.TestSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import orders.Message.*;

/** The two nodes, with a fake payment provider. */
final class Shop {

  static final int SEATS = 8;

  final TestNode<Integer, Message, Orders> orders;
  final TestNode<Integer, Message, Stock> stock;

  /** What the provider has carried out, by id. */
  final Map<String, Message> done = new TreeMap<>();

  boolean isProviderDown;

  Shop(TestSystem<Integer, Message> system) {
    stock = system.add("stock", () -> new Stock(SEATS));
    orders = system.add("orders", () -> new Orders(Duration.ofMinutes(15)));
    orders.service("gateway", 4, Duration.ofSeconds(5), this::gateway);
  }

  CompletableFuture<Message> place(String key, String card) {
    return orders.request(key, new Place(card), Duration.ofHours(1));
  }

  private Message gateway(String id, Message request, Duration age) throws IOException {
    if (isProviderDown) {
      throw new IOException("the provider is down");
    } else if (request instanceof Charge(String order, String card) && card.equals("expired")) {
      return new Declined(order);
    }
    done.putIfAbsent(id, request);
    return request instanceof Charge charge
        ? new Charged(charge.order())
        : new Refunded(((Refund) request).order());
  }

  /** Returns the order of each charge that the provider has made, sorted. */
  List<String> charged() {
    return done.values().stream()
        .filter(Charge.class::isInstance)
        .map(charge -> ((Charge) charge).order())
        .sorted()
        .toList();
  }

  boolean isRefunded(String order) {
    return done.values().stream()
        .anyMatch(each -> each instanceof Refund refund && refund.order().equals(order));
  }
}

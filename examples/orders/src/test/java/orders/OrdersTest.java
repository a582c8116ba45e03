package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;

import cutline.api.GlobalSnapshot;
import cutline.testkit.Scenario;
import cutline.testkit.TestSystem;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import orders.Message.Release;
import orders.Message.Reserved;
import orders.Orders.Status;
import org.junit.jupiter.api.Test;

class OrdersTest {

  private final TestSystem<Integer, Message> system = new TestSystem<>(Message.CODEC);
  private final Shop shop = new Shop(system);

  @Test
  void anOrderIsPaid() {
    String order = shop.orders.call(Orders::place);
    system.deliver();
    assertEquals(Set.of(order), shop.charged);
    system.advance(Duration.ofSeconds(2));
    assertEquals(Status.PAID, shop.orders.keyedState("orders", Status.class).get(order));
    assertEquals(Stock.SEATS - 1, shop.stock.state());
  }

  @Test
  void anOrderIsCanceledAfter15Minutes() {
    system.cut("orders", "payments");
    String order = shop.orders.call(Orders::place);
    system.advance(Duration.ofMinutes(15));
    assertEquals(Status.CANCELED, shop.orders.keyedState("orders", Status.class).get(order));
    assertEquals(Stock.SEATS, shop.stock.state());
  }

  @Test
  void aChargeIsRepeatedAfterACrash() {
    shop.payments.crashAfterNextCommit();
    String order = shop.orders.call(Orders::place);
    system.deliver();
    assertEquals(Set.of(), shop.charged);
    shop.payments.restart();
    system.advance(Duration.ofMinutes(1));
    assertEquals(Set.of(order), shop.charged);
  }

  @Test
  void theRulesHoldDespiteFaults() {
    System.out.println(TestSystem.explore(Message.CODEC, 1, 200, OrdersTest::scenario));
  }

  static void scenario(Scenario<Integer, Message> scenario) {
    Shop shop = new Shop(scenario.system());
    scenario.workload(10, request -> shop.orders.call(Orders::place));
    scenario.always("no seat is lost or invented", snapshot -> seats(snapshot) == Stock.SEATS);
    scenario.atEnd(
        "no order is left open",
        snapshot -> orders(snapshot, Status.RESERVING, Status.CHARGING).isEmpty());
    scenario.atEnd(
        "exactly the paid orders were charged",
        snapshot -> {
          assertEquals(orders(snapshot, Status.PAID), shop.charged);
          return true;
        });
  }

  /** A seat is free, belongs to an order, or is in flight between the two. */
  private static long seats(GlobalSnapshot<Integer, Message> snapshot) {
    return snapshot.states().get("stock")
        + orders(snapshot, Status.CHARGING, Status.PAID).size()
        + snapshot.inFlight().stream()
            .filter(each -> each.message() instanceof Reserved || each.message() instanceof Release)
            .count();
  }

  private static Set<String> orders(GlobalSnapshot<Integer, Message> snapshot, Status... wanted) {
    var orders = snapshot.keyedState("orders", "orders", Status.class);
    orders.values().retainAll(List.of(wanted));
    return new TreeSet<>(orders.keySet());
  }
}

package orders;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cutline.api.GlobalSnapshot;
import cutline.api.Request;
import cutline.testkit.Scenario;
import cutline.testkit.TestSystem;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import orders.Message.*;
import orders.Orders.Order;
import orders.Orders.Status;
import org.junit.jupiter.api.Test;

class OrdersTest {

  private final TestSystem<Integer, Message> system = new TestSystem<>(Message.CODEC);
  private final Shop shop = new Shop(system);

  @Test
  void anOrderIsPaidOnce() {
    assertEquals(new Done(Status.PAID), shop.place("ann-1", "visa").join());
    shop.orders.restart();
    assertEquals(new Done(Status.PAID), shop.place("ann-1", "visa").join());
    assertEquals(List.of("ann-1"), shop.charged());
    assertEquals(Shop.SEATS - 1, shop.stock.state());
  }

  @Test
  void aLateChargeIsRefunded() {
    shop.isProviderDown = true;
    var reply = shop.place("ann-1", "visa");
    system.advance(Duration.ofMinutes(15));
    assertEquals(new Done(Status.CANCELED), reply.join());
    shop.isProviderDown = false;
    system.advance(Duration.ofMinutes(1));
    assertTrue(shop.isRefunded("ann-1"));
  }

  @Test
  void aRestoreListsTheChargeThatItForgets() {
    String before = shop.orders.snapshot().id();
    shop.place("ann-1", "visa").join();
    shop.orders.restore(before);
    assertEquals(new Charge("ann-1", "visa"), shop.orders.forgotten().getFirst().message());
    shop.place("bob-1", "visa").join();
    assertEquals(List.of("ann-1", "bob-1"), shop.charged());
  }

  @Test
  void aSettledChargeIsRefundedAndItsLateRepeatIsCanceled() {
    String before = shop.orders.snapshot().id();
    shop.place("ann-1", "visa").join();
    shop.orders.restore(before);
    shop.orders.forgottenRequests().forEach(forgotten -> {
      if (forgotten.message() instanceof Charge(String order, String card) && forgotten.answer() instanceof Charged) {
        shop.orders.run((orders, context) -> {
          context.settle(forgotten, new Declined(order));
          context.request("gateway", order, new Refund(order, card));
        });
      }
    });
    assertEquals(new Done(Status.CANCELED), shop.place("ann-1", "visa").join());
    assertTrue(shop.isRefunded("ann-1"));
  }

  @Test
  void theRulesHoldDespiteFaults() {
    System.out.println(TestSystem.explore(Message.CODEC, 1, 200, OrdersTest::scenario));
  }

  static void scenario(Scenario<Integer, Message> scenario) {
    Shop shop = new Shop(scenario.system());
    scenario.includeRestores();
    scenario.workload(
        20,
        request -> {
          int client = scenario.system().random().nextInt(10);
          shop.place("order-" + client, client == 3 ? "expired" : "visa");
        });
    scenario.always("no seat is lost or invented", snapshot -> seats(snapshot) == Shop.SEATS);
    scenario.atEnd("every request is answered", snapshot -> snapshot.unanswered().isEmpty());
    scenario.atEnd(
        "nobody is charged twice",
        snapshot -> {
          assertEquals(shop.charged().stream().distinct().toList(), shop.charged());
          return true;
        });
    scenario.atEnd(
        "every paid order was charged",
        snapshot -> shop.charged().containsAll(orders(snapshot, Status.PAID)));
    scenario.atEnd(
        "every charge is paid, refunded or listed as forgotten",
        snapshot -> {
          List<Message> forgotten = shop.orders.forgotten().stream().map(Request::message).toList();
          Set<String> open = new TreeSet<>(shop.charged());
          open.removeAll(orders(snapshot, Status.PAID));
          open.removeIf(
              order -> shop.isRefunded(order) || forgotten.contains(new Charge(order, "visa")));
          assertEquals(Set.of(), open);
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
    var orders = snapshot.keyedState("orders", "orders", Order.class);
    orders.values().removeIf(order -> !List.of(wanted).contains(order.status()));
    return new TreeSet<>(orders.keySet());
  }
}

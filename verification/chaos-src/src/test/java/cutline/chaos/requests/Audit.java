package cutline.chaos.requests;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.GlobalSnapshot;
import cutline.api.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import orders.Message;
import orders.Message.Charge;
import orders.Message.Refund;
import orders.Message.Release;
import orders.Message.Reserve;
import orders.Message.Reserved;
import orders.Orders.Order;
import orders.Orders.Status;

/** Checks one snapshot against itself, and against the provider's books. */
final class Audit {

  final GlobalSnapshot<Integer, Message> snapshot;
  final Map<String, Status> orders = new HashMap<>();
  private final List<String> timers = new ArrayList<>();

  Audit(GlobalSnapshot<Integer, Message> snapshot) {
    this.snapshot = snapshot;
    for (String node : snapshot.states().keySet()) {
      snapshot
          .keyedState(node, "orders", Order.class)
          .forEach((key, order) -> orders.put(key, order.status()));
      timers.addAll(snapshot.timers(node).keySet());
    }
  }

  List<String> orders(Status... statuses) {
    return orders.keySet().stream()
        .filter(key -> List.of(statuses).contains(orders.get(key)))
        .toList();
  }

  boolean isSettled(String order) {
    return orders.get(order) == Status.PAID || orders.get(order) == Status.CANCELED;
  }

  long seatsInFlight() {
    return snapshot.inFlight().stream()
        .filter(each -> each.message() instanceof Reserved || each.message() instanceof Release)
        .count();
  }

  /** Returns the orders of the unanswered requests that match. */
  private List<String> unanswered(Predicate<Message> kind) {
    return snapshot.unanswered().stream()
        .filter(each -> kind.test(each.message()))
        .map(Audit::order)
        .toList();
  }

  private static String order(Request<Message> request) {
    return switch (request.message()) {
      case Charge charge -> charge.order();
      case Refund refund -> refund.order();
      default -> request.id();
    };
  }

  /** Returns the ids of the charges whose answer this snapshot has certainly had. */
  Set<String> answered(Provider provider) {
    Set<String> ids = new HashSet<>(provider.charges.keySet());
    ids.removeIf(id -> orders.get(provider.charges.get(id)) != Status.PAID);
    return ids;
  }

  /** Every seat is in one place, and every open order waits for exactly one thing. */
  void checkExactness() {
    long taken = orders(Status.CHARGING, Status.PAID).size() + seatsInFlight();
    assertThat(snapshot.states())
        .as("free seats")
        .containsEntry("stock", (int) (ShopMain.SEATS - taken));
    List<String> open = orders(Status.RESERVING, Status.CHARGING);
    assertThat(unanswered(Message.Place.class::isInstance))
        .as("waiting clients")
        .containsExactlyInAnyOrderElementsOf(open);
    assertThat(timers).as("timers").containsExactlyInAnyOrderElementsOf(open);
    assertThat(unanswered(Charge.class::isInstance))
        .as("pending charges")
        .filteredOn(order -> orders.get(order) != Status.CANCELED)
        .containsExactlyInAnyOrderElementsOf(orders(Status.CHARGING));
    assertThat(
            snapshot.inFlight().stream()
                .map(each ->
                    switch (each.message()) {
                      case Reserve(String order) -> order;
                      case Reserved(String order) -> order;
                      default -> "";
                    })
                .filter(order -> !order.isEmpty() && orders.get(order) != Status.CANCELED))
        .as("reservations in flight")
        .containsExactlyInAnyOrderElementsOf(orders(Status.RESERVING));
  }

  /**
   * @param earlier the charges that the provider had made before the snapshot
   * @param forgotten the ids that the nodes listed before the snapshot
   */
  void checkMoney(Provider provider, Map<String, String> earlier, Set<String> forgotten) {
    assertThat(provider.paidTwice).as("ids that came again after their answer").isEmpty();
    Collection<String> charged = List.copyOf(provider.charges.values());
    assertThat(charged).as("charged orders").doesNotHaveDuplicates();
    assertThat(List.copyOf(provider.refunds.values()))
        .as("refunded orders")
        .doesNotHaveDuplicates();
    assertThat(orders(Status.PAID))
        .as("paid orders without a charge")
        .filteredOn(order -> !charged.contains(order))
        .isEmpty();
    Set<String> explained = new HashSet<>(orders(Status.PAID));
    explained.addAll(provider.refunds.values());
    explained.addAll(unanswered(message -> message instanceof Charge || message instanceof Refund));
    assertThat(earlier.entrySet())
        .as("charges that are neither paid, refunded, pending nor forgotten")
        .filteredOn(
            each -> !explained.contains(each.getValue()) && !forgotten.contains(each.getKey()))
        .isEmpty();
  }
}

package orders;

import cutline.api.Application;
import cutline.api.Context;
import java.time.Duration;
import java.util.Map;
import orders.Message.*;

/**
 * The saga: reserves a seat, and then charges the customer. An order that isn't paid in time is
 * canceled, and whatever has been done for it is undone. An order's name is its client's key.
 */
public final class Orders implements Application<Integer, Message> {

  public enum Status {
    RESERVING,
    CHARGING,
    PAID,
    CANCELED
  }

  public record Order(String card, Status status) {}

  private final Duration timeout;

  public Orders(Duration timeout) {
    this.timeout = timeout;
  }

  @Override
  public void onRequest(String key, Message request, Context<Message> context) {
    if (!(request instanceof Place(String card))) {
      throw new IllegalArgumentException("not an order: " + request);
    }
    Order known = orders(context).putIfAbsent(key, new Order(card, Status.RESERVING));
    if (known == null) {
      context.setTimer(key, context.now().plus(timeout));
      context.send("stock", new Reserve(key));
    } else {
      context.reply(key, new Done(known.status())); // The node keeps a reply for only 60 days.
    }
  }

  @Override
  public void deliver(String from, Message message, Context<Message> context) {
    switch (message) {
      case Reserved(String key) when isCanceled(key, context) ->
          context.send("stock", new Release(key));
      case Reserved(String key) -> {
        String card = setStatus(key, Status.CHARGING, context).card();
        context.request("gateway", key, new Charge(key, card));
      }
      case Charged(String key) when isCanceled(key, context) ->
          context.request("gateway", key, new Refund(key, orders(context).get(key).card()));
      case Charged(String key) -> finish(key, Status.PAID, context);
      case Declined(String key) -> finish(key, Status.CANCELED, context);
      case Refunded refunded -> {}
      default -> throw new IllegalArgumentException("not for orders: " + message);
    }
  }

  @Override
  public void onTimer(String key, Context<Message> context) {
    finish(key, Status.CANCELED, context);
  }

  private static void finish(String key, Status status, Context<Message> context) {
    Order before = setStatus(key, status, context);
    if (status == Status.CANCELED && before.status() == Status.CHARGING) {
      context.send("stock", new Release(key));
    }
    context.cancelTimer(key);
    context.reply(key, new Done(status));
  }

  private static boolean isCanceled(String key, Context<Message> context) {
    return orders(context).get(key).status() == Status.CANCELED;
  }

  /** Returns the order as it was before. */
  private static Order setStatus(String key, Status status, Context<Message> context) {
    return orders(context).put(key, new Order(orders(context).get(key).card(), status));
  }

  private static Map<String, Order> orders(Context<Message> context) {
    return context.keyedState("orders", Order.class);
  }

  /** All state is keyed, so there is nothing to capture. */
  @Override
  public Integer capture() {
    return 0;
  }

  @Override
  public void restore(Integer state) {}
}

package orders;

import cutline.api.Application;
import cutline.api.Context;
import java.time.Duration;
import java.util.Map;
import orders.Message.*;

/**
 * The saga: reserves a seat, and then charges the customer. An order that isn't paid after 15
 * minutes is canceled, and whatever has been done for it is undone.
 */
public final class Orders implements Application<Integer, Message> {

  public enum Status {
    RESERVING,
    CHARGING,
    PAID,
    CANCELED
  }

  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private int count;

  /** Starts an order, and returns its id. */
  public String place(Context<Message> context) {
    String order = "order-" + ++count;
    orders(context).put(order, Status.RESERVING);
    context.setTimer(order, context.now().plus(TIMEOUT));
    context.send("stock", new Reserve(order));
    return order;
  }

  @Override
  public void deliver(String from, Message message, Context<Message> context) {
    String order = message.order();
    boolean isLate = orders(context).get(order) == Status.CANCELED;
    switch (message) {
      case Reserved late when isLate -> context.send("stock", new Release(order));
      case Charged late when isLate -> context.send("payments", new Refund(order));
      case Reserved reserved -> {
        orders(context).put(order, Status.CHARGING);
        context.send("payments", new Charge(order));
      }
      case Charged charged -> {
        orders(context).put(order, Status.PAID);
        context.cancelTimer(order);
      }
      case Declined declined -> {
        cancel(order, context);
        context.cancelTimer(order);
      }
      default -> throw new IllegalArgumentException("not for orders: " + message);
    }
  }

  @Override
  public void onTimer(String order, Context<Message> context) {
    cancel(order, context);
  }

  private void cancel(String order, Context<Message> context) {
    if (orders(context).put(order, Status.CANCELED) == Status.CHARGING) {
      context.send("stock", new Release(order));
    }
  }

  private static Map<String, Status> orders(Context<Message> context) {
    return context.keyedState("orders", Status.class);
  }

  @Override
  public Integer capture() {
    return count;
  }

  @Override
  public void restore(Integer state) {
    count = state;
  }
}

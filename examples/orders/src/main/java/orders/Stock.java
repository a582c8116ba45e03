package orders;

import cutline.api.Application;
import cutline.api.Context;
import orders.Message.*;

/** Counts the free seats. */
public final class Stock implements Application<Integer, Message> {

  private int free;

  public Stock(int seats) {
    free = seats;
  }

  @Override
  public void deliver(String from, Message message, Context<Message> context) {
    switch (message) {
      case Reserve(String order) when free == 0 -> context.send(from, new Declined(order));
      case Reserve(String order) -> {
        free--;
        context.send(from, new Reserved(order));
      }
      case Release release -> free++;
      default -> throw new IllegalArgumentException("not for stock: " + message);
    }
  }

  @Override
  public Integer capture() {
    return free;
  }

  @Override
  public void restore(Integer state) {
    free = state;
  }
}

package orders;

import cutline.api.Application;
import cutline.api.Context;
import java.time.Duration;
import java.util.Map;
import orders.Message.*;

/**
 * Passes each {@link Charge} and {@link Refund} to an external gateway. A crash can lose the
 * request or its answer, so a timer repeats the request until it is answered.
 */
public final class Payments implements Application<Integer, Message> {

  /** A payment provider. It must recognize a repeated request, and give the same answer again. */
  public interface Gateway {

    /** Returns at once. The answer comes later, as {@code node.run} with {@link #answered}. */
    void send(Message request);
  }

  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

  private final Gateway gateway;

  public Payments(Gateway gateway) {
    this.gateway = gateway;
  }

  @Override
  public void deliver(String from, Message request, Context<Message> context) {
    unanswered(context).put(request.order(), request);
    ask(request, context);
  }

  @Override
  public void onTimer(String order, Context<Message> context) {
    ask(unanswered(context).get(order), context);
  }

  private void ask(Message request, Context<Message> context) {
    context.setTimer(request.order(), context.now().plus(RETRY_DELAY));
    context.afterCommit(() -> gateway.send(request));
  }

  /** Handles the gateway's answer. A repeated request may be answered more than once. */
  public void answered(Message request, boolean isAccepted, Context<Message> context) {
    String order = request.order();
    if (unanswered(context).remove(order, request)) {
      context.cancelTimer(order);
      if (request instanceof Charge) {
        context.send("orders", isAccepted ? new Charged(order) : new Declined(order));
      }
    }
  }

  private static Map<String, Message> unanswered(Context<Message> context) {
    return context.keyedState("unanswered", Message.class);
  }

  /** All state is keyed, so there is nothing to capture. */
  @Override
  public Integer capture() {
    return 0;
  }

  @Override
  public void restore(Integer state) {}
}

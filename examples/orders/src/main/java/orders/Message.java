package orders;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.Codec;

/** What clients, nodes and the payment gateway say about an order. Each order is for one seat. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface Message {

  Codec<Integer, Message> CODEC = Codec.json(Integer.class, Message.class);

  // A client's request, and its reply.
  record Place(String card) implements Message {}

  record Done(Orders.Status status) implements Message {}

  // To the node "stock".
  record Reserve(String order) implements Message {}

  record Release(String order) implements Message {}

  // To the service "gateway".
  record Charge(String order, String card) implements Message {}

  record Refund(String order, String card) implements Message {}

  // Their answers.
  record Reserved(String order) implements Message {}

  record Charged(String order) implements Message {}

  record Refunded(String order) implements Message {}

  record Declined(String order) implements Message {}
}

package orders;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.Codec;

/** What the three nodes tell each other about an order. Each order is for one seat. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface Message {

  Codec<Integer, Message> CODEC = Codec.json(Integer.class, Message.class);

  String order();

  // To the node "stock".
  record Reserve(String order) implements Message {}

  record Release(String order) implements Message {}

  // To the node "payments".
  record Charge(String order) implements Message {}

  record Refund(String order) implements Message {}

  // To the node "orders".
  record Reserved(String order) implements Message {}

  record Charged(String order) implements Message {}

  record Declined(String order) implements Message {}
}

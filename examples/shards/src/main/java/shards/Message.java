package shards;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.Codec;

/** What the nodes send each other. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
public sealed interface Message {

  Codec<Boolean, Message> CODEC = Codec.json(Boolean.class, Message.class);

  /** Money for an account, wherever that is now. */
  record Payment(String to, long dollars) implements Message {}

  /** A new node asks for its share of the accounts. {@code nodes} includes the new one. */
  record Join(int nodes) implements Message {}

  /** Hands an account to the receiver. */
  record Move(String id, Account account) implements Message {}
}

package cutline.runtime;

import cutline.runtime.store.StoreKey;

/**
 * A client's request. It isn't durable before it has run, but a client repeats it after an unknown
 * outcome. So like a message, it could crash one process after another.
 */
public record ClientRequest(String key) implements Trigger {

  @Override
  public String poisonKey() {
    return StoreKey.POISON_REQUEST.key(key);
  }

  @Override
  public String description() {
    return "the request '" + key + "'";
  }
}

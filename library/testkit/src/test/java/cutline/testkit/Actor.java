package cutline.testkit;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import java.util.function.BiConsumer;

/** An application that appends each message and timer to its state, and then does as it is told. */
final class Actor implements Application<String, String> {

  static final Codec<String, String> CODEC = Codec.json(String.class, String.class);
  private static final int MAX_STATE = 100;

  private final BiConsumer<String, Context<String>> reaction;
  private String seen = "";

  /** Not captured. */
  int calls;

  Runnable onRestore = () -> {};

  Actor() {
    this((_, _) -> {});
  }

  Actor(BiConsumer<String, Context<String>> reaction) {
    this.reaction = reaction;
  }

  @Override
  public void deliver(String from, String message, Context<String> context) {
    onTimer(message, context);
  }

  @Override
  public void onTimer(String key, Context<String> context) {
    calls++;
    seen += seen.length() < MAX_STATE ? key : "";
    reaction.accept(key, context);
  }

  @Override
  public String capture() {
    return seen;
  }

  @Override
  public void restore(String state) {
    onRestore.run();
    seen = state;
  }
}

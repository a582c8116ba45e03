package cutline.testkit;

import cutline.api.Application;
import cutline.api.Context;
import cutline.api.ForgottenRequest;
import cutline.runtime.DueTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stands between the runtime and an application, and describes each call as one of the steps. */
final class Tracer<S, M> implements Application<S, M> {

  /** A step's text gets no more effects once it has this many characters. */
  private static final int MAX_TEXT = 400;

  private final TestNode<S, M, ?> node;
  private final World<S, M> world;
  private final Application<S, M> application;
  private final CrashingStore store;
  private final Supplier<Map<String, @Nullable Object>> keyedChanges;
  private boolean crashesAfterCommit;

  /** The encoded state after the last call or restore; {@code null} before the first. */
  private byte @Nullable [] lastState;

  Tracer(
      TestNode<S, M, ?> node,
      Application<S, M> application,
      CrashingStore store,
      Supplier<Map<String, @Nullable Object>> keyedChanges) {
    this.keyedChanges = keyedChanges;
    this.node = node;
    this.world = node.world;
    this.application = application;
    this.store = store;
  }

  void crashAfterNextCommit() {
    crashesAfterCommit = true;
  }

  @Override
  public void deliver(String from, M message, Context<M> context) {
    world.countCall();
    world.tally.messages++;
    trace(
        Descriptions.kind(message) + " from " + from,
        "receives " + Descriptions.text(message) + " from " + from,
        context,
        traced -> {
          application.deliver(from, message, traced);
          return true;
        });
  }

  @Override
  public void onTimer(String key, Context<M> context) {
    world.countCall();
    world.tally.timers++;
    trace(
        "timer",
        "fires the timer '" + key + "'",
        context,
        traced -> {
          application.onTimer(key, traced);
          return true;
        });
  }

  @Override
  public void onRequest(String key, M request, Context<M> context) {
    trace(
        "request " + Descriptions.kind(request),
        "gets the request '%s' with %s".formatted(key, Descriptions.text(request)),
        context,
        traced -> {
          application.onRequest(key, request, traced);
          return true;
        });
  }

  <T extends @Nullable Object> T call(
      String event, Context<M> context, Function<Context<M>, T> action) {
    return trace(event, event, context, action);
  }

  private <T extends @Nullable Object> T trace(
      String kind, String event, Context<M> context, Function<Context<M>, T> action) {
    Call call = new Call(node.name + " " + event, context);
    try {
      T result = action.apply(call);
      keyedChanges.get().forEach(call::noteWrite);
      byte[] state = encodedState();
      if (!Arrays.equals(state, lastState)) {
        call.text.append(", changes its state to ").append(Descriptions.text(capture()));
      }
      lastState = state;
      world.tally.callsAfterSetUp += world.faults == null ? 0 : 1;
      return result;
    } catch (Throwable e) {
      call.effects.add("throws");
      call.text.append(", and throws ").append(e);
      throw e;
    } finally {
      String whole = node.name + " " + kind + call.effects;
      world.log(whole, call.text.toString());
      store.countCall();
      if (crashesAfterCommit) {
        store.crashAfterCommit();
      } else if (world.faults != null) {
        world.faults.afterCall(node, whole, store);
      }
    }
  }

  /** A crash or a failed call would undo such a change, or keep it, depending on luck. */
  void requireSameState() {
    byte[] current = encodedState();
    if (lastState != null && !Arrays.equals(lastState, current)) {
      throw world.fail(
          node.name + " changes outside a call",
          "the state of %s has changed outside a call, to %s: change it only in a call, and not in an afterCommit action"
              .formatted(node.name, Descriptions.text(capture())),
          null);
    }
    lastState = current;
  }

  /** Returns {@code null} if the state can't be encoded, which the runtime reports itself. */
  private byte @Nullable [] encodedState() {
    try {
      return world.codec.encodeState(capture()).clone();
    } catch (Exception | StackOverflowError e) {
      return null;
    }
  }

  @Override
  public S capture() {
    return application.capture();
  }

  @Override
  public void restore(S state) {
    application.restore(state);
    lastState = encodedState();
  }

  private final class Call implements Context<M> {
    final StringBuilder text;

    /** What the call has done, without the values. */
    final Set<String> effects = new TreeSet<>();

    private final Context<M> context;

    Call(String event, Context<M> context) {
      this.text = new StringBuilder(event);
      this.context = context;
    }

    private boolean note(String effect) {
      effects.add(effect);
      return text.length() < MAX_TEXT;
    }

    void noteWrite(String entry, @Nullable Object value) {
      if (!DueTime.isTimer(entry) && text.length() < MAX_TEXT) {
        text.append(value == null ? ", removes " : ", sets ");
        int space = entry.indexOf(' ');
        text.append(entry, 0, space)
            .append('[')
            .append(entry, space + 1, entry.length())
            .append(']');
        text.append(value == null ? "" : " to " + Descriptions.text(value));
      }
    }

    @Override
    public void send(String to, M message) {
      context.send(to, message);
      if (note(Descriptions.kind(message) + " to " + to)) {
        text.append(", sends ").append(Descriptions.text(message)).append(" to ").append(to);
      }
    }

    @Override
    public String name() {
      return context.name();
    }

    @Override
    public void reply(String key, M reply) {
      context.reply(key, reply);
      if (note("replies " + Descriptions.kind(reply))) {
        text.append(", replies %s to '%s'".formatted(Descriptions.text(reply), key));
      }
    }

    @Override
    public void request(String service, String key, M request) {
      context.request(service, key, request);
      if (note(Descriptions.kind(request) + " to " + service)) {
        text.append(", asks %s for %s as '%s'".formatted(service, Descriptions.text(request), key));
      }
    }

    @Override
    public void settle(ForgottenRequest<M> request, M answer) {
      context.settle(request, answer);
      if (note("settles with " + Descriptions.kind(answer))) {
        text.append(
            ", settles %s with %s"
                .formatted(Descriptions.text(request.message()), Descriptions.text(answer)));
      }
    }

    @Override
    public void setTimer(String key, Instant time) {
      context.setTimer(key, time);
      world.waits.add(Duration.between(now(), time));
      if (note("sets a timer")) {
        text.append(", sets the timer '").append(key).append("' to ").append(world.describe(time));
      }
    }

    @Override
    public void cancelTimer(String key) {
      context.cancelTimer(key);
      if (note("cancels a timer")) {
        text.append(", cancels the timer '").append(key).append("'");
      }
    }

    @Override
    public void afterCommit(Runnable action) {
      context.afterCommit(store.action(action));
      if (note("acts")) {
        text.append(", adds an afterCommit action");
      }
    }

    @Override
    public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
      SortedMap<String, V> map = context.keyedState(name, type);
      node.maps.put(name, type);
      return map;
    }

    @Override
    public boolean isConnected(String to) {
      return context.isConnected(to);
    }

    @Override
    public int backlog(String to) {
      return context.backlog(to);
    }

    @Override
    public Instant now() {
      return context.now();
    }
  }
}

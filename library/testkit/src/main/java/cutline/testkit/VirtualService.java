package cutline.testkit;

import cutline.api.Service;
import cutline.runtime.EngineService;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Service} as if it were on another machine. The function takes no time. With a seed,
 * the attempt and the answer each travel over a network that may lose, delay or double them.
 */
record VirtualService<M>(World<?, M> world, String node, String name, Service<M> service)
    implements EngineService.Runner<M> {

  @Override
  public Runnable start(String id, M request, Duration age, EngineService.Outcome<M> outcome) {
    String kind = "%s %s %s".formatted(node, name, Descriptions.kind(request));
    carry(
        kind,
        "an attempt of %s to %s".formatted(Descriptions.text(request), name),
        () -> call(kind, id, request, age, outcome));
    return () -> {}; // An attempt that is in flight may still arrive.
  }

  private void call(
      String kind, String id, M request, Duration age, EngineService.Outcome<M> outcome) {
    world.countCall();
    String event = "%s gets %s from %s".formatted(name, Descriptions.text(request), node);
    try {
      @Nullable M answer = service.call(id, request, age);
      world.log(kind, event + ", and answers " + Descriptions.text(answer));
      carry(
          kind + " answers",
          "the answer %s from %s".formatted(Descriptions.text(answer), name),
          () -> outcome.answered(answer));
    } catch (Exception e) {
      world.log(kind + " throws", event + ", and throws " + e);
      outcome.failed(e);
    } catch (AssertionError e) {
      throw world.fail(event + ", and throws " + e, e);
    }
  }

  private void carry(String kind, String what, Runnable arrival) {
    if (world.faults == null) {
      world.scheduler.after(0, arrival);
    } else {
      world.faults.carry(kind, what, arrival);
    }
  }
}

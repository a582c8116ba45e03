package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PauseTest {

  private static final Codec<Integer, String> CODEC = Codec.json(Integer.class, String.class);

  /** Holds a lease of four seconds, and steps down after one. Its state counts the late writes. */
  private static final class Holder implements Application<Integer, String> {
    private final boolean looksAtTheClock;
    private @Nullable Instant until;
    private int lateWrites;

    Holder(boolean looksAtTheClock) {
      this.looksAtTheClock = looksAtTheClock;
    }

    void write(Context<String> context) {
      if (until == null || (looksAtTheClock && context.now().isAfter(until))) {
        until = context.now().plusSeconds(4);
        context.setTimer("step down", until.minusSeconds(3));
      }
      lateWrites += context.now().isAfter(until) ? 1 : 0;
    }

    @Override
    public void onTimer(String key, Context<String> context) {
      until = null;
    }

    @Override
    public void deliver(String from, String message, Context<String> context) {}

    @Override
    public Integer capture() {
      return lateWrites;
    }

    @Override
    public void restore(Integer state) {
      lateWrites = state;
    }
  }

  private static void lease(Scenario<Integer, String> scenario, boolean looksAtTheClock) {
    var node = scenario.system().add("A", () -> new Holder(looksAtTheClock));
    scenario.workload(30, _ -> node.run(Holder::write));
    scenario.atEnd("no write is late", snapshot -> snapshot.states().containsValue(0));
  }

  @Test
  void aPauseExposesAHolderThatTrustsItsTimer() {
    assertThat(Stories.steps(Stories.repeatable(CODEC, scenario -> lease(scenario, false))))
        .containsSubsequence(
            "A is paused",
            "A resumes",
            "A is called, changes its state to 1",
            "A fires the timer 'step down'");
  }

  @Test
  @Tag("repeated")
  void aHolderThatLooksAtTheClockIsRight() {
    int seeds = 40 * Integer.getInteger("cutline.repeat", 1);
    assertThat(TestSystem.explore(CODEC, 1, seeds, scenario -> lease(scenario, true)).pauses())
        .isPositive();
  }

  @Test
  void everythingWaitsForANodeThatIsPausedByHandButItsPeersStayConnected() {
    var system = new TestSystem<>(Actor.CODEC);
    var a = system.add("A", Actor::new);
    var b = system.add("B", Actor::new);
    b.run((_, context) -> context.setTimer("timer ", context.now().plusSeconds(1)));
    b.runLater(Duration.ofSeconds(2), (actor, context) -> actor.onTimer("answer ", context));
    b.pause();
    a.run((_, context) -> context.send("B", "message "));
    system.deliver();
    system.advance(Duration.ofDays(1));
    assertThat(b.state()).isEmpty();
    assertThat(a.<Boolean>call((_, context) -> context.isConnected("B"))).isTrue();
    assertThatIllegalStateException()
        .isThrownBy(() -> b.run((_, _) -> {}))
        .withMessageContaining("resume it");

    b.resume();
    b.run((actor, context) -> actor.onTimer("call ", context));
    system.deliver();
    assertThat(b.state()).isEqualTo("message call timer answer ");
  }

  /** Each request waits on the stack, and must not overflow it. */
  @Test
  void requestsMayPileUpBeforeANodeThatASeedHasPaused() {
    AtomicInteger deepest = new AtomicInteger();
    Summary summary =
        TestSystem.explore(
            Actor.CODEC,
            1,
            30,
            scenario -> {
              var a = scenario.system().add("A", Actor::new);
              List<Integer> order = new ArrayList<>();
              World<?, ?> world = scenario.system().world;
              for (int i = 0; i < 100; i++) {
                int number = i;
                scenario
                    .system()
                    .later(
                        Duration.ofMillis(i),
                        () -> {
                          deepest.accumulateAndGet(world.depth, Math::max);
                          a.run((_, _) -> order.add(number));
                        });
              }
              scenario.atEnd(
                  "they keep their order", _ -> order.equals(order.stream().sorted().toList()));
            });
    assertThat(List.of(summary.pauses(), summary.crashes())).allMatch(count -> count > 0);
    assertThat(deepest.get()).as("requests on the stack, of 100").isBetween(10, 25);
  }
}

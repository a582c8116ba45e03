package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShrinkerTest {

  private static String story(Consumer<Scenario<String, String>> setUp) {
    return Stories.repeatable(Actor.CODEC, setUp);
  }

  /** Each request stores its number. */
  private static void numbers(Scenario<String, String> scenario, int requests) {
    var a = scenario.system().add("A", Actor::new);
    scenario.workload(
        requests,
        number ->
            a.run((_, context) ->
                context.keyedState("seen", Integer.class).put("" + number, number)));
  }

  @Test
  void onlyTheRequestsThatMatterRemainAndTheFailureStaysTheSame() {
    String text =
        story(scenario -> {
          numbers(scenario, 50);
          scenario.atEnd(
              "not both",
              snapshot ->
                  !snapshot
                      .keyedState("A", "seen", Integer.class)
                      .keySet()
                      .containsAll(List.of("7", "41")));
          scenario.atEnd(
              "not none", snapshot -> !snapshot.keyedState("A", "seen", Integer.class).isEmpty());
        });
    assertThat(text)
        .contains("\"not both\" is broken")
        .containsPattern("Seed 1 failed after \\d+ steps");
    assertThat(Stories.steps(text))
        .startsWith("A is called, sets seen[7] to 7", "A is called, sets seen[41] to 41")
        .hasSize(3);
  }

  @Test
  void allRequestsStayIfTheRunFailsWithoutAny() {
    String text =
        story(scenario -> {
          numbers(scenario, 5);
          scenario.atEnd(
              "all six", snapshot -> snapshot.keyedState("A", "seen", Integer.class).size() == 6);
        });
    assertThat(Stories.steps(text)).filteredOn(step -> step.startsWith("A is called")).hasSize(5);
  }

  @Test
  void allRequestsStayIfTheirRuleFailsInAnotherWayWithoutAny() {
    String text =
        story(scenario -> {
          numbers(scenario, 5);
          scenario.atEnd(
              "all six",
              snapshot -> {
                var seen = snapshot.keyedState("A", "seen", Integer.class);
                if (seen.isEmpty()) {
                  throw thrownAt("shop.Rules");
                }
                return seen.size() == 6;
              });
        });
    assertThat(Stories.steps(text)).filteredOn(step -> step.startsWith("A is called")).hasSize(5);
  }

  @Test
  void severalKindsOfHeartbeatsDoNotPushOutARareStep() {
    Steps steps = new Steps();
    steps.add("crash", 0, "A crashes");
    IntStream.range(0, 900).forEach(number -> steps.add("beat " + number % 9, 0, "a heartbeat"));
    assertThat(steps.last(200, Long.MAX_VALUE))
        .startsWith("0:00:00.000  A crashes")
        .hasSizeLessThan(10);
    assertThat(steps.last(200, 200)).as("steps that fit").hasSizeGreaterThanOrEqualTo(200);
  }

  private static RuntimeException thrownAt(String... classes) {
    RuntimeException thrown = new RuntimeException(String.join(" ", classes));
    thrown.setStackTrace(
        Stream.of(classes)
            .map(each -> new StackTraceElement(each, "", "", 1))
            .toArray(StackTraceElement[]::new));
    return thrown;
  }

  private static Failure failureAt(String... classes) {
    return Failure.of("", new AssertionError("", thrownAt(classes)));
  }

  @Test
  void exceptionsAreComparedByTheirPlaceInTheProgram() {
    Failure first = failureAt("cutline.api.Context", "shop.Orders", "cutline.testkit.Tracer");
    assertThat(first.isLike(failureAt("shop.Orders", "cutline.testkit.Tracer", "shop.Workload")))
        .isTrue();
    assertThat(first.isLike(failureAt("cutline.api.Context", "shop.Stock"))).isFalse();
  }

  @Test
  void aHugeArgumentIsReplacedWithTheSeed() {
    String text =
        Stories.of(() ->
            TestSystem.explore(
                Actor.CODEC,
                2,
                2,
                scenario -> {
                  numbers(scenario, 120);
                  scenario.atEnd("never", _ -> false);
                }));
    assertThat(text)
        .endsWith("To repeat the long run, call TestSystem.replay(codec, \"2\", setUp).");
  }

  @Test
  @Tag("long")
  void anEndlessLoopIsShownFromItsBeginning() {
    String text =
        story(scenario -> {
          TestSystem<String, String> system = scenario.system();
          system.maxCalls(3_000);
          var a = system.add("A", () -> new Actor((key, context) -> context.send("B", key)));
          system.add(
              "B",
              () ->
                  new Actor((key, context) -> {
                    if (key.equals("9")) {
                      context.send("A", key);
                    }
                  }));
          scenario.workload(10, number -> a.run((_, context) -> context.send("B", "" + number)));
          scenario.atEnd("true", _ -> true);
        });
    assertThat(Stories.steps(text))
        .startsWith(
            "A is called, sends 9 to B",
            "B receives 9 from A, sends 9 to A, changes its state to 9")
        .endsWith("... and so on")
        .hasSizeLessThan(20);
  }

  @Test
  void aBurstIsNotTakenForTheLoop() {
    String text =
        story(scenario -> {
          TestSystem<String, String> system = scenario.system();
          system.maxCalls(2_000);
          var a = system.add("A", Actor::new);
          system.add("B", Actor::new);
          scenario.workload(
              2,
              number ->
                  a.run((_, context) ->
                      IntStream.range(0, number == 0 ? 600 : 2_500)
                          .forEach(_ -> context.send("B", ""))));
          scenario.atEnd("true", _ -> true);
        });
    assertThat(text).contains("more than 2000");
  }

  @Test
  void codeThatIsNotDeterministicIsNamed() {
    AtomicInteger runs = new AtomicInteger();
    String text =
        Stories.of(() ->
            TestSystem.explore(
                Actor.CODEC,
                1,
                1,
                scenario -> {
                  numbers(scenario, 1);
                  scenario.system().log("run " + runs.incrementAndGet());
                  scenario.atEnd("never", _ -> false);
                }));
    assertThat(text)
        .contains("isn't deterministic")
        .endsWith("had\n  0:00:00.000  run 2\ninstead of\n  0:00:00.000  run 1");
  }

  @Test
  void aReplayRunsOnceAndMayCheckNothing() {
    AtomicInteger runs = new AtomicInteger();
    Consumer<Scenario<String, String>> setUp =
        scenario -> {
          runs.incrementAndGet();
          numbers(scenario, 1);
          scenario.atEnd("true", _ -> true);
        };
    TestSystem.replay(Actor.CODEC, "1:", setUp);
    assertThat(runs).hasValue(1);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TestSystem.replay(Actor.CODEC, "1:x2", setUp))
        .withMessageContaining("isn't a run");
  }
}

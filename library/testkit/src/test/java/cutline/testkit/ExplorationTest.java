package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.Context;
import cutline.api.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ExplorationTest {

  private static void explore(Consumer<Scenario<String, String>> setUp) {
    TestSystem.explore(Actor.CODEC, 1, 200, setUp);
  }

  /** A sends one message to B, which reacts. */
  private static void oneMessage(
      Scenario<String, String> scenario, BiConsumer<String, Context<String>> reaction) {
    var a = scenario.system().add("A", Actor::new);
    scenario.system().add("B", () -> new Actor(reaction));
    scenario.workload(1, _ -> a.run((_, context) -> context.send("B", "x")));
  }

  /** A rule that always holds, and notes what it has seen. */
  private static boolean note(Set<String> seen, String outcome) {
    seen.add(outcome);
    return true;
  }

  @Test
  void aRunThatChecksNothingFails() {
    assertThatThrownBy(() -> explore(scenario -> oneMessage(scenario, (_, _) -> {})))
        .hasMessageContaining("add a rule");
    assertThatThrownBy(() ->
            explore(scenario -> {
              scenario.system().add("A", Actor::new).run((_, _) -> {});
              scenario.always("true", _ -> true);
            }))
        .hasMessageContaining("add a workload");
    assertThatThrownBy(() ->
            explore(scenario -> {
              var a = scenario.system().add("A", Actor::new);
              a.run((_, context) -> context.setTimer("no request", context.now().plusSeconds(1)));
              scenario.workload(
                  1,
                  _ ->
                      a.run((_, _) -> {
                        throw new RefusedException(RefusedException.Reason.BUSY, "planned");
                      }));
              scenario.always("true", _ -> true);
            }))
        .hasMessageContaining("no request of the workload has succeeded");
    assertThatThrownBy(() ->
            TestSystem.explore(
                Actor.CODEC,
                1,
                1,
                scenario -> {
                  var a = scenario.system().add("A", Actor::new);
                  a.run((_, context) -> context.setTimer("t", context.now().plusSeconds(1)));
                  a.crash(); // Until the faults have ended.
                  scenario.always("true", _ -> true);
                }))
        .hasMessageContaining("no snapshot was completed");
  }

  @Test
  void aRuleThatIsBrokenOnlyMeanwhileIsFound() {
    assertThatThrownBy(() ->
            explore(scenario -> {
              oneMessage(scenario, (_, _) -> {});
              scenario.always("nothing is in flight", snapshot -> snapshot.inFlight().isEmpty());
            }))
        .hasMessageContaining("the rule \"nothing is in flight\" is broken in a snapshot")
        .hasMessageContaining("in flight: [x from A to B]");
  }

  @Test
  void crashesFallAtEveryPointOfAStep() {
    Set<String> outcomes = new TreeSet<>();
    explore(scenario -> {
      List<String> done = new ArrayList<>();
      oneMessage(
          scenario,
          (_, context) -> {
            done.add("call");
            context.afterCommit(() -> done.add("first"));
            context.afterCommit(() -> done.add("second"));
          });
      scenario.atEnd("any outcome", _ -> note(outcomes, String.join(" ", done)));
    });
    assertThat(outcomes)
        .contains("call", "call first", "call first second", "call call first second");
  }

  @Test
  void outagesOutlastAMonthsTimerSoThatItBeatsAnAnswerThatWasSentInTime() {
    Set<String> orders = new TreeSet<>();
    explore(scenario -> {
      var a = scenario.system().add("A", Actor::new);
      var b = scenario.system().add("B", Actor::new);
      a.run((_, context) -> context.setTimer("timeout ", context.now().plus(Duration.ofDays(30))));
      b.run((_, context) -> context.send("A", "answer "));
      scenario.workload(1, _ -> a.run((_, _) -> {}));
      scenario.atEnd("any order", snapshot -> note(orders, "" + snapshot.states().get("A")));
    });
    assertThat(orders).containsExactly("answer timeout ", "timeout answer ");
  }

  @Test
  void faultsAndSettlingLastLongEnoughForTimersThatAreSetLate() {
    Set<String> outcomes = new TreeSet<>();
    explore(scenario -> {
      List<String> done = new ArrayList<>();
      oneMessage(
          scenario,
          (key, context) -> {
            switch (key) {
              case "x" -> context.setTimer("soon", context.now().plus(Duration.ofMinutes(15)));
              case "soon" -> context.setTimer("late", context.now().plus(Duration.ofDays(1)));
              default -> context.afterCommit(() -> done.add("action"));
            }
          });
      scenario.atEnd("no timer is left", snapshot -> snapshot.timers("B").isEmpty());
      scenario.atEnd("any outcome", _ -> note(outcomes, String.join(" ", done)));
    });
    assertThat(outcomes).containsExactly("", "action");
  }

  @Test
  void theTimersOfASavedSnapshotCountForTheSettlingTime(@TempDir Path directory) throws Exception {
    TestSystem<String, String> old = new TestSystem<>(Actor.CODEC);
    Path file = directory.resolve("saved");
    old.add("A", Actor::new)
        .snapshot()
        .withTimers("B", Map.of("t", old.now().plusSeconds(3_600)))
        .save(file);
    TestSystem.explore(
        Actor.CODEC,
        1,
        5,
        scenario -> {
          scenario.system().add("A", Actor::new);
          scenario.system().add("B", Actor::new);
          scenario.system().startFrom(file, old.now());
          scenario.atEnd("the timer has fired", snapshot -> "t".equals(snapshot.states().get("B")));
        });
  }

  @Test
  void aChainOfRetriesHasTimeToEnd() {
    TestSystem.explore(
        Actor.CODEC,
        1,
        10,
        scenario -> {
          oneMessage(
              scenario,
              (key, context) -> {
                if (key.length() < 12) {
                  context.setTimer(key + "x", context.now().plus(Duration.ofDays(1)));
                }
              });
          scenario.atEnd("no timer is left", snapshot -> snapshot.timers("B").isEmpty());
        });
  }

  @Test
  void someAnswersComeAfterTheirTimeout() {
    Set<String> orders = new TreeSet<>();
    explore(scenario -> {
      var a = scenario.system().add("A", Actor::new);
      scenario.workload(
          1,
          _ ->
              a.run((_, context) -> {
                context.setTimer("timeout ", context.now().plus(Duration.ofMinutes(15)));
                context.afterCommit(() ->
                    a.runLater(
                        Duration.ofSeconds(2), (actor, later) -> actor.onTimer("answer ", later)));
              }));
      scenario.atEnd("any order", snapshot -> note(orders, "" + snapshot.states().get("A")));
    });
    assertThat(orders).contains("answer timeout ", "timeout answer ", "timeout ");
  }

  @Test
  void endlessMessagesFailEvenBesideAHeartbeat() {
    assertThatThrownBy(() ->
            explore(scenario -> {
              TestSystem<String, String> system = scenario.system();
              system.maxCalls(1_000);
              var a = system.add("A", () -> new Actor((_, context) -> context.send("B", "x")));
              system.add(
                  "B",
                  () ->
                      new Actor((key, context) -> {
                        context.send("A", "x");
                        context.setTimer(key, context.now().plusSeconds(1));
                      }));
              scenario.workload(1, _ -> a.run((_, context) -> context.send("B", "x")));
              scenario.atEnd("true", _ -> true);
            }))
        .hasMessageContaining("without a break");
  }

  @Test
  void anExceptionInTheWorkloadNamesTheSeed() {
    assertThatThrownBy(() ->
            explore(scenario -> {
              var a = scenario.system().add("A", Actor::new);
              scenario.workload(1, _ -> a.run((_, context) -> context.send("Z", "x")));
              scenario.atEnd("true", _ -> true);
            }))
        .hasMessageStartingWith("Seed 1: ")
        .hasRootCauseInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aWorkloadWhoseLaterCallsAllFailChecksNothing() {
    assertThatThrownBy(() ->
            TestSystem.explore(
                Actor.CODEC,
                1,
                5,
                scenario -> {
                  var a = scenario.system().add("A", Actor::new);
                  a.run(
                      (_, context) -> context.setTimer("no request", context.now().plusSeconds(1)));
                  scenario.workload(
                      1,
                      _ ->
                          a.runLater(
                              Duration.ZERO,
                              (_, _) -> {
                                throw new RefusedException(RefusedException.Reason.BUSY, "planned");
                              }));
                  scenario.atEnd("true", _ -> true);
                }))
        .hasMessageContaining("no request of the workload has succeeded");
  }

  @Test
  void aNodeIsSometimesCutOffFromAllOthers() {
    List<String> steps = new ArrayList<>();
    TestSystem.explore(
        Actor.CODEC,
        1,
        20,
        scenario -> {
          oneMessage(scenario, (_, _) -> {});
          List.of("C", "D").forEach(name -> scenario.system().add(name, Actor::new));
          scenario.atEnd("any steps", _ -> steps.addAll(scenario.system().steps()));
        });
    assertThat(steps).anyMatch(step -> step.matches(".* is cut off from [AB], C, D"));
  }

  /** An outbox that repeats its open requests only when its process starts. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void codeCanRunAfterEachStart(boolean isOutsideTheNode) {
    Summary summary =
        TestSystem.explore(
            Actor.CODEC,
            1,
            30,
            scenario -> {
              TestSystem<String, String> system = scenario.system();
              List<TestNode<String, String, Actor>> node = new ArrayList<>();
              BiConsumer<Actor, Context<String>> close =
                  (_, context) -> context.keyedState("open", String.class).clear();
              node.add(
                  system.add(
                      "A",
                      () -> {
                        if (isOutsideTheNode) {
                          system.later(Duration.ZERO, () -> node.getFirst().run(close));
                        } else {
                          node.getFirst().runLater(Duration.ZERO, close);
                        }
                        return new Actor();
                      }));
              scenario.workload(
                  3,
                  _ ->
                      node.getFirst()
                          .run((_, context) -> {
                            context.keyedState("open", String.class).put("mail", "");
                            context.afterCommit(
                                () -> node.getFirst().runLater(Duration.ofSeconds(1), close));
                          }));
              scenario.atEnd(
                  "nothing is open", snapshot -> snapshot.keyedStateNames("A").isEmpty());
            });
    assertThat(summary.crashes()).isGreaterThan(5);
  }

  @Test
  void theEndHealsWhatTheWorkloadHasBroken() {
    TestSystem.explore(
        Actor.CODEC,
        1,
        20,
        scenario -> {
          var a = scenario.system().add("A", Actor::new);
          var b = scenario.system().add("B", Actor::new);
          a.run((_, context) -> context.send("B", "x"));
          b.crash();
          scenario.workload(1, _ -> scenario.system().cut("A", "B"));
          scenario.settleFor(Duration.ofSeconds(1));
          scenario.atEnd("B has the message", snapshot -> "x".equals(snapshot.states().get("B")));
        });
  }
}

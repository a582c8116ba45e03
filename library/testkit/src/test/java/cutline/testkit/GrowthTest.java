package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.GlobalSnapshot;
import cutline.api.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds nodes to a running system, by hand and by a seed. */
class GrowthTest {

  private final TestSystem<String, String> system = new TestSystem<>(Actor.CODEC);
  private final TestNode<String, String, Actor> a = system.add("A", Actor::new);
  private final TestNode<String, String, Actor> b = system.add("B", Actor::new);

  private static void send(TestNode<String, String, Actor> from, String to, String message) {
    from.run((_, context) -> context.send(to, message));
  }

  private void restart(String names) {
    names.chars().forEach(name -> system.world.node(Character.toString(name)).restart());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ABC", "ACB", "BAC", "BCA", "CAB", "CBA"})
  void theNodesRestartInAnyOrder(String order) {
    var c = system.grow("C", Actor::new);
    assertThat(c.isRunning()).isFalse();
    for (String name : order.split("", 3)) {
      restart(name);
      send(a, "B", "x");
      system.deliver();
    }
    assertThat(b.state()).isEqualTo("xxx");
    send(c, "A", "hello");
    GlobalSnapshot<String, String> snapshot = a.snapshot();
    assertThat(snapshot.states()).containsOnlyKeys("A", "B", "C");
    assertThat(snapshot.inFlight())
        .containsExactly(new GlobalSnapshot.InFlight<>("C", "A", "hello"));
  }

  @Test
  void aJoiningNodeConfirmsNothingUntilItHasMetAllItsPeers() {
    var c = system.grow("C", Actor::new);
    restart("CA");
    send(a, "C", "early");
    Instant before = system.now();
    assertThatThrownBy(() -> send(c, "A", "refused"))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(RefusedException.Reason.PEER_OFFLINE))
        .hasMessageContaining("C is waiting for B");
    assertThat(system.now()).isEqualTo(before.plusSeconds(10));
    assertThat(c.state()).isEmpty();
    system.later(Duration.ofSeconds(3), b::restart);
    send(c, "A", "confirmed");
    system.deliver();
    assertThat(List.of(a.state(), c.state())).containsExactly("confirmed", "early");

    b.crash();
    c.restart();
    before = system.now();
    send(c, "A", "at once");
    assertThat(system.now()).isEqualTo(before);
  }

  @Test
  void aLongRolloutTakesFewEvents() {
    system.grow("C", Actor::new);
    restart("CA");
    system.advance(Duration.ofDays(1));
    restart("B");
    system.deliver();
    assertThat(a.snapshot().states()).containsOnlyKeys("A", "B", "C");
    // A waiting node still takes a step every 10 seconds, to see whether it must warn again.
    assertThat(system.world.scheduler.events()).isLessThan(10_000);
  }

  @Test
  void callsThatWaitForAJoiningNodeDoNotOverflowTheStack() {
    var c = system.grow("C", Actor::new);
    c.restart();
    for (int second = 0; second < 5_000; second++) {
      system.later(Duration.ofSeconds(second), () -> send(c, "A", "x"));
    }
    system.advance(Duration.ofHours(2));
    assertThat(system.steps()).anyMatch(step -> step.contains("too many calls wait for C"));
  }

  @Test
  void anOldNodeKnowsTheJoiningNodeOnlyAfterItsRestart() {
    system.grow("C", Actor::new);
    assertThatThrownBy(() -> send(a, "C", "x")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void snapshotsAndRestoresDoNotCrossTheChange() {
    String before = a.snapshot().id();
    var c = system.grow("C", Actor::new);
    restart("A");
    system.deliver();
    assertThatThrownBy(b::snapshot).isInstanceOf(RefusedException.class).hasMessageContaining("C");
    restart("BC");
    assertThatThrownBy(() -> a.restore(before)).isInstanceOf(RefusedException.class);
    String after = c.snapshot().id();
    send(a, "C", "x");
    system.deliver();
    assertThat(c.state()).isEqualTo("x");
    b.restore(after);
    assertThat(c.state()).isEmpty();
  }

  @Test
  void aSystemGrowsTwiceAfterAStartFromASnapshotAndARestore(@TempDir Path directory)
      throws IOException {
    var first = new TestSystem<>(Actor.CODEC);
    var only = first.add("A", Actor::new);
    only.run((actor, context) -> actor.onTimer("saved", context));
    only.snapshot().save(directory.resolve("saved"));
    system.startFrom(directory.resolve("saved"), first.now());
    a.restore(a.snapshot().id());
    var c = system.grow("C", Actor::new);
    restart("CBA");
    send(c, "B", "c");
    var d = system.grow("D", Actor::new);
    restart("ADCB");
    send(d, "C", "d");
    system.deliver();
    assertThat(d.snapshot().states().values()).containsExactly("saved", "c", "d", "");
  }

  @Test
  void aTakenNameIsRefused() {
    assertThatThrownBy(() -> system.grow("B", Actor::new))
        .hasMessageContaining("already a node named B");
  }

  @Test
  void aNodeCannotStartBeforeTheSeedHasAddedIt() {
    assertThat(
            Stories.of(() ->
                TestSystem.replay(
                    Actor.CODEC,
                    "1",
                    scenario -> {
                      scenario.system().add("A", Actor::new);
                      scenario.grow("B", Actor::new).restart();
                    })))
        .contains("B can't start before the seed has added it");
  }

  @Test
  void aFailureBeforeTheGrowthShowsOnlyTheSnapshotsNodes() {
    String text =
        Stories.repeatable(
            Actor.CODEC,
            scenario -> {
              var first = scenario.system().add("A", Actor::new);
              scenario.system().add("B", Actor::new);
              scenario.grow("C", Actor::new);
              scenario.workload(5, _ -> send(first, "B", "x"));
              scenario.always("C is there", snapshot -> snapshot.states().containsKey("C"));
            });
    assertThat(text).contains("B has the state").doesNotContain("C has the state");
  }

  /** Each node counts what it has sent and received, so a snapshot must add up to zero. */
  private static Actor counter() {
    return new Actor(
        (_, context) -> context.keyedState("n", Integer.class).merge("", 1, Integer::sum));
  }

  private static boolean addsUp(GlobalSnapshot<String, String> snapshot) {
    return snapshot.states().keySet().stream()
            .mapToInt(node -> snapshot.keyedState(node, "n", Integer.class).getOrDefault("", 0))
            .sum()
        == -snapshot.inFlight().size();
  }

  @ParameterizedTest
  @ValueSource(strings = {"B+A", "BD+AC", "ABC+D"})
  @Tag("repeated")
  @Tag("long")
  void aSeedChoosesTheMomentAndTheOrder(String shape) {
    String[] names = shape.split("\\+", 2);
    Set<Integer> moments = new HashSet<>();
    Set<Boolean> isJoiningNodeFirst = new HashSet<>();
    Summary summary =
        TestSystem.explore(
            Actor.CODEC,
            1,
            20L * Integer.getInteger("cutline.repeat", 1),
            scenario -> {
              TestSystem<String, String> seeded = scenario.system();
              List<TestNode<String, String, Actor>> nodes = new ArrayList<>();
              names[0]
                  .chars()
                  .forEach(
                      name -> nodes.add(seeded.add(Character.toString(name), GrowthTest::counter)));
              names[1]
                  .chars()
                  .forEach(name ->
                      nodes.add(scenario.grow(Character.toString(name), GrowthTest::counter)));
              List<Integer> requestsBefore = new ArrayList<>();
              scenario.includeRestores();
              scenario.workload(
                  12,
                  request -> {
                    if (seeded.world.nodes.size() < nodes.size()) {
                      requestsBefore.add(request);
                    }
                    var from = nodes.get(seeded.random().nextInt(nodes.size()));
                    from.run((_, context) -> {
                      for (String to : from.driver().peers) {
                        context.send(to, "x");
                        context.keyedState("n", Integer.class).merge("", -1, Integer::sum);
                      }
                    });
                  });
              scenario.always("every message is counted once", GrowthTest::addsUp);
              scenario.atEnd(
                  "the system has grown",
                  snapshot -> {
                    moments.add(requestsBefore.size());
                    isJoiningNodeFirst.add(
                        seeded.steps().stream()
                            .dropWhile(step -> !step.contains("is added"))
                            .filter(step -> step.contains("starts with"))
                            .findFirst()
                            .orElseThrow()
                            .contains(" starts"));
                    return snapshot.states().size() == nodes.size()
                        && snapshot.inFlight().isEmpty();
                  });
            });
    assertThat(moments).hasSizeGreaterThan(5);
    assertThat(isJoiningNodeFirst).containsOnly(true, false);
    assertThat(summary.snapshotsWithMessages()).isPositive();
  }
}

package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotResult;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.node.World.Mix;
import cutline.runtime.node.World.Restore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Repeats a run with a restore. Each time, a process crashes right before or right after a
 * different commit, and restarts from its store. The restore must affect all processes or none, its
 * outcome must be reported correctly, and the system must continue to work.
 */
class CrashAtEveryRestoreCommitTest {

  private static final Mix TRAFFIC = new Mix(500, 0, 0, 0, 0);

  private final List<SnapshotResult<State, Coins>> snapshots = new ArrayList<>();
  private int undone;

  private int history(
      long seed, String victim, int incarnations, BiConsumer<FragileStore, Integer> fate) {
    World world = World.of(seed, "A", "B", "C");
    world.run(60, TRAFFIC);
    world.request("B", "first");
    world.run(60, TRAFFIC).settle();
    world.run(60, TRAFFIC);
    // This snapshot must still be undecided when the restore is requested, so run only a few steps.
    world.request("C", "open");
    world.run(5, TRAFFIC);
    FragileStore store = world.host(victim).store;
    int before = store.commits();
    fate.accept(store, before);
    Restore wanted = world.requestRestore("A", world.complete().getFirst(), World.LONG);
    world.run(60, TRAFFIC).settle().assertTogether();
    int commits = store.commits() - before;
    assertThat(world.host(victim).incarnations).isEqualTo(incarnations);
    long epoch = world.host("A").epoch();
    undone += epoch == 0 ? 1 : 0;
    assertTruth(world, wanted, epoch);
    world.restore(wanted).assertTogether();
    assertThat(world.host("A").epoch()).isEqualTo(1);
    goesOn(world);
    return commits;
  }

  private static void assertTruth(World world, Restore wanted, long epoch) {
    assertThat(world.host("A").told.endsOf(wanted.request()))
        .allSatisfy(end -> {
          if (epoch == 0) {
            assertThat(end.failure()).isNotNull();
          } else {
            assertThat(end.failure()).isNull();
          }
        });
  }

  private void goesOn(World world) {
    world.requests.clear();
    world.run(30, TRAFFIC);
    for (String name : world.topology.names()) {
      world.request(name, "late of " + name);
    }
    world.run(30, TRAFFIC).settle().repeatRequests();
    snapshots.addAll(world.audit());
  }

  @ParameterizedTest
  @CsvSource({"1,A", "2,B", "3,C"})
  void allAreRestoredOrNone(long seed, String victim) {
    int commits = history(seed, victim, 1, (_, _) -> {});
    assertThat(commits).isGreaterThan(4);
    for (int commit = 1; commit <= commits; commit++) {
      int at = commit;
      history(seed, victim, 2, (store, before) -> store.crashBefore(before + at));
      history(seed, victim, 2, (store, before) -> store.crashAfter(before + at));
    }
    assertThat(snapshots.stream().filter(snapshot -> !snapshot.channels().isEmpty()).count())
        .as("snapshots with coins in flight, out of %d", snapshots.size())
        .isGreaterThan(snapshots.size() / 2);
    if (victim.equals("A")) {
      assertThat(undone).as("aborted restores").isBetween(1, 2 * commits - 1);
    } else {
      assertThat(undone).as("aborted restores").isZero();
    }
  }
}

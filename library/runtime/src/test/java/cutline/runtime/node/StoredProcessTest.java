package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.node.World.Mix;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Simulates a user who restores a system by hand after one process has lost its data. */
class StoredProcessTest {

  private static final Mix TRAFFIC = new Mix(500, 0, 0, 0, 0);

  @Test
  void allCanBeRestoredWithAnOldCopyOfOne() throws Exception {
    World world = World.of(3, "A", "B", "C").run(30, TRAFFIC);
    world.request("B", "first");
    world.run(30, TRAFFIC).settle();
    SnapshotResult<State, Coins> snapshot = world.complete().getFirst();
    SnapshotId id = Objects.requireNonNull(snapshot.id());
    assertThat(snapshot.channels()).isNotEmpty();
    FragileStore copy = world.host("A").store.copy();
    for (int start = 0; start < 3; start++) {
      world.crash("A");
      world.start("A");
      world.run(20, TRAFFIC).settle();
    }
    Map<String, Long> incarnations = StoredProcess.read(world.host("B").store).incarnations();

    // A starts a restore, but loses its disk before it can decide.
    world.requestRestore("A", snapshot, World.LONG);
    world.step();
    world.crash("A");
    world.runFor(World.LONG);
    assertThat(world.host("B").restoring()).contains(id);
    world.crash("B");
    world.crash("C");
    world.host("A").store.replace(copy);

    for (String name : world.topology.names()) {
      FragileStore store = world.host(name).store;
      assertThat(StoredProcess.read(store).processes()).containsExactly("A", "B", "C");
      assertThat(StoredProcess.canRestore(store, id)).isTrue();
      assertThat(StoredProcess.canRestore(store, new SnapshotId("B", 1, 2))).isFalse();
      StoredProcess.restore(store, id, 1, "by hand", incarnations.getOrDefault(name, 0L));
    }
    world.topology.names().forEach(world::start);
    world.settle().assertTogether();
    assertThat(world.topology.names())
        .allSatisfy(name -> assertThat(world.host(name).restoring()).isEmpty());
    world.run(60, TRAFFIC).settle();
    world.request("C", "later");
    world.settle();
    assertThat(
            world.complete().getLast().states().values().stream().mapToLong(State::balance).sum())
        .isEqualTo(3L * World.SHARE);
  }
}

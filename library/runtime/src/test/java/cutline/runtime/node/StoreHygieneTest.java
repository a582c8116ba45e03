package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.node.World.Host;
import cutline.runtime.node.World.Mix;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Even after a long run, the store must contain little more than each initiator's last 16
 * snapshots.
 */
class StoreHygieneTest {

  private static final int KEPT = 16;

  @Test
  void hundredsOfSnapshotsLeaveNoData() {
    World world = World.of(1, "A", "B", "C");
    for (int round = 0; round < 300; round++) {
      world.run(5, new Mix(500, 0, 0, 0, 100));
      world.request(world.topology.name(round % 3), "request " + round);
      if (round % 2 == 0) {
        world.settle();
      }
    }
    world.settle().audit();
    assertTidy(world);
  }

  @Test
  @Tag("repeated")
  void faultsLeaveNoData() {
    for (long seed = 1; seed <= 2L * Integer.getInteger("cutline.repeat", 1); seed++) {
      World world =
          new World(
              seed,
              World.complete("A", "B", "C"),
              new PurseCodec(50_000),
              Purse.Habit.KEEP,
              config -> config);
      world.run(1_000, new Mix(300, 20, 10, 10, 100)).settle();
      for (int round = 0; round <= 3 * KEPT; round++) {
        world.host(world.topology.name(round % 3)).initiate("late " + round, World.LONG);
        world.settle();
      }
      assertTidy(world);
    }
  }

  private static void assertTidy(World world) {
    for (String name : world.topology.names()) {
      world.host(name).post(access -> access.store("last", new byte[0]));
      world.settle();
      Host host = world.host(name);
      assertThat(host.store.count("entries ")).as("entries of %s", name).isZero();
      assertThat(host.store.count("recording ")).as("recordings of %s", name).isZero();
      assertThat(ids(host, "initiation ")).as("initiations of %s", name).hasSize(KEPT);
      assertThat(ids(host, "report ")).isEqualTo(ids(host, "initiation "));
      assertThat(ids(host, "part ")).as("parts of %s", name).hasSize(3 * KEPT);
      assertThat(host.store.count("")).as("keys of %s", name).isLessThan(KEPT * 32);
    }
  }

  private static Set<String> ids(Host host, String prefix) {
    Set<String> ids = new TreeSet<>();
    host.store.scan(prefix, (key, _) -> ids.add(key.substring(prefix.length()).split(" ", -1)[0]));
    return ids;
  }
}

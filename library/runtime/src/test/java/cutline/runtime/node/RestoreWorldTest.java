package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.NodeConfig;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.node.World.Channels;
import cutline.runtime.node.World.Mix;
import cutline.runtime.saved.SavedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restores snapshots while connections and processes fail at random. Each restore must affect all
 * processes or none, nothing may be lost or duplicated, and later snapshots must be exact. If a
 * test fails, it names the seed. To run only this seed, use {@code -Dcutline.seed=…}.
 */
@Tag("repeated")
@Tag("long")
class RestoreWorldTest {

  private static final int SEEDS = 30 * Integer.getInteger("cutline.repeat", 1);
  private static final List<Channels> KINDS = List.of(Channels.values());
  private static final @Nullable Long ONLY_SEED = Long.getLong("cutline.seed");

  private final List<SnapshotResult<State, Coins>> restored = new ArrayList<>();
  private final List<SnapshotResult<State, Coins>> later = new ArrayList<>();
  private int aborted;
  private int again;

  private static World world(long seed) {
    String[] names =
        switch ((int) (seed % 3)) {
          case 0 -> new String[] {"A", "B"};
          case 1 -> new String[] {"A", "B", "C"};
          default -> new String[] {"A", "B", "C", "D"};
        };
    Random random = new Random(seed);
    boolean delays = seed % 2 == 0;
    return new World(
        seed,
        KINDS.get((int) (seed / 6 % 3)).topology(seed, names),
        new PurseCodec(0),
        Purse.Habit.KEEP,
        config ->
            new NodeConfig(
                config.system(),
                config.name(),
                config.topology(),
                config.random(),
                config.limits(),
                () -> delays ? random.nextLong(50_000_000) : 0,
                () -> Duration.ofMillis(delays ? 50 : 0)));
  }

  private World history(long seed, Mix mix) {
    World world = world(seed).run(500, mix).settle().repeatRequests().assertTogether();
    Audit audit = new Audit(world.topology, (long) World.SHARE * world.topology.size());
    world.complete().forEach(audit::exact);
    world.requests.forEach((request, initiator) ->
        world.host(initiator).told.decisionsOn(request).stream()
            .filter(snapshot -> !snapshot.isComplete())
            .forEach(snapshot -> {
              assertThat(snapshot.status()).isEqualTo(SnapshotStatus.ABORTED);
              assertThat(snapshot.reason()).startsWith("a restore of snapshot ");
            }));
    world.epochs.keySet().forEach(epoch -> restored.add(world.restored(epoch)));
    aborted += world.restoreRequests.size() - world.epochs.size();
    again += world.epochs.size();
    again -= (int) world.epochs.values().stream().map(SavedProcess::getRestored).distinct().count();
    return world;
  }

  private void goesOn(World world) {
    world.requests.clear();
    world.run(60, new Mix(500, 0, 0, 0, 0));
    world.topology.names().forEach(name -> world.request(name, "late of " + name));
    world.run(60, new Mix(500, 0, 0, 0, 0)).settle().repeatRequests();
    later.addAll(world.audit());
  }

  private void forAllSeeds(Mix mix) {
    for (long seed = ONLY_SEED == null ? 1 : ONLY_SEED; seed <= SEEDS; seed++) {
      try {
        goesOn(history(seed, mix));
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
      if (ONLY_SEED != null) {
        return;
      }
    }
    assertThat(restored).as("restores").hasSizeGreaterThan(SEEDS * 3 / 4);
    assertThat(aborted).as("restores that failed").isGreaterThan(SEEDS / 4);
    assertThat(again).as("repeated restores of the same snapshot").isGreaterThan(SEEDS / 8);
    assertInFlight(restored);
    assertInFlight(later);
  }

  private static void assertInFlight(List<SnapshotResult<State, Coins>> snapshots) {
    assertThat(snapshots.stream().filter(snapshot -> !snapshot.channels().isEmpty()).count())
        .as("snapshots with coins in flight, out of %d", snapshots.size())
        .isGreaterThan(snapshots.size() / 2);
  }

  @Test
  void restoresWorkWithoutFaults() {
    forAllSeeds(new Mix(300, 15, 10, 0, 0, 0));
  }

  @Test
  void everythingHappens() {
    forAllSeeds(new Mix(300, 15, 10, 15, 8, 0));
  }
}

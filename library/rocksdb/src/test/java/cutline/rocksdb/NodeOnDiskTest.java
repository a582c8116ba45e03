package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotResult;
import cutline.runtime.node.FragileStore;
import cutline.runtime.node.World;
import cutline.runtime.node.World.Mix;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Crashes processes with durable state while money is moving and snapshots are running. No money
 * may be lost or duplicated, and every snapshot must be complete and exact.
 */
class NodeOnDiskTest {

  /** When a process crashes, relative to a write. */
  private enum When {
    BEFORE,
    WITHIN,
    AFTER
  }

  static final long[] SEEDS =
      LongStream.rangeClosed(1, Integer.getInteger("cutline.repeat", 1)).toArray();
  static final List<String> NAMES = List.of("A", "B", "Zürich");

  @TempDir(factory = MemoryDisk.class)
  Path temp;

  private final Map<String, FragileStore> stores = new TreeMap<>();
  private int directories;

  @AfterEach
  void closeStores() {
    stores.values().forEach(FragileStore::close);
  }

  private FragileStore newStore(String name, Random random, IntPredicate tears) {
    var store = new FragileStore(new TornStore(temp.resolve("" + directories++), random, tears));
    stores.put(name, store);
    return store;
  }

  private static long withMoneyInFlight(List<? extends SnapshotResult<?, ?>> snapshots) {
    return snapshots.stream().filter(snapshot -> !snapshot.channels().isEmpty()).count();
  }

  @ParameterizedTest
  @FieldSource("SEEDS")
  @Tag("repeated")
  @Tag("long")
  void nothingIsLostInManyRandomCrashes(long seed) {
    Random random = new Random(seed);
    NAMES.forEach(name -> newStore(name, random, commit -> commit < 100 && commit % 20 == 0));
    World world = new World(seed, stores).run(1_500, new Mix(300, 30, 0, 30, 0));
    List<? extends SnapshotResult<?, ?>> snapshots = world.settle().repeatRequests().audit();
    assertThat(world.restarts()).isGreaterThan(25);
    assertThat(snapshots).hasSizeGreaterThan(25);
    assertThat(withMoneyInFlight(snapshots)).isGreaterThan(snapshots.size() / 3);
  }

  /** If {@code commit} is 0, nobody crashes. */
  private World history(String victim, int commit, When when) {
    closeStores();
    for (String name : NAMES) {
      int fatal = name.equals(victim) ? commit : 0;
      var store = newStore(name, new Random(commit), each -> each == fatal && when == When.WITHIN);
      store.crashBefore(when == When.BEFORE ? fatal : 0);
      store.crashAfter(when == When.AFTER ? fatal : 0);
    }
    Mix payments = new Mix(500, 0, 0, 0, 0);
    World world = new World(1, stores).run(100, payments);
    world.request("A", "first");
    world.request("B", "second");
    return world.run(200, payments).settle().repeatRequests();
  }

  /**
   * Repeats a run with two simultaneous snapshots. In each run, the victim crashes at a different
   * commit.
   */
  @ParameterizedTest
  @FieldSource("NAMES")
  @Tag("endurance")
  void nothingIsLostInACrashAtAnyWrite(String victim) {
    assertThat(history(victim, 0, When.BEFORE).restarts()).isZero();
    int commits = Objects.requireNonNull(stores.get(victim)).commits();
    assertThat(commits).isGreaterThan(25);
    long inFlight = 0;
    for (int commit = 1; commit <= commits; commit++) {
      for (When when : When.values()) {
        World world = history(victim, commit, when);
        assertThat(world.restarts()).as("%s commit %d", when, commit).isEqualTo(1);
        inFlight += withMoneyInFlight(world.audit());
      }
    }
    assertThat(inFlight).as("of %d snapshots", 6 * commits).isGreaterThan(3L * commits);
  }
}

package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.rocksdb.CrashingStore.When;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Crashes processes with durable state while money is moving and snapshots are running. No money
 * may be lost or duplicated, and every snapshot must be complete and exact.
 */
class NodeOnDiskTest {

  private static final List<When> WHEN = List.of(When.values());

  static final long[] SEEDS =
      LongStream.rangeClosed(1, Integer.getInteger("cutline.repeat", 1)).toArray();
  static final List<String> VICTIMS = DiskSystem.names();

  @TempDir(factory = MemoryDisk.class)
  Path temp;

  @ParameterizedTest
  @FieldSource("SEEDS")
  @Tag("repeated")
  void nothingIsLostInManyRandomCrashes(long seed) throws Exception {
    try (DiskSystem system = new DiskSystem(temp, seed)) {
      for (int turn = 0; turn < 50; turn++) {
        system.run(30);
        system.request(system.anyone().name, "request " + turn);
        if (system.random.nextBoolean()) {
          system.anyone().crash();
        } else {
          system.anyone().store.crashSoon(WHEN.get(system.random.nextInt(WHEN.size())));
        }
      }
      int inFlight = system.settle().audit();
      assertThat(system.crashes()).isGreaterThan(25);
      assertThat(system.snapshots()).isEqualTo(50);
      assertThat(inFlight).isGreaterThan(system.snapshots() / 3);
    }
  }

  private DiskSystem history(String victim, int commit, When when, String trial) throws Exception {
    DiskSystem system = new DiskSystem(temp.resolve(trial), 1);
    system.host(victim).store.crashAt(commit, when);
    system.run(100);
    system.request("A", "first");
    system.request("B", "second");
    return system.run(200).settle();
  }

  /**
   * Repeats a run with two simultaneous snapshots. In each run, the victim crashes at a different
   * commit.
   */
  @ParameterizedTest
  @FieldSource("VICTIMS")
  @Tag("endurance")
  void nothingIsLostInACrashAtAnyWrite(String victim) throws Exception {
    int commits;
    try (DiskSystem system = history(victim, 0, When.BEFORE, "none")) {
      commits = system.host(victim).store.commits();
      assertThat(system.crashes()).isZero();
    }
    assertThat(commits).isGreaterThan(25);
    int snapshots = 0;
    int inFlight = 0;
    for (int commit = 1; commit <= commits; commit++) {
      for (When when : WHEN) {
        try (DiskSystem system = history(victim, commit, when, when + " " + commit)) {
          assertThat(system.crashes()).as("%s commit %d", when, commit).isEqualTo(1);
          inFlight += system.audit();
          snapshots += system.snapshots();
        }
      }
    }
    assertThat(snapshots).isEqualTo(2 * 3 * commits);
    assertThat(inFlight).isGreaterThan(snapshots / 2);
  }
}

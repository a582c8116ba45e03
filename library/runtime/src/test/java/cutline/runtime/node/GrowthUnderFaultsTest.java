package cutline.runtime.node;

import static cutline.runtime.node.Rollout.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.listener.Warning;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Grows a system amid payments, snapshots, restores and crashes. */
class GrowthUnderFaultsTest {

  private static String anyOf(List<String> names, Rollout system) {
    return names.get(system.random.nextInt(names.size()));
  }

  /** Leaves work unfinished, so that the next restart meets it. */
  private static void work(Rollout system, int turns, boolean hasFaults) {
    for (int turn = 0; turn < turns; turn++) {
      String name = anyOf(List.copyOf(system.running.keySet()), system);
      String set = system.get(name).set();
      int choice = system.random.nextInt(100);
      if (choice < 15) {
        system.pay(name, anyOf(Rollout.names(set.replace(name, "")), system));
      } else if (choice < 19) {
        var _ = system.initiate(name);
      } else if (choice == 19 && hasFaults && system.lastDecision().isComplete()) {
        system.beginRestore(name, Objects.requireNonNull(system.lastDecision().id()));
      } else if (choice == 20 && hasFaults) {
        system.start(name, set);
      } else if (!system.step() || choice < 25) {
        system.pass(Duration.ofMillis(100));
      }
    }
  }

  private static long finish(Rollout system, String set) {
    long withCoinsInFlight = system.finish(set);
    assertThat(system.told.warningKinds)
        .as("%s", system.told.warnings)
        .doesNotContain(
            Warning.Kind.WRONG_IDENTITY,
            Warning.Kind.OUTDATED_STATE,
            Warning.Kind.LOST_STATE,
            Warning.Kind.PROTOCOL_ERROR);
    return withCoinsInFlight;
  }

  /** Returns how many commits the victim has made during the rollout. */
  private static int rollout(String victim, Consumer<FragileStore> fate)
      throws Store.StoreException {
    Rollout system = new Rollout(1).fill(OLD).found().restoreOnce();
    work(system, 40, false);
    FragileStore store = system.store(victim);
    int before = store.commits();
    fate.accept(store);
    for (String name : List.of("D", "E", "B", "F")) {
      work(system.start(name, "BDEF"), 40, false);
    }
    int commits = system.run(2).store(victim).commits() - before;
    store.crashBefore(0);
    store.crashAfter(0);
    assertThat(finish(system, "BDEF")).isPositive();
    return commits;
  }

  @ParameterizedTest
  @ValueSource(strings = {"B", "D", "E", "F"})
  @Tag("long")
  void aCrashAtAnyCommitOfTheChangeDoesNoHarm(String victim) throws Store.StoreException {
    int commits = rollout(victim, _ -> {});
    assertThat(commits).isGreaterThan(4);
    for (int commit = 1; commit <= commits; commit++) {
      int at = commit;
      rollout(victim, store -> store.crashBefore(store.commits() + at));
      rollout(victim, store -> store.crashAfter(store.commits() + at));
    }
  }

  @Test
  @Tag("repeated")
  void everyCompleteSnapshotIsExactInAnyOrder() throws Store.StoreException {
    long withCoinsInFlight = 0;
    int seeds = 10 * Integer.getInteger("cutline.repeat", 1);
    for (int seed = 0; seed < seeds; seed++) {
      Rollout system = new Rollout(seed).fill(seed % 2 == 0 ? OLD : "").found();
      system.snapshot("B");
      for (String set : seed % 3 == 0 ? List.of("BDEF", "ABDEFZ") : List.of("ABDEFZ")) {
        work(system, 100, true);
        List<String> order = new ArrayList<>(Rollout.names(set));
        Collections.shuffle(order, system.random);
        order.forEach(name -> work(system.start(name, set), system.random.nextInt(80), true));
      }
      work(system, 400, true);
      withCoinsInFlight += finish(system.run(10), "ABDEFZ");
    }
    assertThat(withCoinsInFlight).isGreaterThan(seeds);
  }
}

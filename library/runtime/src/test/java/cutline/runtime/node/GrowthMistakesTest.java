package cutline.runtime.node;

import static cutline.runtime.node.Rollout.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.process.status.Status.State;
import cutline.runtime.store.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Growth lets no wrong store in, and loses no process. The initial members are B, D and F. */
class GrowthMistakesTest {

  private static final String NEW = "BDEF";

  private final Rollout system = new Rollout(1);

  @Test
  void anInitialMemberThatHasLostItsStoreIsRefusedEvenIfItMeetsTheJoiningNodeFirst() {
    FragileStore real = system.found().restoreOnce().roll("EB", NEW).stop(OLD).store("D");
    system.stores.remove("D");
    system.roll("DDDDD", NEW).roll("BF", NEW).run(6);
    assertThat(system.connected("D")).isEmpty();
    assertThat(system.isUp("D")).isFalse();
    assertThat(system.tryStart("D", "DE")).contains("knows that this store isn't the newest");
    system.stores.put("D", real);
    system.roll("D", NEW).finish(NEW);
  }

  @Test
  void anInitialMemberThatHasForgottenItsSnapshotIsRefusedAndCantBeLeftOut()
      throws Store.StoreException {
    system.fill("BD").found().roll("EBDF", NEW).run(6);
    assertThat(system.connected("F")).isEmpty();
    assertThat(system.isUp("F")).isFalse();
    assertThat(system.told.warnings).anyMatch(line -> line.contains("different systems"));
    assertThat(system.tryStart("B", "BD"))
        .startsWith("F is missing from the peers, but is part of");
  }

  @Test
  void aJoiningNodeThatLosesItsStoreAfterTheRolloutIsRefused() {
    SnapshotId before = system.found().snapshot("B");
    system.roll("BDFE", NEW).stop("E").stores.remove("E");
    assertThat(system.run(1).roll("E", NEW).isUp("E")).isFalse();
    assertThat(system.isUp("B")).isTrue();
    assertThat(system.restore("B", before)).endsWith("take a new one");
    assertThat(system.tryStart("B", OLD))
        .startsWith("E is missing from the peers, but is part of")
        .contains("GlobalSnapshot.without");
  }

  @Test
  void anOldCopyIsRefusedIfOnlyTheJoiningNodeKnowsBetter() {
    FragileStore copy = system.found().roll("EBF", NEW).stop(OLD).store("D").moved();
    system.roll("D", NEW).pay("D", "E").run(1);
    assertThat(system.get("E").purse().capture().balance()).isEqualTo(1);
    system.stop("DE").stores.put("D", copy);
    system.roll("BF", NEW);
    assertThat(system.roll("DDD", OLD).isUp("D"))
        .as("without the joining node as a peer")
        .isFalse();
    assertThat(system.roll("D", NEW).isUp("D")).as("while the joining node is down").isFalse();
    assertThat(system.roll("E", NEW).isUp("D")).isFalse();
    assertThat(system.told.warnings)
        .anyMatch(line -> line.startsWith("D was started from an old copy"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWrongStoreThatHasRunAloneSkipsNoPeer(boolean isCopy) {
    FragileStore copy = system.roll("B", "B").store("B").moved();
    system.roll("BE", "BE").pay("B", "E").run(1).stop("BE");
    system.stores.put("B", isCopy ? copy : new FragileStore().moved());
    assertThat(system.roll("B", "B").isUp("B")).isTrue();
    for (int start = 0; start < 3; start++) {
      assertThat(system.roll("B", "BE").isUp("B")).isFalse();
    }
    assertThat(system.roll("E", "BE").isUp("B")).isFalse();
    assertThat(system.access("B").startupState()).isEqualTo(State.STALE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"started", "taken out", "trusted"})
  void aSingleNodeThatGrowsWaitsForItsFirstPeer(String wayOut) {
    assertThat(system.roll("B", "B").roll("B", "BE").run(10).isUp("B")).isFalse();
    assertThat(system.told.warnings.getLast())
        .startsWith("B is waiting for E (can't be reached). Its store has only run alone")
        .endsWith("say so, and restart");
    switch (wayOut) {
      case "started" -> system.roll("E", "BE").stop("E");
      case "taken out" -> system.roll("B", "B");
      default -> system.stop("B").store("B").recordLocation();
    }
    for (int start = 0; start < 2; start++) {
      assertThat(system.roll("B", wayOut.equals("taken out") ? "B" : "BE").isUp("B")).isTrue();
    }
  }

  @Test
  void afterAnAcceptedLossOnlyANameThatHasNeverConnectedCanBeTakenOut() {
    system.found().roll("EBDF", NEW).roll("B", NEW + "X");
    system.stop("B").stores.put("B", system.store("B").withAcceptedLoss());
    assertThat(system.roll("B", NEW + "X").isUp("B")).isFalse();
    system.move("B");
    assertThat(system.tryStart("B", OLD)).startsWith("E is missing from the peers");
    system.roll("B", NEW).finish(NEW);
  }

  @Test
  void anAcceptedLossCoversAJoiningNodeThatOnlyALostStartHasMet() {
    FragileStore copy = system.found().roll(OLD, NEW).store("B").copy();
    system.roll("BE", NEW).stop("B").stores.put("B", copy.withAcceptedLoss());
    assertThat(system.roll("B", NEW).run(6).connected("B")).isEqualTo("DEF");
  }

  @Test
  void aNameWithWaitingMessagesStaysAndTheRefusedStartChangesNothing() {
    system.found().roll("D", NEW).pay("D", "E").run(1);
    int commits = system.store("D").commits();
    assertThat(system.tryStart("D", "ABDF"))
        .startsWith("E is missing from the peers, but has messages waiting");
    assertThat(system.store("D").commits()).isEqualTo(commits);
    system.roll("DEBF", NEW).finish(NEW);
  }

  @Test
  void aNameStaysIfOnlyTheJoiningNodeHasCompletedTheirHandshake() {
    system.found().roll(OLD, "ABDF").start("A", "ABDF");
    while (!system.connected("A").contains("B")) {
      system.step("B");
      system.step("D");
      system.step("F");
    }
    assertThat(system.tryStart("B", OLD)).startsWith("A is missing from the peers");
  }

  @Test
  void aJoiningNodeWithWrongPeersHoldsUpNobodyAndCorrectsThem() {
    system.found().restoreOnce().roll("E", "BDEX");
    for (String name : Rollout.names(OLD)) {
      assertThat(system.start(name, NEW).isUp(name)).isTrue();
    }
    system.pay("B", "E").run(1).roll("E", NEW).finish(NEW);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", OLD})
  void aJoiningNodeThatHasRunAloneNeitherJoinsNorStopsAnybody(String filled)
      throws Store.StoreException {
    system.fill(filled).found().roll("E", "E");
    assertThat(system.restore("E", system.snapshot("E"))).isEmpty();
    system.roll("EBDF", NEW).run(6);
    assertThat(system.connected("E")).isEmpty();
    assertThat(Rollout.names(OLD)).allMatch(system::isUp);
    assertThat(system.told.warnings)
        .anyMatch(line -> line.endsWith("start the new node on a new store"));
    system.stop("E").stores.remove("E");
    system.told.decisions.clear();
    system.roll("E", NEW).finish(NEW);
  }

  @Test
  void twoSystemsWithTheSameNameDontMerge() {
    assertThat(system.roll("B", "B").roll("DF", "DF").connected("D")).isEqualTo("F");
    system.roll(OLD, OLD).run(6);
    assertThat(system.connected("B")).isEmpty();
  }

  @Test
  void aJoiningNodesFalseReportEndsWithItsStore() {
    FragileStore real = system.roll("B", "B").restoreOnce().stop("B").store("B");
    system.stores.remove("B");
    system.roll("EB", "BE").stop("B").stores.put("B", real);
    assertThat(system.roll("B", "BE").isUp("B")).isFalse();
    system.stop("E").stores.remove("E");
    assertThat(system.roll("EB", "BE").isUp("B")).isTrue();
  }

  @Test
  void anEmptyStoreBlocksNoCallsInASystemThatHasStartedFromASnapshot() throws Store.StoreException {
    system.fill(OLD).found().roll("EBDF", NEW).stop("E").stores.remove("E");
    assertThat(system.roll("E", NEW).run(6).isUp("E")).isFalse();
    assertThat(Rollout.names(OLD)).allMatch(system::isUp);
  }

  @Test
  void aJoiningNodeWithAnotherSystemsNameNeitherJoinsNorHoldsUpAnybody() {
    system.found().system = "typo";
    system.roll("E", NEW).system = "bank";
    system.roll(OLD, NEW).run(6);
    assertThat(system.connected("E")).isEmpty();
    assertThat(Rollout.names(OLD)).allMatch(system::isUp);
  }
}

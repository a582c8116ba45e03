package cutline.runtime.node;

import static cutline.runtime.node.Rollout.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.listener.Warning;
import cutline.runtime.store.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** B, D and F add joining nodes. A dials them all, Z is dialed by all, and E does some of each. */
class GrowthTest {

  private final Rollout system = new Rollout(1);

  @AfterEach
  void nobodyWasTakenForAStrangerOrAnOldCopy() {
    assertThat(system.told.warningKinds)
        .as("%s", system.told.warnings)
        .doesNotContain(
            Warning.Kind.WRONG_IDENTITY,
            Warning.Kind.OUTDATED_STATE,
            Warning.Kind.LOST_STATE,
            Warning.Kind.PROTOCOL_ERROR);
    assertThat(system.told.decisions)
        .noneMatch(each -> String.valueOf(each.decided().snapshot().reason()).contains("invalid"));
  }

  @ParameterizedTest
  @CsvSource({"A,ABDF", "Z,ZBDF", "A,BDFA", "Z,BDFZ", "E,FEBD"})
  void oldProcessesNeverWaitForAJoiningNodeThatKnowsNeitherOriginNorEpoch(
      String fresh, String order) throws Store.StoreException {
    system.fill(OLD).found().restoreOnce();
    for (String name : order.chars().mapToObj(Character::toString).toList()) {
      assertThat(system.running.containsKey(fresh) && system.isUp(fresh)).isFalse();
      system.start(name, OLD + fresh);
      if (!name.equals(fresh)) {
        assertThat(system.isUp(name)).as("%s is up at once", name).isTrue();
        system.pay(name, fresh);
      }
      system.run(2);
      OLD.chars().forEach(old -> assertThat(system.isUp(Character.toString(old))).isTrue());
    }
    assertThat(system.get(fresh).purse().capture().balance()).isEqualTo(3);
    assertThat(system.restoreOnce().finish(OLD + fresh)).isPositive();
  }

  @Test
  void aReplyToANameThatIsStillUnknownWaitsForTheRestart() {
    system.found().habit = (purse, _, _, sender) -> purse.pay("E", 1, 0, sender);
    system.roll("F", OLD).pay("D", "F").run(1);
    assertThat(system.access("F").blockedMessages()).hasSize(1);
    system.roll("F", "BDEF").habit = Purse.Habit.KEEP;
    assertThat(system.access("F").blockedMessages()).isEmpty();
    system.roll("BDE", "BDEF");
    assertThat(system.get("E").purse().capture().balance()).isEqualTo(1);
  }

  @Test
  void aSingleProcessGrows() {
    system.roll("B", "B").snapshot("B");
    system.roll("BE", "BE").pay("B", "E").run(1).snapshot("E");
    assertThat(system.lastDecision().states().values())
        .extracting(Purse.State::balance)
        .containsExactly(999L, 1L);
  }

  @Test
  void aJoiningNodeJoinsSnapshotsWhoseNumbersAreHigh() {
    system.found();
    for (int taken = 0; taken < 1_100; taken++) {
      var _ = system.initiate("B");
      while (system.step()) {}
    }
    system.roll("BDEF", "BDEF").finish("BDEF");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", OLD})
  void aJoiningNodeThatHasJoinedDoesNotHoldUpAnother(String filled) throws Store.StoreException {
    system.fill(filled).found().restoreOnce().restoreOnce();
    system.roll("AZ", "ABDFZ").roll("B", "ABDF").run(6).roll(OLD, "ABDFZ");
    system.restoreOnce().finish("ABDFZ");
  }

  @Test
  void aJoiningNodeIsUpOnlyOnceItHasBeenConnectedToEveryPeer() {
    system.found().roll("ABDF", "ABDFZ");
    assertThat(system.isUp("A")).isFalse();
    system.roll(OLD, OLD).roll("Z", "ABDFZ").run(6); // All peers have verified A by now.
    assertThat(system.isUp("A")).isFalse();
    assertThat(system.roll("A", "ABDFZ").isUp("A")).isFalse();
    system.snapshot("B");
    system.roll(OLD, "ABDFZ").finish("ABDFZ");
  }

  @Test
  void aWaitingJoiningNodeAndThePeerThatLacksItSayWhatToDo() {
    system.found().roll("EBD", "BDEF").run(10);
    assertThat(system.told.warnings)
        .anyMatch(line ->
            line.startsWith("E is waiting for F (running without E as a peer). All nodes need"))
        .anyMatch(line ->
            line.endsWith("E is not a peer of F yet: to add it, restart F with the new peers"));
  }

  @Test
  void duringARolloutSnapshotsAndRestoresFailAtOnceAndNameWhatIsMissing() {
    SnapshotId before = system.found().snapshot("B");
    system.roll("ED", "BDEF").pay("D", "E");
    for (String name : Rollout.names(OLD)) {
      assertThat(system.trySnapshot(name)).endsWith("the same peers yet: B lacks E, F lacks E");
      assertThat(system.restore(name, before)).endsWith("B lacks E, F lacks E");
      assertThat(system.access(name).restorable()).isEmpty();
    }
    system.roll("BF", "BDEF");
    assertThat(system.access("B").restorable()).isEmpty();
    assertThat(system.restore("B", before))
        .endsWith("before the system of B consisted of B, D, E, F: take a new one");
    system.finish("BDEF");
  }

  @ParameterizedTest
  @ValueSource(strings = {"B", "D", "F"})
  void aRunningSnapshotEndsWhenAnyMemberChangesItsPeers(String first) {
    system.found().frozen.add("F");
    var _ = system.initiate("B");
    system.run(1).frozen.clear();
    system.roll(first, "BDEF");
    assertThat(system.lastDecision().reason()).containsPattern("lacks E|consists of B, D, E, F");
    system.roll("BDEF", "BDEF").finish("BDEF");
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "Z"})
  void aPromisedRestoreFinishesBeforeTheJoiningNodeConnects(String fresh) {
    String set = OLD + fresh;
    SnapshotId before = system.found().snapshot("B");
    system.roll(fresh + "BF", set).roll("BF", OLD); // So that only D's answer is missing.
    system.frozen.add("F");
    system.beginRestore("B", before);
    system.run(1).roll("D", set).run(7);
    assertThat(system.access("D").restoring()).contains(before);
    assertThat(system.connected(fresh)).isEmpty();
    system.frozen.clear();
    assertThat(system.run(6).access("D").restored()).contains(before);
    system.roll("BF", set).finish(set);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "Z"})
  void aMovedStoreNeedsOnlyTheJoiningNodesAnswer(String fresh) {
    String set = OLD + fresh;
    system.found().restoreOnce().move("D").roll("D", set);
    assertThat(system.isUp("D")).isFalse();
    assertThat(system.roll(fresh, set).isUp("D")).isTrue();
    assertThat(system.move("B").roll("B", set).isUp("B")).isTrue();
    system.roll("F", set).finish(set);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "Z"})
  void aMovedStoreWithAPromiseAndAJoiningNodeDontWaitForEachOther(String fresh) {
    SnapshotId before = system.found().snapshot("B");
    system.frozen.add("F");
    system.beginRestore("B", before);
    system.run(1).move("D").stop("B").frozen.clear();
    system.roll(fresh + "BFD", OLD + fresh).finish(OLD + fresh);
  }

  @Test
  void aNameThatHasNeverConnectedCanBeTakenOutAgain() {
    SnapshotId before = system.found().snapshot("B");
    system.roll(OLD, "BDFX");
    Rollout.names(OLD)
        .forEach(name -> {
          var _ = system.initiate(name);
        });
    system.run(1).roll(OLD, OLD);
    assertThat(system.store("B").count("peer X") + system.store("B").count("entries X")).isZero();
    assertThat(system.restore("D", before)).isEmpty();
    system.finish(OLD);
  }

  @Test
  void aJoiningNodeThatLosesItsStoreDuringTheRolloutStartsAgain() {
    system.found().restoreOnce().roll("EBF", "BDEF").pay("B", "E").run(1);
    system.stop("E").stores.remove("E");
    system.roll("ED", "BDEF");
    assertThat(system.get("E").purse().capture().balance()).isEqualTo(1);
    system.finish("BDEF");
  }

  @Test
  void aSuccessorWithTheOldPeersKeepsWorkingAndHoldsUpOnlyTheJoiningNode() {
    system.found().roll("EB", "BDEF").roll("B", OLD).roll("FD", "BDEF");
    assertThat(system.isUp("B")).isTrue();
    assertThat(system.isUp("E")).isFalse();
    assertThat(system.trySnapshot("D")).endsWith("B lacks E");
    system.roll("B", "BDEF").finish("BDEF");
  }
}

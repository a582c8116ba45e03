package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.abort;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.runtime.channel.Backoff;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.RestoreVote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreMemberTest extends RestoreScene {

  @Test
  void aMemberWaitsForTheDecision() {
    prepared();
    assertThat(a.told.coordinators).containsExactly("B " + FIRST);
    assertThat(a.access().restoring()).hasValue(FIRST);
    assertThat(a.pay("C", 5)).hasValue(IN_PROGRESS);
    assertThat(a.initiate("second", TIMEOUT)).isEqualTo(new Initiation.Busy(IN_PROGRESS));
    assertThat(a.restore("mine", FIRST, TIMEOUT)).hasValue(IN_PROGRESS);
    a.after(TIMEOUT);
    assertThat(a.access().restoring()).hasValue(FIRST);
  }

  @Test
  void aMemberCountsNoVotes() {
    prepared();
    b.says(vote(4, OF_B, ""));
    c.says(vote(4, OF_B, ""));
    assertThat(a.access().epoch()).isZero();
    assertThat(a.access().restoring()).hasValue(FIRST);
  }

  /** Only the coordinator has received the request, so only the coordinator reports the outcome. */
  @Test
  void aMemberThatHasFollowedReportsNoOutcome() {
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, OF_B));
    assertThat(a.told.connections).containsOnlyOnce("B has gone");
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    c = PlayedPeer.accepts(a, "C");
    b.says(helloOf(b, 1, OF_B));
    c.says(helloOf(c, 1, OF_B));
    assertThat(a.access().peers()).allMatch(PeerStatus::isConnected);
    assertThat(a.told.restoreEnds).isEmpty();
  }

  @Test
  void aMemberThatHasFollowedIgnoresTheOldRequest() {
    prepared();
    c.close();
    a.step();
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, OF_B));
    assertThat(a.access().epoch()).isOne();
    assertThat(a.told.connections)
        .containsExactly("B is there", "C is there", "C has gone", "B has gone");
  }

  @Test
  void theNewEpochMustBeTheOneAgreedOn() {
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 2, OF_B));
    assertThat(a.access().epoch()).isZero();
    assertThat(a.access().restoring()).hasValue(FIRST);
  }

  @Test
  void afterAnAbortThePartIsNoLongerProtected() {
    SnapshotId old = new SnapshotId("B", 1, 1);
    b.says(marker(3, old, 0));
    c.says(marker(4, old, 1), prepare(5, "C.1.1", 1, old), abort(6, "C.1.1"));
    b.says(decision(4, old));
    for (int number = 2; number <= 17; number++) {
      SnapshotId id = new SnapshotId("B", 1, number);
      b.says(marker(2 * number + 1, id, 0));
      c.says(marker(number + 5, id, 1));
      b.says(decision(2 * number + 2, id));
      assertThat(a.access().part(id)).isPresent();
    }
    assertThat(a.access().part(old)).isEmpty();
  }

  @Test
  void aMemberRemembersItsVote() {
    prepared();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.access().restoring()).hasValue(FIRST);
    assertThat(later.pay("C", 5)).hasValue(IN_PROGRESS);
    c = PlayedPeer.accepts(later, "C");
    c.says(helloOf(c, 1, OF_B));
    assertThat(later.access().epoch()).isOne();
  }

  @Test
  void anyProcessInTheNewEpochConveysTheDecision() {
    a.pay("B", 100);
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, OF_B));
    assertThat(a.access().epoch()).isOne();
    assertThat(balance()).isEqualTo(1_005);
    assertThat(a.told.restored).containsExactly(FIRST);
    assertThat(a.told.restoreEnds).isEmpty();
    assertThat(a.told.warnings).isEmpty();
    assertThat(b.isClosed() && c.isClosed()).isTrue();
  }

  @Test
  void aStrangerCannotConveyADecision() {
    prepared();
    PlayedPeer stranger = PlayedPeer.dials(a, "B");
    stranger.says(hello(stranger.greeting().setSystem("other").setEpoch(1).setEpochAttempt(OF_B)));
    assertThat(stranger.refusalHeard()).isPresent();
    assertThat(a.access().epoch()).isZero();
    assertThat(a.access().restoring()).hasValue(FIRST);
  }

  @Test
  void theLogsOfTheNewEpochStartOver() {
    prepared();
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, OF_B));
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    Hello said = b.helloHeard().orElseThrow();
    assertThat(said.getEpoch()).isOne();
    assertThat(said.getEpochAttempt()).isEqualTo(OF_B);
    assertThat(said.getIncarnation()).isEqualTo(2);
    assertThat(said.getReceived() + said.getSent()).isZero();
    b.says(helloOf(b, 1, OF_B), coins(1, 1, 20));
    assertThat(balance()).isEqualTo(1_025);
    SnapshotId next = new SnapshotId("A", 2, 1);
    assertThat(a.initiate("next", TIMEOUT)).isEqualTo(new Initiation.Started(next));
    assertThat(b.entries().getLast().getMarker().getMessagesBefore()).isZero();
    a.pay("B", 5);
    assertThat(b.numbers()).containsExactly(1L, 2L);
  }

  @Test
  void aMemberContinuesAfterAnAbort() {
    prepared();
    a.restarted(NodeUnderTest.config("A", 2));
    b.says(abort(4, OF_B));
    assertThat(a.access().restoring()).isEmpty();
    assertThat(a.pay("C", 5)).isEmpty();
    assertThat(balance()).isEqualTo(1_000);
    assertThat(a.restarted(NodeUnderTest.config("A", 3)).access().restoring()).isEmpty();
  }

  @Test
  void anAbortWithoutARestoreIsAccepted() {
    b.says(abort(3, OF_B));
    a.soon();
    assertThat(b.isClosed()).isFalse();
    assertThat(b.acknowledgements()).endsWith(3L);
  }

  @Test
  void anAbortAfterTheDecisionChangesNothing() {
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.arrive(helloOf(c, 1, OF_B));
    b.says(abort(4, OF_B));
    assertThat(a.access().epoch()).isOne();
  }

  @Test
  void onlyTheCoordinatorsAbortOfThisAttemptCounts() {
    prepared();
    b.says(abort(4, "B.1.2"));
    c.says(abort(4, OF_B));
    assertThat(a.access().restoring()).hasValue(FIRST);
  }

  @Test
  void aSecondCoordinatorIsRefused() {
    prepared();
    c.says(prepare(4, "C.1.1", 1, FIRST));
    assertThat(votes(c).getFirst().getReason())
        .isEqualTo("A is already taking part in a restore of snapshot A.1.1, coordinated by B");
    c.says(abort(5, "C.1.1"));
    assertThat(a.access().restoring()).hasValue(FIRST);
  }

  @Test
  void twoCoordinatorsRefuseEachOther() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(prepare(3, OF_B, 1, FIRST));
    assertThat(votes(b).getFirst().getReason())
        .isEqualTo("A is already taking part in a restore of snapshot A.1.1, coordinated by A");
    b.says(vote(4, ATTEMPT, "B is prepared by itself"));
    assertThat(a.access().restoring()).isEmpty();
  }

  @Test
  void anOfflineMemberCatchesUpInOrder() {
    b.says(prepare(3, OF_B, 1, FIRST), abort(4, OF_B));
    assertThat(votes(b)).hasSize(1);
    assertThat(a.access().restoring()).isEmpty();
  }

  @Test
  void withoutAPartAMemberIsNotReady() {
    b.says(prepare(3, OF_B, 1, new SnapshotId("C", 1, 9)));
    assertThat(votes(b).getFirst().getReason())
        .isEqualTo(
            "A doesn't have snapshot C.1.9; it keeps the last 16 complete ones of each initiator");
    b.says(prepare(4, "B.1.2", 3, FIRST));
    assertThat(votes(b).getLast().getReason())
        .isEqualTo("A is in epoch 0, but B is in a different epoch");
    assertThat(a.access().restoring()).isEmpty();
  }

  /**
   * Each member confirms that it has its own part of the snapshot, so no member needs to know the
   * initiator's decision.
   */
  @Test
  void aFinishedPartIsEnough() {
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(3, id, 0));
    c.says(prepare(4, "C.1.1", 1, id));
    assertThat(votes(c).getFirst().getReason()).isNotEmpty();
    c.says(marker(5, id, 1), prepare(6, "C.1.2", 1, id));
    assertThat(votes(c).getLast().getReason()).isEmpty();
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, "C.1.2"));
    assertThat(a.access().epoch()).isOne();
    assertThat(a.access().restorable()).map(TaggedId::id).contains(id);
    assertThat(a.restarted(NodeUnderTest.config("A", 2)).access().part(id)).isPresent();
  }

  @Test
  void anUnfinishedPartIsForgottenInTheNewEpoch() {
    SnapshotId id = new SnapshotId("B", 1, 1);
    prepared();
    b.says(marker(4, id, 0));
    assertThat(a.store.count("part B.1.1 ")).isNotZero();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, OF_B));
    assertThat(a.access().openSnapshots()).isEmpty();
    assertThat(a.store.count("part B.1.1 ") + a.store.count("recording ")).isZero();
    assertThat(a.access().part(id)).isEmpty();
  }

  /**
   * By voting for the restore, the member has promised to keep its part of the snapshot until the
   * decision.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePartIsKeptUntilTheDecision(boolean isRestarted) {
    SnapshotId old = new SnapshotId("B", 1, 1);
    b.says(marker(3, old, 0));
    c.says(marker(4, old, 1));
    b.says(decision(4, old));
    c.says(prepare(5, "C.1.1", 1, old));
    NodeUnderTest under = a;
    if (isRestarted) {
      under = a.restarted(NodeUnderTest.config("A", 2));
      b = PlayedPeer.accepts(under, "B");
      b.says(hello(b.greeting().setReceived(2).setSent(4)));
      c = PlayedPeer.accepts(under, "C");
      c.says(hello(c.greeting().setReceived(2).setSent(5)));
    }
    for (int number = 2; number <= 20; number++) {
      SnapshotId id = new SnapshotId("B", 1, number);
      b.says(marker(2 * number + 1, id, 0));
      c.says(marker(number + 4, id, 1));
      b.says(decision(2 * number + 2, id));
      assertThat(under.access().part(id)).isPresent();
    }
    assertThat(under.access().part(new SnapshotId("B", 1, 2))).isEmpty();
    c.close();
    c = PlayedPeer.accepts(under.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, "C.1.1"));
    assertThat(under.access().epoch()).isOne();
    assertThat(under.told.restored).containsExactly(old);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "C.1.1",
        "B",
        "B.9999999999999999999999999999999999999999999999999999999999999"
      })
  void anAttemptIsNamedByItsCoordinator(String attempt) {
    b.says(prepare(3, attempt, 1, FIRST));
    assertThat(b.isClosed()).isTrue();
    assertThat(a.access().restoring()).isEmpty();
  }

  @Test
  void aPreparedMemberRepeatsItsVoteOnEachConnection() {
    b.says(prepare(0, OF_B, 1, FIRST));
    b = PlayedPeer.accepts(a.restarted(NodeUnderTest.config("A", 2)), "B");
    b.says(PlayedPeer.hello(b.greeting().setReceived(2).setSent(2)), prepare(0, OF_B, 1, FIRST));
    assertThat(votes(b)).containsExactly(RestoreVote.newBuilder().setAttempt(OF_B).build());
  }

  @Test
  void anotherSnapshotWithTheSameIdIsRefused() {
    var other = prepare(3, OF_B, 1, FIRST).toBuilder();
    other.getEntryBuilder().getRestorePrepareBuilder().setTag(PlayedPeer.TAG + 1);
    b.says(other.build());
    assertThat(votes(b).getFirst().getReason()).contains("a different snapshot A.1.1");
  }
}

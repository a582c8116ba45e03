package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.SnapshotStatus;
import cutline.runtime.NodeConfig;
import cutline.runtime.Sender;
import cutline.runtime.channel.Backoff;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.node.Told.RestoreEnd;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.wire.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RestoreCoordinatorTest extends RestoreScene {

  @Test
  void whenAllAreReadyStateAndMessagesInFlightAreRestored() {
    a.pay("B", 100);
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    assertThat(b.entries().getLast().getRestorePrepare().getAttempt()).isEqualTo(ATTEMPT);
    assertThat(b.entries().getLast().getRestorePrepare().getEpoch()).isOne();
    assertThat(b.entries().getLast().getRestorePrepare().getSnapshot())
        .isEqualTo(SnapshotIds.encode(FIRST));
    assertThat(c.entries().getLast().hasRestorePrepare()).isTrue();
    b.says(vote(3, ATTEMPT, ""));
    assertThat(a.access().epoch()).isZero();
    assertThat(balance()).isEqualTo(905);
    c.says(coins(4, 2, 30), vote(5, ATTEMPT, ""));
    assertThat(a.access().epoch()).isOne();
    assertThat(balance()).isEqualTo(1_005);
    assertThat(a.purse.capture().receivedFrom("C")).isOne();
    assertThat(a.told.restored).containsExactly(FIRST);
    assertThat(b.isClosed() && c.isClosed()).isTrue();
    assertThat(a.told.connections).endsWith("B has gone", "C has gone");
    assertThat(a.access().restoring()).isEmpty();
    assertThat(a.store.count("replay") + a.store.count("restore")).isZero();
    assertThat(a.store.count("entries ") + a.store.count("recording ")).isZero();
  }

  @Test
  void aKeptSenderStillWorksInTheNewEpoch() {
    Sender<Coins> kept = a.access();
    restoreFirst();
    a.act(() -> assertThat(a.purse.pay("B", 5, 0, kept)).isEmpty());
    assertThat(balance()).isEqualTo(1_000);
  }

  @Test
  void aWatcherIsToldOfTheRestore() {
    List<ProcessEvent<State, Coins>> seen = new ArrayList<>();
    a.act(() -> a.access().observe(seen::add));
    assertThat(a.access().restored()).isEmpty();
    restoreFirst();
    assertThat(a.access().restored()).contains(FIRST);
    assertThat(seen).containsExactly(new ProcessEvent.Resumed<>(a.purse.capture(), FIRST));
    a.pay("B", 1);
    assertThat(seen.getLast()).isInstanceOf(ProcessEvent.Sent.class);
  }

  @Test
  void successIsReportedWhenAllHaveFollowed() {
    restoreFirst();
    assertThat(a.access().epoch()).isOne();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, ATTEMPT));
    assertThat(a.told.restoreEnds).isEmpty();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, ATTEMPT));
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("back", null));
    a.after(TIMEOUT);
    assertThat(a.told.restoreEnds).hasSize(1);
  }

  @Test
  void successIsReportedAtTheDeadlineIfAPeerIsOffline() {
    restoreFirst();
    assertThat(a.engine.nextStep()).isLessThanOrEqualTo(a.now + TIMEOUT.toNanos());
    a.after(TIMEOUT.minusNanos(1));
    assertThat(a.told.restoreEnds).isEmpty();
    a.after(Duration.ofNanos(1));
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("back", null));
  }

  /**
   * Even after a restore, a process that was started from an old copy of its directory must not
   * connect.
   */
  @Test
  void fencedIncarnationsStayFencedInTheNewEpoch() {
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(hello(b.greeting().setIncarnation(2).setReceived(2).setSent(2)));
    restoreFirst();
    assertThat(a.access().epoch()).isOne();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    PlayedPeer earlier = PlayedPeer.accepts(later, "B");
    earlier.says(helloOf(earlier, 1, ATTEMPT));
    assertThat(earlier.isClosed()).isTrue();
    assertThat(later.told.warnings.getLast())
        .contains("another incarnation of B is known, and this one isn't later");
  }

  @Test
  void aSingleProcessIsRestoredImmediately() {
    NodeUnderTest alone = NodeUnderTest.of(World.complete("A"));
    alone.initiate("first", TIMEOUT);
    alone.act(() -> alone.purse.restore(new State(3, new TreeMap<>(), new TreeMap<>())));
    assertThat(alone.restore("back", FIRST, Duration.ZERO)).isEmpty();
    assertThat(alone.purse.capture().balance()).isEqualTo(1_000);
    assertThat(alone.told.restoreEnds).containsExactly(new RestoreEnd("back", null));
  }

  /**
   * On a non-FIFO channel, a finished part may contain the wrong message in place of a delayed one.
   * Only the parts of a COMPLETE snapshot are certain to be correct.
   */
  @Test
  void onlyCompleteSnapshotsCanBeRestored() {
    SnapshotId second = new SnapshotId("A", 1, 2);
    a.initiate("second", TIMEOUT);
    b.says(marker(3, second, 0));
    c.says(marker(4, second, 1));
    assertThat(a.access().part(second)).isPresent();
    assertThat(a.restore("early", second, TIMEOUT)).isEmpty();
    assertThat(a.told.restoreEnds).isEmpty();
    a.after(TIMEOUT);
    String refusal = "snapshot A.1.2 is not complete, so it can't be restored";
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("early", refusal));
    assertThat(a.restore("back", second, TIMEOUT)).contains(refusal);
    b.says(prepare(4, OF_B, 1, second));
    assertThat(votes(b).getLast().getReason()).isEqualTo(refusal);
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.access().part(second)).isPresent();
    assertThat(later.restore("back", second, TIMEOUT)).contains(refusal);
    assertThat(later.restore("first", FIRST, TIMEOUT)).isEmpty();
  }

  @Test
  void incompleteSnapshotsDoNotDisplaceCompleteOnes() {
    for (int more = 2; more <= 20; more++) {
      SnapshotId id = new SnapshotId("A", 1, more);
      a.initiate("more " + more, TIMEOUT);
      b.says(marker(more + 1, id, 0));
      c.says(marker(more + 2, id, 1));
      a.after(TIMEOUT);
      assertThat(a.access().part(id)).isPresent();
    }
    assertThat(a.access().part(new SnapshotId("A", 1, 4))).isEmpty();
    assertThat(a.access().part(new SnapshotId("A", 1, 5))).isPresent();
    assertThat(a.restore("first", FIRST, TIMEOUT)).isEmpty();
  }

  /**
   * The initiator is the first to know that a snapshot is complete. A process that doesn't know
   * this yet may already be asked to restore the snapshot.
   */
  @Test
  void aRestoreWaitsForTheDecisionOnItsSnapshot() {
    SnapshotId ofB = planRestore();
    assertThat(a.restore("early", ofB, TIMEOUT)).isEmpty();
    assertThat(a.restore("early", FIRST, TIMEOUT)).isPresent();
    assertThat(a.restore("other", ofB, TIMEOUT)).isPresent();
    assertThat(a.restore("other", FIRST, TIMEOUT))
        .contains("a restore of snapshot B.1.1 is already planned");
    assertThat(a.access().restoring()).isEmpty();
    b.says(decision(4, ofB));
    assertThat(a.access().restoring()).contains(ofB);
    assertThat(c.entries().getLast().getRestorePrepare().getSnapshot())
        .isEqualTo(SnapshotIds.encode(ofB));
  }

  private SnapshotId planRestore() {
    SnapshotId ofB = new SnapshotId("B", 1, 1);
    b.says(marker(3, ofB, 0));
    c.says(marker(4, ofB, 1));
    assertThat(a.restore("early", ofB, TIMEOUT)).isEmpty();
    return ofB;
  }

  @Test
  void aPlannedRestoreThatHasTimedOutNeverStarts() {
    SnapshotId ofB = planRestore();
    assertThat(a.access().restorable()).map(TaggedId::id).containsExactly(FIRST);
    assertThat(a.after(TIMEOUT).told.restoreEnds)
        .containsExactly(
            new RestoreEnd("early", "A has not learned whether snapshot B.1.1 is complete"));
    b.says(decision(4, ofB));
    assertThat(a.access().restoring()).isEmpty();
  }

  @Test
  void anotherCoordinatorEndsAPlannedRestoreAndRunningSnapshots() {
    planRestore();
    a.initiate("second", TIMEOUT);
    b.says(prepare(4, OF_B, 1, FIRST));
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("early", IN_PROGRESS));
    assertThat(a.told.decisionsOn("second").getFirst().status()).isEqualTo(SnapshotStatus.ABORTED);
  }

  /** Otherwise, the caller would take the success of one restore for that of the other. */
  @Test
  void aRequestIdCannotBeReusedForAnotherSnapshotBeforeItsAnswer() {
    SnapshotId other = new SnapshotId("B", 1, 1);
    a.restore("back", FIRST, TIMEOUT);
    assertThat(a.restore("back", other, TIMEOUT)).hasValue(IN_PROGRESS);
    b.says(vote(3, ATTEMPT, ""));
    c.arrive(vote(4, ATTEMPT, ""));
    assertThat(a.restore("another", FIRST, TIMEOUT)).hasValue(IN_PROGRESS);
    assertThat(a.restore("back", other, TIMEOUT))
        .hasValue("an earlier restore for request id back is in progress");
  }

  @Test
  void aMemberThatIsNotReadyAbortsTheRestore() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    c.says(vote(4, ATTEMPT, "C is\ntired"));
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("back", "C is tired"));
    assertThat(heardAbort(b) && heardAbort(c)).isTrue();
    assertThat(a.access().epoch()).isZero();
    assertThat(a.access().restoring()).isEmpty();
    assertThat(a.pay("B", 5)).isEmpty();
  }

  @Test
  void oneVoteCountsOnce() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""), vote(4, ATTEMPT, ""));
    assertThat(a.access().epoch()).isZero();
  }

  @Test
  void membersThatHaveNotVotedAreNamedAtTheDeadline() {
    a.soon().restore("back", FIRST, TIMEOUT);
    long deadline = a.now + TIMEOUT.toNanos();
    b.says(vote(3, ATTEMPT, ""));
    assertThat(a.soon().engine.nextStep()).isEqualTo(deadline);
    a.after(TIMEOUT);
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("back", "no answer from C"));
    assertThat(heardAbort(b)).isTrue();
    c.says(vote(4, ATTEMPT, ""));
    assertThat(a.access().epoch()).isZero();
  }

  /**
   * The coordinator's request and the members' votes may be delayed, so the deadline must allow for
   * these delays.
   */
  @Test
  void theDeadlineAllowsForMessageDelays() {
    NodeConfig plain = NodeUnderTest.config("A", 2);
    NodeUnderTest slow =
        a.restarted(
            new NodeConfig(
                plain.system(),
                "A",
                plain.topology(),
                () -> 2,
                plain.limits(),
                () -> 0,
                () -> Duration.ofSeconds(10)));
    slow.restore("back", FIRST, TIMEOUT);
    slow.after(Duration.ofSeconds(59));
    assertThat(slow.told.restoreEnds).isEmpty();
    slow.after(Duration.ofSeconds(1));
    assertThat(slow.told.restoreEnds).hasSize(1);
  }

  @Test
  void votesOnAnEarlierAttemptDoNotCount() {
    a.restore("back", FIRST, Duration.ZERO);
    a.restore("again", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""), vote(4, "A.1.2.0000000000000001", ""));
    c.says(vote(4, ATTEMPT, ""));
    assertThat(a.access().epoch()).isZero();
    c.says(vote(5, ATTEMPT, "too late"));
    assertThat(a.access().restoring()).hasValue(FIRST);
    c.says(vote(6, "A.1.2.0000000000000001", ""));
    assertThat(a.access().epoch()).isOne();
  }

  @Test
  void aMemberMustVoteAgainForALaterAttempt() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    c.says(vote(4, ATTEMPT, "C is tired"));
    a.restore("again", FIRST, TIMEOUT);
    c.says(vote(5, "A.1.2.0000000000000001", ""));
    assertThat(a.access().epoch()).isZero();
    b.says(vote(4, "A.1.2.0000000000000001", ""));
    assertThat(a.access().epoch()).isOne();
  }

  /**
   * A member may vote for a restore that has already been aborted. It then waits for a decision, so
   * the coordinator must send the abort again.
   */
  @Test
  void anAbortIsRepeatedForMembersThatAreReady() {
    a.restore("back", FIRST, Duration.ZERO);
    long before = aborts(c);
    c.says(vote(4, ATTEMPT, "C is tired"), vote(5, "B.1.1", ""));
    assertThat(aborts(c)).isEqualTo(before);
    c.says(vote(6, ATTEMPT, ""));
    assertThat(aborts(c)).isEqualTo(before + 1);
  }

  @Test
  void aRestartedCoordinatorAbortsAnUndecidedRestore() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.access().restoring()).isEmpty();
    assertThat(later.access().epoch()).isZero();
    assertThat(later.told.restoreEnds).isEmpty();
    c = PlayedPeer.accepts(later, "C");
    c.says(hello(c.greeting().setReceived(2).setSent(3)));
    assertThat(c.entries()).hasSize(1);
    assertThat(c.entries().getLast().getRestoreAbort().getAttempt()).isEqualTo(ATTEMPT);
    c.says(vote(4, ATTEMPT, ""));
    assertThat(later.access().epoch()).isZero();
    assertThat(later.pay("C", 5)).isEmpty();
  }

  @Test
  void theDecisionIsACommit() {
    a.store.crashAfter(a.store.commits() + 3);
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    assertThatThrownBy(() -> c.says(vote(4, ATTEMPT, ""))).isInstanceOf(FragileStore.Crash.class);
    assertThat(a.store.count("replay")).isOne();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.access().epoch()).isOne();
    assertThat(later.purse.capture().balance()).isEqualTo(1_005);
    assertThat(later.store.count("replay")).isZero();
    NodeUnderTest again = later.restarted(NodeUnderTest.config("A", 3));
    assertThat(again.purse.capture().balance()).isEqualTo(1_005);
  }

  @Test
  void aCoordinatorThatCannotCommitItsDecisionStops() {
    a.store.failAt(a.store.commits() + 3);
    restoreFirst();
    assertThat(a.told.halts)
        .containsExactly("A stops: a restore could not be made durable: the disk is full");
    assertThat(a.told.restored).isEmpty();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.access().epoch()).isZero();
    assertThat(later.access().restoring()).isEmpty();
  }

  @Test
  void nothingIsSentAndNoSnapshotStartsBeforeTheDecision() {
    a.restore("back", FIRST, TIMEOUT);
    assertThat(a.pay("B", 5)).hasValue(IN_PROGRESS);
    assertThat(balance()).isEqualTo(1_005);
    assertThat(a.initiate("second", TIMEOUT)).isEqualTo(new Initiation.Busy(IN_PROGRESS));
    assertThat(a.initiate("first", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    c.says(coins(4, 2, 30));
    assertThat(balance()).isEqualTo(1_035);
  }

  @Test
  void theCoordinatorsOwnSnapshotsAreAborted() {
    SnapshotId second = new SnapshotId("A", 1, 2);
    assertThat(a.initiate("second", TIMEOUT)).isEqualTo(new Initiation.Started(second));
    assertThat(a.restore("to an open one", second, TIMEOUT))
        .hasValue("A has not finished its part of snapshot A.1.2");
    a.restore("back", FIRST, TIMEOUT);
    assertThat(a.told.decisionsOn("second").getFirst().status()).isEqualTo(SnapshotStatus.ABORTED);
    assertThat(a.told.decisionsOn("second").getFirst().reason())
        .isEqualTo("a restore of snapshot A.1.1 has started");
  }

  @Test
  void aRepeatedRequestLeadsToTheSameRestore() {
    a.restore("back", FIRST, TIMEOUT);
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    assertThat(a.restore("another", FIRST, TIMEOUT)).hasValue(IN_PROGRESS);
    b.says(vote(3, ATTEMPT, ""));
    c.says(vote(4, ATTEMPT, ""));
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.restore("back", FIRST, TIMEOUT)).isEmpty();
    assertThat(later.access().epoch()).isOne();
    later.after(TIMEOUT);
    assertThat(later.told.restoreEnds).containsExactly(new RestoreEnd("back", null));
  }

  @Test
  void aRequestRepeatedInTheStepOfTheDecisionIsNotRefused() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    c.arrive(vote(4, ATTEMPT, ""));
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    assertThat(a.access().epoch()).isOne();
  }

  /**
   * If a caller has missed the response, it repeats the request. A second restore would then undo
   * everything that has happened since the first restore.
   */
  @Test
  void aRepeatedRequestIsKnownAfterTheRestoresOfOthers() {
    restoreFirst();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, ATTEMPT), prepare(1, OF_B, 2, FIRST)).close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 2, OF_B));
    assertThat(a.access().epoch()).isEqualTo(2);
    assertThat(a.restore("back", FIRST, TIMEOUT.plusSeconds(1))).isEmpty();
    assertThat(a.access().restoring()).isEmpty();
    assertThat(a.told.restoreEnds).isEmpty();
    a.after(TIMEOUT.plusSeconds(1));
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("back", null));
  }

  @Test
  void successIsReportedEvenAfterAnotherRestore() {
    restoreFirst();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, ATTEMPT), prepare(1, OF_B, 2, FIRST)).close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 2, OF_B));
    assertThat(a.access().epoch()).isEqualTo(2);
    assertThat(a.told.restoreEnds).isEmpty();
    a.after(TIMEOUT);
    assertThat(a.told.restoreEnds).containsExactly(new RestoreEnd("back", null));
  }

  @Test
  void aRestoreNeedsARequestId() {
    a.act(() ->
        assertThatThrownBy(() -> a.access().restore("", FIRST, TIMEOUT))
            .isInstanceOf(IllegalArgumentException.class));
    a.act(() ->
        assertThatThrownBy(() -> a.access().restore("back", FIRST, Duration.ofDays(2)))
            .isInstanceOf(IllegalArgumentException.class));
  }

  @Test
  void aReturningMemberGetsOnlyTheLastAbortAndTheCurrentRequest() {
    b.close();
    a.step();
    for (int number = 0; number < 1_000; number++) {
      assertThat(a.restore("request " + number, FIRST, Duration.ZERO)).isEmpty();
    }
    a.restore("last", FIRST, TIMEOUT);
    b = PlayedPeer.accepts(a.after(Backoff.SHORT_PAUSE), "B");
    b.says(hello(b.greeting().setReceived(2).setSent(2)));
    assertThat(b.entries())
        .extracting(Entry::getContentCase)
        .containsExactly(Entry.ContentCase.RESTORE_ABORT, Entry.ContentCase.RESTORE_PREPARE);
  }

  @Test
  void theLastSixteenRestoresAreNotRepeated() {
    NodeUnderTest alone = NodeUnderTest.of(World.complete("A"));
    alone.initiate("first", TIMEOUT);
    for (int number = 1; number <= 17; number++) {
      alone.restore("request " + number, FIRST, TIMEOUT);
    }
    alone.restore("request 2", FIRST, TIMEOUT);
    assertThat(alone.access().epoch()).isEqualTo(17);
    alone.restore("request 1", FIRST, TIMEOUT);
    assertThat(alone.access().epoch()).isEqualTo(18);
  }

  @Test
  void aSnapshotWithAnotherTagIsNotRestored() {
    a.act(() -> {
      assertThatThrownBy(() -> a.access().restore("other", FIRST, OptionalInt.of(7), TIMEOUT))
          .hasMessageContaining("A has a different snapshot A.1.1");
      a.access().restore("same", FIRST, OptionalInt.of(PlayedPeer.TAG), TIMEOUT);
    });
    assertThat(a.access().restoring()).hasValue(FIRST);
  }
}

package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static cutline.runtime.node.PlayedPeer.report;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.runtime.channel.Backoff;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.StaleCause;
import cutline.runtime.store.Batch;
import cutline.runtime.wire.CompleteSnapshot;
import cutline.runtime.wire.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredEpochTest extends RestoreScene {

  @Test
  void aMemberThatMissedTheDecisionLearnsIt() {
    NodeUnderTest under = NodeUnderTest.named("B");
    PlayedPeer other = PlayedPeer.connected(under, "C");
    under.initiate("first", TIMEOUT);
    SnapshotId first = new SnapshotId("B", 1, 1);
    other.says(marker(1, first, 0), report(2, first, local("A", "B")));
    PlayedPeer.connected(under, "A").says(marker(1, first, 0), report(2, first, local("B", "C")));
    other.says(prepare(3, "C.1.1", 1, first)).close();
    PlayedPeer knows = PlayedPeer.dials(under.step(), "A");
    knows.says(helloOf(knows, 1, "C.1.1"));
    assertThat(knows.helloHeard()).isEmpty();
    assertThat(knows.isClosed()).isTrue();
    assertThat(under.access().epoch()).isOne();
    PlayedPeer late = PlayedPeer.dials(under, "A");
    late.says(hello(late.greeting().setReceived(9).setSent(9)));
    assertThat(late.helloHeard().orElseThrow().getEpoch()).isOne();
    assertThat(late.helloHeard().orElseThrow().getEpochAttempt()).isEqualTo("C.1.1");
    assertThat(late.isClosed()).isTrue();
    assertThat(under.told.warnings).isEmpty();
    PlayedPeer again = PlayedPeer.dials(under, "A");
    again.says(helloOf(again, 1, "C.1.1"));
    assertThat(again.isClosed()).isFalse();
  }

  @Test
  void anUnpreparedMemberRefusesTheDecision() {
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, "B.1.2"));
    assertThat(a.access().epoch()).isZero();
    assertThat(a.access().restoring()).hasValue(FIRST);
    assertThat(c.isClosed()).isTrue();
    assertThat(a.told.warnings)
        .singleElement()
        .asString()
        .startsWith("A was started from an old copy of its state")
        .contains(": C is in epoch 1, but A is in epoch 0.");
  }

  @Test
  void theCoordinatorIsNotToldItsOwnDecision() {
    a.restore("back", FIRST, TIMEOUT);
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    c.says(helloOf(c, 1, ATTEMPT));
    assertThat(a.access().epoch()).isZero();
  }

  @Test
  void contradictionsAfterTheDecisionChangeNothing() {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    c.says(vote(4, ATTEMPT, ""), vote(5, ATTEMPT, "C is tired"));
    assertThat(a.access().epoch()).isOne();
  }

  /**
   * If the engine dialed a peer again before the last attempt had ended, the attempts would replace
   * each other, and none would succeed.
   */
  @Test
  void aPendingDialIsNotRepeated() {
    prepared();
    c.close();
    a.step().after(Backoff.MIN_PAUSE);
    Transport.Dialer pending = a.takeDial("C");
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, OF_B));
    assertThat(a.access().epoch()).isOne();
    assertThat(a.isDialing("C")).isFalse();
    pending.failed(DialFailure.of("nobody there"));
    a.step().after(Backoff.MIN_PAUSE);
    assertThat(a.isDialing("C")).isTrue();
  }

  private void handleOneByOne() {
    Steps.drain(a.engine).forEach(event -> Steps.take(a.engine, a.now, List.of(event)));
    a.step();
  }

  @Test
  void connectionsOfTheOldEpochAreClosed() {
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    assertThat(c.helloHeard().orElseThrow().getEpoch()).isZero();
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.arrive(helloOf(b, 1, OF_B));
    c.arrive(helloOf(c, 1, OF_B));
    handleOneByOne();
    assertThat(a.access().epoch()).isOne();
    assertThat(c.isClosed()).isTrue();
    assertThat(a.told.connections).containsOnlyOnce("C is there");
    PlayedPeer again = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    assertThat(again.helloHeard().orElseThrow().getEpoch()).isOne();
  }

  @Test
  void aRefusalOfAnOldConnectionStopsNobody() {
    prepared();
    c.close();
    c = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "C");
    b.close();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.arrive(helloOf(b, 1, OF_B));
    c.arrive(PlayedPeer.refusal(Refusal.Code.FENCED, "too old"));
    handleOneByOne();
    assertThat(a.access().epoch()).isOne();
    assertThat(a.engine.isHalted()).isFalse();
  }

  @Test
  void theSameSnapshotCanBeRestoredTwice() {
    restoreFirst();
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    c = PlayedPeer.accepts(a, "C");
    b.says(helloOf(b, 1, ATTEMPT), coins(1, 1, 50));
    c.says(helloOf(c, 1, ATTEMPT));
    assertThat(balance()).isEqualTo(1_055);
    assertThat(a.restore("once more", FIRST, TIMEOUT)).isEmpty();
    b.says(vote(2, "A.2.1.0000000000000001", ""));
    c.says(vote(1, "A.2.1.0000000000000001", ""));
    assertThat(a.access().epoch()).isEqualTo(2);
    assertThat(balance()).isEqualTo(1_005);
  }

  /**
   * Snapshot numbers start at 1 again in each epoch, so the number alone doesn't show which
   * snapshot is older.
   */
  @Test
  void snapshotsOfAnEarlierEpochCountAsOlder() {
    SnapshotId second = new SnapshotId("A", 1, 2);
    complete(a, second, 3, 4);
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(5, ATTEMPT, ""));
    c.says(vote(6, ATTEMPT, ""));
    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    c = PlayedPeer.accepts(a, "C");
    b.says(helloOf(b, 1, ATTEMPT));
    c.says(helloOf(c, 1, ATTEMPT));
    SnapshotId later = new SnapshotId("A", 2, 1);
    complete(a, later, 1, 1);
    NodeUnderTest again = a.restarted(NodeUnderTest.config("A", 2));
    b = PlayedPeer.accepts(again, "B");
    c = PlayedPeer.accepts(again, "C");
    b.says(hello(b.greeting().setEpoch(1).setSent(2).setReceived(1)));
    c.says(hello(c.greeting().setEpoch(1).setSent(2).setReceived(1)));
    for (int number = 2; number <= 16; number++) {
      complete(again, new SnapshotId("A", 3, number), 2 * number - 1, 2 * number - 1);
    }
    assertThat(again.access().part(FIRST)).isEmpty();
    assertThat(again.access().part(second)).isEmpty();
    assertThat(again.access().part(later)).isPresent();
    again.initiate("request for A.2.1", TIMEOUT);
    assertThat(again.told.decisions.getLast().decided().snapshot().id()).isEqualTo(later);
  }

  private void complete(NodeUnderTest under, SnapshotId id, int entryOfB, int entryOfC) {
    assertThat(under.initiate("request for " + id, TIMEOUT)).isEqualTo(new Initiation.Started(id));
    long received = under.purse.capture().receivedFrom("C");
    long before = under.access().epoch() == 0 ? received : 0;
    b.says(marker(entryOfB, id, 0), report(entryOfB + 1, id, local("A", "C")));
    c.says(marker(entryOfC, id, before), report(entryOfC + 1, id, local("A", "B")));
    assertThat(under.told.decisions.getLast().decided().snapshot().isComplete()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "replay"})
  void aCorruptValueIsNamed(String key) throws Exception {
    Batch batch = new Batch();
    batch.put(key, "no".getBytes(StandardCharsets.UTF_8));
    a.store.commit(batch);
    assertThatThrownBy(() -> a.restarted(NodeUnderTest.config("A", 2)))
        .hasRootCauseInstanceOf(Exception.class)
        .hasStackTraceContaining("the value of '" + key + "' is corrupt: ");
  }

  @Test
  void aRestoreClosesTheHandshakesThatItInterrupts() {
    NodeUnderTest member = NodeUnderTest.named("B");
    PlayedPeer ofC = PlayedPeer.connected(member, "C").says(marker(1, FIRST, 0));
    PlayedPeer.connected(member, "A").says(marker(1, FIRST, 0)).says(prepare(0, ATTEMPT, 1, FIRST));
    ofC.close();
    PlayedPeer unanswered = PlayedPeer.accepts(member.step().soon(), "C");
    PlayedPeer answered = PlayedPeer.dials(member, "A");
    answered.says(hello(answered.greeting().setSent(1)));
    assertThat(List.of(unanswered, answered)).noneMatch(PlayedPeer::isClosed);

    PlayedPeer restored = PlayedPeer.dials(member, "A");
    restored.says(helloOf(restored, 1, ATTEMPT));
    assertThat(List.of(unanswered, answered)).allMatch(PlayedPeer::isClosed);
  }

  @Test
  void aRestoreIsReportedToTheObserverOnce() {
    restoreFirst();
    List<ProcessEvent<Purse.State, Purse.Coins>> events = new ArrayList<>();
    for (int start = 0; start < 2; start++) {
      new NodeUnderTest(NodeUnderTest.config("A", 2), a.store, (_, event) -> events.add(event))
          .step();
    }
    assertThat(events)
        .containsExactly(
            new ProcessEvent.Resumed<>(a.purse.capture(), FIRST),
            new ProcessEvent.Resumed<>(a.purse.capture(), null));
  }

  @Test
  void noHandshakeSucceedsBetweenTheDecisionAndTheNewEpoch() {
    prepared();
    b.close();
    c.close();
    b = PlayedPeer.accepts(a.step().soon(), "B");
    c = PlayedPeer.accepts(a, "C");
    b.arrive(helloOf(b, 1, OF_B));
    c.says(hello(c.greeting().setSent(3)));
    assertThat(a.told.connections).containsOnlyOnce("C is there");
    assertThat(c.heard()).hasSize(1);
  }

  /** The restore may have discarded their decisions on the way. */
  @Test
  void anInitiatorListsItsCompleteSnapshotsAfterARestore() {
    SnapshotId incomplete = new SnapshotId("A", 1, 2);
    SnapshotId ofB = new SnapshotId("B", 1, 1);
    a.initiate("second", TIMEOUT);
    c.says(marker(4, incomplete, 1), marker(5, ofB, 1));
    b.says(marker(3, incomplete, 0), marker(4, ofB, 0), decision(5, ofB));
    a.act(() -> a.access().cancel("second"));
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    b.says(vote(6, ATTEMPT, ""));
    c.says(vote(6, ATTEMPT, ""));

    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    assertThat(b.helloHeard().orElseThrow().getCompleteList()).containsExactly(complete(FIRST));
  }

  @Test
  void aPartStaysUndecidedUntilItsOwnInitiatorConnects() {
    SnapshotId ofC = new SnapshotId("C", 1, 1);
    b.says(marker(3, ofC, 0));
    c.says(marker(4, ofC, 1));
    assertThat(a.restore("back", FIRST, TIMEOUT)).isEmpty();
    b.says(vote(4, ATTEMPT, ""));
    c.says(vote(5, ATTEMPT, ""));

    b = PlayedPeer.accepts(a.step().after(Backoff.MIN_PAUSE), "B");
    b.says(helloOf(b, 1, ATTEMPT));
    assertThat(a.access().restorable()).map(TaggedId::id).containsExactly(FIRST);
    c = PlayedPeer.accepts(a, "C");
    c.says(hello(c.greeting().setEpoch(1).setEpochAttempt(ATTEMPT).addComplete(complete(ofC))));
    assertThat(a.access().restorable()).map(TaggedId::id).containsExactly(FIRST, ofC);
  }

  private static CompleteSnapshot complete(SnapshotId id) {
    return CompleteSnapshot.newBuilder()
        .setSnapshot(SnapshotIds.encode(id))
        .setTag(PlayedPeer.TAG)
        .build();
  }

  @Test
  void aReportOfAStaleStoreKeepsItsCause() throws Exception {
    SavedPeer reported =
        SavedPeer.newBuilder()
            .setOutdatedReason("in any words")
            .setStaleCause(StaleCause.MISSING_INCARNATION)
            .build();
    BufferedStore store = new BufferedStore(a.store);
    store.put("peer B", reported);
    store.commit();

    StoredProcess.restore(store, FIRST, 1, ATTEMPT, 0, "");

    assertThat(store.get("peer B", SavedPeer.parser())).isEqualTo(reported);
  }
}

package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.marker;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.core.SnapshotId;
import cutline.runtime.NodeConfig;
import cutline.runtime.channel.Peer;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.process.Step;
import cutline.runtime.process.Turn;
import cutline.runtime.time.StepClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A step must handle what has arrived, then commit, and only then send anything. */
class StepOrderTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final NodeUnderTest a = NodeUnderTest.named("A");
  private final List<String> order = new ArrayList<>();

  /**
   * Records every commit from now on, and how many frames the peer has received between this call
   * and the commit.
   */
  private void watch(PlayedPeer peer) {
    int before = peer.heard().size();
    a.store.onCommit(() -> order.add("commit, said " + (peer.heard().size() - before)));
  }

  @Test
  void aMessageLeavesAfterTheCommit() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    watch(b);
    a.act(() -> {
      a.purse.pay("B", 5, 0, a.access());
      a.access().afterCommit(() -> order.add("action"));
    });
    assertThat(order).containsExactly("commit, said 0", "action");
    assertThat(b.numbers()).containsExactly(1L);
  }

  @Test
  void aMessageIsAcknowledgedAfterTheCommit() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    watch(b);
    b.says(coins(1, 1, 5), coins(2, 2, 5));
    assertThat(order).containsExactly("commit, said 0");
    assertThat(b.acknowledgements()).containsExactly(2L);
  }

  @Test
  void markersAndReportsLeaveAfterTheCommit() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    SnapshotId id = new SnapshotId("B", 1, 1);
    watch(b);
    b.says(marker(1, id, 0));
    c.says(marker(1, id, 0));
    assertThat(order).containsExactly("commit, said 0", "commit, said 2");
    assertThat(b.entries()).hasSize(2);
    assertThat(b.entries().getLast().hasReport()).isTrue();
  }

  @Test
  void aMiddleMarkerCostsNeitherACommitNorAPacket() {
    NodeUnderTest one =
        new NodeUnderTest(
                NodeConfig.of("bank", "A", World.complete("A", "B", "C", "D"), () -> 1),
                new FragileStore())
            .step();
    PlayedPeer b = PlayedPeer.connected(one, "B");
    PlayedPeer c = PlayedPeer.connected(one, "C");
    PlayedPeer d = PlayedPeer.connected(one, "D");
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(1, id, 0));
    int commits = one.store.commits();
    c.says(marker(1, id, 0));
    assertThat(one.store.commits()).isEqualTo(commits);
    assertThat(c.acknowledgements()).isEmpty();
    d.says(marker(1, id, 0));
    assertThat(one.store.commits()).isEqualTo(commits + 1);
    assertThat(b.entries()).hasSize(2);
    assertThat(b.acknowledgements()).containsExactly(1L);
    assertThat(c.acknowledgements()).isEmpty();
    assertThat(one.engine.nextStep()).isEqualTo(one.now + Peer.MARKER_ACKNOWLEDGEMENT_DELAY);
    one.after(Peer.MARKER_ACKNOWLEDGEMENT_DELAY);
    assertThat(c.acknowledgements()).containsExactly(1L);
    assertThat(d.acknowledgements()).containsExactly(1L);
    assertThat(one.engine.nextStep()).isGreaterThan(one.now);
  }

  @Test
  void eventsWaitBrieflyForACommitThatIsNeededAnyway() {
    List<Object> events = new ArrayList<>();
    NodeUnderTest one =
        new NodeUnderTest(
                NodeConfig.of("bank", "A", World.complete("A", "B", "C", "D"), () -> 1),
                new FragileStore(),
                (_, event) -> events.add(event))
            .step();
    PlayedPeer b = PlayedPeer.connected(one, "B");
    PlayedPeer c = PlayedPeer.connected(one, "C");
    PlayedPeer.connected(one, "D");
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(1, id, 0));
    int commits = one.store.commits();
    events.clear();
    c.says(marker(1, id, 0));
    one.after(Duration.ofMillis(15));
    assertThat(one.store.commits()).isEqualTo(commits);
    assertThat(events).isEmpty();
    assertThat(one.engine.nextStep() - one.now).isEqualTo(Duration.ofMillis(5).toNanos());

    one.after(Duration.ofMillis(5));
    assertThat(one.store.commits()).isEqualTo(commits + 1);
    assertThat(events).hasAtLeastOneElementOfType(ProcessEvent.MarkerReceived.class);
    assertThat(one.engine.nextStep()).isGreaterThan(one.now);
  }

  @Test
  void aStepRunsMoreTasksWhileItHasTime() {
    AtomicInteger done = new AtomicInteger();
    for (int i = 0; i < 2 * Turn.BATCH; i++) {
      a.engine.post(_ -> done.incrementAndGet());
    }
    a.engine.step(a.now, new StepClock(() -> done.get() * Step.MIN_TURN / 100));
    assertThat(done.getAndSet(0)).isEqualTo(101);
    a.engine.step(a.now, StepClock.NONE);
    assertThat(done).hasValue(Turn.BATCH);
  }

  @Test
  void aMarkerWithoutEffectIsCommittedAndAcknowledgedSoon() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer.connected(a, "C");
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(1, id, 0));
    a.soon();
    watch(b);
    b.says(decision(2, id));
    assertThat(order).isEmpty();
    a.after(Peer.ACKNOWLEDGEMENT_DELAY - 1);
    assertThat(order).isEmpty();
    a.after(1);
    assertThat(order).containsExactly("commit, said 0");
    assertThat(b.acknowledgements()).endsWith(2L);
  }

  @Test
  void aHelloLeavesAfterTheCommit() {
    PlayedPeer b = PlayedPeer.accepts(a, "B");
    assertThat(b.helloHeard()).isPresent();
    NodeUnderTest under = new NodeUnderTest(NodeUnderTest.config("B", 1), new FragileStore());
    PlayedPeer dialer = PlayedPeer.dials(under, "A");
    under.store.onCommit(() -> order.add("commit, said " + dialer.heard().size()));
    dialer.says(dialer.hello());
    assertThat(order).containsExactly("commit, said 0");
    assertThat(dialer.helloHeard()).isPresent();
  }

  @Test
  void aDecisionIsReportedAfterTheCommit() {
    a.initiate("request", TIMEOUT);
    a.store.onCommit(() -> order.add("commit, told " + a.told.decisions.size()));
    a.after(TIMEOUT);
    assertThat(order).containsExactly("commit, told 0");
    assertThat(a.told.decisions).hasSize(1);
  }

  @Test
  void aWarningIsReportedAfterTheCommit() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.store.onCommit(() -> order.add("commit, warned " + a.told.warnings.size()));
    b.says(coins(1, 1, 5), coins(3, 3, 5));
    assertThat(order).containsExactly("commit, warned 0");
    assertThat(a.told.warnings).hasSize(1);
  }

  @Test
  void nothingLeavesWhenTheCommitFails() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    int said = b.heard().size();
    a.store.failAt(a.store.commits() + 1);
    b.arrive(coins(1, 1, 5));
    a.act(() -> {
      a.purse.pay("B", 5, 0, a.access());
      a.access().initiate("request", TIMEOUT);
      a.access().afterCommit(() -> order.add("action"));
    });
    assertThat(b.heard()).hasSize(said);
    assertThat(order).isEmpty();
    assertThat(b.isClosed()).isTrue();
    assertThat(c.isClosed()).isTrue();
    assertThat(a.engine.isHalted()).isTrue();
    assertThat(a.told.halts)
        .containsExactly("A stops: its state could not be made durable: the disk is full");
  }

  @Test
  void aHaltedNodeDoesNothing() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.store.failAt(a.store.commits() + 1);
    a.pay("B", 5);
    int commits = a.store.commits();
    int said = b.heard().size();
    a.act(() -> order.add("action")).after(Duration.ofDays(1));
    assertThat(order).isEmpty();
    assertThat(a.store.commits()).isEqualTo(commits);
    assertThat(b.heard()).hasSize(said);
    assertThat(a.isDialing("B")).isFalse();
    assertThat(a.told.halts).hasSize(1);
  }

  @Test
  void anActionAfterTheCommitSendsNothing() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.act(() -> a.access().afterCommit(() -> a.purse.pay("B", 5, 0, a.access())));
    a.step();
    assertThat(b.entries()).isEmpty();
    assertThat(a.told.failures).singleElement().asString().contains("only during the call");
  }

  @Test
  void aStepThatChangesNothingCommitsNothing() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.pay("B", 5);
    int commits = a.store.commits();
    a.step();
    b.says(acknowledgement(1));
    assertThat(a.store.commits()).isEqualTo(commits);
  }

  @Test
  void everythingThatHasArrivedIsOneCommit() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    int commits = a.store.commits();
    b.arrive(coins(1, 1, 5));
    c.arrive(coins(1, 1, 5), marker(2, new SnapshotId("C", 1, 1), 1));
    a.pay("B", 5);
    assertThat(a.store.commits()).isEqualTo(commits + 1);
  }

  @Test
  void manyMarkersAreAcknowledgedWithoutDelay() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    for (int number = 1; number <= 100; number++) {
      assertThat(c.acknowledgements()).isEmpty();
      // The snapshot is already decided, so no marker to C can carry the acknowledgement.
      SnapshotId id = new SnapshotId("B", 1, number);
      b.says(decision(number, id));
      c.says(marker(number, id, 0));
    }
    assertThat(c.acknowledgements()).containsExactly(100L);
  }

  @Test
  void aCallDoesNotWaitForAPostponedCommit() {
    PlayedPeer.connected(a, "B").says(decision(1, new SnapshotId("B", 1, 1)));
    a.act(() -> a.access().afterCommit(() -> order.add("action")));
    assertThat(order).containsExactly("action");
  }
}

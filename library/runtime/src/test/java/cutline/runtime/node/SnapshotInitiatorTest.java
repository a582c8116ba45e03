package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.fragment;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.report;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.core.Topology;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.Warning;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.Report;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotInitiatorTest extends SnapshotScene {

  @Test
  void allReportsMakeItComplete() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    assertThat(a.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    c.says(coins(1, 1, 5), marker(2, FIRST, 1));
    assertThat(a.told.decisions).isEmpty();
    a.after(123);
    c.says(report(3, FIRST, local(8, "A", "B")));
    SnapshotResult<State, Coins> snapshot = onlyDecision();
    assertThat(snapshot.id()).isEqualTo(FIRST);
    assertThat(snapshot.status()).isEqualTo(SnapshotStatus.COMPLETE);
    assertThat(snapshot.reason()).isNull();
    assertThat(snapshot.markers()).isEqualTo(6);
    assertThat(snapshot.states().get("A")).extracting(State::balance).isEqualTo(1_000L);
    assertThat(snapshot.states().get("B")).extracting(State::balance).isEqualTo(7L);
    assertThat(snapshot.channels().values()).containsExactly(List.of(new Coins(1, 5, 0)));
    assertThat(a.told.decisions.getFirst().request()).isEqualTo("request");
    assertThat(a.told.decisions.getFirst().decided().took()).isEqualTo(Duration.ofNanos(123));
    assertThat(decisionHeard(b).getStatus()).isEqualTo(Decision.Status.COMPLETE);
    assertThat(decisionHeard(c)).isEqualTo(decisionHeard(b));
  }

  @Test
  void aReportInPartsIsJoined() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.initiate("request", TIMEOUT);
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    byte[] whole = local(8, "A", "B").toByteArray();
    c.says(marker(1, FIRST, 0), fragment(2, FIRST, 0, 2, Arrays.copyOf(whole, 9)));
    assertThat(a.told.decisions).isEmpty();
    NodeUnderTest later = a.soon().restarted(NodeUnderTest.config("A", 2));
    c = PlayedPeer.accepts(later, "C");
    c.says(hello(c.greeting().setSent(2).setReceived(1)));
    c.says(fragment(3, FIRST, 1, 2, Arrays.copyOfRange(whole, 9, whole.length)));
    assertThat(later.told.decisions.getFirst().decided().snapshot().isComplete()).isTrue();
  }

  @Test
  void aRestartedInitiatorHasItsOwnPart() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.initiate("request", TIMEOUT);
    c.says(marker(1, FIRST, 0));
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    NodeUnderTest later = a.soon().restarted(NodeUnderTest.config("A", 2));
    c = PlayedPeer.accepts(later, "C");
    c.says(hello(c.greeting().setSent(1)), report(2, FIRST, local(8, "A", "B")));
    SnapshotResult<State, Coins> snapshot = later.told.decisionsOn("request").getFirst();
    assertThat(snapshot.isComplete()).isTrue();
    assertThat(snapshot.states().values())
        .extracting(State::balance)
        .containsExactly(1_000L, 7L, 8L);
  }

  @Test
  void theDeadlineMakesItIncomplete() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    a.after(TIMEOUT.minusNanos(1));
    assertThat(a.told.decisions).isEmpty();
    assertThat(a.engine.nextStep()).isEqualTo(TIMEOUT.toNanos());
    a.after(1);
    SnapshotResult<State, Coins> snapshot = onlyDecision();
    assertThat(snapshot.status()).isEqualTo(SnapshotStatus.INCOMPLETE);
    assertThat(snapshot.reason()).isEqualTo("no report from C");
    assertThat(snapshot.states().keySet()).containsExactly("B");
    assertThat(decisionHeard(b).getStatus()).isEqualTo(Decision.Status.INCOMPLETE);
    assertThat(decisionHeard(b).getReason()).isEqualTo("no report from C");
  }

  @Test
  void aReportInTheStepOfTheDeadlineCounts() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.initiate("request", TIMEOUT);
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    c.says(marker(1, FIRST, 0));
    a.now += TIMEOUT.toNanos();
    c.says(report(2, FIRST, local(8, "A", "B")));
    assertThat(onlyDecision().status()).isEqualTo(SnapshotStatus.COMPLETE);
  }

  @Test
  void theInitiatorsPartMayFinishInTheStepOfTheDeadline() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.initiate("request", TIMEOUT);
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    c.says(report(1, FIRST, local(8, "A", "B")));
    a.now += TIMEOUT.toNanos();
    c.says(marker(2, FIRST, 0));
    assertThat(onlyDecision().status()).isEqualTo(SnapshotStatus.COMPLETE);
  }

  /**
   * On a non-FIFO channel, the frame that completes a snapshot may be a message instead of a
   * marker.
   */
  @Test
  void theLastMessageInTheStepOfTheDeadlineCounts() {
    NodeUnderTest node =
        NodeUnderTest.of(Topology.complete(List.of("A", "B"), ChannelOrder.NON_FIFO));
    PlayedPeer b = PlayedPeer.connected(node, "B");
    node.initiate("request", TIMEOUT);
    b.says(marker(1, FIRST, 1), report(2, FIRST, local(7, "A")));
    node.now += TIMEOUT.toNanos();
    b.says(coins(3, 1, 5));
    assertThat(node.told.decisionsOn("request").getFirst().isComplete()).isTrue();
  }

  @Test
  void aCancelledSnapshotEndsAtOnce() {
    a.initiate("request", TIMEOUT);
    a.initiate("other", TIMEOUT);
    a.act(() -> a.access().cancel("request"));
    assertThat(onlyDecision().status()).isEqualTo(SnapshotStatus.INCOMPLETE);
    assertThat(onlyDecision().reason()).isEqualTo("canceled (no report from B, C)");
  }

  @Test
  void aSingleProcessNeedsNoTime() {
    NodeUnderTest node = NodeUnderTest.of(Topology.complete(List.of("A"), ChannelOrder.FIFO));
    node.initiate("request", Duration.ZERO);
    assertThat(node.told.decisionsOn("request").getFirst().isComplete()).isTrue();
  }

  @Test
  void aFailedReportAbortsIt() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    b.says(report(1, FIRST, failed("B is\ntired")));
    assertThat(onlyDecision().status()).isEqualTo(SnapshotStatus.ABORTED);
    assertThat(onlyDecision().reason()).isEqualTo("B is tired");
    assertThat(decisionHeard(b).getStatus()).isEqualTo(Decision.Status.ABORTED);
    assertThat(a.access().part(FIRST)).isEmpty();
  }

  @Test
  void aBrokenChannelAbortsIt() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    b.says(coins(1, 1, 5), marker(2, FIRST, 2));
    assertThat(onlyDecision().status()).isEqualTo(SnapshotStatus.ABORTED);
    assertThat(onlyDecision().reason()).startsWith("channel B→A is not FIFO");
    assertThat(a.told.warnings.getFirst())
        .startsWith("A has given up on snapshot A.1.1: channel B→A");
    assertThat(a.told.warningKinds).contains(Warning.Kind.SNAPSHOT_FAILED);
  }

  @Test
  void lateReportsAndMarkersChangeNothing() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    a.after(TIMEOUT);
    int entries = b.entries().size();
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    b.says(report(3, new SnapshotId("A", 1, 9), failed("who knows")));
    assertThat(a.told.decisions).hasSize(1);
    assertThat(b.entries()).hasSize(entries);
    assertThat(b.isClosed()).isFalse();
    assertThat(a.store.count("report ")).isZero();
  }

  @Test
  void aRepeatedReportCountsOnce() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    Report report = local(7, "A", "C");
    b.says(marker(1, FIRST, 0), report(2, FIRST, report), report(3, FIRST, report));
    assertThat(b.isClosed()).isFalse();
    a.after(TIMEOUT);
    assertThat(onlyDecision().reason()).isEqualTo("no report from C");
  }

  @Test
  void aDifferentReportEndsTheConnection() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    b.says(
        marker(1, FIRST, 0),
        report(2, FIRST, local(7, "A", "C")),
        report(3, FIRST, local(8, "A", "C")));
    assertThat(b.isClosed()).isTrue();
    assertThat(a.told.warnings)
        .containsExactly(
            "A closed the connection to B (B's address): entry 3: fragment 0 arrived twice with"
                + " different content");
  }

  /**
   * If the initiator refused an invalid report, the member would send it again and again, and the
   * channel would be blocked forever.
   */
  @Test
  void anInvalidReportOnlyAbortsTheSnapshot() {
    Report bad =
        Report.newBuilder()
            .setLocal(LocalSnapshot.newBuilder().setState(ByteString.copyFromUtf8("no purse")))
            .build();
    a.initiate("request", TIMEOUT);
    PlayedPeer b = PlayedPeer.connected(a, "B").says(report(1, FIRST, bad));
    assertAborted(a, b, "the report from B is invalid: ");
    assertThat(b.says(PlayedPeer.coins(2, 1, 10)).isClosed()).isFalse();
    NodeUnderTest again = a.restarted(NodeUnderTest.config("A", 2));
    again.initiate("request", TIMEOUT);
    assertThat(again.told.decisionsOn("request")).hasSize(1);
  }

  private static void assertAborted(NodeUnderTest node, PlayedPeer b, String reason) {
    assertThat(b.isClosed()).isFalse();
    assertThat(node.told.decisionsOn("request")).hasSize(1);
    SnapshotResult<State, Coins> decided = node.told.decisionsOn("request").getFirst();
    assertThat(decided.status()).isEqualTo(SnapshotStatus.ABORTED);
    assertThat(decided.reason()).startsWith(reason);
  }

  @Test
  void aReportMustHaveExactlyTheIncomingChannels() {
    for (String[] channels : new String[][] {{}, {"A"}, {"A", "B"}, {"A", "C", "X"}}) {
      NodeUnderTest node = NodeUnderTest.named("A");
      PlayedPeer b = PlayedPeer.connected(node, "B");
      node.initiate("request", TIMEOUT);
      b.says(report(1, FIRST, local(7, channels)));
      assertAborted(
          node,
          b,
          "the report from B is invalid: it must contain exactly the channels from [A, C]");
    }
  }

  @Test
  void aReportMustNameAChannelOnce() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("request", TIMEOUT);
    Report doubled =
        Report.newBuilder()
            .setLocal(
                local(7, "A", "C").getLocal().toBuilder()
                    .addChannels(ChannelState.newBuilder().setFrom("A")))
            .build();
    b.says(report(1, FIRST, doubled));
    assertAborted(a, b, "the report from B is invalid: it names the channel from A twice");
  }

  @Test
  void aReportToTheWrongInitiatorEndsTheConnection() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(report(1, OF_B, failed("B is tired")));
    assertThat(b.isClosed()).isTrue();
    assertThat(a.told.warnings.getFirst())
        .endsWith("entry 1: a report on B.1.1, which another process initiated");
  }

  /** Markers and decisions for an offline member must not pile up in the initiator's memory. */
  @Test
  void aMemberThatWasOfflineForLongGetsAllDecisionsAtOnce() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.initiate("slow", TIMEOUT);
    for (int filler = 0; filler < 998; filler++) {
      a.outbox("B").append(decision(0, FIRST).getEntry().toBuilder());
    }
    for (int number = 2; number <= 5; number++) {
      a.initiate("request " + number, Duration.ZERO);
    }
    assertThat(b.entries()).hasSize(1_001);
    b.says(acknowledgement(1_001));
    assertThat(b.entries()).as("the first snapshot is undecided").hasSize(1_001);
    a.after(TIMEOUT).step();
    assertThat(b.entries()).hasSize(1_003);
    assertThat(b.entries().getLast().getDecision().getDecidedUpTo()).isEqualTo(5);
  }

  @Test
  void aRepeatedRequestIsTheSameSnapshot() {
    assertThat(a.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    assertThat(a.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    assertThat(a.initiate("other", TIMEOUT))
        .isEqualTo(new Initiation.Started(new SnapshotId("A", 1, 2)));
    assertThat(PlayedPeer.connected(a, "B").entries()).hasSize(2);
  }

  @Test
  void theDecisionIsReportedAgainForARepeatedRequest() {
    a.initiate("request", TIMEOUT);
    a.after(TIMEOUT);
    assertThat(a.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    assertThat(a.told.decisions).hasSize(2);
    assertThat(a.told.decisions.getLast()).isEqualTo(a.told.decisions.getFirst());
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.told.decisions).isEmpty();
    assertThat(later.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    assertThat(later.told.decisions).containsExactly(a.told.decisions.getFirst());
  }

  @Test
  void aRestartedInitiatorContinues() {
    a.initiate("request", TIMEOUT);
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertThat(later.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Started(FIRST));
    assertThat(later.initiate("other", TIMEOUT))
        .isEqualTo(new Initiation.Started(new SnapshotId("A", 2, 2)));
    later.after(TIMEOUT);
    assertThat(later.told.decisions)
        .extracting(Told.Decision::request)
        .containsExactly("request", "other");
  }

  /**
   * Only the time during which the initiator is running counts towards the timeout, even if the
   * initiator crashes often.
   */
  @Test
  void theWaitingTimeOfASnapshotSurvivesRestarts() {
    NodeUnderTest node = a;
    node.initiate("request", TIMEOUT);
    for (int incarnation = 2; incarnation <= 10; incarnation++) {
      upFor(node, Duration.ofSeconds(3));
      assertThat(node.told.decisions).isEmpty();
      node = node.restarted(NodeUnderTest.config("A", incarnation));
    }
    upFor(node, Duration.ofMillis(2_900));
    assertThat(node.told.decisions).isEmpty();
    // The elapsed time is saved every 100 ms, so each of the 9 restarts may lose up to 100 ms.
    upFor(node, Duration.ofSeconds(1));
    DecidedSnapshot<State, Coins> decided = node.told.decisions.getFirst().decided();
    assertThat(decided.snapshot().reason()).isEqualTo("no report from B, C");
    assertThat(decided.took()).isEqualTo(TIMEOUT);
  }

  private static void upFor(NodeUnderTest node, Duration time) {
    for (Duration passed = Duration.ZERO; passed.compareTo(time) < 0; ) {
      node.after(Duration.ofMillis(10));
      passed = passed.plusMillis(10);
    }
  }

  @Test
  void theLastSixteenRequestsAreRemembered() {
    for (int number = 1; number <= 100; number++) {
      a.initiate("request " + number, TIMEOUT);
      a.after(TIMEOUT);
    }
    assertRemembered(a, 85, 100);
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertRemembered(later, 85, 100);
    later.initiate("request 101", TIMEOUT);
    later.after(TIMEOUT);
    assertRemembered(later, 86, 101);
  }

  private static void assertRemembered(NodeUnderTest node, int from, int to) {
    assertThat(node.store.count("initiation ")).isEqualTo(16);
    for (int number = from; number <= to; number++) {
      int told = node.told.decisions.size();
      Initiation initiation = node.initiate("request " + number, TIMEOUT);
      assertThat(((Initiation.Started) initiation).id().number()).isEqualTo(number);
      assertThat(node.told.decisions).hasSize(told + 1);
    }
  }

  @Test
  void aTimeoutIsFromZeroToOneDay() {
    for (Duration timeout : List.of(Duration.ofNanos(-1), Duration.ofDays(1).plusNanos(1))) {
      a.act(() ->
          assertThatThrownBy(() -> a.access().initiate("request", timeout))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessage("the timeout must be between zero and one day, not " + timeout));
    }
    assertThat(a.initiate("long", Duration.ofDays(1))).isInstanceOf(Initiation.Started.class);
    assertThat(a.initiate("short", Duration.ZERO)).isInstanceOf(Initiation.Started.class);
  }

  @Test
  void aMissedDeadlineNamesOnlyTheLateMemberAndItsBacklog() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.pay("C", 5);
    a.initiate("request", TIMEOUT);
    b.says(marker(1, FIRST, 0), report(2, FIRST, local(7, "A", "C")));
    a.after(TIMEOUT);
    assertThat(onlyDecision().reason())
        .isEqualTo("no report from C (messages still in flight from A: 1)");

    c.close();
    a.initiate("offline", Duration.ZERO);
    assertThat(a.told.decisionsOn("offline").getFirst().reason()).isEqualTo("no report from C");
  }

  @Test
  void theReportsOfForgottenSnapshotsAreDeleted() {
    NodeUnderTest alone = NodeUnderTest.of(World.complete("A"));
    for (int number = 1; number <= 17; number++) {
      alone.initiate("request " + number, TIMEOUT);
    }
    assertThat(alone.store.count("report ")).isEqualTo(16);
  }

  @Test
  void aMissedDeadlineNamesTheInitiatorIfAllMembersHaveReported() {
    NodeUnderTest node =
        NodeUnderTest.of(Topology.complete(List.of("A", "B"), ChannelOrder.NON_FIFO));
    node.initiate("request", TIMEOUT);
    PlayedPeer.connected(node, "B").says(report(2, FIRST, local(7, "A")));
    assertThat(node.after(TIMEOUT).told.decisionsOn("request").getFirst().reason())
        .startsWith("A is still handling messages");
  }

  @Test
  void aFailureMayBypassTheLog() {
    a.initiate("request", TIMEOUT);
    assertAborted(
        a, PlayedPeer.connected(a, "B").says(report(0, FIRST, failed("B is full"))), "B is full");
  }
}

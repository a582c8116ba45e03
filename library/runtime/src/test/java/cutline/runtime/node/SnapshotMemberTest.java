package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.report;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.core.Initiation;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.runtime.NodeConfig;
import cutline.runtime.channel.Outbox;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Report;
import cutline.runtime.wire.ReportFragment;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotMemberTest extends SnapshotScene {

  @Test
  void aMemberGivesUpWhenNoInitiatorCanStillBeWaiting() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(marker(1, OF_B, 0));
    a.after(Duration.ofDays(1).minusNanos(1));
    assertThat(a.access().openSnapshots()).hasSize(1);
    assertThat(a.engine.nextStep()).isEqualTo(a.now + 1);
    a.after(1);
    assertThat(a.access().openSnapshots()).isEmpty();
    assertThat(a.store.count("recording ")).isZero();
    assertThat(a.store.count("part ")).isZero();
    assertThat(a.told.warnings)
        .containsExactly(
            "A has given up on snapshot B.1.1: A could not finish its part within PT24H, and no"
                + " decision has arrived");
    assertThat(b.entries().getLast().hasReport()).isTrue();
    PlayedPeer.connected(a, "C").says(marker(1, OF_B, 0));
    assertThat(a.access().openSnapshots()).isEmpty();
  }

  @Test
  void aMemberGivesUpAfterARestartToo() {
    PlayedPeer.connected(a, "B").says(marker(1, OF_B, 0));
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    later.after(Duration.ofDays(1).minusNanos(1));
    assertThat(later.access().openSnapshots()).hasSize(1);
    later.after(1);
    assertThat(later.access().openSnapshots()).isEmpty();
    assertThat(later.told.warnings).hasSize(1);
  }

  /**
   * The initiator may be offline and decide much later, so the member must keep its part of the
   * snapshot.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberKeepsAFinishedPart(boolean isRestarted) {
    PlayedPeer.connected(a, "B").says(marker(1, OF_B, 0));
    PlayedPeer.connected(a, "C").says(marker(1, OF_B, 0));
    NodeUnderTest member = isRestarted ? a.restarted(NodeUnderTest.config("A", 2)) : a;
    member.after(Duration.ofDays(2));
    assertThat(member.access().part(OF_B)).isPresent();
    assertThat(member.told.warnings).isEmpty();
  }

  @Test
  void aMemberGivesUpOnlyOnce() {
    NodeConfig config = NodeUnderTest.config("A", new Limits(64, 0, 1_024));
    NodeUnderTest bounded = new NodeUnderTest(config, new FragileStore()).step();
    PlayedPeer.connected(bounded, "B").says(marker(1, OF_B, 0));
    PlayedPeer.connected(bounded, "C").says(coins(1, 1, 5));
    assertThat(bounded.told.warnings).hasSize(1);
    assertThat(bounded.store.count("part ")).isZero();
    NodeUnderTest later = bounded.restarted(config);
    later.after(Duration.ofDays(2));
    assertThat(later.told.warnings).isEmpty();
    assertThat(later.access().openSnapshots()).isEmpty();
    assertThat(later.soon().store.count("recording ")).isZero();
  }

  @Test
  void theFirstMarkerStartsThePart() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    a.pay("C", 5);
    b.says(marker(1, OF_B, 0));
    assertThat(b.entries()).hasSize(1);
    assertThat(b.entries().getFirst().getMarker().getMessagesBefore()).isZero();
    assertThat(c.entries().getLast().getMarker().getMessagesBefore()).isEqualTo(1);
    c.says(coins(1, 1, 6), marker(2, OF_B, 1));
    assertThat(b.entries().getLast().getReport().getFragments()).isEqualTo(1);
    assertThat(a.access().part(OF_B).orElseThrow().channels())
        .containsEntry("B", List.of())
        .containsEntry("C", List.of(new Coins(1, 6, 0)));
    assertThat(a.access().part(OF_B).orElseThrow().state().balance()).isEqualTo(995);
  }

  @Test
  void aRepeatedMarkerCountsOnce() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(marker(1, OF_B, 0), coins(2, 1, 5), marker(3, OF_B, 1));
    assertThat(b.entries()).hasSize(1);
    assertThat(b.isClosed()).isFalse();
  }

  @Test
  void theDecisionEndsRecording() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    b.says(marker(1, OF_B, 0), decision(2, OF_B));
    c.says(marker(1, OF_B, 0));
    assertThat(b.entries()).hasSize(1);
    assertThat(a.access().part(OF_B)).isEmpty();
    assertThat(a.store.count("recording ") + a.store.count("part ")).isZero();
  }

  @Test
  void oneDecisionMayEndAllEarlierOnes() {
    SnapshotId third = new SnapshotId("B", 1, 3);
    PlayedPeer b = PlayedPeer.connected(a, "B").says(marker(1, OF_B, 0));
    Decision all =
        decision(2, third).getEntry().getDecision().toBuilder().setDecidedUpTo(3).build();
    b.says(PlayedPeer.entry(Entry.newBuilder().setNumber(2).setDecision(all)));
    assertThat(a.access().openSnapshots()).isEmpty();
    PlayedPeer.connected(a, "C").says(marker(1, new SnapshotId("B", 1, 2), 0));
    assertThat(a.access().openSnapshots()).isEmpty();
  }

  @Test
  void aMarkerAfterTheDecisionStartsNothing() {
    PlayedPeer.connected(a, "B").says(decision(1, OF_B));
    a.soon();
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    PlayedPeer c = PlayedPeer.connected(later, "C");
    c.says(marker(1, OF_B, 0));
    later.soon();
    assertThat(c.entries()).isEmpty();
    assertThat(c.acknowledgements()).containsExactly(1L);
  }

  @Test
  void aDecisionFromTheWrongProcessEndsTheConnection() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(marker(1, OF_B, 0));
    PlayedPeer c = PlayedPeer.connected(a, "C");
    c.says(decision(1, OF_B));
    assertThat(c.isClosed()).isTrue();
    assertThat(a.told.warnings.getFirst())
        .endsWith("entry 1: a decision on B.1.1, which another process initiated");
    assertThat(a.store.count("recording ")).isEqualTo(1);
  }

  @Test
  void aDecisionWithoutAStatusEndsTheConnection() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(
        PlayedPeer.entry(
            Entry.newBuilder()
                .setNumber(1)
                .setDecision(Decision.newBuilder().setSnapshot(SnapshotIds.encode(OF_B)))));
    assertThat(b.isClosed()).isTrue();
    assertThat(a.told.warnings.getFirst()).endsWith("entry 1: a decision with an unknown status");
  }

  @ParameterizedTest
  @CsvSource({"'', 1, 1, 0", "B, 0, 1, 0", "B, 1, 0, 0", "B, 1, 1, -1"})
  void anInvalidMarkerEndsTheConnection(
      String initiator, long incarnation, long number, long messages) {
    Entry.Builder entry = Entry.newBuilder().setNumber(1);
    entry
        .getMarkerBuilder()
        .setMessagesBefore(messages)
        .getSnapshotBuilder()
        .setInitiator(initiator)
        .setIncarnation(incarnation)
        .setNumber(number);
    assertThat(PlayedPeer.connected(a, "B").says(PlayedPeer.entry(entry)).isClosed()).isTrue();
  }

  @Test
  void aMarkerOfAnUnknownInitiatorIsIgnored() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(marker(1, new SnapshotId("X", 1, 1), 0));
    b.says(marker(2, new SnapshotId("A", 1, 77), 0));
    a.soon();
    assertThat(b.acknowledgements()).containsExactly(2L);
    assertThat(b.entries()).isEmpty();
    assertThat(b.isClosed()).isFalse();
  }

  @Test
  void aMemberAtItsLimitReportsAFailure() throws MalformedException {
    NodeUnderTest bounded =
        new NodeUnderTest(
                NodeUnderTest.config("A", new Limits(1, 1_000, 1_024)), new FragileStore())
            .step();
    PlayedPeer b = PlayedPeer.connected(bounded, "B");
    SnapshotId second = new SnapshotId("B", 1, 2);
    b.says(marker(1, OF_B, 0), marker(2, second, 0));
    assertThat(b.entries()).hasSize(2);
    Report report =
        Untrusted.parse(Report.parser(), b.entries().getLast().getReport().getData().toByteArray());
    assertThat(report.getFailed()).isEqualTo("A is already recording 1 snapshots (the maximum)");
    assertThat(bounded.told.warnings)
        .containsExactly(
            "A has given up on snapshot B.1.2: A is already recording 1 snapshots (the maximum)");
    b.says(acknowledgement(2));
    assertThat(bounded.initiate("request", TIMEOUT))
        .isEqualTo(new Initiation.Busy("A is already recording 1 snapshots (the maximum)"));
  }

  /**
   * A member that has declined a snapshot must not take part later, because it may have missed
   * messages that belong to the snapshot.
   */
  @Test
  void aMemberThatHasDeclinedStaysOutAfterARestart() {
    NodeConfig config = NodeUnderTest.config("A", new Limits(1, 1_000, 1_024));
    NodeUnderTest bounded = new NodeUnderTest(config, new FragileStore()).step();
    SnapshotId second = new SnapshotId("B", 1, 2);
    PlayedPeer.connected(bounded, "B").says(marker(1, OF_B, 0)).says(marker(2, second, 0));
    NodeUnderTest later = bounded.restarted(config);
    PlayedPeer b = PlayedPeer.accepts(later, "B");
    b.says(hello(b.greeting().setSent(2)), decision(3, OF_B));
    PlayedPeer c = PlayedPeer.connected(later, "C");
    assertThat(c.entries()).hasSize(1);
    c.says(marker(1, second, 0));
    assertThat(c.entries()).hasSize(1);
    assertThat(later.store.count("recording ")).isZero();
  }

  @Test
  void aMemberThatHasStoppedRecordingStaysOutAfterARestart() {
    NodeConfig config = NodeUnderTest.config("A", new Limits(64, 1, 1_024));
    NodeUnderTest bounded = new NodeUnderTest(config, new FragileStore()).step();
    PlayedPeer b = PlayedPeer.connected(bounded, "B");
    b.says(marker(1, OF_B, 0));
    PlayedPeer.connected(bounded, "C").says(coins(1, 1, 5)).says(coins(2, 2, 5));
    assertThat(b.entries()).hasSize(2);
    NodeUnderTest later = bounded.restarted(config);
    PlayedPeer c = PlayedPeer.accepts(later, "C");
    c.says(hello(c.greeting().setSent(3)), marker(3, OF_B, 2));
    assertThat(later.access().part(OF_B)).isEmpty();
    assertThat(later.told.warnings).isEmpty();
    b = PlayedPeer.accepts(later, "B");
    b.says(hello(b.greeting().setSent(1)));
    assertThat(b.entries()).hasSize(2);
    b.says(decision(2, OF_B));
    later.soon();
    assertThat(later.store.count("part ") + later.store.count("recording ")).isZero();
  }

  @Test
  void aRepeatedDecisionKeepsThePart() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    b.says(marker(1, OF_B, 0));
    PlayedPeer.connected(a, "C").says(marker(1, OF_B, 0));
    b.says(decision(2, OF_B), decision(3, OF_B));
    assertThat(a.access().part(OF_B)).isPresent();
    assertThat(a.restarted(NodeUnderTest.config("A", 2)).access().part(OF_B)).isPresent();
  }

  @Test
  void thePartsOfTheLastSixteenSnapshotsAreKept() {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    for (int number = 1; number <= 101; number++) {
      SnapshotId id = new SnapshotId("B", 1, number);
      b.says(marker(2L * number - 1, id, 0));
      c.says(marker(number, id, 0));
      b.says(decision(2L * number, id));
    }
    assertPartsKept(a, 86, 101);
    NodeUnderTest later = a.restarted(NodeUnderTest.config("A", 2));
    assertPartsKept(later, 86, 101);
    b = PlayedPeer.accepts(later, "B");
    b.says(hello(b.greeting().setReceived(202).setSent(202)));
    c = PlayedPeer.accepts(later, "C");
    c.says(hello(c.greeting().setReceived(101).setSent(101)));
    SnapshotId id = new SnapshotId("B", 1, 102);
    b.says(marker(203, id, 0));
    c.says(marker(102, id, 0));
    b.says(decision(204, id));
    assertPartsKept(later, 87, 102);
  }

  private static void assertPartsKept(NodeUnderTest node, int from, int to) {
    node.soon();
    for (int number = 1; number <= to; number++) {
      assertThat(node.access().part(new SnapshotId("B", 1, number)).isPresent())
          .as("part %d of %d to %d", number, from, to)
          .isEqualTo(number >= from);
    }
    assertThat(node.store.count("part ")).isEqualTo(2 * 16);
  }

  @Test
  @Tag("large")
  void aMemberDeclinesWhileItsEarlierReportsFillTheChannel() {
    NodeUnderTest member = NodeUnderTest.named("B");
    ReportFragment.Builder large =
        ReportFragment.newBuilder().setData(ByteString.copyFrom(new byte[60_000]));
    Outbox toA = member.outbox("A");
    while (toA.bytes(Outbox.Kind.REPORT) <= Fragments.MAX_TOTAL) {
      toA.append(Entry.newBuilder().setReport(large));
    }
    PlayedPeer.connected(member, "C").says(marker(1, FIRST, 0));
    assertThat(member.told.warnings)
        .singleElement()
        .asString()
        .endsWith("A has not acknowledged earlier reports from B");
  }

  @Test
  void aPartKeepsItsStateAndTheOrderOfItsMessagesAcrossRestarts() throws Exception {
    PlayedPeer.connected(a, "B").says(marker(1, OF_B, 0));
    NodeUnderTest member = a;
    for (int sent = 0; sent < 6; sent += 3) {
      PlayedPeer c = PlayedPeer.reconnected(member, "C", sent);
      IntStream.rangeClosed(sent + 1, sent + 3)
          .forEach(number -> c.says(coins(number, number, number)));
      member = member.restarted(NodeUnderTest.config("A", 2));
    }
    PlayedPeer.reconnected(member, "C", 6).says(marker(7, OF_B, 6));

    assertThat(member.access().part(OF_B).orElseThrow().channels().get("C"))
        .extracting(Coins::amount)
        .containsExactly(1, 2, 3, 4, 5, 6);
    Entry report = PlayedPeer.reconnected(member, "B", 1).entries().getLast();
    assertThat(Report.parseFrom(report.getReport().getData()).getLocal().getState())
        .isEqualTo(state(1_000));
  }

  @Test
  void newPartsDisplaceNeitherUndecidedOnesNorThoseOfAnotherInitiator() {
    SnapshotId ofC = new SnapshotId("C", 1, 1);
    PlayedPeer b = PlayedPeer.connected(a, "B").says(marker(1, ofC, 0), marker(2, OF_B, 0));
    PlayedPeer c =
        PlayedPeer.connected(a, "C").says(marker(1, ofC, 0), marker(2, OF_B, 0), decision(3, ofC));
    for (int number = 2; number <= 18; number++) {
      SnapshotId id = new SnapshotId("B", 1, number);
      c.says(marker(number + 2, id, 0));
      b.says(marker(2L * number - 1, id, 0), decision(2L * number, id));
    }
    assertThat(a.access().part(ofC)).isPresent();
    assertThat(a.access().part(OF_B)).isPresent();
  }
}

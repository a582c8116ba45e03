package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.report;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.ChannelLimits;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.channel.SequenceSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.store.ChannelOrderException;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Recorded;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.RestoreAbort;
import cutline.runtime.wire.RestorePrepare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/**
 * Connects an engine to a peer through non-FIFO channels. On these channels, snapshots use Lai and
 * Yang's algorithm (1987).
 */
class UnorderedChannelTest {

  private static final SnapshotId OF_B = new SnapshotId("B", 1, 1);
  private static final Topology PAIR = Topology.complete(List.of("A", "B"), ChannelOrder.NON_FIFO);

  private final NodeUnderTest a = new NodeUnderTest(config(1, () -> 0), store()).step();
  private final PlayedPeer b = PlayedPeer.connected(a, "B");

  private static FragileStore store() {
    return new FragileStore();
  }

  private static NodeConfig config(long nonce, LongSupplier delay) {
    return new NodeConfig(
        "bank", "A", PAIR, () -> nonce, Limits.DEFAULT, delay, () -> Duration.ofSeconds(1));
  }

  /**
   * Returns a message that was sent after the sender had recorded its state for these snapshots. On
   * non-FIFO channels, such a message must contain the snapshots' ids.
   */
  private static Frame late(Frame coins, long... snapshots) {
    Entry.Builder entry = coins.getEntry().toBuilder();
    for (long number : snapshots) {
      entry.addRecorded(Recorded.newBuilder().setInitiator(1).setIncarnation(1).setNumber(number));
    }
    return coins.toBuilder().setEntry(entry).build();
  }

  @Test
  void anEarlyMessageIsDeliveredOnce() {
    b.says(coins(3, 3, 5), coins(1, 1, 6)).says(coins(3, 3, 5));
    assertThat(a.purse.capture().balance()).isEqualTo(1_011);
    assertThat(b.lastAcknowledgement().getReceived()).isEqualTo(1);
    assertThat(b.lastAcknowledgement().getReceivedAbove())
        .isEqualTo(ByteString.copyFrom(new byte[] {2}));
    b.says(coins(2, 2, 7), coins(1, 1, 6));
    assertThat(a.purse.capture().balance()).isEqualTo(1_018);
    assertThat(b.lastAcknowledgement().getReceived()).isEqualTo(3);
    assertThat(b.lastAcknowledgement().getReceivedAbove().isEmpty()).isTrue();
  }

  @Test
  void earlyMessagesAreRememberedAfterARestart() {
    b.says(coins(3, 3, 5), coins(1, 1, 6));
    NodeUnderTest later = a.restarted(config(2, () -> 0));
    PlayedPeer again = PlayedPeer.accepts(later, "B");
    assertThat(again.heard().getFirst().getHello().getReceived()).isEqualTo(1);
    assertThat(again.heard().getFirst().getHello().getReceivedAbove())
        .isEqualTo(ByteString.copyFrom(new byte[] {2}));
    again.says(hello(again.greeting().setSent(3)), coins(3, 3, 5), coins(2, 2, 7));
    assertThat(later.purse.capture().balance()).isEqualTo(1_018);
  }

  @Test
  void theGapIsBounded() {
    assertThat(b.says(coins(SequenceSet.SPAN, 1, 5)).isClosed()).isFalse();
    assertThat(b.says(coins(SequenceSet.SPAN + 1, 2, 5)).isClosed()).isTrue();
    assertThat(a.told.warnings.getLast())
        .contains("entry 16385 arrived too early: only entries up to 0 (and 1 above it)");
  }

  /**
   * On a non-FIFO channel, a marker may overtake messages. The marker says how many messages were
   * sent before it, so that the receiver can wait for the missing ones.
   */
  @Test
  void aMarkerThatWaitsForMessagesSurvivesARestart() {
    b.says(coins(1, 1, 5));
    a.initiate("request", Duration.ofDays(1));
    SnapshotId id = new SnapshotId("A", 1, 1);
    b.says(marker(2, id, 2));
    a.soon();
    NodeUnderTest later = a.restarted(config(2, () -> 0));
    PlayedPeer again = PlayedPeer.accepts(later, "B");
    again.says(hello(again.greeting().setSent(2)), coins(3, 2, 7));
    assertThat(later.access().part(id).orElseThrow().channels().get("B"))
        .containsExactly(new Coins(2, 7, 0));
  }

  @Test
  void aNonFifoChannelCannotBecomeFifo() {
    b.says(coins(3, 3, 5));
    NodeConfig fifo = NodeConfig.of("bank", "A", World.complete("A", "B"), () -> 2);
    assertThatThrownBy(() -> a.restarted(fifo))
        .rootCause()
        .isInstanceOfSatisfying(
            ChannelOrderException.class,
            refused -> assertThat(refused.stored()).isEqualTo(ChannelOrder.NON_FIFO));
  }

  @Test
  void aFifoChannelStaysFifo() {
    NodeUnderTest fifo = NodeUnderTest.named("A");
    PlayedPeer.connected(fifo, "B").says(coins(1, 1, 5));
    assertThatThrownBy(() -> fifo.restarted(config(2, () -> 0)))
        .rootCause()
        .isInstanceOfSatisfying(
            ChannelOrderException.class,
            refused -> assertThat(refused.stored()).isEqualTo(ChannelOrder.FIFO));
  }

  @Test
  void onAFifoChannelMessagesCarryNothing() {
    NodeUnderTest fifo = NodeUnderTest.named("A");
    PlayedPeer peer = PlayedPeer.connected(fifo, "B").says(late(coins(1, 1, 5), 1));
    assertThat(peer.isClosed()).isTrue();
    assertThat(fifo.told.warnings.getLast())
        .endsWith("entry 1: a message that carries snapshot ids, although the channel is FIFO");
  }

  @Test
  void onAFifoChannelNothingIsReceivedEarly() {
    ByteString second = ByteString.copyFrom(new byte[] {2});
    NodeUnderTest fifo = NodeUnderTest.named("A");
    PlayedPeer peer = PlayedPeer.connected(fifo, "B");
    fifo.pay("B", 1);
    fifo.pay("B", 2);
    peer.says(
        Frame.newBuilder()
            .setAcknowledgement(Acknowledgement.newBuilder().setReceivedAbove(second))
            .build());
    assertThat(peer.isClosed()).isTrue();
    PlayedPeer again = PlayedPeer.accepts(fifo.step().after(Duration.ofSeconds(2)), "B");
    again.says(hello(again.greeting().setReceivedAbove(second)));
    assertThat(again.refusalHeard().orElseThrow().getReason())
        .isEqualTo("its cursor is invalid: it has gaps, although the channel is FIFO");
  }

  @Test
  void messagesMustCarryValidSnapshotIds() {
    for (Recorded bad :
        List.of(
            Recorded.newBuilder().setInitiator(2).setIncarnation(1).setNumber(1).build(),
            Recorded.newBuilder().setInitiator(-1).setIncarnation(1).setNumber(1).build(),
            Recorded.newBuilder().setInitiator(1).setNumber(1).build(),
            Recorded.newBuilder().setInitiator(1).setIncarnation(1).build())) {
      NodeUnderTest node = new NodeUnderTest(config(1, () -> 0), store()).step();
      Frame coins = coins(1, 1, 5);
      Frame frame =
          coins.toBuilder().setEntry(coins.getEntry().toBuilder().addRecorded(bad)).build();
      assertThat(PlayedPeer.connected(node, "B").says(frame).isClosed()).as("%s", bad).isTrue();
    }
  }

  @Test
  void nothingWaitsForADelayedMessage() {
    long[] delays = {3, 1, 2};
    int[] next = {0};
    NodeUnderTest node = new NodeUnderTest(config(1, () -> delays[next[0]++]), store()).step();
    PlayedPeer peer = PlayedPeer.connected(node, "B");
    for (int amount = 1; amount <= 3; amount++) {
      node.pay("B", amount);
    }
    node.initiate("request", Duration.ofSeconds(30));
    assertThat(peer.entries()).extracting(Entry::getNumber).containsExactly(4L);
    assertThat(peer.entries().getFirst().getMarker().getMessagesBefore()).isEqualTo(3);
    node.after(1).after(1).after(1);
    assertThat(peer.entries()).extracting(Entry::getNumber).containsExactly(4L, 2L, 3L, 1L);
  }

  @Test
  void aNewConnectionOnlyResendsMissingEntries() {
    for (int amount = 1; amount <= 4; amount++) {
      a.pay("B", amount);
    }
    b.says(
        Frame.newBuilder()
            .setAcknowledgement(
                Acknowledgement.newBuilder()
                    .setReceived(1)
                    .setReceivedAbove(ByteString.copyFrom(new byte[] {2})))
            .build());
    assertThat(a.purse.capture().sentTo("B")).isEqualTo(4);
    for (NodeUnderTest node : List.of(a, a.restarted(config(2, () -> 0)))) {
      PlayedPeer again = reconnected(node);
      again.says(
          hello(
              again
                  .greeting()
                  .setReceived(1)
                  .setReceivedAbove(ByteString.copyFrom(new byte[] {2}))));
      assertThat(again.entries()).extracting(Entry::getNumber).containsExactly(2L, 4L);
    }
  }

  private PlayedPeer reconnected(NodeUnderTest node) {
    if (node == a) {
      b.close();
      node.step();
      node.after(Duration.ofSeconds(2));
    }
    return PlayedPeer.accepts(node, "B");
  }

  @Test
  void aPeerThatForgetsEarlyEntriesHasLostItsState() {
    a.pay("B", 1);
    a.pay("B", 2);
    b.says(
        Frame.newBuilder()
            .setAcknowledgement(
                Acknowledgement.newBuilder().setReceivedAbove(ByteString.copyFrom(new byte[] {2})))
            .build());
    PlayedPeer again = reconnected(a);
    again.says(again.hello());
    assertThat(a.told.warnings.getLast()).contains("but now has only 0");
    assertThat(again.heard().getLast().getRefusal().getCode()).isEqualTo(Refusal.Code.OUTDATED);
  }

  @Test
  void anInvalidCursorIsRefused() {
    NodeUnderTest node = new NodeUnderTest(config(1, () -> 0), store()).step();
    PlayedPeer peer = PlayedPeer.accepts(node, "B");
    peer.says(
        hello(
            peer.greeting()
                .setReceivedAbove(ByteString.copyFrom(new byte[SequenceSet.SPAN / 8 + 1]))));
    assertThat(peer.heard().getLast().getRefusal().getReason())
        .startsWith("its cursor is invalid: ");
  }

  @Test
  void aMessageFromAfterTheCutStartsThePartBeforeDelivery() {
    b.says(late(coins(2, 2, 5), 1));
    assertThat(a.access().openSnapshots()).hasSize(1);
    b.says(marker(3, OF_B, 1));
    assertThat(a.access().part(OF_B)).isEmpty();
    b.says(coins(1, 1, 7));
    assertThat(a.access().part(OF_B).orElseThrow().state().balance()).isEqualTo(1_000);
    assertThat(a.access().part(OF_B).orElseThrow().channels())
        .containsEntry("B", List.of(new Coins(1, 7, 0)));
    assertThat(a.purse.capture().balance()).isEqualTo(1_012);
  }

  @Test
  void aMarkerThatClosesNothingYetSurvivesARestart() {
    b.says(marker(2, OF_B, 1));
    NodeUnderTest later = a.restarted(config(2, () -> 0));
    PlayedPeer again = PlayedPeer.accepts(later, "B");
    again.says(hello(again.greeting().setSent(2)), coins(1, 1, 7));
    assertThat(later.access().part(OF_B).orElseThrow().channels())
        .containsEntry("B", List.of(new Coins(1, 7, 0)));
  }

  @Test
  void messagesCarryUndecidedSnapshots() {
    b.says(marker(1, OF_B, 0));
    a.pay("B", 1);
    assertThat(b.entries().getLast().getRecordedList())
        .containsExactly(
            Recorded.newBuilder().setInitiator(1).setIncarnation(1).setNumber(1).build());
    b.says(PlayedPeer.decision(2, OF_B));
    a.pay("B", 1);
    assertThat(b.entries().getLast().getRecordedList()).isEmpty();
  }

  /** If the coordinator didn't repeat the abort, the member would wait for a decision forever. */
  @Test
  void aMemberThatPreparesAfterAnAbortIsToldAgain() {
    a.initiate("request", Duration.ofSeconds(30));
    SnapshotId own = new SnapshotId("A", 1, 1);
    b.says(marker(1, own, 0), PlayedPeer.report(2, own, report()));
    assertThat(a.restore("back", own, Duration.ofSeconds(1))).isEmpty();
    RestorePrepare prepare =
        b.entries().stream()
            .filter(Entry::hasRestorePrepare)
            .findFirst()
            .orElseThrow()
            .getRestorePrepare();
    a.after(Duration.ofMinutes(1));
    assertThat(a.access().restoring()).isEmpty();
    long aborts = aborts(prepare.getAttempt());
    assertThat(aborts).isEqualTo(1);
    b.says(PlayedPeer.vote(3, prepare.getAttempt(), ""));
    assertThat(aborts(prepare.getAttempt())).isEqualTo(2);
    b.says(PlayedPeer.vote(4, "C.1.1", ""));
    assertThat(b.entries()).filteredOn(Entry::hasRestoreAbort).hasSize(2);
  }

  private long aborts(String attempt) {
    return b.entries().stream()
        .filter(Entry::hasRestoreAbort)
        .map(Entry::getRestoreAbort)
        .map(RestoreAbort::getAttempt)
        .filter(attempt::equals)
        .count();
  }

  private static cutline.runtime.wire.Report report() {
    return cutline.runtime.wire.Report.newBuilder()
        .setLocal(
            cutline.runtime.wire.LocalSnapshot.newBuilder()
                .setState(
                    ByteString.copyFrom(
                        new PurseCodec(0)
                            .encodeState(new Purse(1_000, Purse.Habit.KEEP).capture())))
                .addChannels(cutline.runtime.wire.ChannelState.newBuilder().setFrom("A")))
        .build();
  }

  @Test
  void aMessageIsReportedAfterTheCutThatItCausesAndBeforeThePartThatItCompletes() {
    List<ProcessEvent<Purse.State, Purse.Coins>> events = new ArrayList<>();
    a.act(() -> a.access().observe(events::add));
    Purse.State before = a.purse.capture();
    b.says(late(coins(3, 2, 5), 1), marker(2, OF_B, 1), coins(1, 1, 6), coins(4, 3, 7));

    assertThat(events.getFirst())
        .isEqualTo(
            new ProcessEvent.StateRecorded<>(OF_B, before, new ProcessEvent.Cause("B", "0.3")));
    assertThat(events)
        .map(event -> event.getClass().getSimpleName())
        .endsWith("MarkerReceived", "Received", "ChannelClosed", "PartComplete", "Received");
  }

  @Test
  void aMessageThatNamesASnapshotOfAnEarlierEpochLeavesItsPartAlone() {
    b.says(marker(1, OF_B, 0), decision(2, OF_B));
    a.restore("back", OF_B, Duration.ofSeconds(1));
    b.says(vote(0, RestoreScene.ATTEMPT, ""));
    PlayedPeer again = PlayedPeer.accepts(a.step().soon(), "B");
    again.says(RestoreScene.helloOf(again, 1, RestoreScene.ATTEMPT), late(coins(1, 1, 5), 1, 2));

    assertThat(a.access().restorable()).map(TaggedId::id).containsExactly(OF_B);
    assertThat(a.access().openSnapshots()).map(open -> open.id().number()).containsExactly(2L);
  }

  @Test
  void anOverloadedMemberDeclinesASnapshotThatAMessageCarries() {
    NodeConfig tiny =
        new NodeConfig(
            "bank",
            "A",
            PAIR,
            () -> 1,
            Limits.DEFAULT,
            () -> 0,
            () -> Duration.ZERO,
            new ChannelLimits(9, 1, 1),
            SnapshotLimits.DEFAULT,
            false,
            Probes.PEERS);
    Purse.Habit answer = (purse, from, _, sender) -> purse.pay(from, 1, 0, sender);
    NodeUnderTest member = new NodeUnderTest(tiny, store(), null, answer).step();
    PlayedPeer.connected(member, "B")
        .says(coins(1, 1, 5), coins(2, 2, 5), coins(3, 3, 5), late(coins(5, 4, 5), 1));

    assertThat(member.told.warnings).singleElement().asString().contains("has a backlog of 3");
    assertThat(member.access().openSnapshots()).isEmpty();
    assertThat(member.purse.capture().balance()).isEqualTo(1_016);
  }

  @Test
  void theLimitsMustLeaveRoomForTheLargestMessage() {
    Topology topology = Topology.complete(List.of("A", "B"), ChannelOrder.NON_FIFO);
    List<SnapshotId> ids =
        Collections.nCopies(128, new SnapshotId("B", Long.MAX_VALUE, Long.MAX_VALUE));
    assertThat(WireMessages.message(topology, Long.MAX_VALUE, ids, new byte[60 * 1024]).length)
        .isLessThan(64 * 1024);
    Limits limits = new Limits(129, 1_000, 1_024);
    assertThatThrownBy(() ->
            new NodeConfig("bank", "A", topology, () -> 1, limits, () -> 0, () -> Duration.ZERO))
        .hasMessage("non-FIFO channels allow at most 128 snapshots at once, not 129");
  }
}

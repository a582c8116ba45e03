package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.abort;
import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.prepare;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.ChannelLimits;
import cutline.runtime.NodeConfig;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FailingApplicationTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int UNLUCKY = 13;

  private boolean isSuperstitious = true;

  /**
   * Throws an exception when the purse receives 13 coins, but only after they have been added to
   * its balance.
   */
  private final Purse.Habit superstition =
      (purse, from, coins, sender) -> {
        if (isSuperstitious && coins.amount() == UNLUCKY) {
          throw new IllegalStateException("$13");
        }
      };

  private NodeUnderTest node(FragileStore store, Purse.Habit habit) {
    return new NodeUnderTest(NodeUnderTest.config("A", 1), store, null, habit).step();
  }

  private static List<Entry> messages(PlayedPeer peer) {
    return peer.entries().stream().filter(Entry::hasMessage).toList();
  }

  @Test
  void anActionThatThrowsIsUndoneAndReported() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.pay("B", 1);
    State before = a.purse.capture();
    List<String> later = new ArrayList<>();
    CompletableFuture<Integer> answer =
        a.engine.call(
            Need.NOTHING,
            _ -> {
              a.purse.pay("B", 100, 0, a.access());
              a.access().afterCommit(() -> later.add("never"));
              throw new IllegalStateException("changed my mind");
            });
    a.step();
    assertThatThrownBy(answer::join).hasRootCauseMessage("changed my mind");
    assertThat(a.purse.capture()).isEqualTo(before);
    assertThat(messages(b)).hasSize(1);
    assertThat(later).isEmpty();
    assertThat(a.engine.isHalted()).isFalse();
    a.initiate("request", TIMEOUT);
    assertThat(b.entries().getLast().getMarker().getMessagesBefore()).isOne();
    a.act(() -> {
      throw new IllegalStateException("nobody waits");
    });
    assertThat(a.told.failures).containsExactly("an action was undone: nobody waits");
  }

  /** Kotlin code, and Java code that uses Lombok, can throw undeclared checked exceptions. */
  @Test
  void anUndeclaredExceptionIsUndoneToo() {
    NodeUnderTest a = NodeUnderTest.named("A");
    State before = a.purse.capture();
    a.act(() -> {
      a.purse.pay("B", 100, 0, a.access());
      throwAs(new IOException("no file"));
    });
    assertThat(a.purse.capture()).isEqualTo(before);
    assertThat(a.told.failures).containsExactly("an action was undone: no file");
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <E extends Exception> void throwAs(Exception exception) throws E {
    throw (E) exception;
  }

  @Test
  void aFailureAfterACommitStopsNothingElse() {
    NodeUnderTest a = NodeUnderTest.named("A");
    a.act(() ->
        a.access()
            .afterCommit(() -> {
              throw new IllegalStateException("nobody answers");
            }));
    assertThat(a.told.failures).containsExactly("a post-commit action failed: nobody answers");
    assertThat(a.engine.isHalted()).isFalse();
  }

  @Test
  void aResultIsReturnedOnceItIsDurable() {
    NodeUnderTest a = NodeUnderTest.named("A");
    CompletableFuture<Long> balance =
        a.engine.call(
            Need.NOTHING,
            _ -> {
              a.purse.pay("B", 100, 0, a.access());
              return a.purse.capture().balance();
            });
    a.store.onCommit(() -> assertThat(balance).isNotDone());
    a.step();
    assertThat(balance).isCompletedWithValue(NodeUnderTest.SHARE - 100L);
  }

  /**
   * If changes from before the snapshot were undone, the snapshot would contain something that
   * never happened.
   */
  @Test
  void changesRecordedByASnapshotAreNotUndone() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.act(() -> {
      a.purse.pay("B", 100, 0, a.access());
      a.access().initiate("request", TIMEOUT);
      a.purse.pay("B", 10, 0, a.access());
      throw new IllegalStateException("too late");
    });
    assertThat(a.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE - 100L);
    assertThat(messages(b)).hasSize(1);
    assertThat(b.entries().getLast().getMarker().getMessagesBefore()).isOne();
  }

  /**
   * If a message can't be sent, an application may catch the exception and continue. Later
   * snapshots must still be exact.
   */
  @Test
  void aMessageThatCannotBeSentIsNotCounted() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer b = PlayedPeer.connected(a, "B");
    a.act(() ->
        assertThatThrownBy(() -> a.access().send("B", new Coins(1, 1, 70_000)))
            .hasMessageContaining("but the maximum is 61440"));
    a.initiate("request", TIMEOUT);
    assertThat(b.entries().getLast().getMarker().getMessagesBefore()).isZero();
    assertThat(b.numbers()).containsExactly(1L);
  }

  @Test
  void aMessageThatCannotBeHandledStaysInFlightUntilItCan() {
    FragileStore store = new FragileStore();
    NodeUnderTest a = node(store, superstition);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    b.says(coins(1, 1, UNLUCKY));
    c.says(coins(1, 1, 5));
    assertThat(a.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE + 5);
    assertThat(b.acknowledgements()).endsWith(1L);
    assertThat(a.told.failures)
        .containsExactly(
            "the channel from B to A is blocked by a message that can't be delivered: $13");
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(2, id, 1));
    c.says(marker(2, id, 1));
    Map<String, List<Coins>> channels = a.access().part(id).orElseThrow().channels();
    assertThat(channels.get("B")).extracting(Coins::amount).containsExactly(UNLUCKY);

    NodeUnderTest again = node(store, superstition);
    assertThat(again.told.failures).hasSize(1);
    isSuperstitious = false;
    NodeUnderTest mended = node(store, superstition);
    assertThat(mended.told.failures).isEmpty();
    assertThat(mended.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE + 5 + UNLUCKY);
    assertThat(node(store, superstition).purse.capture()).isEqualTo(mended.purse.capture());
  }

  /**
   * If the engine refused an implausible message, the sender would send it again and again, and the
   * channel would be blocked forever.
   */
  @Test
  void anImplausibleMessageIsBlockedToo() {
    FragileStore store = new FragileStore();
    NodeUnderTest a = node(store, Purse.Habit.KEEP);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    SnapshotId id = new SnapshotId("C", 1, 1);
    b.says(coins(1, 1, Purse.TOO_MANY), coins(2, 1, 5), marker(3, id, 2));
    c.says(marker(1, id, 0));
    assertThat(b.isClosed()).isFalse();
    assertThat(b.acknowledgements()).endsWith(3L);
    assertThat(a.told.warnings)
        .containsExactly(
            "the channel from B to A is blocked by a message that can't be delivered: too many coins");
    assertThat(a.access().peers().getFirst().messagesBlocked()).isEqualTo(2);
    assertThat(a.access().part(id).orElseThrow().channels().get("B"))
        .extracting(Coins::amount)
        .containsExactly(Purse.TOO_MANY, 5);
    NodeUnderTest again = node(store, Purse.Habit.KEEP);
    assertThat(again.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE);
    again.act(() -> again.access().drop(again.access().blockedMessages().getFirst().id()));
    assertThat(again.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE + 5);
  }

  private static final String UNREADABLE = "no coins";

  private static Frame unreadable(long number) {
    return PlayedPeer.entry(
        Entry.newBuilder().setNumber(number).setMessage(ByteString.copyFromUtf8(UNREADABLE)));
  }

  /**
   * If a member can't decode a message, it reports the bytes. The initiator may be running a later
   * version of the application, which can decode them.
   */
  @Test
  void aMessageThatCannotBeDecodedIsReportedAsBytes() throws Exception {
    FragileStore store = new FragileStore();
    NodeUnderTest a = node(store, Purse.Habit.KEEP);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    SnapshotId during = new SnapshotId("C", 1, 1);
    c.says(marker(1, during, 0));
    b.says(unreadable(1), coins(2, 1, 5), marker(3, during, 2));
    assertThat(inFlightFromB(c, 2)).containsExactly(UNREADABLE, "$5");
    assertThat(a.access().part(during)).as("a part with a gap").isEmpty();
    assertThat(a.access().blockedMessages().getFirst().reason()).isEqualTo("not coins");
    NodeUnderTest again = node(store, Purse.Habit.KEEP);
    assertThat(again.access().peers().getFirst().messagesBlocked()).isEqualTo(2);
    c = PlayedPeer.accepts(again, "C");
    c.says(PlayedPeer.hello(c.greeting().setSent(1).setReceived(2)));
    b = PlayedPeer.accepts(again, "B");
    b.says(PlayedPeer.hello(b.greeting().setSent(3)));
    SnapshotId after = new SnapshotId("C", 1, 2);
    c.says(marker(2, after, 0));
    b.says(marker(4, after, 2));
    assertThat(inFlightFromB(c, 4)).containsExactly(UNREADABLE, "$5");
  }

  private static List<String> inFlightFromB(PlayedPeer initiator, long number) throws Exception {
    Entry entry =
        initiator.entries().stream()
            .filter(each -> each.getNumber() == number)
            .findFirst()
            .orElseThrow();
    List<String> messages = new ArrayList<>();
    for (ByteString message :
        Report.parseFrom(entry.getReport().getData()).getLocal().getChannels(0).getMessagesList()) {
      messages.add(
          message.toStringUtf8().equals(UNREADABLE)
              ? UNREADABLE
              : "$" + new PurseCodec(0).decodeMessage(message.toByteArray()).amount());
    }
    return messages;
  }

  @Test
  void aSnapshotWithAnUndecodableMessageFailsForItsCaller() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    b.says(unreadable(1));
    a.initiate("request", TIMEOUT);
    SnapshotId id = new SnapshotId("A", 1, 1);
    b.says(marker(2, id, 1), PlayedPeer.report(3, id, SnapshotScene.local(0, "A", "C")));
    c.says(marker(1, id, 0), PlayedPeer.report(2, id, SnapshotScene.local(0, "A", "B")));
    assertThat(a.told.decisionsOn("request"))
        .singleElement()
        .satisfies(snapshot ->
            assertThat(snapshot.reason()).contains("a message from B can't be decoded: not coins"));
  }

  @Test
  @Tag("large")
  void aPeerWithTooManySuchMessagesIsIgnoredUntilTheNextStart() {
    Topology unordered = Topology.complete(List.of("A", "B", "C"), ChannelOrder.NON_FIFO);
    NodeConfig config = NodeConfig.of("bank", "A", unordered, () -> 1);
    FragileStore store = new FragileStore();
    NodeUnderTest a = new NodeUnderTest(config, store, null, superstition).step();
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    for (int number = 1; number <= 1_003; number++) {
      b.says(coins(number, number, UNLUCKY));
    }
    String stopped =
        "channel B→A is blocked with 1,000 messages, until A retries or drops the first: java.lang.IllegalStateException: $13";
    assertThat(a.told.warnings).containsExactly(stopped);
    assertThat(b.acknowledgements()).endsWith(1_000L);
    assertThat(b.isClosed()).isFalse();
    c.says(coins(1, 1, 5));
    assertThat(a.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE + 5);
    assertThat(a.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Busy(stopped));
    c.says(marker(2, new SnapshotId("C", 1, 1), 1));
    assertThat(c.entries().getLast().getReport().getData().toStringUtf8()).contains(stopped);

    isSuperstitious = false;
    NodeUnderTest mended = new NodeUnderTest(config, store, null, superstition).step();
    b = PlayedPeer.accepts(mended, "B");
    b.says(PlayedPeer.hello(b.greeting().setSent(1_003))).says(coins(1_001, 1_001, UNLUCKY));
    assertThat(mended.purse.capture().balance())
        .isEqualTo(NodeUnderTest.SHARE + 5 + 1_001 * UNLUCKY);
  }

  @Test
  void aFailedRetryWithdrawsOnlyItsOwnMessages() {
    Purse.Habit forwards =
        (purse, from, coins, sender) -> {
          purse.pay("C", 1, 0, sender);
          throw new IllegalStateException("too late");
        };
    NodeUnderTest a = node(new FragileStore(), forwards);
    PlayedPeer c = PlayedPeer.connected(a, "C");
    PlayedPeer.connected(a, "B").says(coins(1, 1, 5));
    a.engine.post(access -> a.purse.pay("C", 100, 0, access));
    a.act(() -> a.access().retry(a.access().blockedMessages().getFirst().id()));
    assertThat(a.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE - 100L);
    assertThat(messages(c)).hasSize(1);
  }

  /**
   * If the engine accepted nothing more from the coordinator, it would never learn the outcome of
   * the restore.
   */
  @Test
  void aRestoreCanEndAlthoughTooManyMessagesAreBlocked() {
    NodeConfig small = NodeUnderTest.config("A", new ChannelLimits(10, 10, 2));
    NodeUnderTest a = new NodeUnderTest(small, new FragileStore(), null, superstition).step();
    PlayedPeer b = PlayedPeer.connected(a, "B");
    SnapshotId id = new SnapshotId("B", 1, 1);
    PlayedPeer.connected(a, "C").says(marker(1, id, 0));
    b.says(marker(1, id, 0), prepare(2, "B.1.1", 1, id));
    for (int number = 3; number <= 5; number++) {
      b.says(coins(number, 1, UNLUCKY));
    }
    assertThat(a.access().restoring()).isPresent();
    b.says(abort(0, "B.1.1"));
    assertThat(a.access().restoring()).isEmpty();
  }

  private static final Purse.Habit ANSWER =
      (purse, from, coins, sender) -> assertThat(purse.pay(from, 1, 0, sender)).isEmpty();

  /**
   * An application sends an answer only once. If the engine refused the answer because of a
   * restore, and the restore then failed, the answer would be missing.
   */
  @Test
  void answersCanBeSentDuringARestore() {
    NodeUnderTest a = node(new FragileStore(), ANSWER);
    PlayedPeer b = PlayedPeer.connected(a, "B");
    SnapshotId id = new SnapshotId("B", 1, 1);
    PlayedPeer.connected(a, "C").says(marker(1, id, 0));
    b.says(marker(1, id, 0), prepare(2, "B.1.1", 1, id), coins(3, 1, 5), abort(4, "B.1.1"));
    assertThat(a.access().restoring()).isEmpty();
    assertThat(messages(b)).hasSize(1);
  }

  @Test
  void answersBeyondAFullChannelWaitInTheStore() {
    NodeConfig tiny = NodeUnderTest.config("A", new ChannelLimits(2, 4, 1));
    NodeUnderTest a = new NodeUnderTest(tiny, new FragileStore(), null, ANSWER).step();
    PlayedPeer first = PlayedPeer.connected(a, "B");
    IntStream.rangeClosed(1, 100).forEach(number -> first.says(coins(number, number, 1)));
    assertThat(first.acknowledgements()).endsWith(100L);
    assertThat(a.told.warnings).isEmpty();
    assertThat(a.access().unacknowledgedMessages("B")).as("in memory").hasSize(2);
    assertThat(a.pay("B", 1)).as("refusal of new work").isPresent();
    assertThat(a.initiate("request", TIMEOUT).toString()).contains("A→B has a backlog of 100");
    assertThat(first.heard().getLast().getAcknowledgement().getFullChannelDistance()).isOne();
    PlayedPeer.connected(a, "C").says(marker(1, new SnapshotId("B", 1, 1), 0));
    assertThat(first.entries().getLast().getReport().getData().toStringUtf8()).contains("backlog");
    first.says(acknowledgement(2));

    NodeUnderTest again = a.restarted(tiny);
    assertThat(again.access().unacknowledged("B")).isEqualTo(98);
    PlayedPeer b = PlayedPeer.accepts(again, "B");
    b.says(PlayedPeer.hello(b.greeting().setSent(100).setReceived(4)));
    IntStream.rangeClosed(5, 100).forEach(number -> b.says(acknowledgement(number)));
    assertThat(b.numbers()).isEqualTo(LongStream.rangeClosed(5, 101).boxed().toList());
  }

  @Test
  void backPressureTravelsUpstreamAndEnds() {
    NodeUnderTest a =
        node(new FragileStore(), (purse, _, _, sender) -> purse.pay("C", 1, 0, sender));
    PlayedPeer b = PlayedPeer.connected(a, "B");
    PlayedPeer c = PlayedPeer.connected(a, "C");
    c.says(acknowledgement(Acknowledgement.newBuilder().setFullChannelDistance(1)));
    assertThat(a.pay("C", 1))
        .hasValue("messages to C lead to more messages on a channel that is full");
    b.says(coins(1, 1, 1));
    assertThat(messages(c)).hasSize(1);
    assertThat(b.heard().getLast().getAcknowledgement().getFullChannelDistance()).isEqualTo(2);
    assertThat(a.engine.nextStep()).isEqualTo(Duration.ofMillis(100).toNanos());
    a.after(Duration.ofSeconds(5));
    assertThat(b.heard().getLast().getAcknowledgement().getFullChannelDistance()).isZero();
    assertThat(a.pay("C", 1)).isEmpty();
  }

  /** Otherwise, the processes of a cycle would keep each other waiting forever. */
  @Test
  void backPressureThatHasPassedEveryProcessAndAServiceIsIgnored() {
    NodeUnderTest a = NodeUnderTest.named("A");
    PlayedPeer.connected(a, "C")
        .says(acknowledgement(Acknowledgement.newBuilder().setFullChannelDistance(4)));
    assertThat(a.pay("C", 1)).isEmpty();
  }

  @Test
  void allRecordingsTogetherAreLimitedInBytes() {
    NodeUnderTest a = NodeUnderTest.named("A");
    a.initiate("earlier", TIMEOUT);
    a.initiate("request", TIMEOUT);
    receiveLargeMessages(a, 600);
    assertThat(a.told.decisionsOn("request").getFirst().reason())
        .matches("more than \\d\\d MiB of messages are in flight to A");
    assertThat(a.initiate("later", TIMEOUT)).isInstanceOf(Initiation.Started.class);
  }

  @Test
  void aLargeRecordingIsAbandonedAfterARestart() {
    NodeUnderTest a = NodeUnderTest.named("A");
    a.initiate("request", TIMEOUT);
    receiveLargeMessages(a, 200);
    NodeUnderTest again = a.restarted(NodeUnderTest.config("A", ChannelLimits.DEFAULT));
    assertThat(again.told.decisionsOn("request").getFirst().reason()).contains("was restarted");
  }

  private static void receiveLargeMessages(NodeUnderTest a, int count) {
    PlayedPeer b = PlayedPeer.connected(a, "B");
    for (int number = 1; number <= count; number++) {
      byte[] large = new PurseCodec(0).encodeMessage(new Coins(number, 1, 60_000));
      b.says(
          PlayedPeer.entry(
              Entry.newBuilder().setNumber(number).setMessage(ByteString.copyFrom(large))));
    }
  }

  @Test
  void aMessageThatFailsIsTriedOnce() {
    AtomicInteger attempts = new AtomicInteger();
    NodeUnderTest a =
        node(
            new FragileStore(),
            (_, _, _, _) -> {
              throw new IllegalStateException("attempt " + attempts.incrementAndGet());
            });
    PlayedPeer.connected(a, "B").says(coins(1, 1, 5), coins(2, 2, 5));
    assertThat(attempts).hasValue(1);
  }

  @Test
  void aSnapshotWithAnUndecodableMessageCanBeRestored() {
    NodeUnderTest a = NodeUnderTest.named("A");
    SnapshotId id = new SnapshotId("C", 1, 1);
    PlayedPeer.connected(a, "B").says(unreadable(1), marker(2, id, 1));
    PlayedPeer.connected(a, "C").says(marker(1, id, 0), PlayedPeer.decision(2, id));
    assertThat(a.access().restorable()).hasSize(1);
  }
}

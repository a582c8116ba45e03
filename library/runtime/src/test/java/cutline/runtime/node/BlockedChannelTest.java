package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.marker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.runtime.ChannelLimits;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.listener.BlockedMessage;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.node.Purse.State;
import cutline.runtime.process.Step;
import cutline.runtime.time.StepClock;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A's application fails on every message while it is broken, and A stores 40 per channel. */
class BlockedChannelTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final SnapshotId FIRST = new SnapshotId("A", 1, 1);
  private static final int LIMIT = 40;
  private static final NodeConfig CONFIG =
      NodeUnderTest.config("A", new ChannelLimits(100, 2, LIMIT));

  private final FragileStore store = new FragileStore();
  private final List<String> delivered = new ArrayList<>();
  private final List<ProcessEvent.Received<State, Coins>> receipts = new ArrayList<>();
  private boolean isBroken = true;
  private final NodeUnderTest node = start(true).step();
  private final PlayedPeer b = PlayedPeer.connected(node, "B");
  private final PlayedPeer c = PlayedPeer.connected(node, "C");

  private NodeUnderTest start(boolean isObserved) {
    ProcessObserver<State, Coins> observer =
        (_, event) -> {
          if (event instanceof ProcessEvent.Received<State, Coins> receipt) {
            receipts.add(receipt);
          }
        };
    return new NodeUnderTest(
        isObserved ? CONFIG : CONFIG.forLibrary(Probes.SKIPPED),
        store,
        isObserved ? observer : null,
        (_, from, _, _) -> {
          if (isBroken) {
            throw new IllegalStateException("broken");
          }
          delivered.add(from);
        });
  }

  private static Frame[] messages(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(number -> coins(number, number, 1))
        .toArray(Frame[]::new);
  }

  @Test
  void aRetryUnblocksOnlyItsOwnChannel() {
    b.says(messages(1, 2));
    c.says(messages(1, 3));
    assertThat(receipts).isEmpty();
    assertThat(node.access().blockedMessages())
        .last()
        .extracting("id", "from", "message", "reason")
        .containsExactly("1.3", "C", new Coins(1, 1, 0), "java.lang.IllegalStateException: broken");
    assertThatThrownBy(() -> node.access().retry("1.3")).hasMessageContaining("stays blocked");
    assertThatThrownBy(() -> node.access().drop("1.4")).hasMessageStartingWith("no message with");

    isBroken = false;
    node.act(() -> node.access().retry("1.3"));
    assertThat(delivered).containsExactly("C", "C", "C");
    assertThat(receipts).map(ProcessEvent.Received::id).containsExactly("0.1", "0.2", "0.3");
    assertThat(store.count("replay")).isEqualTo(2);
  }

  /** The message is gone from the store, so undoing its delivery would lose the money. */
  @Test
  void aRetryIsKeptEvenIfItsCallFailsLater() {
    b.says(messages(1, 1));
    isBroken = false;
    node.act(() -> {
      node.access().retry("1.1");
      throw new IllegalStateException("later");
    });
    assertThat(node.purse.capture().balance()).isEqualTo(1_001);
    assertThat(receipts).hasSize(1);
  }

  @Test
  void aFailedRetryKeepsWhatItsCallDidBefore() {
    b.says(messages(1, 1));
    node.act(() -> {
      node.purse.pay("C", 100, 0, node.access());
      assertThatThrownBy(() -> node.access().retry("1.1"))
          .isInstanceOf(EngineRefusedException.class);
    });
    assertThat(node.purse.capture().balance()).isEqualTo(900);
    assertThat(c.numbers()).containsExactly(1L);
  }

  @Test
  void aReceiptAfterARestartNamesTheLastSnapshotsThatRecordedTheMessage() {
    b.says(messages(1, 1));
    IntStream.rangeClosed(1, 17).forEach(number -> node.initiate("" + number, Duration.ZERO));
    start(true).step();
    assertThat(receipts).isEmpty();
    isBroken = false;
    start(true).engine.step(0, new StepClock(() -> Step.MAX_TURN + 1));

    assertThat(receipts).hasSize(1);
    assertThat(receipts.getFirst().inFlight()).map(SnapshotId::number).hasSize(16).startsWith(2L);
  }

  @Test
  void storedMessagesTakeTurnsWithNewOnesAndNeedSeveralSteps() {
    b.says(messages(1, LIMIT));
    isBroken = false;
    NodeUnderTest later = start(false);
    later.now = 1;
    later.engine.step(1, new StepClock(() -> delivered.size() / 16 * (Step.MIN_TURN + 1)));
    assertThat(delivered).hasSize(16);
    assertThat(later.engine.nextStep()).isOne();

    PlayedPeer again = PlayedPeer.dialed(later, "C");
    again.arrive(again.hello());
    again.says(messages(1, 2));
    assertThat(delivered).hasSize(LIMIT + 2).containsSequence("C", "B", "C", "B");
    assertThat(later.engine.nextStep()).isGreaterThan(1);
  }

  @Test
  void theSenderAndTheInitiatorLearnWhyAChannelHasStopped() {
    node.initiate("request", TIMEOUT);
    b.says(messages(1, LIMIT - 1));
    assertThat(b.lastAcknowledgement().getStopReason()).isEmpty();
    b.says(messages(LIMIT, LIMIT)).heard().clear();
    b.says(messages(LIMIT + 1, LIMIT + 1));
    String reason = b.lastAcknowledgement().getStopReason();

    assertThat(reason).startsWith("channel B→A is blocked with 40 messages");
    assertThat(node.told.warnings).startsWith(reason).hasSize(2);
    assertThat(node.initiate("later", TIMEOUT)).isEqualTo(new Initiation.Busy(reason));
    assertThat(node.engine.nextStep()).isGreaterThan(node.now);
    assertThat(node.told.decisionsOn("request").getFirst().reason()).isEqualTo(reason);
  }

  @Test
  void theSenderLearnsAtOnceThatAChannelHasRoomAgain() {
    b.says(coins(1, 1, 7)).says(coins(2, 1, 8)).says(messages(3, LIMIT));
    assertThat(b.lastAcknowledgement().getStopReason()).isNotEmpty();
    node.act(() -> node.access().drop("1.1"));
    assertThat(b.lastAcknowledgement().getStopReason()).isEmpty();
  }

  @Test
  void aSnapshotFailsAtOnceIfItsMarkerIsBehindMessagesThatThePeerRefuses() {
    node.pay("C", 1);
    node.initiate("request", TIMEOUT);
    c.says(acknowledgement(Acknowledgement.newBuilder().setStopReason("C is stuck")));
    assertThat(node.told.decisionsOn("request").getFirst().reason()).isEqualTo("C is stuck");
  }

  @Test
  void aMarkerIsAcceptedRightAfterTheLastMessageThatFits() {
    node.initiate("request", TIMEOUT);
    b.says(messages(1, LIMIT)).says(marker(LIMIT + 1, FIRST, LIMIT));
    c.says(marker(1, FIRST, 0));
    assertThat(node.access().part(FIRST).orElseThrow().channels().get("B")).hasSize(LIMIT);
  }

  @Test
  void aPeersReasonIsPassedOnUntilItReconnects() {
    c.says(acknowledgement(Acknowledgement.newBuilder().setStopReason("C is stuck")));
    node.pay("C", 1);
    node.pay("C", 1);
    assertThat(node.pay("C", 1).orElseThrow()).endsWith("2 messages; C is stuck");
    assertThat(node.initiate("request", TIMEOUT)).isEqualTo(new Initiation.Busy("C is stuck"));

    c.close();
    PlayedPeer.connected(node.step().soon(), "C");
    assertThat(node.pay("C", 1).orElseThrow()).endsWith("2 messages");
  }

  @Test
  void droppingAMessageLetsTheNextOneBeTriedAndMakesRoom() {
    b.says(coins(1, 1, 7)).says(coins(2, 1, 8)).says(messages(3, LIMIT + 2));
    node.act(() -> node.access().drop("1.1"));
    assertThat(node.access().blockedMessages()).map(BlockedMessage::id).containsExactly("1.2");
    assertThat(b.acknowledgements()).endsWith(LIMIT + 1L);
    assertThat(store.count("replay")).isEqualTo(LIMIT);
  }

  @Test
  void aStoppedChannelHoldsUpNoOther() {
    b.says(messages(1, LIMIT + 1));
    isBroken = false;
    c.says(messages(1, 1));
    assertThat(delivered).containsExactly("C");
  }
}

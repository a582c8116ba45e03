package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Backoff;
import cutline.runtime.channel.LogDigest;
import cutline.runtime.channel.SequenceSet;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.listener.Warning;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A process was started from an old copy of its state. */
class StaleStoreTest extends HandshakeFixture {

  private static final String WAY_OUT =
      "Put back the newest copy. If there is none, start anew from a saved snapshot";

  @Test
  void aPeerThatHasLostAcknowledgedEntriesIsToldSo() {
    PlayedPeer first = agreed(greetingOfA());
    b.pay("A", 5);
    b.pay("A", 5);
    leave(first.says(acknowledgement(2)));
    assertRefused(
        a(greetingOfA().setIncarnation(2).setReceived(1)),
        Code.OUTDATED,
        "A has acknowledged 2 entries, but now has only 1");
  }

  @Test
  void aPeerThatHasLostSentEntriesIsToldSo() {
    leave(agreed(greetingOfA()).says(coins(1, 1, 5), coins(2, 2, 5)));
    assertRefused(
        a(greetingOfA().setIncarnation(2).setSent(1)),
        Code.OUTDATED,
        "A has sent 2 entries, but now knows of only 1");
    assertThat(b.pay("C", 5)).isEmpty();
  }

  /**
   * If a process that was started from an old copy of its state made transfers, it would spend the
   * same money twice.
   */
  @Test
  void aContradictedProcessMakesNoTransfers() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    for (Hello.Builder hello :
        List.of(greetingOfA().setReceived(1), greetingOfA().setAcknowledged(1))) {
      assertThat(a(hello).refusalHeard().map(Refusal::getCode)).contains(Code.LOG_MISMATCH);
      assertThat(c.isClosed()).isTrue();
      assertThat(b.pay("C", 5).orElseThrow())
          .startsWith("this process was started without its latest state: ");
      b.step().after(Backoff.SHORT_PAUSE);
      assertThat(b.isDialing("C")).isFalse();
      assertThat(b.access().peers()).noneMatch(PeerStatus::isConnected);
      agreed(greetingOfA());
      c = PlayedPeer.connected(b, "C");
      assertThat(b.access().peers()).allMatch(PeerStatus::isConnected);
      assertThat(b.pay("C", 5)).isEmpty();
    }
    assertThat(b.told.warnings)
        .containsExactly(
            "B was started from an old copy of its state and has closed all connections: A has received 1 entries, but was sent only 0. "
                + WAY_OUT,
            "B was started from an old copy of its state and has closed all connections: 1 entries from A were acknowledged, but only 0 were received. "
                + WAY_OUT);
  }

  @Test
  void aStaleProcessMakesNoTransfers() {
    PlayedPeer a = agreed(greetingOfA());
    PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
    assertThat(a.isClosed()).isTrue();
    assertThat(b.pay("A", 5)).isPresent();
    assertThat(b.request()).contains("OUTDATED_STATE").contains("we have received more");
    assertThat(b.told.warningKinds).containsExactly(Warning.Kind.OUTDATED_STATE);
  }

  @Test
  void aStoreThatHasMetNobodyIsCalledEmpty() {
    PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
    assertThat(b.told.warnings)
        .containsExactly(
            "B was started with an empty store, but C knows it from before. Start it with its earlier store. If that is lost, start anew from a saved snapshot");
  }

  @Test
  void aStaleProcessStaysStaleAfterARestart() {
    PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
    NodeUnderTest later = b.restarted(NodeUnderTest.config("B", 2));
    assertThat(later.pay("A", 5)).isPresent();
    PlayedPeer a = PlayedPeer.dials(later, "A");
    a.says(a.hello());
    assertThat(a.heard()).isEmpty();
    assertThat(later.pay("A", 5)).isPresent();
  }

  /**
   * A process that was started from an old copy of its state reuses the numbers of entries that it
   * has forgotten. The digests reveal that the new entries differ from the old ones.
   */
  @Test
  void aProcessWithDifferentEntriesUnderTheSameNumbersIsStale() {
    NodeUnderTest node = NodeUnderTest.named("A");
    node.pay("B", 5);
    node.pay("B", 6);
    long ofFirst = node.outbox("B").digestOf(new SequenceSet(1));
    long ofBoth = node.outbox("B").digestOf(new SequenceSet(2));
    for (long digest : new long[] {ofBoth + 1, ofFirst, 7}) {
      PlayedPeer peer = PlayedPeer.accepts(node, "B");
      peer.says(hello(peer.greeting().setReceived(2).setReceivedDigest(digest)));
      assertThat(node.request())
          .contains("B has received entries that differ from those it was sent");
      node.step().after(Duration.ofSeconds(2));
    }
    PlayedPeer peer = PlayedPeer.accepts(node, "B");
    peer.says(hello(peer.greeting().setReceived(2).setReceivedDigest(ofBoth)));
    assertThat(node.pay("C", 1)).isEmpty();
  }

  @Test
  void helloContainsTheDigestOfReceivedEntries() {
    NodeUnderTest node = NodeUnderTest.named("A");
    Frame first = PlayedPeer.coins(1, 1, 5);
    Frame second = PlayedPeer.coins(2, 2, 6);
    PlayedPeer.connected(node, "B").says(first, second, second);
    PlayedPeer later = PlayedPeer.accepts(node.restarted(NodeUnderTest.config("A", 2)), "B");
    assertThat(later.helloHeard().orElseThrow().getReceivedDigest())
        .isEqualTo(LogDigest.of(first.toByteArray()) + LogDigest.of(second.toByteArray()));
  }

  @Test
  void entriesThatAreNotDurableCannotHaveBeenReceived() {
    PlayedPeer a = PlayedPeer.dials(b, "A");
    b.engine.post(_ -> b.purse.pay("A", 5, 0, b.access()));
    a.says(hello(a.greeting().setReceived(1)));
    assertThat(a.refusalHeard().map(Refusal::getCode)).contains(Code.LOG_MISMATCH);
  }
}

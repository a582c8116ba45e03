package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.DialFailure;
import cutline.runtime.PeerStatus;
import cutline.runtime.Warning;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.Link;
import cutline.runtime.channel.LogDigest;
import cutline.runtime.channel.SequenceSet;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A process was started from an old copy of its state. */
class OutdatedStateTest extends HandshakeFixture {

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
      b.step().after(Link.MAX_REDIAL_DELAY);
      c = PlayedPeer.accepts(b, "C");
      c.says(c.hello());
      assertThat(c.acknowledgements()).isEmpty();
      assertThat(b.access().peers()).noneMatch(PeerStatus::isConnected);
      agreed(greetingOfA());
      assertThat(b.access().peers()).allMatch(PeerStatus::isConnected);
      assertThat(b.pay("C", 5)).isEmpty();
    }
    // The first time, B has never met A.
    assertThat(b.told.warnings)
        .containsExactly(
            "B was started with an empty store, but A knows it from before. Start it with its earlier store",
            "B was started from an old copy of its state and has closed all connections: 1 entries from A were acknowledged, but only 0 were received. Put back the newest copy");
  }

  @Test
  void anOutdatedProcessMakesNoTransfers() {
    PlayedPeer a = agreed(greetingOfA());
    PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
    assertThat(a.isClosed()).isTrue();
    assertThat(b.pay("A", 5)).isPresent();
    assertThatThrownBy(b.access()::requireUpToDate).hasMessageEndingWith("we have received more");
    assertThat(b.told.warningKinds).containsExactly(Warning.Kind.LOST_STATE);
  }

  /**
   * The process must ask all peers, because perhaps only one of them knows that the process was
   * started from an old copy of its state.
   */
  @Test
  void noTransfersAreMadeBeforeAllPeersAreAsked() throws Exception {
    NodeUnderTest old = NodeUnderTest.distrustful("A");
    old.pay("B", 5);
    PlayedPeer b = PlayedPeer.connected(old, "B");
    assertThat(b.heard()).allMatch(Frame::hasHello);
    old.takeDial("C").failed(DialFailure.absent("connection refused"));
    old.step();
    assertThat(b.numbers()).containsExactly(1L);
  }

  @Test
  void anUnreachablePeerDelaysTransfersOnlyBriefly() {
    NodeUnderTest late = NodeUnderTest.distrustful("B");
    late.pay("C", 5);
    PlayedPeer c = PlayedPeer.connected(late, "C");
    assertThat(late.engine.nextStep()).isEqualTo(Handshakes.COMPARISON_TIMEOUT);
    late.after(Handshakes.COMPARISON_TIMEOUT);
    assertThat(c.numbers()).containsExactly(1L);
  }

  @Test
  void aSilentPeerIsWaitedFor() {
    NodeUnderTest old = NodeUnderTest.distrustful("A");
    old.pay("B", 5);
    PlayedPeer b = PlayedPeer.connected(old, "B");
    PlayedPeer c = PlayedPeer.accepts(old, "C");
    assertThat(old.after(Handshakes.COMPARISON_TIMEOUT).engine.nextStep()).isGreaterThan(old.now);
    old.after(Link.HELLO_TIMEOUT - 1 - old.now);
    assertThat(b.numbers()).isEmpty();
    c.says(refusal(Code.OUTDATED, "we have received more"));
    old.after(Duration.ofHours(1));
    assertThat(b.numbers()).isEmpty();
  }

  @Test
  void anOutdatedProcessStaysOutdatedAfterARestart() {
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
  void aProcessWithDifferentEntriesUnderTheSameNumbersIsOutdated() {
    NodeUnderTest node = NodeUnderTest.named("A");
    node.pay("B", 5);
    node.pay("B", 6);
    long ofFirst = node.outbox("B").digestOf(new SequenceSet(1));
    long ofBoth = node.outbox("B").digestOf(new SequenceSet(2));
    for (long digest : new long[] {ofBoth + 1, ofFirst, 7}) {
      PlayedPeer peer = PlayedPeer.accepts(node, "B");
      peer.says(hello(peer.greeting().setReceived(2).setReceivedDigest(digest)));
      assertRefused(
          peer, Code.LOG_MISMATCH, "B has received entries that differ from those it was sent");
      assertThat(node.pay("C", 1)).isPresent();
      node.step().after(Duration.ofSeconds(2));
    }
    PlayedPeer peer = PlayedPeer.accepts(node, "B");
    assertAccepted(peer.says(hello(peer.greeting().setReceived(2).setReceivedDigest(ofBoth))));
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

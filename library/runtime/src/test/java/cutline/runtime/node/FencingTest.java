package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.DialFailure;
import cutline.runtime.Warning;
import cutline.runtime.channel.Link;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Two processes claim the same name. */
class FencingTest extends HandshakeFixture {

  private static final String SECOND =
      "another process is known as A: the refused process is a second copy, or has lost its state";

  @Test
  void aLaterIncarnationReplacesAnEarlierOne() {
    leave(agreed(greetingOfA()));
    PlayedPeer later = a(greetingOfA().setIncarnation(2).setNonce(9));
    b.pay("A", 5);
    assertThat(later.entries()).isEmpty();
    later.says(acknowledgement(0));
    assertThat(later.numbers()).containsExactly(1L);
    leave(later);
    assertRefused(
        a(greetingOfA()),
        Code.FENCED,
        "a later incarnation of A is known (number 2; this is number 1)");
  }

  /**
   * A process that was started from a copy of A's directory sends the same hello as a restarted A,
   * so B can't tell them apart. While A is connected, B must refuse every other A.
   */
  @Test
  void aCopyCannotReplaceAConnectedProcess() {
    PlayedPeer real = agreed(greetingOfA());
    String other = "another process named A is connected to B";
    assertRefused(a(greetingOfA().setIncarnation(2).setNonce(9)), Code.CONNECTED, other);
    b.pay("A", 5);
    assertThat(real.numbers()).containsExactly(1L);
    real.close();
    b.step();
    assertRefused(a(greetingOfA().setIncarnation(2).setNonce(9)), Code.CONNECTED, other);
    assertAccepted(a(greetingOfA().setAcknowledged(0)));
    assertThat(b.told.warnings).isEmpty();
  }

  /**
   * A process may find out only during the handshake that it was started from an old copy. Until
   * its handshake is complete, B must still accept the original.
   */
  @Test
  void anUnfinishedHandshakeFencesNobody() {
    PlayedPeer copy = a(greetingOfA().setIncarnation(2).setNonce(9));
    assertAccepted(copy);
    assertAccepted(agreed(greetingOfA()));
    assertThat(copy.isClosed()).isTrue();
  }

  @Test
  void anEarlierIncarnationIsFencedAfterARestartToo() {
    agreed(greetingOfA().setIncarnation(2));
    NodeUnderTest later = b.restarted(NodeUnderTest.config("B", 2));
    PlayedPeer earlier = PlayedPeer.dials(later, "A");
    earlier.says(earlier.hello());
    assertRefused(
        earlier, Code.FENCED, "a later incarnation of A is known (number 2; this is number 1)");
  }

  @Test
  void theSameIncarnationMayReconnect() {
    PlayedPeer first = agreed(greetingOfA());
    assertAccepted(agreed(greetingOfA()));
    assertThat(first.isClosed()).isTrue();
  }

  @Test
  void aSecondProcessOfTheSameIdentityIsFenced() {
    leave(agreed(greetingOfA()).says(coins(1, 1, 5)));
    assertRefused(a(greetingOfA().setNonce(9).setSent(1)), Code.FENCED, SECOND);
    assertThat(b.told.warningKinds).contains(Warning.Kind.DUPLICATE_PROCESS);
  }

  @Test
  void aProcessThatHasLostReceivedEntriesIsFenced() {
    PlayedPeer first = agreed(greetingOfA());
    b.pay("A", 5);
    leave(first.says(acknowledgement(1)));
    assertRefused(a(greetingOfA().setNonce(9).setReceived(1)), Code.FENCED, SECOND);
  }

  @Test
  void aProcessWithoutHistoryMayStartOver() {
    leave(agreed(greetingOfA()));
    assertAccepted(a(greetingOfA().setNonce(9)));
  }

  @Test
  void aFencedProcessStopsWithOneLine() {
    PlayedPeer a = PlayedPeer.connected(b, "A");
    PlayedPeer c = PlayedPeer.connected(b, "C");
    a.arrive(refusal(Code.FENCED, "a later incarnation\nof B is known"));
    c.arrive(refusal(Code.FENCED, "a later incarnation of B is known"));
    b.step();
    assertThat(b.engine.isHalted()).isTrue();
    assertThat(b.told.halts)
        .containsExactly("B stops: A's address says: a later incarnation of B is known");
    assertThat(a.isClosed()).isTrue();
    assertThat(c.isClosed()).isTrue();
  }

  @Test
  void aProcessFencedByAPeerItDialledStops() {
    PlayedPeer.accepts(b, "C").says(refusal(Code.FENCED, "a later incarnation of B is known"));
    assertThat(b.told.halts)
        .containsExactly("B stops: C's address says: a later incarnation of B is known");
  }

  @Test
  void nothingHappensAfterTheEnd() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    int commits = b.store.commits();
    c.arrive(refusal(Code.FENCED, "a later incarnation of B is known"));
    b.act(() -> b.purse.pay("A", 5, 0, b.access()));
    assertThat(b.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE);
    assertThat(b.store.commits()).isEqualTo(commits);
  }

  @Test
  void aFencedProcessCommitsNothingOfItsLastStep() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    int commits = b.store.commits();
    b.engine.post(access -> b.purse.pay("A", 5, 0, access));
    c.says(refusal(Code.FENCED, "a later incarnation of B is known"));
    assertThat(b.store.commits()).isEqualTo(commits);
  }

  @Test
  void anAbandonedConnectionFencesNobody() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    b.after(Link.HELLO_TIMEOUT);
    assertThat(c.isClosed()).isTrue();
    c.says(refusal(Code.FENCED, "a later incarnation of B is known"));
    assertThat(b.engine.isHalted()).isFalse();
  }

  @Test
  void aStrangerCannotFenceAnyone() {
    PlayedPeer.dials(b, "A").arrive(hello(greetingOfA().setSystem("other")));
    PlayedPeer stranger = PlayedPeer.dials(b, "A");
    stranger.arrive(hello(greetingOfA().setSystem("other")), refusal(Code.FENCED, "stop"));
    b.step();
    assertThat(b.engine.isHalted()).isFalse();
    assertThat(stranger.isClosed()).isTrue();
    assertThat(b.told.warnings.getLast()).isEqualTo("B was refused by A's address: stop");
  }

  @Test
  void aCopyConnectsToNobodyWhileTheOriginalIsConnected() {
    NodeUnderTest copy = NodeUnderTest.named("A");
    copy.pay("B", 5);
    PlayedPeer.accepts(copy, "C")
        .says(refusal(Code.CONNECTED, "another process named A is connected to C"));
    PlayedPeer b = PlayedPeer.connected(copy, "B");
    copy.after(Duration.ofMinutes(1));
    assertThat(b.numbers()).isEmpty();
    copy.takeDial("C").failed(DialFailure.absent("connection refused"));
    copy.step();
    assertThat(b.numbers()).containsExactly(1L);
  }

  /**
   * A reports that another copy of B is connected, but then falls silent. B must not wait for A
   * forever.
   */
  @Test
  void aSilentPeerNoLongerHasTheOriginal() {
    NodeUnderTest node = NodeUnderTest.named("B");
    node.pay("C", 5);
    PlayedPeer a = PlayedPeer.dials(node, "A");
    a.says(a.hello()).says(refusal(Code.CONNECTED, "another B is connected to A"));
    PlayedPeer c = PlayedPeer.connected(node, "C");
    assertThat(c.numbers()).isEmpty();
    assertThat(node.engine.nextStep()).isLessThan(Duration.ofMinutes(1).toNanos());
    node.after(node.engine.nextStep());
    assertThat(node.engine.nextStep()).isGreaterThan(node.now);
    assertThat(c.numbers()).containsExactly(1L);
  }

  /** At first, the other process may just be this one's previous incarnation. */
  @Test
  void aCopyWarnsOnlyIfTheOriginalStaysConnected() {
    for (int attempt = 0; attempt < 2; attempt++) {
      PlayedPeer.accepts(b, "C").says(refusal(Code.CONNECTED, "another B is connected to C"));
      assertThat(b.told.warnings).hasSize(attempt);
      b.step().after(Duration.ofSeconds(15));
    }
  }
}

package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Backoff;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Two processes claim the same name. */
class FencingTest extends HandshakeFixture {

  private static final String SECOND =
      "another incarnation of A is known, and this one isn't later";

  @Test
  void aLaterIncarnationReplacesAnEarlierOne() {
    leave(agreed(greetingOfA()));
    PlayedPeer later = a(greetingOfA().setIncarnation(2).setNonce(9));
    b.pay("A", 5);
    assertThat(later.entries()).isEmpty();
    later.says(acknowledgement(0));
    assertThat(later.numbers()).containsExactly(1L);
    leave(later);
    assertRefused(a(greetingOfA()), Code.FENCED, SECOND);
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
    assertRefused(a(greetingOfA().setIncarnation(2).setNonce(9)), Code.NOT_READY, other);
    assertAccepted(a(greetingOfA().setAcknowledged(0)));
    assertThat(b.told.warnings).isEmpty();
  }

  @Test
  void aSuccessorThatHasClaimedTheDatabaseWaitsOnlyUntilTheConnectionHasEnded() {
    PlayedPeer real = agreed(greetingOfA());
    var successor = greetingOfA().setIncarnation(2).setNonce(9).setClaimed(true);
    assertRefused(a(successor), Code.CONNECTED, "another process named A is connected to B");
    real.close();
    b.step();
    assertAccepted(a(successor));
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
    assertRefused(earlier, Code.FENCED, SECOND);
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
    assertThat(b.told.warningKinds).contains(Warning.Kind.REFUSED);
  }

  @Test
  void aProcessThatHasLostReceivedEntriesIsFenced() {
    PlayedPeer first = agreed(greetingOfA());
    b.pay("A", 5);
    leave(first.says(acknowledgement(1)));
    assertRefused(a(greetingOfA().setNonce(9).setReceived(1)), Code.FENCED, SECOND);
  }

  @Test
  void aProcessThatStartsOverIsFencedEvenWithoutHistory() {
    leave(agreed(greetingOfA()));
    assertRefused(a(greetingOfA().setNonce(9)), Code.FENCED, SECOND);
  }

  @Test
  void aFencedProcessEndsItsConnectionsAndConfirmsNothing() {
    PlayedPeer a = PlayedPeer.connected(b, "A");
    PlayedPeer c = PlayedPeer.connected(b, "C");
    a.says(refusal(Code.FENCED, "a later incarnation\nof B is known"));
    assertThat(b.request())
        .startsWith("OUTDATED_STATE")
        .contains("a later incarnation of B is known");
    assertThat(a.isClosed()).isTrue();
    assertThat(c.isClosed()).isTrue();
  }

  @Test
  void anAbandonedConnectionFencesNobody() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    b.after(Backoff.MIN_TIMEOUT);
    assertThat(c.isClosed()).isTrue();
    c.says(refusal(Code.FENCED, "a later incarnation of B is known"));
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @Test
  void aStrangerCannotFenceAnyone() {
    PlayedPeer.dials(b, "A").arrive(hello(greetingOfA().setSystem("other")));
    PlayedPeer stranger = PlayedPeer.dials(b, "A");
    stranger.arrive(hello(greetingOfA().setSystem("other")), refusal(Code.FENCED, "stop"));
    b.step();
    assertThat(b.pay("C", 1)).isEmpty();
    assertThat(stranger.isClosed()).isTrue();
    assertThat(b.told.warnings.getLast()).isEqualTo("B was refused by A's address: stop");
  }

  @Test
  void aCopyConnectsToNobodyWhileTheOriginalIsConnected() {
    NodeUnderTest copy = NodeUnderTest.named("A");
    copy.pay("B", 5);
    PlayedPeer b = PlayedPeer.accepts(copy, "B");
    PlayedPeer.accepts(copy, "C")
        .says(refusal(Code.CONNECTED, "another process named A is connected to C"));
    b.says(b.hello());
    copy.after(Duration.ofMinutes(1));
    assertThat(b.numbers()).isEmpty();
    assertThat(copy.request()).isEqualTo("waiting");
    assertThat(copy.told.warnings)
        .containsExactly(
            "A is waiting for C (connected to another process with this name: stop one of the two)");
    copy.takeDial("C").failed(DialFailure.absent("connection refused"));
    copy.step();
    assertThat(b.numbers()).containsExactly(1L);
  }
}

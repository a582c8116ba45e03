package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.hello;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Backoff;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.Refusal.Code;

/** A process B, and the steps with which a test plays its peer A. */
abstract class HandshakeFixture {

  /** A dials B, and B dials C, so tests of B cover both sides of a handshake. */
  final NodeUnderTest b = NodeUnderTest.named("B");

  static void assertRefused(PlayedPeer peer, Code code, String reason) {
    assertThat(peer.refusalHeard().map(Refusal::getCode)).contains(code);
    assertThat(peer.refusalHeard().map(Refusal::getReason)).contains(reason);
    assertThat(peer.isClosed()).isTrue();
  }

  static void assertAccepted(PlayedPeer peer) {
    assertThat(peer.refusalHeard()).isEmpty();
    assertThat(peer.isClosed()).isFalse();
  }

  PlayedPeer a(Hello.Builder hello) {
    return PlayedPeer.dials(b, "A").says(hello(hello));
  }

  Hello.Builder greetingOfA() {
    return PlayedPeer.dials(b, "A").greeting();
  }

  /**
   * Completes a handshake as A. After the hello, A must send one more frame, because only then does
   * B consider the handshake complete.
   */
  PlayedPeer agreed(Hello.Builder hello) {
    return a(hello).says(acknowledgement(0));
  }

  void leave(PlayedPeer peer) {
    peer.close();
    b.step().after(2 * Backoff.SHORT_PAUSE);
  }
}

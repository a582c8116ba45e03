package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Backoff;
import cutline.runtime.listener.Warning;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.KnownStart;
import cutline.runtime.wire.Refusal.Code;
import org.junit.jupiter.api.Test;

class HandshakeTest extends HandshakeFixture {

  @Test
  void bothSidesSayHello() {
    PlayedPeer a = PlayedPeer.connected(b, "A");
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    Hello expected =
        Hello.newBuilder()
            .setSystem("bank")
            .setFrom("B")
            .setTo("A")
            .setIncarnation(1)
            .setNonce(1)
            .setKnown(KnownStart.getDefaultInstance())
            .build();
    assertThat(a.helloHeard()).contains(expected);
    assertThat(c.helloHeard()).contains(expected.toBuilder().setTo("C").build());
    assertAccepted(a);
    assertAccepted(c);
  }

  @Test
  void anotherSystemIsRefused() {
    PlayedPeer ofOtherSystem = a(greetingOfA().setSystem("other"));
    assertThat(ofOtherSystem.refusalHeard().orElseThrow().getOtherSystem()).isTrue();
    assertRefused(
        ofOtherSystem,
        Code.WRONG_IDENTITY,
        "they belong to different systems (A belongs to other, B belongs to bank)");
    assertThat(b.told.warnings)
        .containsExactly(
            "B refused a connection from A (A's address): they belong to different systems (A"
                + " belongs to other, B belongs to bank)");
    assertThat(b.told.warningKinds).contains(Warning.Kind.WRONG_IDENTITY);
  }

  @Test
  void aHelloForAnotherProcessIsRefused() {
    assertRefused(
        a(greetingOfA().setTo("C")), Code.WRONG_IDENTITY, "it is looking for C, but this is B");
  }

  @Test
  void anUnknownProcessIsRefused() {
    assertRefused(a(greetingOfA().setFrom("X")), Code.WRONG_IDENTITY, "X is not a peer of B");
    assertRefused(a(greetingOfA().setFrom("")), Code.WRONG_IDENTITY, " is not a peer of B");
  }

  @Test
  void aProcessIsNotItsOwnPeer() {
    assertRefused(a(greetingOfA().setFrom("B")), Code.WRONG_IDENTITY, "B is not a peer of B");
    assertThat(b.told.warnings).hasSize(1);
  }

  @Test
  void aPeerThatShouldBeDialedIsRefused() {
    PlayedPeer c = PlayedPeer.dials(b, "C");
    c.says(c.hello());
    assertRefused(c, Code.WRONG_IDENTITY, "B connects to C, not the other way around");
  }

  @Test
  void anAnswerFromTheWrongProcessIsRefused() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    c.says(hello(c.greeting().setFrom("A")));
    assertRefused(c, Code.WRONG_IDENTITY, "it is A, but C was expected");
  }

  @Test
  void aHelloNeedsAnIncarnation() {
    assertRefused(
        a(greetingOfA().setIncarnation(0)), Code.WRONG_IDENTITY, "it names no incarnation");
    assertRefused(
        a(greetingOfA().setIncarnation(-1)), Code.WRONG_IDENTITY, "it names no incarnation");
  }

  @Test
  void foreignTextStaysOnOneLine() {
    a(greetingOfA().setSystem("x\nERROR all is lost\u001b[2J" + "y".repeat(50_000)));
    assertThat(b.told.warnings)
        .singleElement()
        .satisfies(warning -> {
          assertThat(warning).doesNotContain("\n", "\u001b").hasSizeLessThan(2_000);
          assertThat(warning).contains("x ERROR all is lost [2J");
        });
  }

  @Test
  void aRefusedStrangerChangesNothing() {
    int commits = b.store.commits();
    a(greetingOfA().setSystem("other").setIncarnation(7));
    assertThat(b.store.commits()).isEqualTo(commits);
    assertAccepted(a(greetingOfA()));
  }

  @Test
  void aRefusalIsReported() {
    PlayedPeer.accepts(b, "C")
        .says(refusal(Code.WRONG_IDENTITY, "it is looking for X, but this is C"));
    assertThat(b.told.warnings)
        .containsExactly("B was refused by C's address: it is looking for X, but this is C");
    assertThat(b.engine.isHalted()).isFalse();
  }

  @Test
  void theDialerSaysHelloOnce() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    assertThat(c.heard())
        .extracting(Frame::getKindCase)
        .containsExactly(Frame.KindCase.HELLO, Frame.KindCase.ACKNOWLEDGEMENT);
  }

  @Test
  void aNameMayBeThePrefixOfAnother() {
    Frame frame = hello(Hello.newBuilder().setSystem("bank").setFrom("AA").setTo("B"));
    PlayedPeer peer = PlayedPeer.dials(b, "AA").says(frame);
    assertRefused(peer, Code.WRONG_IDENTITY, "AA is not a peer of B");
  }

  @Test
  void aPeerCannotCompleteAHandshakeThatWasNotAnswered() {
    NodeUnderTest node = NodeUnderTest.asking("B", new FragileStore(), 1);
    PlayedPeer a = PlayedPeer.dials(node, "A");
    a.says(a.hello()).says(coins(1, 1, 5));
    assertThat(a.heard()).isEmpty();
    assertThat(node.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE);
  }

  @Test
  void repeatedRefusalsAreReportedOnce() {
    for (int attempt = 0; attempt < 3; attempt++) {
      a(greetingOfA().setSystem("other"));
      PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
      b.step().after(Backoff.SHORT_PAUSE);
    }
    assertThat(b.told.warnings).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aHelloWhoseConnectionHasEndedIsNotAnswered() {
    NodeUnderTest node = NodeUnderTest.asking("B", new FragileStore(), 1);
    PlayedPeer a = PlayedPeer.dials(node, "A");
    a.says(a.hello()).close();
    PlayedPeer.connected(node, "C");
    assertThat(a.heard()).isEmpty();
  }

  @Test
  void aStrangerCannotCompleteTheHandshakeOfAPeer() {
    a(greetingOfA());
    PlayedPeer.dials(b, "A").says(hello(greetingOfA().setSystem("other")), acknowledgement(0));
    assertThat(b.access().isConnected("A")).isFalse();
    agreed(greetingOfA());
    assertThat(b.access().isConnected("A")).isTrue();
  }
}

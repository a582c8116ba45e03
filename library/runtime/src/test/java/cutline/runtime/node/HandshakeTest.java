package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.PeerStatus;
import cutline.runtime.Warning;
import cutline.runtime.channel.Cursor;
import cutline.runtime.channel.Digest;
import cutline.runtime.channel.Link;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandshakeTest {

  /** A dials B, and B dials C, so tests of B cover both sides of a handshake. */
  private final NodeUnderTest b = NodeUnderTest.named("B");

  private static void assertRefused(PlayedPeer peer, Code code, String reason) {
    assertThat(peer.refusalHeard()).contains(refusal(code, reason).getRefusal());
    assertThat(peer.isClosed()).isTrue();
  }

  private static void assertAccepted(PlayedPeer peer) {
    assertThat(peer.refusalHeard()).isEmpty();
    assertThat(peer.isClosed()).isFalse();
  }

  private PlayedPeer a(Hello.Builder hello) {
    return PlayedPeer.dials(b, "A").says(hello(hello));
  }

  private Hello.Builder greetingOfA() {
    return PlayedPeer.dials(b, "A").greeting();
  }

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
            .build();
    assertThat(a.helloHeard()).contains(expected);
    assertThat(c.helloHeard()).contains(expected.toBuilder().setTo("C").build());
    assertAccepted(a);
    assertAccepted(c);
  }

  @Test
  void anotherSystemIsRefused() {
    assertRefused(
        a(greetingOfA().setSystem("other")),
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
  void aPeerThatShouldBeDialledIsRefused() {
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

  /**
   * Completes a handshake as A. After the hello, A must send one more frame, because only then does
   * B consider the handshake complete.
   */
  private PlayedPeer agreed(Hello.Builder hello) {
    return a(hello).says(acknowledgement(0));
  }

  private void leave(PlayedPeer peer) {
    peer.close();
    b.step().after(2 * Link.MAX_REDIAL_DELAY);
  }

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

  private static final String SECOND =
      "another process is known as A: the refused process is a second copy, or has lost its state";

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
    assertThat(b.node.isHalted()).isTrue();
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
    b.node.post(access -> b.purse.pay("A", 5, 0, access));
    c.says(refusal(Code.FENCED, "a later incarnation of B is known"));
    assertThat(b.store.commits()).isEqualTo(commits);
  }

  @Test
  void anAbandonedConnectionFencesNobody() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    b.after(Link.HELLO_TIMEOUT);
    assertThat(c.isClosed()).isTrue();
    c.says(refusal(Code.FENCED, "a later incarnation of B is known"));
    assertThat(b.node.isHalted()).isFalse();
  }

  @Test
  void aStrangerCannotFenceAnyone() {
    PlayedPeer.dials(b, "A").arrive(hello(greetingOfA().setSystem("other")));
    PlayedPeer stranger = PlayedPeer.dials(b, "A");
    stranger.arrive(hello(greetingOfA().setSystem("other")), refusal(Code.FENCED, "stop"));
    b.step();
    assertThat(b.node.isHalted()).isFalse();
    assertThat(stranger.isClosed()).isTrue();
    assertThat(b.told.warnings.getLast()).isEqualTo("B was refused by A's address: stop");
  }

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
   * If a process that was started from an old copy of its state made payments, it would spend the
   * same money twice.
   */
  @Test
  void aContradictedProcessMakesNoPayments() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    for (Hello.Builder hello :
        List.of(greetingOfA().setReceived(1), greetingOfA().setAcknowledged(1))) {
      assertThat(a(hello).refusalHeard().map(Refusal::getCode)).contains(Code.LOG_MISMATCH);
      assertThat(c.isClosed()).isTrue();
      assertThat(b.pay("C", 5).orElseThrow())
          .startsWith("this process was started from an old copy of its state: ");
      b.step().after(Link.MAX_REDIAL_DELAY);
      c = PlayedPeer.accepts(b, "C");
      c.says(c.hello());
      assertThat(c.acknowledgements()).isEmpty();
      assertThat(b.access().peers()).noneMatch(PeerStatus::isConnected);
      agreed(greetingOfA());
      assertThat(b.access().peers()).allMatch(PeerStatus::isConnected);
      assertThat(b.pay("C", 5)).isEmpty();
    }
    assertThat(b.told.warnings.getFirst())
        .isEqualTo(
            "B was started from an old copy of its state and has closed all connections: A has"
                + " received 1 entries, but was sent only 0. Put back the newest copy."
                + " If there is none, start a new system from a saved snapshot");
    assertThat(b.told.warningKinds).contains(Warning.Kind.OUTDATED_STATE);
  }

  @Test
  void anOutdatedProcessMakesNoPayments() {
    PlayedPeer a = agreed(greetingOfA());
    PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
    assertThat(a.isClosed()).isTrue();
    assertThat(b.pay("A", 5)).isPresent();
    assertThatThrownBy(b.access()::requireUpToDate).hasMessageEndingWith("we have received more");
    assertThat(b.told.warningKinds)
        .containsExactly(Warning.Kind.OUTDATED_STATE, Warning.Kind.REFUSED);
  }

  /**
   * The process must ask all peers, because perhaps only one of them knows that the process was
   * started from an old copy of its state.
   */
  @Test
  void noPaymentsAreMadeBeforeAllPeersAreAsked() throws Exception {
    NodeUnderTest old = NodeUnderTest.distrustful("A");
    old.pay("B", 5);
    PlayedPeer b = PlayedPeer.connected(old, "B");
    assertThat(b.heard()).allMatch(Frame::hasHello);
    old.takeDial("C").failed("connection refused");
    old.step();
    assertThat(b.numbers()).containsExactly(1L);
  }

  @Test
  void anUnreachablePeerDelaysPaymentsOnlyBriefly() {
    NodeUnderTest late = NodeUnderTest.distrustful("B");
    late.pay("C", 5);
    PlayedPeer c = PlayedPeer.connected(late, "C");
    assertThat(late.node.nextStep()).isEqualTo(Handshakes.COMPARISON_TIMEOUT);
    late.after(Handshakes.COMPARISON_TIMEOUT);
    assertThat(c.numbers()).containsExactly(1L);
  }

  @Test
  void aSilentPeerIsWaitedFor() {
    NodeUnderTest old = NodeUnderTest.distrustful("A");
    old.pay("B", 5);
    PlayedPeer b = PlayedPeer.connected(old, "B");
    PlayedPeer c = PlayedPeer.accepts(old, "C");
    assertThat(old.after(Handshakes.COMPARISON_TIMEOUT).node.nextStep()).isGreaterThan(old.now);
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

  @Test
  void aCopyConnectsToNobodyWhileTheOriginalIsConnected() {
    NodeUnderTest copy = NodeUnderTest.named("A");
    copy.pay("B", 5);
    PlayedPeer.accepts(copy, "C")
        .says(refusal(Code.CONNECTED, "another process named A is connected to C"));
    PlayedPeer b = PlayedPeer.connected(copy, "B");
    copy.after(Duration.ofMinutes(1));
    assertThat(b.numbers()).isEmpty();
    copy.takeDial("C").failed("connection refused");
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
    assertThat(node.node.nextStep()).isLessThan(Duration.ofMinutes(1).toNanos());
    node.after(node.node.nextStep());
    assertThat(node.node.nextStep()).isGreaterThan(node.now);
    assertThat(c.numbers()).containsExactly(1L);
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
    long ofFirst = node.access().outbox("B").digestOf(new Cursor(1));
    long ofBoth = node.access().outbox("B").digestOf(new Cursor(2));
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
        .isEqualTo(Digest.of(first.toByteArray()) + Digest.of(second.toByteArray()));
  }

  @Test
  void entriesThatAreNotDurableCannotHaveBeenReceived() {
    PlayedPeer a = PlayedPeer.dials(b, "A");
    b.node.post(_ -> b.purse.pay("A", 5, 0, b.access()));
    a.says(hello(a.greeting().setReceived(1)));
    assertThat(a.refusalHeard().map(Refusal::getCode)).contains(Code.LOG_MISMATCH);
  }

  @Test
  void aPeerThatIsNotReadyIsRetried() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    c.says(refusal(Code.NOT_READY, "it is not part of a system yet"));
    assertThat(c.isClosed()).isTrue();
    assertThat(b.told.warnings).isEmpty();
    b.step().after(Link.MIN_REDIAL_DELAY);
    assertThat(b.isDialling("C")).isTrue();
    assertAccepted(PlayedPeer.connected(b, "C"));
  }

  @Test
  void aRefusalIsReported() {
    PlayedPeer.accepts(b, "C")
        .says(refusal(Code.WRONG_IDENTITY, "it is looking for X, but this is C"));
    assertThat(b.told.warnings)
        .containsExactly("B was refused by C's address: it is looking for X, but this is C");
    assertThat(b.node.isHalted()).isFalse();
  }

  @Test
  void delaysBetweenAttemptsGrowUpToALimit() {
    long wait = Link.MIN_REDIAL_DELAY;
    for (int attempt = 0; attempt < 100; attempt++) {
      b.takeDial("C").failed("connection refused");
      b.step();
      assertThat(b.node.nextStep()).isEqualTo(b.now + wait);
      b.after(wait - 1);
      assertThat(b.isDialling("C")).isFalse();
      b.after(1);
      assertThat(b.isDialling("C")).isTrue();
      wait = Math.min(2 * wait, Link.MAX_REDIAL_DELAY);
    }
    assertThat(b.told.warnings).containsExactly("B cannot reach C: connection refused");
  }

  @Test
  void anEntryResetsTheDelay() {
    for (int attempt = 0; attempt < 10; attempt++) {
      b.takeDial("C").failed("connection refused");
      b.step().after(Link.MAX_REDIAL_DELAY);
    }
    PlayedPeer.connected(b, "C").says(PlayedPeer.coins(1, 1, 10)).close();
    b.step();
    assertThat(b.node.nextStep()).isEqualTo(b.now + Link.MIN_REDIAL_DELAY);
  }

  @Test
  void aPeerThatKeepsBreakingTheRulesIsRetriedLessOften() {
    for (int attempt = 0; attempt < 10; attempt++) {
      PlayedPeer.connected(b, "C").says(PlayedPeer.coins(2, 2, 10)).close();
      b.step().after(Link.MAX_REDIAL_DELAY);
    }
    PlayedPeer.connected(b, "C").says(PlayedPeer.coins(2, 2, 10)).close();
    b.step();
    assertThat(b.node.nextStep()).isEqualTo(b.now + Link.MAX_REDIAL_DELAY);
  }

  @Test
  void aPeerThatDoesNotAnswerAHelloIsDisconnected() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    assertThat(b.node.nextStep()).isEqualTo(Link.HELLO_TIMEOUT);
    b.after(Link.HELLO_TIMEOUT - 1);
    assertThat(c.isClosed()).isFalse();
    b.after(1);
    assertThat(c.isClosed()).isTrue();
    b.step().after(Link.MAX_REDIAL_DELAY);
    assertThat(b.isDialling("C")).isTrue();
  }

  @Test
  void aPeerThatHasAnsweredAHelloMayBeSilent() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    b.after(Duration.ofDays(1));
    assertThat(c.isClosed()).isFalse();
  }

  @Test
  void theDiallerSaysHelloOnce() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    assertThat(c.heard())
        .extracting(Frame::getKindCase)
        .containsExactly(Frame.KindCase.HELLO, Frame.KindCase.ACKNOWLEDGEMENT);
  }

  @Test
  void onlyOneOfTwoDials() {
    assertThat(b.isDialling("A")).isFalse();
    PlayedPeer.connected(b, "A").close();
    b.step().after(Duration.ofMinutes(1));
    assertThat(b.isDialling("A")).isFalse();
    assertThat(b.isDialling("C")).isTrue();
  }

  @Test
  void aConnectionThatEndsWithoutAHelloIsRetried() {
    PlayedPeer.accepts(b, "C").close();
    b.step().after(Link.MIN_REDIAL_DELAY);
    assertThat(b.isDialling("C")).isTrue();
  }

  @Test
  void aNameMayBeThePrefixOfAnother() {
    Frame frame = hello(Hello.newBuilder().setSystem("bank").setFrom("AA").setTo("B"));
    PlayedPeer peer = PlayedPeer.dials(b, "AA").says(frame);
    assertRefused(peer, Code.WRONG_IDENTITY, "AA is not a peer of B");
  }

  @Test
  void aPeerCannotCompleteAHandshakeThatWasNotAnswered() {
    b.node.trustState(false);
    PlayedPeer a = a(greetingOfA()).says(coins(1, 1, 5));
    assertThat(a.heard()).isEmpty();
    assertThat(b.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE);
  }

  @Test
  void repeatedRefusalsAreReportedOnce() {
    for (int attempt = 0; attempt < 3; attempt++) {
      a(greetingOfA().setSystem("other"));
      PlayedPeer.accepts(b, "C").says(refusal(Code.OUTDATED, "we have received more"));
      b.step().after(Link.MAX_REDIAL_DELAY);
    }
    assertThat(b.told.warnings).hasSize(3).doesNotHaveDuplicates();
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

  @Test
  void aHelloWhoseConnectionHasEndedIsNotAnswered() {
    NodeUnderTest node = NodeUnderTest.distrustful("B");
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

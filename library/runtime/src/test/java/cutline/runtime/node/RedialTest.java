package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Backoff;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedialTest extends HandshakeFixture {

  @Test
  void aPeerThatIsNotReadyIsRetried() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    c.says(refusal(Code.NOT_READY, "it is not part of a system yet"));
    assertThat(c.isClosed()).isTrue();
    assertThat(b.told.warnings).isEmpty();
    b.step().after(Backoff.MIN_PAUSE);
    assertThat(b.isDialing("C")).isTrue();
    assertAccepted(PlayedPeer.connected(b, "C"));
  }

  @Test
  void delaysBetweenAttemptsGrowUpToALimit() {
    PlayedPeer.connected(b, "A");
    long wait = Backoff.MIN_PAUSE;
    for (int attempt = 0; attempt < 100; attempt++) {
      b.takeDial("C").failed(DialFailure.absent("connection refused"));
      b.step();
      assertThat(b.engine.nextStep()).isEqualTo(b.now + wait);
      b.after(wait - 1);
      assertThat(b.isDialing("C")).isFalse();
      b.after(1);
      assertThat(b.isDialing("C")).isTrue();
      wait = Math.min(2 * wait, Backoff.SHORT_PAUSE);
    }
    assertThat(b.told.warnings).containsExactly("B cannot reach C: connection refused");
  }

  @Test
  void onlyTheLastFourReasonsAreRemembered() {
    for (String reason : List.of("1", "2", "3", "4", "1", "5", "1")) {
      b.takeDial("C").failed(DialFailure.absent(reason));
      b.step().after(Backoff.SHORT_PAUSE);
    }
    assertThat(b.told.warnings)
        .map(warning -> warning.replace("B cannot reach C: ", ""))
        .containsExactly("1", "2", "3", "4", "5", "1");
  }

  @Test
  void anEntryResetsTheDelay() {
    for (int attempt = 0; attempt < 10; attempt++) {
      b.takeDial("C").failed(DialFailure.absent("connection refused"));
      b.step().after(Backoff.SHORT_PAUSE);
    }
    PlayedPeer.connected(b, "C").says(PlayedPeer.coins(1, 1, 10)).close();
    b.step();
    assertThat(b.engine.nextStep()).isEqualTo(b.now + Backoff.MIN_PAUSE);
  }

  @Test
  void aPeerThatKeepsBreakingTheRulesIsRetriedLessOften() {
    for (int attempt = 0; attempt < 10; attempt++) {
      PlayedPeer.connected(b, "C").says(PlayedPeer.coins(2, 2, 10)).close();
      b.step().after(Backoff.SHORT_PAUSE);
    }
    PlayedPeer.connected(b, "C").says(PlayedPeer.coins(2, 2, 10)).close();
    b.step();
    assertThat(b.engine.nextStep()).isEqualTo(b.now + Backoff.SHORT_PAUSE);
  }

  @Test
  void aPeerThatDoesNotAnswerAHelloIsDisconnected() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    assertThat(b.engine.nextStep()).isEqualTo(Backoff.MIN_TIMEOUT);
    b.after(Backoff.MIN_TIMEOUT - 1);
    assertThat(c.isClosed()).isFalse();
    b.after(1);
    assertThat(c.isClosed()).isTrue();
    assertThat(b.step().after(Backoff.SHORT_PAUSE).isDialing("C")).isFalse();
    assertThat(b.after(Backoff.SHORT_PAUSE).isDialing("C")).isTrue();
  }

  /** Lets the dials to C time out, and returns their timeouts in seconds. */
  private List<Long> timeOut(int dials) {
    List<Long> timeouts = new ArrayList<>();
    while (timeouts.size() < dials) {
      Transport.Dialer dial = b.after(Duration.ofSeconds(3)).takeDial("C");
      timeouts.add(dial.timeout().toSeconds());
      b.after(dial.timeout());
      dial.failed(DialFailure.of("no greeting"));
      b.step();
    }
    return timeouts;
  }

  @Test
  void theTimeoutDoublesUpToAMinuteAndThePausesGrowWithIt() {
    assertThat(timeOut(6)).containsExactly(5L, 10L, 20L, 40L, 60L, 60L);
    assertThat(b.after(Duration.ofMillis(2_999)).isDialing("C")).isFalse();
    assertThat(b.after(Duration.ofMillis(1)).isDialing("C")).isTrue();
  }

  @Test
  void aLostConnectionIsDialedWithinItsReservationHoweverSlowItsHandshakeWas() {
    timeOut(6);
    PlayedPeer.connected(b.after(Duration.ofSeconds(3)), "C").close();
    assertThat(b.step().after(Backoff.SHORT_PAUSE).isDialing("C")).isTrue();
  }

  @Test
  void onlyTheFirstProbeOfAProcessEndsTheDelayAfterARefusal() {
    for (boolean isFirst : List.of(true, false)) {
      PlayedPeer.accepts(b, "C").says(refusal(Code.NOT_READY, "it is not part of a system yet"));
      b.step();
      PlayedPeer c = PlayedPeer.dials(b, "C");
      c.says(PlayedPeer.hello(c.greeting().setQuestion(true)));
      assertThat(b.isDialing("C")).isEqualTo(isFirst);
    }
  }

  @Test
  void aPeerThatHasAnsweredAHelloMayStayIdle() {
    PlayedPeer c = PlayedPeer.connected(b, "C");
    b.after(Duration.ofDays(1));
    assertThat(c.isClosed()).isFalse();
  }

  @Test
  void onlyOneOfTwoDials() {
    assertThat(b.isDialing("A")).isFalse();
    PlayedPeer.connected(b, "A").close();
    b.step().after(Duration.ofSeconds(1));
    assertThat(b.isDialing("A")).isFalse();
    assertThat(b.isDialing("C")).isTrue();
  }

  @Test
  void aProbeFromAPeerThatWasDownEndsTheDelay() {
    b.takeDial("C").failed(DialFailure.absent("connection refused"));
    b.step();
    assertThat(b.isDialing("C")).isFalse();
    PlayedPeer c = PlayedPeer.dials(b, "C");
    c.says(PlayedPeer.hello(c.greeting().setQuestion(true)));
    assertThat(b.isDialing("C")).isTrue();
  }

  @Test
  void aConnectionThatEndsWithoutAHelloIsRetried() {
    PlayedPeer.accepts(b, "C").close();
    b.step().after(Backoff.MIN_PAUSE);
    assertThat(b.isDialing("C")).isTrue();
  }
}

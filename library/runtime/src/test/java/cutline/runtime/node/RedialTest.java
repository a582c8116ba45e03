package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.channel.Link;
import cutline.runtime.network.DialFailure;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedialTest extends HandshakeFixture {

  @Test
  void aPeerThatIsNotReadyIsRetried() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    c.says(refusal(Code.NOT_READY, "it is not part of a system yet"));
    assertThat(c.isClosed()).isTrue();
    assertThat(b.told.warnings).isEmpty();
    b.step().after(Link.MIN_REDIAL_DELAY);
    assertThat(b.isDialing("C")).isTrue();
    assertAccepted(PlayedPeer.connected(b, "C"));
  }

  @Test
  void delaysBetweenAttemptsGrowUpToALimit() {
    PlayedPeer.connected(b, "A");
    long wait = Link.MIN_REDIAL_DELAY;
    for (int attempt = 0; attempt < 100; attempt++) {
      b.takeDial("C").failed(DialFailure.absent("connection refused"));
      b.step();
      assertThat(b.engine.nextStep()).isEqualTo(b.now + wait);
      b.after(wait - 1);
      assertThat(b.isDialing("C")).isFalse();
      b.after(1);
      assertThat(b.isDialing("C")).isTrue();
      wait = Math.min(2 * wait, Link.MAX_REDIAL_DELAY);
    }
    assertThat(b.told.warnings).containsExactly("B cannot reach C: connection refused");
  }

  @Test
  void onlyTheLastFourReasonsAreRemembered() {
    for (String reason : List.of("1", "2", "3", "4", "1", "5", "1")) {
      b.takeDial("C").failed(DialFailure.absent(reason));
      b.step().after(Link.MAX_REDIAL_DELAY);
    }
    assertThat(b.told.warnings)
        .map(warning -> warning.replace("B cannot reach C: ", ""))
        .containsExactly("1", "2", "3", "4", "5", "1");
  }

  @Test
  void anEntryResetsTheDelay() {
    for (int attempt = 0; attempt < 10; attempt++) {
      b.takeDial("C").failed(DialFailure.absent("connection refused"));
      b.step().after(Link.MAX_REDIAL_DELAY);
    }
    PlayedPeer.connected(b, "C").says(PlayedPeer.coins(1, 1, 10)).close();
    b.step();
    assertThat(b.engine.nextStep()).isEqualTo(b.now + Link.MIN_REDIAL_DELAY);
  }

  @Test
  void aPeerThatKeepsBreakingTheRulesIsRetriedLessOften() {
    for (int attempt = 0; attempt < 10; attempt++) {
      PlayedPeer.connected(b, "C").says(PlayedPeer.coins(2, 2, 10)).close();
      b.step().after(Link.MAX_REDIAL_DELAY);
    }
    PlayedPeer.connected(b, "C").says(PlayedPeer.coins(2, 2, 10)).close();
    b.step();
    assertThat(b.engine.nextStep()).isEqualTo(b.now + Link.MAX_REDIAL_DELAY);
  }

  @Test
  void aPeerThatDoesNotAnswerAHelloIsDisconnected() {
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    assertThat(b.engine.nextStep()).isEqualTo(Link.HELLO_TIMEOUT);
    b.after(Link.HELLO_TIMEOUT - 1);
    assertThat(c.isClosed()).isFalse();
    b.after(1);
    assertThat(c.isClosed()).isTrue();
    b.step().after(Link.MAX_REDIAL_DELAY);
    assertThat(b.isDialing("C")).isTrue();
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
    b.step().after(Link.MIN_REDIAL_DELAY);
    assertThat(b.isDialing("C")).isTrue();
  }
}

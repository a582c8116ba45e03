package cutline.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RejectionsTest {

  private final List<String> lines = new ArrayList<>();
  // The clock starts just before it overflows, because System.nanoTime() can overflow, too.
  private long now = Long.MAX_VALUE - 100;
  private final Rejections rejections = new Rejections(lines::add, () -> now);

  @Test
  void theFirstRejectionIsLoggedWithPeerAndReason() {
    rejections.count("10.0.0.7:4711", Rejection.FRAME, "the amount is negative");
    assertThat(lines)
        .containsExactly("closed the connection with 10.0.0.7:4711: the amount is negative");
  }

  @Test
  void aThousandInASecondTakeOneLineAndTheNextLineCountsThem() {
    for (int i = 0; i < 1000; i++) {
      rejections.count("x", Rejection.FRAME, "no");
    }
    now += Duration.ofSeconds(1).toNanos();
    rejections.count("y", Rejection.VERSION, "no");
    now += Duration.ofSeconds(1).toNanos();
    rejections.count("z", Rejection.VERSION, "no");
    assertThat(lines)
        .containsExactly(
            "closed the connection with x: no",
            "closed the connection with y: no (other closed connections not logged: 999)",
            "closed the connection with z: no");
  }

  @Test
  void everyRejectionIsCountedByReason() {
    for (int i = 0; i < 1000; i++) {
      rejections.count("x", Rejection.FRAME, "no");
    }
    rejections.count("y", Rejection.VERSION, "no");
    assertThat(rejections.of(Rejection.FRAME)).isEqualTo(1000);
    assertThat(rejections.of(Rejection.VERSION)).isEqualTo(1);
    assertThat(rejections.of(Rejection.SILENCE)).isZero();
  }

  @Test
  void aPeerCannotForgeLinesInAnApplicationsLog() {
    rejections.count("x", Rejection.UNPROVEN, "a\nb");
    assertThat(lines).containsExactly("closed the connection with x: a b");
  }
}

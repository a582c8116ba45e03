package cutline.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RoundsTest {

  @Test
  void aMachineThatSlowsDownDoesNotChangeTheRatio() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    List<Rounds> sides =
        Rounds.alternate(
            101, List.of(() -> 3.0 * calls.incrementAndGet(), () -> 1.0 * calls.incrementAndGet()));
    Rounds ratio = sides.get(0).dividedBy(sides.get(1));
    assertThat(ratio.low()).isStrictlyBetween(2.9, 3.0);
    assertThat(ratio.high()).isStrictlyBetween(3.0, 3.1);
  }
}

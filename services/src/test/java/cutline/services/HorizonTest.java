package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HorizonTest {

  private final Horizon horizon = new Horizon();
  private long now;

  /** Searches a second later, as the relay does. Returns whether the row was found. */
  private boolean finds(long row) {
    now += Duration.ofSeconds(1).toNanos();
    if (horizon.isDue(now)) {
      horizon.look("outbox", 1, 1);
    }
    List<Long> found = Stream.of(row).filter(id -> id > horizon.id()).toList();
    horizon.found(found);
    return !found.isEmpty();
  }

  @Test
  void findsRowsAfterTheSequenceWasSetBack() {
    for (long row = 100; row < 105; row++) {
      assertThat(finds(row)).isTrue();
    }
    assertThat(finds(1)).isFalse();
    assertThat(Stream.generate(() -> finds(1)).limit(30).anyMatch(isFound -> isFound)).isTrue();
    assertThat(finds(2)).isTrue();
  }
}

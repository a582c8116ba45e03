package cutline.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MarkerTest {

  @Test
  void negativeCountIsRejected() {
    assertThatThrownBy(() -> new Marker(new SnapshotId("A", 1, 1), -1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("the marker of snapshot A.1.1 has a negative message count: -1");
  }
}

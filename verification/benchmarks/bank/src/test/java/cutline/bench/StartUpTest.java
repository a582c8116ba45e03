package cutline.bench;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StartUpTest {
  @Test
  void doesNotTimeACrash() {
    assertThatThrownBy(() -> StartUp.millis(new ProcessBuilder("sh", "-c", "exit 3")))
        .hasMessageContaining("exited with 3");
  }
}

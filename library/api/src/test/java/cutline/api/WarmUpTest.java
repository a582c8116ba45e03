package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import org.junit.jupiter.api.Test;

/** A warm-up that fails is silent, so only this test would notice. */
class WarmUpTest {

  @Test
  void itsMessagesArriveWithEitherCodec() {
    assertThat(WarmUp.run(Codec.json(Long.class, Long.class))).isTrue();
    assertThat(WarmUp.run(Codec.protobuf(Empty.class, Empty.class))).isTrue();
  }
}

package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Store;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that no input from a peer can crash a branch, break an invariant or damage its saved
 * state. The fuzzer's input is a sequence of frames, each preceded by its length in one or two
 * bytes. If the length is 0, the next byte makes the branch itself do something, such as send a
 * transfer.
 */
class NodeFuzzTest {

  private static final int MAX_STEPS = 200;

  static Stream<byte[]> conversations() {
    byte[] advance = {0, 0};
    byte[] pay = {0, 1};
    byte[] initiate = {0, 2};
    List<byte[]> whole = new ArrayList<>(List.of(framed(Frames.hello()), pay, initiate));
    Frames.log().forEach(frame -> whole.add(framed(frame)));
    whole.add(advance);
    whole.add(framed(Frames.transfer(9)));
    return Stream.of(
        joined(whole),
        joined(List.of(framed(Frames.hello()), framed(Frames.transfer(1)), pay, advance)),
        joined(List.of(framed(Frames.hello()), framed(Frames.hello()))),
        joined(List.of(framed(Frames.hello()), framed(Frames.refusal()))),
        joined(List.of(framed(Frames.transfer(1)), framed(Frames.hello()))));
  }

  private static byte[] framed(byte[] frame) {
    byte[] length =
        frame.length < 0x80
            ? new byte[] {(byte) frame.length}
            : new byte[] {(byte) ((frame.length & 0x7F) | 0x80), (byte) (frame.length >> 7)};
    return joined(List.of(length, frame));
  }

  private static byte[] joined(List<byte[]> pieces) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    pieces.forEach(joined::writeBytes);
    return joined.toByteArray();
  }

  @MethodSource("conversations")
  @FuzzTest
  void theBranchKeepsRunningWhateverItsPeerSends(byte[] bytes) throws Store.StoreException {
    MemoryStore store = new MemoryStore();
    AttackedNode attacked = new AttackedNode(store);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    for (int step = 0; step < MAX_STEPS && in.hasRemaining(); step++) {
      int length = length(in);
      if (length == 0) {
        act(attacked, in.hasRemaining() ? in.get() : 0, step);
      } else {
        byte[] frame = new byte[Math.min(length, in.remaining())];
        in.get(frame);
        attacked.receive(frame);
      }
      attacked.engine.checkInvariants();
    }
    assertThat(attacked.branch.capture().balance()).isBetween(0L, 3_000L);
    AttackedNode restarted = new AttackedNode(store);
    assertThat(restarted.branch.capture()).isEqualTo(attacked.branch.capture());
    restarted.receive(Frames.hello());
    restarted.receive(Frames.transfer(1));
    restarted.engine.checkInvariants();
  }

  private static int length(ByteBuffer in) {
    int first = in.get();
    return first < 0 && in.hasRemaining()
        ? (first & 0x7F) | ((in.get() & 0xFF) << 7)
        : first & 0x7F;
  }

  private static void act(AttackedNode attacked, int what, int step) {
    switch (what & 3) {
      case 0 -> attacked.advance(Duration.ofMillis(100));
      case 1 -> attacked.pay(1);
      case 2 -> attacked.initiate("r" + step);
      default -> attacked.close();
    }
  }
}

package cutline.runtime.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hand-written encoder must produce the same bytes as the generated protobuf code. */
class WireMessageTest {

  private final Topology topology = Topology.complete(List.of("A", "B"), ChannelOrder.NON_FIFO);

  private static byte[] message(int size) {
    byte[] message = new byte[size];
    Arrays.fill(message, (byte) 0xA5);
    return message;
  }

  private byte[] frame(long number, List<SnapshotId> carried, byte[] message) {
    return WireMessages.message(topology, number, carried, message);
  }

  private static byte[] generated(long number, byte[] message) {
    return Frame.newBuilder()
        .setEntry(Entry.newBuilder().setNumber(number).setMessage(ByteString.copyFrom(message)))
        .build()
        .toByteArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100, 127, 128, 16_383, 16_384, 60 * 1024})
  void messagesOfAllSizesAreEncodedCorrectly(int size) {
    byte[] message = message(size);
    assertThat(frame(7, List.of(), message)).isEqualTo(generated(7, message));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 127, 128, 1L << 35, Long.MAX_VALUE})
  void allEntryNumbersAreEncodedCorrectly(long number) throws MalformedException {
    byte[] frame = frame(number, List.of(), message(9));
    assertThat(frame).isEqualTo(generated(number, message(9)));
    Entry entry = WireMessages.parse(frame).getEntry();
    assertThat(entry.getNumber()).isEqualTo(number);
    assertThat(entry.getMessage().toByteArray()).isEqualTo(message(9));
    assertThat(WireMessages.carried(topology, entry)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void messagesThatCarrySnapshotsAreEncodedCorrectly(int size) throws MalformedException {
    List<SnapshotId> carried = List.of(new SnapshotId("B", 2, 3), new SnapshotId("A", 1, 9));
    Entry entry = WireMessages.parse(frame(5, carried, message(size))).getEntry();
    assertThat(entry.getNumber()).isEqualTo(5);
    assertThat(entry.getMessage().toByteArray()).isEqualTo(message(size));
    assertThat(WireMessages.carried(topology, entry)).isEqualTo(carried);
  }

  @ParameterizedTest
  @ValueSource(ints = {60 * 1024 + 1, 1 << 20})
  void messagesThatAreTooLargeAreRejected(int size) {
    assertThatThrownBy(() -> WireMessages.requireFit(new byte[size]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("but the maximum is 61440");
  }
}

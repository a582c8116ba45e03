package cutline.simulation;

import cutline.bank.domain.BranchState;
import cutline.bank.protocol.BankCodec;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.simulation.plan.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes values with the bank's codec, and appends the ids by which the {@link Oracle} recognizes
 * them.
 */
final class TracedCodec implements MessageCodec<TracedState, TracedTransfer> {

  private static final int TAG_SIZE = Integer.BYTES;
  private static final int TOO_LARGE = 60 * 1024 + 1;

  private final BankCodec bank;
  private final Oracle oracle;

  TracedCodec(long total, Oracle oracle) {
    this.bank = new BankCodec(total);
    this.oracle = oracle;
  }

  @Override
  public byte[] encodeMessage(TracedTransfer message) {
    if (message.manner() == Operation.Manner.CODEC_THROWS) {
      throw new TracedBranch.Thrown("this message cannot be encoded");
    }
    byte[] encoded = tagged(bank.encodeMessage(message.transfer()), message.id());
    return message.manner() == Operation.Manner.TOO_LARGE
        ? Arrays.copyOf(encoded, TOO_LARGE)
        : encoded;
  }

  @Override
  public TracedTransfer decodeMessage(byte[] bytes) throws MalformedException {
    TracedTransfer message = oracle.transfer(tag(bytes));
    if (!bank.decodeMessage(untagged(bytes)).equals(message.transfer())) {
      throw new MalformedException("the message was changed after it was sent");
    }
    return message;
  }

  @Override
  public byte[] encodeState(TracedState state) {
    return tagged(bank.encodeState(new BranchState(state.balance)), state.id);
  }

  @Override
  public TracedState decodeState(byte[] bytes) throws MalformedException {
    TracedState state = oracle.state(tag(bytes));
    if (bank.decodeState(untagged(bytes)).balance() != state.balance) {
      throw new MalformedException("the state was changed after it was saved");
    }
    return state;
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    return ((String) value).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) {
    return type.cast(new String(bytes, StandardCharsets.UTF_8));
  }

  private static byte[] tagged(byte[] bytes, int tag) {
    byte[] tagged = Arrays.copyOf(bytes, bytes.length + TAG_SIZE);
    for (int at = 0; at < TAG_SIZE; at++) {
      tagged[bytes.length + at] = (byte) (tag >>> (Byte.SIZE * at));
    }
    return tagged;
  }

  private static byte[] untagged(byte[] bytes) {
    return Arrays.copyOf(bytes, bytes.length - TAG_SIZE);
  }

  static int tag(byte[] bytes) {
    int tag = 0;
    for (int at = 0; at < TAG_SIZE; at++) {
      tag |= (bytes[bytes.length - TAG_SIZE + at] & 0xff) << (Byte.SIZE * at);
    }
    return tag;
  }
}

package cutline.runtime;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.store.StoreKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message that has reached a process. It passes through the snapshot algorithm to the
 * application, or is blocked.
 *
 * @param entry the message's number in the channel's log. Messages that a restore has brought back
 *     have no such number, so they get -n, ..., -1. Counting from the end lets each keep its number
 *     across restarts, even if those before it have been delivered
 * @param carried the snapshots whose cut the sender had passed; empty on a FIFO channel
 * @param message {@code null} if {@code bytes} haven't been decoded, or can't be
 * @param inFlight the snapshots that have recorded the message so far; this list grows
 */
public record ArrivedMessage<M>(
    String from,
    long entry,
    List<SnapshotId> carried,
    ByteString bytes,
    @Nullable M message,
    List<SnapshotId> inFlight)
    implements Trigger {

  /** Returns a freshly decoded copy, whose {@code message} is {@code null} if decoding fails. */
  public ArrivedMessage<M> decoded(MessageCodec<?, M> codec) {
    M decoded;
    try {
      decoded = codec.decodeMessage(bytes.toByteArray());
    } catch (MalformedException e) {
      decoded = null; // The attempt to deliver the message reports the reason.
    }
    return new ArrivedMessage<>(from, entry, carried, bytes, decoded, inFlight);
  }

  /**
   * Returns the key of this message's poison record. An undecoded message has a different key. That
   * way, the next process knows whether the decoder or the handler has failed, and never runs a
   * decoder on the bytes that have crashed it.
   */
  @Override
  public String poisonKey() {
    return StoreKey.POISON_MESSAGE.key((message == null ? "undecoded " : "") + entry + " " + from);
  }

  @Override
  public String description() {
    return "%s from %s (%s, %,d bytes)"
        .formatted(
            entry > 0 ? "message " + entry : "a restored message",
            from,
            message == null ? "not decoded" : message.getClass().getTypeName(),
            bytes.size());
  }
}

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
 * @param entry the message's number in the channel's log. Messages from an earlier epoch count up
 *     to -1, so that each keeps its number while those before it are delivered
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

  /** Returns this message, decoded anew if that is possible. */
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
   * A message that has stopped the decoder has its own note, because it mustn't be decoded again.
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

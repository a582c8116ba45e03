package cutline.runtime;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message that has reached a process. It passes through the snapshot algorithm to the
 * application, or is blocked.
 *
 * @param entry the message's number in the channel's log. Messages from an earlier epoch count up
 *     to -1, so that each keeps its number while those before it are delivered
 * @param carried the snapshots whose cut the sender had passed; empty on a FIFO channel
 * @param message {@code null} if {@code bytes} can't be decoded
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

  /** Decodes a message that no snapshot has recorded yet. */
  public static <M> ArrivedMessage<M> decode(
      String from,
      long entry,
      List<SnapshotId> carried,
      ByteString bytes,
      MessageCodec<?, M> codec) {
    M message;
    try {
      message = codec.decodeMessage(bytes.toByteArray());
    } catch (MalformedException e) {
      message = null; // The attempt to deliver the message reports the reason.
    }
    return new ArrivedMessage<>(from, entry, carried, bytes, message, new ArrayList<>());
  }

  @Override
  public String noteKey() {
    return StoreKey.MESSAGE_NOTE.key(entry + " " + from);
  }

  @Override
  public String description() {
    return "%s from %s (%s, %,d bytes)"
        .formatted(
            entry > 0 ? "message " + entry : "a restored message",
            from,
            message == null ? "unreadable" : message.getClass().getTypeName(),
            bytes.size());
  }
}

package cutline.runtime;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.store.StoreKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message that has reached a process. It passes through the snapshot algorithm to the
 * application, or is blocked.
 *
 * @param entry the message's number in the channel's log. Messages that a restore has brought back
 *     have no such number, so they get -n, ..., -1. Counting from the end lets each keep its number
 *     across restarts, even if those before it have been delivered. A service's answer always has
 *     the number of its request in the journal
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

  /** Returns the same message with this decoded content, or without any. */
  public ArrivedMessage<M> with(@Nullable M decoded) {
    return new ArrivedMessage<>(from, entry, carried, bytes, decoded, inFlight);
  }

  /** Returns whether a restore has brought this message back. */
  public boolean isRestored() {
    return entry < 0;
  }

  /**
   * Returns the key of this message's poison record. An undecoded message has a different key. That
   * way, the next process knows whether the decoder or the handler has failed, and never runs a
   * decoder on the bytes that have crashed it.
   */
  @Override
  public String poisonKey() {
    return poisonKey(/* isDecoded= */ message != null);
  }

  /** Returns the key of the handler's poison record, or of the decoder's. */
  public String poisonKey(boolean isDecoded) {
    return StoreKey.POISON_MESSAGE.key((isDecoded ? "" : "undecoded ") + entry + " " + from);
  }

  @Override
  public String description() {
    return "%s from %s (%s, %,d bytes)"
        .formatted(
            isRestored() ? "a restored message" : "message " + entry,
            from,
            message == null ? "not decoded" : message.getClass().getTypeName(),
            bytes.size());
  }
}

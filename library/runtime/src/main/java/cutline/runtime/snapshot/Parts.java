package cutline.runtime.snapshot;

import com.google.protobuf.ByteString;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.runtime.application.UserCode;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import cutline.runtime.wire.ChannelState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A process's part of a snapshot stays bytes, in memory, in the store and in a report. It may hold
 * a message that crashes the codec, so it is decoded only for somebody who has asked for its
 * content.
 */
public final class Parts {

  private Parts() {}

  static <S, M> LocalSnapshot<S, M> decode(
      UserCode<S, M> userCode,
      SnapshotId id,
      String process,
      cutline.runtime.wire.LocalSnapshot part)
      throws MalformedException {
    if (!part.getUndecodable().isEmpty()) {
      throw new MalformedException(Untrusted.line(part.getUndecodable()));
    }
    SortedMap<String, List<M>> channels = new TreeMap<>();
    for (ChannelState channel : part.getChannelsList()) {
      List<M> messages = new ArrayList<>(channel.getMessagesCount());
      for (ByteString message : channel.getMessagesList()) {
        try {
          messages.add(userCode.decodeMessage(message));
        } catch (MalformedException e) {
          throw new MalformedException(
              "a message from %s can't be decoded: %s".formatted(channel.getFrom(), e.getMessage()),
              e);
        }
      }
      channels.put(channel.getFrom(), messages);
    }
    return new LocalSnapshot<>(id, process, userCode.decodeState(part.getState()), channels);
  }

  /**
   * Stores messages in flight, in numbered chunks of a limited size.
   *
   * @param first the number of the first chunk
   * @return the number of the next chunk
   */
  public static int saveMessages(
      BufferedStore store, String prefix, int first, List<SavedMessage> messages) {
    int number = first;
    for (int next = 0; next < messages.size(); ) {
      SavedInFlight.Builder chunk = SavedInFlight.newBuilder();
      for (int bytes = 0; bytes < BufferedStore.CHUNK_BYTES && next < messages.size(); next++) {
        chunk.addMessages(messages.get(next));
        bytes += Integer.BYTES + messages.get(next).getSerializedSize();
      }
      store.put(prefix + BufferedStore.padded(number++, 9), chunk.build());
    }
    return number;
  }
}

package cutline.runtime.channel;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import cutline.runtime.ChannelLimits;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.SavedEntries;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the entries of an {@link Outbox}. Consecutive entries from one commit form a chunk, whose
 * key is the number of its first entry. A chunk is written, read and deleted as a whole.
 */
final class OutboxChunks {

  private static final int MAX_ENTRIES = 4_096;

  private final String prefix;
  private final int maxEntries;

  OutboxChunks(String peer, ChannelLimits limits) {
    this.prefix = StoreKey.OUTBOX.key(peer + " ");
    this.maxEntries = Math.min(MAX_ENTRIES, limits.inMemory());
  }

  List<List<OutboxEntry>> split(List<OutboxEntry> entries) {
    List<List<OutboxEntry>> chunks = new ArrayList<>();
    int start = 0;
    int bytes = 0;
    for (int end = 1; end <= entries.size(); end++) {
      bytes += entries.get(end - 1).frame().length;
      if (end == entries.size()
          || end - start == maxEntries
          || bytes >= BufferedStore.CHUNK_BYTES) {
        chunks.add(entries.subList(start, end));
        start = end;
        bytes = 0;
      }
    }
    return chunks;
  }

  void write(BufferedStore store, List<OutboxEntry> chunk) {
    SavedEntries.Builder saved = SavedEntries.newBuilder();
    chunk.forEach(entry -> saved.addFrames(UnsafeByteOperations.unsafeWrap(entry.frame())));
    store.put(key(chunk.getFirst().number()), saved.build());
  }

  List<OutboxEntry> read(BufferedStore store, long first) throws Store.StoreException {
    List<OutboxEntry> chunk = new ArrayList<>();
    store.read(key(first), SavedEntries.parser(), (key, saved) -> chunk.addAll(decode(saved)));
    if (chunk.isEmpty()) {
      throw new Store.StoreException("the value of '%s' is missing".formatted(key(first)));
    }
    return chunk;
  }

  void readAll(BufferedStore store, BufferedStore.Reader<List<OutboxEntry>> reader)
      throws Store.StoreException {
    store.scan(prefix, SavedEntries.parser(), (key, saved) -> reader.read(key, decode(saved)));
  }

  void delete(BufferedStore store, long first) {
    store.delete(key(first));
  }

  private static List<OutboxEntry> decode(SavedEntries saved) throws MalformedException {
    if (saved.getFramesCount() == 0) {
      throw new MalformedException("it has no entries");
    }
    List<OutboxEntry> chunk = new ArrayList<>();
    for (ByteString bytes : saved.getFramesList()) {
      byte[] frame = bytes.toByteArray();
      chunk.add(OutboxEntry.of(WireMessages.parse(frame).getEntry(), frame));
    }
    return chunk;
  }

  private String key(long first) {
    return prefix + BufferedStore.padded(first, 19);
  }
}

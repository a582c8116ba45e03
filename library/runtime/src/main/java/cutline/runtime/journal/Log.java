package cutline.runtime.journal;

import com.google.protobuf.MessageLite;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.JournalChunk;
import cutline.runtime.saved.LogSize;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A log of the journal. The entries of one commit are stored together, in chunks, because a
 * database takes much longer for many small rows. Each chunk has a position of its own.
 */
final class Log<T extends MessageLite> {

  /** A chunk, with its size in the store. */
  record Stored(JournalChunk chunk, int bytes) {}

  /** A chunk ends with the entry that reaches this size. A client's repeat reads a whole chunk. */
  private static final int CHUNK_BYTES = 8 * 1024;

  private final JournalStore store;
  private final Timeline timeline;
  private final StoreKey kind;
  private final LogSize.Builder size;
  private final BiConsumer<JournalChunk.Builder, T> adder;

  /** The entries that have no chunk yet. */
  private final List<T> unsealed = new ArrayList<>();

  Log(
      JournalStore store,
      Timeline timeline,
      StoreKey kind,
      LogSize.Builder size,
      BiConsumer<JournalChunk.Builder, T> adder) {
    this.store = store;
    this.timeline = timeline;
    this.kind = kind;
    this.size = size;
    this.adder = adder;
  }

  long entries() {
    return size.getEntries();
  }

  long bytes() {
    return size.getBytes();
  }

  /** Returns a position below which all chunks have been deleted. */
  long first() {
    return size.getFirstPosition();
  }

  void append(T entry) {
    unsealed.add(entry);
    timeline.changed(unsealed::removeLast);
  }

  /** Adds the new entries to the next commit, and passes each on with its position. */
  void seal(long runningTime, ObjLongConsumer<T> sealed) {
    for (int next = 0; next < unsealed.size(); timeline.advance()) {
      long position = timeline.position();
      JournalChunk.Builder chunk = JournalChunk.newBuilder().setRunningTime(runningTime);
      for (int bytes = 0; bytes < CHUNK_BYTES && next < unsealed.size(); next++) {
        T entry = unsealed.get(next);
        adder.accept(chunk, entry);
        sealed.accept(entry, position);
        bytes += entry.getSerializedSize();
      }
      JournalChunk whole = chunk.build();
      byte[] value = compress(whole);
      store.writes().put(JournalStore.key(kind.key(), position), value);
      count(new Stored(whole, value.length), 1);
    }
    unsealed.clear();
  }

  /** Returns a committed chunk that exists. */
  JournalChunk get(long position) {
    String name = BufferedStore.padded(position, 19);
    Stored found = store.get(kind, List.of(name), Log::decode).get(name);
    if (found == null) {
      throw store.fail(new Store.StoreException("'%s' is missing".formatted(kind.key(name))));
    }
    return found.chunk();
  }

  /** Returns the next committed chunks from a position on; none at the end. */
  NavigableMap<Long, Stored> page(long from) {
    return entries() == 0 || from == Long.MAX_VALUE
        ? new TreeMap<>()
        : store.page(kind.key(), Math.max(from, first()), Log::decode);
  }

  void delete(long position, Stored stored) {
    store.writes().delete(JournalStore.key(kind.key(), position));
    count(stored, -1);
    timeline.changed();
  }

  /** Like {@link #delete}, for the oldest chunk. */
  void deleteOldest(long position, Stored stored) {
    delete(position, stored);
    size.setFirstPosition(position + 1);
  }

  private void count(Stored stored, int sign) {
    long entries = (long) stored.chunk().getRepliesCount() + stored.chunk().getRecordsCount();
    size.setEntries(entries() + sign * entries).setBytes(bytes() + (long) sign * stored.bytes());
  }

  /** Messages often repeat their key, so even the fastest level saves about half. */
  private static byte[] compress(JournalChunk chunk) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        var out = new DeflaterOutputStream(bytes, deflater, 8192)) {
      out.write(chunk.toByteArray());
    } catch (IOException e) {
      throw new AssertionError("this stream does no I/O", e);
    }
    return bytes.toByteArray();
  }

  private static Stored decode(byte[] value) throws MalformedException {
    try (var in = new InflaterInputStream(new ByteArrayInputStream(value))) {
      return new Stored(Untrusted.parse(JournalChunk.parser(), in.readAllBytes()), value.length);
    } catch (IOException e) {
      throw new MalformedException("it can't be decompressed", e);
    }
  }
}

package cutline.runtime.process;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import cutline.runtime.Blame;
import cutline.runtime.Progress;
import cutline.runtime.Trigger;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes that a process makes during a step, and commits them to the {@link Store} as
 * one batch.
 */
public final class BufferedStore {

  /**
   * A value is read and written in one piece, so a large one could exhaust the heap at every start.
   * So whatever grows with the user's data is stored in chunks, which end with the message or the
   * byte that reaches this size.
   */
  public static final int CHUNK_BYTES = 1024 * 1024;

  private static final int CHANGE_OVERHEAD = 100;

  private final Store store;
  private final Progress progress;
  private Batch batch = new Batch();

  /** Roughly how much memory the batch takes. */
  private long bytes;

  /**
   * For each poison record that was written since the last commit, the value that it has replaced;
   * {@code null} if there was none. To use the map, synchronize on it.
   */
  private final Map<String, byte @Nullable []> replacedByPoison = new TreeMap<>();

  public BufferedStore(Store store) {
    this(store, new Progress());
  }

  /**
   * Pauses {@code progress} while the store works, so that a slow store isn't mistaken for a hang.
   */
  public BufferedStore(Store store, Progress progress) {
    this.store = store;
    this.progress = progress;
  }

  private interface Operation {
    void run() throws Store.StoreException;
  }

  private void await(Operation operation) throws Store.StoreException {
    Progress.Activity paused = progress.pause();
    try {
      operation.run();
    } catch (Unreadable e) {
      throw new Store.StoreException(e.what, e);
    } catch (Error e) {
      progress.resume(paused); // The heap may be too small for this step, so keep its blame.
      throw e;
    }
    progress.resume(paused);
  }

  public interface Reader<T> {
    void read(String key, T value) throws MalformedException;
  }

  public void put(String key, byte[] value) {
    check(StoreKey.isListed(key), "every key is listed in StoreKey");
    progress.advance();
    batch.put(key, value);
    bytes += CHANGE_OVERHEAD + key.length() + value.length;
  }

  public void put(String key, MessageLite value) {
    put(key, value.toByteArray());
  }

  /**
   * Stores a value of any size, in chunks. The first has the key itself.
   *
   * @param oldSize the size of the value that this one replaces
   */
  public void putChunks(String key, byte[] value, int oldSize) {
    put(key, value.length <= CHUNK_BYTES ? value : Arrays.copyOf(value, CHUNK_BYTES));
    for (int number = 1;
        number < Math.ceilDiv(Math.max(value.length, oldSize), CHUNK_BYTES);
        number++) {
      String chunk = key + "+" + padded(number, 4);
      int from = number * CHUNK_BYTES;
      if (from < value.length) {
        put(StoreKey.NEEDS_0_2_0, new byte[0]);
        put(
            chunk,
            Arrays.copyOfRange(value, from, from + Math.min(CHUNK_BYTES, value.length - from)));
      } else {
        delete(chunk);
      }
    }
  }

  /** Returns the committed value of {@link #putChunks}; {@code null} if there is none. */
  public byte @Nullable [] getChunks(String key) throws Store.StoreException {
    List<ByteString> chunks = new ArrayList<>();
    scan(key, (_, chunk) -> chunks.add(UnsafeByteOperations.unsafeWrap(chunk)));
    return chunks.isEmpty() ? null : ByteString.copyFrom(chunks).toByteArray();
  }

  public void delete(String key) {
    batch.delete(key);
    bytes += CHANGE_OVERHEAD + key.length();
  }

  public void deletePrefix(String prefix) {
    batch.deletePrefix(prefix);
  }

  public boolean waitsForDisk() {
    return store.waitsForDisk();
  }

  public boolean isRemote() {
    return store.isRemote();
  }

  public void checkOwner() throws Store.StoreException {
    await(store::checkOwner);
  }

  public boolean isAtRecordedLocation() {
    return store.isAtRecordedLocation();
  }

  public void recordLocation() throws Store.StoreException {
    await(store::recordLocation);
  }

  public String howToTrust() {
    return store.howToTrust();
  }

  public String howToAcceptLoss() {
    return store.howToAcceptLoss();
  }

  public @Nullable String whyNoRoom() {
    return store.whyNoRoom();
  }

  public int largeBatch() {
    return store.largeBatch();
  }

  public boolean isEmpty() {
    return batch.isEmpty();
  }

  public void commit() throws Store.StoreException {
    Batch all = batch;
    batch = new Batch();
    bytes = 0;
    await(() -> {
      synchronized (replacedByPoison) {
        replacedByPoison.keySet().removeAll(all.changes().keySet());
        all.changes().putAll(replacedByPoison);
        replacedByPoison.clear();
      }
      store.commit(all);
    });
  }

  /**
   * Commits the poison records for an activity's {@link Blame}, without any of the step's changes.
   * Any thread may call this. If the code was only slow and returns after all, the next commit
   * undoes the records.
   */
  public void commitPoisonRecords(Progress.Activity activity, String reason)
      throws Store.StoreException {
    Blame blame = activity.blame();
    synchronized (replacedByPoison) {
      if (blame != null && progress.current() == activity) {
        byte[] value = (blame instanceof Trigger ? reason : "").getBytes(StandardCharsets.UTF_8);
        Batch records = new Batch();
        for (String key : blame.poisonKeys()) {
          records.put(key, value);
          replacedByPoison.put(key, null);
        }
        if (blame instanceof Trigger retried) { // Whatever has a record takes the blame alone.
          store.scan(retried.poisonKey(), replacedByPoison::replace);
        }
        store.commit(records);
      }
    }
  }

  /** Returns the object to which long loops over the stored data report. */
  public Progress progress() {
    return progress;
  }

  /** Keeps the batch small during work that needn't be atomic. */
  public void commitIfLarge() throws Store.StoreException {
    if (bytes > largeBatch()) {
      commit();
    }
  }

  /**
   * Passes on the committed values under a prefix. If the reader rejects one, the store counts as
   * corrupt.
   */
  public void scan(String prefix, Reader<byte[]> reader) throws Store.StoreException {
    scan(prefix, prefix, Integer.MAX_VALUE, reader);
  }

  /** Like {@link #scan(String, Reader)}, for the first {@code limit} keys from one on. */
  public void scan(String prefix, String from, int limit, Reader<byte[]> reader)
      throws Store.StoreException {
    await(() -> store.scan(prefix, from, limit, visitor(reader)));
  }

  /** Like {@link #scan(String, Reader)}, for single keys. */
  public void get(List<String> keys, Reader<byte[]> reader) throws Store.StoreException {
    await(() -> store.get(keys, visitor(reader)));
  }

  private static BiConsumer<String, byte[]> visitor(Reader<byte[]> reader) {
    return (key, value) -> {
      try {
        reader.read(key, value);
      } catch (MalformedException | IllegalArgumentException | IndexOutOfBoundsException e) {
        throw new Unreadable(key, e);
      }
    };
  }

  public <T extends Message> void scan(String prefix, Parser<T> parser, Reader<T> reader)
      throws Store.StoreException {
    scan(prefix, (key, value) -> reader.read(key, Untrusted.parse(parser, value)));
  }

  /** Passes on the committed value of one key, if it exists. */
  public <T extends Message> void read(String wanted, Parser<T> parser, Reader<T> reader)
      throws Store.StoreException {
    scan(
        wanted,
        (key, value) -> {
          if (key.equals(wanted)) {
            reader.read(key, Untrusted.parse(parser, value));
          }
        });
  }

  /** Returns the committed value of a key; no bytes if there is none. */
  public byte[] get(String wanted) throws Store.StoreException {
    List<byte[]> found = new ArrayList<>();
    scan(
        wanted,
        (key, value) -> {
          if (key.equals(wanted)) {
            found.add(value);
          }
        });
    return found.isEmpty() ? new byte[0] : found.getFirst();
  }

  /** Returns the committed value of a key; an empty message if there is none. */
  public <T extends Message> T get(String key, Parser<T> parser) throws Store.StoreException {
    try {
      return Untrusted.parse(parser, get(key));
    } catch (MalformedException e) {
      throw corrupt(key, e);
    }
  }

  /** Returns the error for a value that can't be parsed. */
  public static Store.StoreException corrupt(String key, MalformedException cause) {
    return new Store.StoreException(new Unreadable(key, cause).what, cause);
  }

  /** Returns whether the store contains this key. Uncommitted changes don't count. */
  public boolean contains(String wanted) throws Store.StoreException {
    boolean[] found = {false};
    scan(wanted, (key, value) -> found[0] |= key.equals(wanted));
    return found[0];
  }

  /** Pads a number with zeros, so that keys sort in numerical order. */
  public static String padded(long number, int digits) {
    String text = Long.toString(number);
    return "0".repeat(digits - text.length()) + text;
  }

  /**
   * Carries a reader's exception through {@link Store#scan}, whose visitor can't throw checked
   * ones.
   */
  private static final class Unreadable extends RuntimeException {
    final String what;

    Unreadable(String key, Throwable cause) {
      super(cause);
      this.what = "the value of '" + key + "' is corrupt: " + cause.getMessage();
    }
  }
}

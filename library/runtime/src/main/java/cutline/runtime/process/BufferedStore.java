package cutline.runtime.process;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import cutline.runtime.Progress;
import cutline.runtime.Trigger;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the changes that a process makes during a step, and commits them to the {@link Store} as
 * one batch.
 */
public final class BufferedStore {

  private static final int CHANGE_OVERHEAD = 100;

  private final Store store;
  private final Progress progress;
  private Batch batch = new Batch();

  /** Roughly how much memory the batch takes. */
  private long bytes;

  /**
   * The keys of the poison records written since the last commit. To use the list, synchronize on
   * it.
   */
  private final List<String> poisonKeys = new ArrayList<>();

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
    operation.run();
    progress.resume(paused);
  }

  public interface Reader<T> {
    void read(String key, T value) throws MalformedException;
  }

  public void put(String key, byte[] value) {
    check(StoreKey.isListed(key), "every key is listed in StoreKey");
    batch.put(key, value);
    bytes += CHANGE_OVERHEAD + key.length() + value.length;
  }

  public void put(String key, MessageLite value) {
    put(key, value.toByteArray());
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
      synchronized (poisonKeys) {
        poisonKeys.forEach(all::delete);
        poisonKeys.clear();
      }
      store.commit(all);
    });
  }

  /**
   * Commits a poison record for an activity's message or timer, without any of the step's changes.
   * Any thread may call this. If the handler was only slow and returns after all, the next commit
   * deletes the record.
   */
  public void commitPoisonRecord(Progress.Activity activity, String reason)
      throws Store.StoreException {
    Trigger trigger = activity.trigger();
    synchronized (poisonKeys) {
      if (trigger != null && progress.current() == activity) {
        Batch record = new Batch();
        record.put(trigger.poisonKey(), reason.getBytes(StandardCharsets.UTF_8));
        store.commit(record);
        poisonKeys.add(trigger.poisonKey());
      }
    }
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
    try {
      await(() ->
          store.scan(
              prefix,
              (key, value) -> {
                try {
                  reader.read(key, value);
                } catch (MalformedException
                    | IllegalArgumentException
                    | IndexOutOfBoundsException e) {
                  throw new Unreadable(key, e);
                }
              }));
    } catch (Unreadable e) {
      throw new Store.StoreException(e.what, e);
    }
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

  /** Returns the committed value of a key; an empty message if there is none. */
  public <T extends Message> T get(String key, Parser<T> parser) throws Store.StoreException {
    List<T> found = new ArrayList<>();
    read(key, parser, (same, value) -> found.add(value));
    return found.isEmpty() ? parse(key, parser, new byte[0]) : found.getFirst();
  }

  /** Parses a value that a {@link #scan} has found. */
  public static <T extends Message> T parse(String key, Parser<T> parser, byte[] value)
      throws Store.StoreException {
    try {
      return Untrusted.parse(parser, value);
    } catch (MalformedException e) {
      throw new Store.StoreException(new Unreadable(key, e).what, e);
    }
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

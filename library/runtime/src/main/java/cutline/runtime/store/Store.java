package cutline.runtime.store;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A sorted map with a process's durable state. Only one process at a time may use a store. */
public interface Store extends AutoCloseable {

  /**
   * Makes either all changes in the batch durable, or none of them.
   *
   * @throws StoreException if the outcome is uncertain; the process must stop without retrying
   */
  void commit(Batch batch) throws StoreException;

  /**
   * Returns whether the state is on a server. If so, another process can take it over while this
   * one is running, and only a {@link #commit} or {@link #checkOwner} notices that.
   */
  default boolean isRemote() {
    return false;
  }

  /**
   * Returns once it is certain that this process still owned the state after the call began.
   *
   * @throws StoreException if it no longer does; the process must stop
   */
  default void checkOwner() throws StoreException {}

  /**
   * Returns whether the store, when it was opened, was still where {@link #recordLocation} had last
   * found it. A new, copied, reloaded or promoted store isn't, so a newer one may exist elsewhere.
   * We call such a store <i>moved</i>. A store that promises no durability never counts as moved.
   */
  default boolean isAtRecordedLocation() {
    return true;
  }

  /**
   * Durably records the store's present location. Call this once the peers have verified the store.
   */
  default void recordLocation() throws StoreException {}

  /**
   * Durably undoes {@link #recordLocation}, and returns whether the store now counts as moved. One
   * that promises no durability doesn't.
   */
  default boolean forgetLocation() throws StoreException {
    return false;
  }

  /**
   * Returns what an operator must do so that a moved store counts as {@linkplain
   * #isAtRecordedLocation not moved} at its next start. The result is an instruction, such as
   * "create the file ...".
   */
  default String howToTrust() {
    return "";
  }

  /**
   * Returns whether an operator has accepted, for this start, that the store lacks some commits.
   * Such a store counts as moved.
   */
  default boolean hasAcceptedLoss() {
    return false;
  }

  /** Like {@link #howToTrust}, for {@link #hasAcceptedLoss}. */
  default String howToAcceptLoss() {
    return "";
  }

  /**
   * Returns why a commit is waiting for a full disk or an absent server, in a sentence; {@code
   * null} if none is.
   */
  default @Nullable String waitReason() {
    return null;
  }

  /**
   * Tells the standby nodes that wait for this store that its owner is alive. Any thread may call
   * this. It neither waits nor fails.
   */
  default void heartbeat() {}

  /** From now on, makes calls fail instead of waiting. Any thread may call this. */
  default void stopWaiting() {}

  /**
   * Calls {@code visitor} for the first {@code limit} keys that start with {@code prefix}, in
   * ascending order.
   *
   * @param from skips the keys below this one, which must start with the prefix, too
   */
  void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException;

  /** Calls {@code visitor} for each key that starts with {@code prefix}, in ascending order. */
  default void scan(String prefix, BiConsumer<String, byte[]> visitor) throws StoreException {
    scan(prefix, prefix, Integer.MAX_VALUE, visitor);
  }

  /**
   * Calls {@code visitor} for each of these keys that exists, in any order. A remote store needs
   * only one round trip, so the values must fit into memory together.
   */
  default void get(List<String> keys, BiConsumer<String, byte[]> visitor) throws StoreException {
    for (String wanted : keys) {
      scan(
          wanted,
          wanted,
          1,
          (key, value) -> {
            if (key.equals(wanted)) {
              visitor.accept(key, value);
            }
          });
    }
  }

  /**
   * Returns why the store will soon be full, in a sentence; {@code null} if it won't, or can't
   * tell. The process then refuses the new requests that would make its journal grow.
   */
  default @Nullable String whyNoRoom() {
    return null;
  }

  /** Returns whether a commit waits for a disk, so that it pays to commit more at once. */
  default boolean waitsForDisk() {
    return true;
  }

  /** Returns after roughly how many bytes to commit during work that needn't be atomic. */
  default int largeBatch() {
    return 4 * 1024 * 1024;
  }

  @Override
  void close();

  /** Thrown if the stored state is unavailable or can't be trusted. The message says why. */
  class StoreException extends Exception {

    /** Creates an exception whose message is {@code what}, on one line. */
    public StoreException(String what) {
      super(line(what));
    }

    /** Creates an exception with the error that the disk or decoder reported. */
    public StoreException(String what, Throwable cause) {
      super(line(what), cause);
    }

    private static String line(String what) {
      return what.strip().replaceAll("\\s*(\\R|\\p{Cntrl})\\s*", " ");
    }
  }
}

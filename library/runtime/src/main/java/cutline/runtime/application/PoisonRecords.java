package cutline.runtime.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.Blame;
import cutline.runtime.Trigger;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.keyed.TimerQueue.Timer;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What earlier processes have {@linkplain Blame blamed} for their end. A message or timer has one
 * of two kinds of records, until it has run successfully or is given up:
 *
 * <ul>
 *   <li>A record with a reason makes it <i>poison</i>. It is blocked until a user steps in.
 *   <li>An empty record makes it a <i>suspect</i>: it has run in a step that then failed, perhaps
 *       with many others. It runs again, but its transaction also encodes the state, and its step
 *       commits before the next message or timer. So if it fails again, it alone is to blame.
 * </ul>
 *
 * <p>A restore may bring a message or timer back, even after a user has given it up, and would
 * repeat the failure. So its record has <i>copies</i>, which count only after a restore: a message
 * has one for each snapshot that has recorded it, and a timer one for its due time.
 *
 * <p>Nobody can retry or drop a client's request, because it isn't stored. So its record lasts only
 * until the next start, which may bring a fix.
 */
final class PoisonRecords {

  private final BufferedStore store;

  /** The snapshot that this epoch has started from, if any. */
  private final @Nullable SnapshotId restored;

  private final Map<String, String> records = new TreeMap<>();

  PoisonRecords(BufferedStore store, @Nullable SnapshotId restored) throws Store.StoreException {
    this.restored = restored;
    this.store = store;
    for (StoreKey kind :
        List.of(
            StoreKey.POISON_MESSAGE,
            StoreKey.POISON_COPY,
            StoreKey.POISON_TIMER,
            StoreKey.POISON_REQUEST)) {
      store.scan(kind.key(), (key, reason) -> records.put(key, new String(reason, UTF_8)));
    }
  }

  /** Deletes the stored records of requests, which then hold only for this process. */
  void expireRequests() {
    keys(StoreKey.POISON_REQUEST.key()).forEach(store::delete);
  }

  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Returns the keys of the timers that have a record. */
  List<String> timers() {
    return keys(StoreKey.POISON_TIMER.key()).stream().map(StoreKey.POISON_TIMER::rest).toList();
  }

  private List<String> keys(String prefix) {
    return records.keySet().stream().filter(key -> key.startsWith(prefix)).toList();
  }

  /** Returns why a message or timer is poison, in a few words; {@code null} if it isn't. */
  @Nullable String reason(Trigger trigger) {
    String reason = find(trigger);
    return reason == null || reason.isEmpty() ? null : reason;
  }

  /** Returns whether a message or timer is a suspect, or is poison that a user is retrying. */
  boolean hasRecord(Trigger trigger) {
    return find(trigger) != null
        || (!records.isEmpty()
            && trigger instanceof Timer timer
            && records.containsKey(timer.copyKey()));
  }

  private @Nullable String find(Trigger trigger) {
    if (records.isEmpty()) {
      return null;
    }
    String own = records.get(trigger.poisonKey());
    return own == null
            && restored != null
            && trigger instanceof ArrivedMessage<?> message
            && message.isRestored()
        ? records.get(message.copyKey(restored))
        : own;
  }

  private List<String> copyKeys(Trigger trigger) {
    if (!(trigger instanceof ArrivedMessage<?> message)) {
      return trigger instanceof Timer timer ? List.of(timer.copyKey()) : List.of();
    }
    List<SnapshotId> snapshots = new ArrayList<>(message.inFlight());
    if (restored != null && message.isRestored()) {
      snapshots.add(restored);
    }
    return snapshots.stream().map(message::copyKey).toList();
  }

  /** Copies the record of a blocked message or timer, if it has one. */
  void keepThroughRestores(Trigger trigger) {
    String reason = find(trigger);
    if (reason != null) {
      copyKeys(trigger).forEach(key -> put(key, reason));
    }
  }

  /** After a restore, gives each timer that has a copy its record again. */
  void restoreTimers(KeyedState keyed) {
    String prefix = StoreKey.POISON_COPY.key("timer ");
    for (String key : keys(prefix)) {
      Timer timer = keyed.timer(key.substring(key.indexOf(' ', prefix.length()) + 1));
      if (timer != null && timer.copyKey().equals(key)) {
        put(timer.poisonKey(), Objects.requireNonNull(records.get(key)));
      }
    }
  }

  /** Deletes the records of a message or timer that has run successfully. */
  void succeeded(Trigger trigger) {
    remove(trigger.poisonKey());
    copyKeys(trigger).forEach(this::remove);
  }

  void removeCopies(SnapshotId snapshot) {
    keys(StoreKey.POISON_COPY.key(snapshot + " ")).forEach(this::remove);
  }

  void removeTimer(String key) {
    remove(StoreKey.POISON_TIMER.key(key));
  }

  private void put(String key, String reason) {
    if (!reason.equals(records.put(key, reason))) {
      store.put(key, reason.getBytes(UTF_8));
    }
  }

  void remove(String key) {
    if (records.remove(key) != null) {
      store.delete(key);
    }
  }
}

package cutline.runtime.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.ArrivedMessage;
import cutline.runtime.Blame;
import cutline.runtime.Trigger;
import cutline.runtime.keyed.TimerQueue.Timer;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.List;
import java.util.Map;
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
 */
final class PoisonRecords {

  private final BufferedStore store;
  private final Map<String, String> records = new TreeMap<>();

  PoisonRecords(BufferedStore store) throws Store.StoreException {
    this.store = store;
    for (StoreKey kind :
        List.of(StoreKey.POISON_MESSAGE, StoreKey.POISON_CONTENT, StoreKey.POISON_TIMER)) {
      store.scan(kind.key(), (key, reason) -> records.put(key, new String(reason, UTF_8)));
    }
  }

  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Returns the keys of the timers that have a record. */
  List<String> timers() {
    return records.keySet().stream()
        .filter(key -> key.startsWith(StoreKey.POISON_TIMER.key()))
        .map(StoreKey.POISON_TIMER::rest)
        .toList();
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
            && trigger instanceof Timer
            && records.containsKey(trigger.contentKey()));
  }

  private @Nullable String find(Trigger trigger) {
    if (records.isEmpty()) {
      return null;
    }
    String own = records.get(trigger.poisonKey());
    return own == null && trigger instanceof ArrivedMessage<?> message && message.isRestored()
        ? records.get(message.contentKey())
        : own;
  }

  /**
   * Copies the record of a blocked message or timer, if it has one. A restore may bring it back,
   * even after a user has given it up, and would otherwise repeat the failure.
   */
  void keepThroughRestores(Trigger trigger) {
    String reason = find(trigger);
    if (reason != null) {
      put(trigger.contentKey(), reason);
    }
  }

  /** After a restore, gives each timer that has a copy its record again. */
  void restoreTimers() {
    String prefix = StoreKey.POISON_CONTENT.key(StoreKey.POISON_TIMER.key());
    new TreeMap<>(records)
        .forEach((key, reason) -> {
          if (key.startsWith(prefix)) {
            put(StoreKey.POISON_CONTENT.rest(key), reason);
          }
        });
  }

  /** Deletes the records of a message or timer that has run successfully. */
  void succeeded(Trigger trigger) {
    remove(trigger.poisonKey());
    remove(trigger.contentKey());
  }

  /** Deletes a dropped message's records, except the one that a restore may still need. */
  void dropped(ArrivedMessage<?> message) {
    remove(message.poisonKey());
    if (!message.isRestored() && message.inFlight().isEmpty()) {
      remove(message.contentKey());
    }
  }

  void removeTimer(String key) {
    remove(StoreKey.POISON_TIMER.key(key));
  }

  private void put(String key, String reason) {
    if (!reason.equals(records.put(key, reason))) {
      store.put(key, reason.getBytes(UTF_8));
    }
  }

  private void remove(String key) {
    if (records.remove(key) != null) {
      store.delete(key);
    }
  }
}

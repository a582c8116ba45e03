package cutline.runtime.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.ArrivedMessage;
import cutline.runtime.Blame;
import cutline.runtime.Trigger;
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

  boolean isSuspect(Trigger trigger) {
    return "".equals(find(trigger));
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
   * Copies a blocked message's record, if it has one, to a key that depends only on its sender and
   * content. A restore gives the messages in flight new numbers, and would otherwise repeat the
   * failure.
   */
  void keepThroughRestores(ArrivedMessage<?> message) {
    String reason = find(message);
    if (reason != null && !reason.equals(records.put(message.contentKey(), reason))) {
      store.put(message.contentKey(), reason.getBytes(UTF_8));
    }
  }

  /** Deletes the records of a message or timer that has run successfully. */
  void succeeded(Trigger trigger) {
    if (find(trigger) != null) {
      remove(trigger.poisonKey());
      if (trigger instanceof ArrivedMessage<?> message) {
        remove(message.contentKey());
      }
    }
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

  private void remove(String key) {
    if (records.remove(key) != null) {
      store.delete(key);
    }
  }
}

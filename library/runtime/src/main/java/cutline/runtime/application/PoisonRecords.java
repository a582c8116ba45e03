package cutline.runtime.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.Blame;
import cutline.runtime.ClientRequest;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.Trigger;
import cutline.runtime.keyed.TimerQueue.Timer;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a message, a timer, a client's request or a service's answer from stopping one process
 * after another.
 *
 * <p>Suppose that a message overflows the handler's stack. The process stops before its commit, so
 * the sender sends the message again, and it would stop the next process, too. So the failing
 * process commits a <i>record</i> for the <i>cause</i> that it {@linkplain Blame blames}:
 *
 * <pre>
 * process 1   fails in the handler, and commits the record
 * process 2   finds the record, and blocks the message
 *             takes the snapshot S, which gets a copy of the record
 *             an operator drops the message, which deletes the record
 *             a restore of S brings the message back, and the copy blocks it again
 * </pre>
 *
 * <p>A record with a reason makes its cause <i>poison</i>, which waits for an operator. An empty
 * record makes it a <i>suspect</i>: it has run in a step that then failed, perhaps with many
 * others, or an operator has released it. A suspect runs, but its step commits right afterwards. So
 * if it fails again, it alone is to blame.
 *
 * <p><b>Invariant:</b> a record ends only when its cause has run successfully, or when the cause
 * was dropped and no kept snapshot can bring it back. That holds because each such snapshot has a
 * <i>copy</i> of the record, which counts after a restore of that snapshot, and ends with it. A
 * client can repeat its request at any time, so a request's record needs no copies, and is never
 * dropped. Only {@link #MAX_REQUESTS} limits those.
 *
 * <p>A crash leaves this behind:
 *
 * <ul>
 *   <li><b>Before the record's commit,</b> as when the JVM is killed: nothing. The cause runs
 *       again.
 *   <li><b>After it:</b> the record, without copies. The next process adds those no later than in
 *       the commit that drops the cause, or restores a snapshot.
 *   <li><b>Later:</b> whatever was committed last. Records and copies change in the same commit as
 *       their causes and their snapshots.
 * </ul>
 */
public final class PoisonRecords {

  /** The most records of clients' requests. A client may never repeat, and so never end its own. */
  static final int MAX_REQUESTS = 10_000;

  private static final String SUSPECT = "";
  private static final String TIMER = "timer ";

  private final NodeContext<?, ?> context;

  /** The snapshot that this epoch has started from, if any. */
  private final @Nullable SnapshotId restored;

  /** The records and copies of messages, answers and timers, by their keys in the store. */
  private final SortedMap<String, String> records = new TreeMap<>();

  /** The records of requests. They can last for good, so they must not slow the others down. */
  private final SortedMap<String, String> requests = new TreeMap<>();

  private Supplier<List<SnapshotId>> kept = List::of;
  private Supplier<Stream<Trigger>> waiting = Stream::of;

  PoisonRecords(NodeContext<?, ?> context, @Nullable SnapshotId restored)
      throws Store.StoreException {
    this.context = context;
    this.restored = restored;
    for (StoreKey kind :
        List.of(
            StoreKey.POISON_MESSAGE,
            StoreKey.POISON_COPY,
            StoreKey.POISON_TIMER,
            StoreKey.POISON_REQUEST)) {
      context.store().scan(kind.key(), (key, text) -> all(key).put(key, new String(text, UTF_8)));
    }
  }

  /**
   * Finishes the load.
   *
   * @param snapshots returns the snapshots that this process keeps
   * @param causes returns the messages, answers and timers that are waiting to run
   */
  void follow(Supplier<List<SnapshotId>> snapshots, Supplier<Stream<Trigger>> causes) {
    kept = snapshots;
    waiting = causes;
    // Version 0.2.0 stored one copy of a timer's record, for all snapshots.
    for (String key : keys(StoreKey.POISON_COPY.key(TIMER))) {
      String reason = records.getOrDefault(key, SUSPECT);
      kept.get().forEach(id -> put(copyKey(id, StoreKey.POISON_COPY.rest(key)), reason));
      remove(key);
    }
    update();
    limitRequests();
  }

  /**
   * Forgets requests beyond the limit, suspects first. It chooses at random, because a fixed order
   * could choose the request that has just stopped a process, again and again.
   */
  private void limitRequests() {
    if (requests.size() > MAX_REQUESTS) {
      List<String> keys = new ArrayList<>(requests.keySet());
      Collections.shuffle(keys, new Random(context.nonce()));
      keys.sort(Comparator.comparing(key -> SUSPECT.equals(requests.get(key))));
      keys.subList(MAX_REQUESTS, keys.size()).forEach(this::remove);
    }
    if (!requests().isEmpty()) {
      context.warn(
          new Warning(
              Warning.Kind.BLOCKED,
              ("%s blocks %,d of its clients' keys, because their requests have stopped or hung an"
                      + " earlier process. Fix the cause, and then pass each of blockedRequests() to releaseRequest")
                  .formatted(context.name(), requests().size())));
    }
  }

  // What is known about a cause.

  /** Returns whether no message, answer or timer has a record. */
  boolean isEmpty() {
    return records.isEmpty();
  }

  /** Returns why a cause is poison, in a few words; {@code null} if it isn't. */
  @Nullable String reason(Trigger cause) {
    String reason = find(cause);
    return SUSPECT.equals(reason) ? null : reason;
  }

  /**
   * Returns whether a cause is a suspect, or is poison that an operator is retrying. A request that
   * is poison doesn't count, because it will only be refused.
   */
  boolean isSuspect(Trigger cause) {
    String reason = find(cause);
    return cause instanceof ClientRequest ? SUSPECT.equals(reason) : reason != null;
  }

  private @Nullable String find(Trigger cause) {
    if (cause instanceof ClientRequest) {
      return requests.isEmpty() ? null : requests.get(cause.poisonKey());
    }
    boolean isDecoded = !(cause instanceof ArrivedMessage<?> message) || message.message() != null;
    return records.isEmpty() ? null : find(new Stage(cause, isDecoded));
  }

  private @Nullable String find(Stage stage) {
    String own = records.get(stage.key());
    String copy = own == null ? stage.countingCopyKey() : null;
    return copy == null ? own : records.get(copy);
  }

  /** Returns the keys of the timers that have a record, or a copy that counts in this epoch. */
  SortedSet<String> timers() {
    SortedSet<String> timers = new TreeSet<>();
    keys(StoreKey.POISON_TIMER.key()).forEach(key -> timers.add(StoreKey.POISON_TIMER.rest(key)));
    if (restored != null) {
      String prefix = copyKey(restored, TIMER);
      keys(prefix).forEach(key -> timers.add(key.substring(key.indexOf(' ', prefix.length()) + 1)));
    }
    return timers;
  }

  /** Returns the keys of the requests that are poison, each with the reason. */
  public SortedMap<String, String> requests() {
    SortedMap<String, String> reasons = new TreeMap<>();
    requests.forEach((key, reason) -> reasons.put(StoreKey.POISON_REQUEST.rest(key), reason));
    reasons.values().removeIf(SUSPECT::equals);
    return reasons;
  }

  // How a record changes.

  /** Makes a poison request or timer a suspect, so that it runs again. */
  public void release(Trigger cause) {
    if (reason(cause) == null) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.NOT_FOUND, cause.description() + " isn't blocked");
    }
    put(cause.poisonKey(), SUSPECT);
  }

  /** Deletes the record and the copies of a cause that has run successfully. */
  void succeeded(Trigger cause) {
    for (Stage stage : stages(cause)) {
      remove(stage.key());
      stage.copyKeys().forEach(this::remove);
    }
  }

  /** Deletes the record of a message that an operator has dropped. Its copies stay. */
  void drop(ArrivedMessage<?> message) {
    keep(message, /* isLeaving= */ true, new HashSet<>());
    stages(message).forEach(stage -> remove(stage.key()));
  }

  /** Completes the copies, because a restore is about to delete the messages' own records. */
  public void beforeRestore() {
    if (!records.isEmpty()) {
      waiting.get().forEach(cause -> keep(cause, /* isLeaving= */ true, new HashSet<>()));
    }
  }

  /** Like {@link #drop}, for timers. {@code isGone} gets each key, and whether it is poison. */
  void dropTimers(BiPredicate<String, Boolean> isGone) {
    if (!records.isEmpty()) {
      keys(StoreKey.POISON_TIMER.key()).stream()
          .filter(key ->
              isGone.test(StoreKey.POISON_TIMER.rest(key), !SUSPECT.equals(records.get(key))))
          .forEach(this::remove);
    }
  }

  /** If a waiting cause has a record, copies it to each snapshot that can bring the cause back. */
  void keep(Trigger cause) {
    if (!records.isEmpty()) {
      keep(cause, /* isLeaving= */ false, new HashSet<>());
    }
  }

  /**
   * Adds the copies' keys to {@code copies}. The restored snapshot's copy counts at once, and would
   * also block innocent messages that are equal. So a restored message with a record of its own
   * gets that copy only when it {@code isLeaving}.
   */
  private void keep(Trigger cause, boolean isLeaving, Set<String> copies) {
    for (Stage stage : stages(cause)) {
      String reason = find(stage);
      if (reason == null) {
        continue;
      }
      List<String> keys = stage.copyKeys();
      if (cause instanceof Timer) {
        put(stage.key(), reason); // Unlike a copy, this still holds if the timer is set again.
      } else if (stage.isRestored() && !isLeaving && records.containsKey(stage.key())) {
        keys.removeIf(key -> key.equals(stage.countingCopyKey()));
      }
      keys.forEach(key -> put(key, reason));
      copies.addAll(keys);
    }
  }

  /**
   * Adds and deletes copies. Call this whenever a snapshot has come or gone. The restored snapshot
   * may go while a cause still depends on its copy, so that copy stays.
   */
  public void update() {
    if (records.isEmpty()) {
      return;
    }
    Set<String> needed = new HashSet<>();
    waiting.get().forEach(cause -> keep(cause, /* isLeaving= */ false, needed));
    kept.get().forEach(id -> needed.addAll(keys(copyKey(id, ""))));
    keys(StoreKey.POISON_COPY.key()).stream()
        .filter(key -> !needed.contains(key))
        .forEach(this::remove);
  }

  // The keys in the store.

  private List<Stage> stages(Trigger cause) {
    return cause instanceof ArrivedMessage
        ? List.of(new Stage(cause, true), new Stage(cause, false))
        : List.of(new Stage(cause, true));
  }

  /** What one record is about: a cause's handler or, unless {@code isDecoded}, its decoder. */
  private final class Stage {
    final Trigger cause;
    final boolean isDecoded;

    Stage(Trigger cause, boolean isDecoded) {
      this.cause = cause;
      this.isDecoded = isDecoded;
    }

    String key() {
      return cause instanceof ArrivedMessage<?> message
          ? message.poisonKey(isDecoded)
          : cause.poisonKey();
    }

    boolean isRestored() {
      return cause instanceof ArrivedMessage<?> message && message.isRestored();
    }

    /** Returns the key of the copy that counts in this epoch; {@code null} if none can. */
    @Nullable String countingCopyKey() {
      String name = restored == null ? null : nameAfterRestore();
      return restored == null || name == null ? null : copyKey(restored, name);
    }

    /**
     * Returns the name under which the restored snapshot may have a copy; {@code null} if a restore
     * can't have brought this cause back. A timer is the same only if it has the same time.
     */
    @Nullable String nameAfterRestore() {
      return switch (cause) {
        case Timer timer -> TIMER + timer.due() + " " + timer.key();
        case ArrivedMessage<?> message when message.isRestored() -> nameInFlight(message);
        case ArrivedMessage<?> answer when context.topology().index(answer.from()) < 0 ->
            "answer " + StoreKey.POISON_MESSAGE.rest(key());
        default -> null;
      };
    }

    /** A restore gives messages new numbers, so this names the content and the sender instead. */
    private String nameInFlight(ArrivedMessage<?> message) {
      CRC32C checksum = new CRC32C();
      checksum.update(message.bytes().asReadOnlyByteBuffer());
      return (isDecoded ? "" : "undecoded ") + checksum.getValue() + " " + message.from();
    }

    /**
     * A timer or an answer can come back from any snapshot, because a restored application may set
     * it, or ask for it, again. A message comes back only from those that have recorded it. It
     * remembers only the last few of them, and none from before a restore, so then all count.
     */
    List<String> copyKeys() {
      List<String> keys = new ArrayList<>();
      if (cause instanceof ArrivedMessage<?> message && !message.inFlight().isEmpty()) {
        String name = nameInFlight(message);
        boolean knowsAll = message.inFlight().size() < Deliveries.MAX_IN_FLIGHT;
        (knowsAll ? message.inFlight() : kept.get()).forEach(id -> keys.add(copyKey(id, name)));
      }
      String name = nameAfterRestore();
      if (name != null) {
        kept.get().forEach(id -> keys.add(copyKey(id, name)));
        Optional.ofNullable(countingCopyKey()).ifPresent(keys::add);
      }
      return keys;
    }
  }

  private static String copyKey(SnapshotId snapshot, String name) {
    return StoreKey.POISON_COPY.key(snapshot + " " + name);
  }

  private List<String> keys(String prefix) {
    return records.tailMap(prefix).keySet().stream()
        .takeWhile(key -> key.startsWith(prefix))
        .toList();
  }

  private SortedMap<String, String> all(String key) {
    return key.startsWith(StoreKey.POISON_REQUEST.key()) ? requests : records;
  }

  private void put(String key, String reason) {
    if (!reason.equals(all(key).put(key, reason))) {
      context.store().put(key, reason.getBytes(UTF_8));
    }
  }

  private void remove(String key) {
    if (all(key).remove(key) != null) {
      context.store().delete(key);
    }
  }
}

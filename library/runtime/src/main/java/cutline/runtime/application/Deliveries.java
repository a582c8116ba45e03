package cutline.runtime.application;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.ByteString;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.BlockedMessage;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages that the process has received but the application hasn't accepted. If a delivery fails,
 * the message blocks its channel: later messages wait here until it is retried or dropped. Right
 * after a restore, the messages that were in flight are undelivered, too, and so are those that the
 * process has sent to itself. Every snapshot records undelivered messages as in flight, so none is
 * lost.
 *
 * <p>After a restart, the process tries each blocked message again, unless the message has a
 * {@linkplain PoisonRecords poison record}.
 */
public final class Deliveries<M> {

  /**
   * Maximum length of {@link ArrivedMessage#inFlight}. Older snapshots are dropped from the list.
   */
  static final int MAX_IN_FLIGHT = 16;

  /**
   * An undelivered message. Its {@code position} counts arrivals on all channels, and is its key in
   * the store. It stays undecoded, because the application may change a decoded object.
   */
  private record Held<M>(long position, ArrivedMessage<M> arrival) {}

  private final NodeContext<?, M> context;
  private final BufferedStore store;
  private final ApplicationInvoker<?, M> invoker;
  private final CommittedEventReporter<?, M> events;

  /**
   * Whether the messages are still in the chunks that a restore has written. Otherwise, each has a
   * key of its own, so that delivering it rewrites no other.
   */
  private boolean isInChunks;

  /** The undelivered messages, by sender and oldest first. No queue is empty. */
  private final SequencedMap<String, Deque<Held<M>>> queues = new LinkedHashMap<>();

  /** For each blocked channel, why the first message in its queue is blocked. */
  private final Map<String, String> blocked = new TreeMap<>();

  private final UserCode<?, M> userCode;
  private final PoisonRecords poison;

  private final OwnChannel own;
  private long lastPosition;

  /** The number of the last message that the process has sent to itself. */
  private long lastOwnNumber;

  /**
   * The position of the first such message that isn't committed yet; {@code Long.MAX_VALUE} if all
   * are. It must wait, because a poison record can only be matched with a stored message.
   */
  private long firstUncommitted = Long.MAX_VALUE;

  Deliveries(
      NodeContext<?, M> context,
      UserCode<?, M> userCode,
      PoisonRecords poison,
      ApplicationInvoker<?, M> invoker,
      OwnChannel own,
      CommittedEventReporter<?, M> events)
      throws Store.StoreException {
    this.invoker = invoker;
    this.own = own;
    this.events = events;
    this.context = context;
    this.store = context.store();
    this.userCode = userCode;
    this.poison = poison;
    load();
  }

  /** Delivers a message, unless it must wait for earlier ones. Returns whether it was delivered. */
  public boolean offer(ArrivedMessage<M> arrival) {
    String from = arrival.from();
    if (!queues.containsKey(from) && poison.reason(arrival) == null) {
      Exception failure = invoker.deliver(arrival);
      if (failure == null) {
        return true;
      }
      block(arrival, failure);
    }
    enqueue(arrival);
    if (count(from) == context.config().channels().undelivered() && isBlocked(from)) {
      context.warn(new Warning(Warning.Kind.BLOCKED, stopReason(from)));
    }
    return false;
  }

  /** Blocks a message's channel if the message has a poison record, and returns whether it has. */
  private boolean blockIfPoison(ArrivedMessage<M> arrival) {
    String reason = poison.reason(arrival);
    if (reason != null) {
      blocked.put(arrival.from(), reason);
      context.warn(
          new Warning(
              Warning.Kind.BLOCKED,
              "%s blocks %s, because %s. Fix the cause, and then retry the id %s, or drop it"
                  .formatted(
                      context.name(), arrival.description(), reason, firstId(arrival.from()))));
    }
    return reason != null;
  }

  /**
   * Blocks a channel whose first message has failed. An invalid message is the sender's fault, and
   * gets a warning. Any other exception is the application's, and is reported with its stack trace.
   */
  private void block(ArrivedMessage<M> arrival, Exception failure) {
    String from = arrival.from();
    blocked.put(from, text(failure));
    String sentence =
        "the channel from %s to %s is blocked by a message that can't be delivered"
            .formatted(from, context.name());
    if (failure instanceof MalformedException) {
      context.warn(new Warning(Warning.Kind.BLOCKED, sentence + ": " + failure.getMessage()));
    } else {
      context.afterCommit(() -> context.listener().failed(sentence, failure));
    }
  }

  /** Returns whether a message is waiting on a channel that is no longer blocked. */
  public boolean canDeliver() {
    return queues.size() > blocked.size() + (awaitsCommit(context.name()) ? 1 : 0);
  }

  private boolean awaitsCommit(String from) {
    return firstUncommitted != Long.MAX_VALUE
        && from.equals(context.name())
        && queue(from).element().position() >= firstUncommitted;
  }

  /** Stores the messages that the process has sent to itself. */
  private void takeOwn() {
    for (ByteString message : own.take()) {
      firstUncommitted = Math.min(firstUncommitted, lastPosition + 1);
      enqueue(
          new ArrivedMessage<>(
              context.name(), ++lastOwnNumber, List.of(), message, null, new ArrayList<>()));
    }
  }

  /** Call this after the step's last transaction. */
  void endStep() {
    takeOwn();
    if (firstUncommitted != Long.MAX_VALUE) {
      context.afterCommit(() -> firstUncommitted = Long.MAX_VALUE);
    }
  }

  /**
   * Tries to deliver one message from a channel that isn't blocked. Returns whether there was one.
   */
  public boolean deliverNext() {
    if (!canDeliver()) {
      return false;
    }
    String from =
        queues.keySet().stream()
            .filter(each -> !isBlocked(each) && !awaitsCommit(each))
            .findFirst()
            .orElseThrow();
    queues.putLast(from, queue(from)); // Channels take turns.
    ArrivedMessage<M> first = first(from);
    Exception failure = blockIfPoison(first) ? null : deliverFirst(first);
    if (failure != null) {
      block(first, failure);
    }
    return true;
  }

  public int count(String peer) {
    return queues.containsKey(peer) ? queue(peer).size() : 0;
  }

  /** Returns the encoded size of all undelivered messages. */
  public long bytes() {
    return all().mapToLong(arrival -> arrival.bytes().size()).sum();
  }

  public boolean isBlocked(String peer) {
    return blocked.containsKey(peer);
  }

  /**
   * Returns whether the process can take another message from a peer. A blocked channel stores
   * messages until it is full. Once it is unblocked, it takes no more until it has delivered those.
   */
  public boolean accepts(String peer) {
    return !queues.containsKey(peer) || (isBlocked(peer) && !isFull(peer));
  }

  public boolean isFull(String peer) {
    return count(peer) >= context.config().channels().undelivered();
  }

  /** Returns why the process accepts no more messages from a peer; empty if it does. */
  public String stopReason(String peer) {
    return isBlocked(peer) && isFull(peer)
        ? Untrusted.line(
            "channel %s is blocked with %,d messages, until %s retries or drops the first: %s"
                .formatted(
                    new Channel(peer, context.name()),
                    count(peer),
                    context.name(),
                    blocked.get(peer)))
        : "";
  }

  private void save(long position, ArrivedMessage<M> arrival) {
    SavedMessage saved =
        SavedMessage.newBuilder()
            .setFrom(arrival.from())
            .setMessage(arrival.bytes())
            .setEntry(Math.max(0, arrival.entry()))
            .addAllInFlight(arrival.inFlight().stream().map(SnapshotIds::encode).toList())
            .build();
    store.put(key(position), SavedInFlight.newBuilder().addMessages(saved).build());
  }

  /** Reads the stored messages, one key at a time. */
  private void load() throws Store.StoreException {
    store.scan(
        StoreKey.REPLAY.key(),
        SavedInFlight.parser(),
        (key, all) -> {
          isInChunks |= key.length() != key(0).length();
          for (SavedMessage saved : all.getMessagesList()) {
            lastPosition =
                isInChunks ? lastPosition + 1 : Long.parseLong(StoreKey.REPLAY.rest(key).strip());
            hold(arrival(saved));
            if (saved.getFrom().equals(context.name())) {
              lastOwnNumber = Math.max(lastOwnNumber, saved.getEntry());
            }
          }
        });
    queues.values().forEach(this::numberRestored);
  }

  private ArrivedMessage<M> arrival(SavedMessage saved) throws MalformedException {
    List<SnapshotId> inFlight = new ArrayList<>();
    for (cutline.runtime.wire.SnapshotId id : saved.getInFlightList()) {
      inFlight.add(SnapshotIds.decode(id));
    }
    return new ArrivedMessage<>(
        saved.getFrom(), saved.getEntry(), List.of(), saved.getMessage(), null, inFlight);
  }

  /** Gives the messages from an earlier epoch their numbers; see {@link ArrivedMessage#entry}. */
  private void numberRestored(Deque<Held<M>> queue) {
    long number = 0;
    for (int left = queue.size(); left > 0; left--) {
      Held<M> held = queue.removeLast();
      ArrivedMessage<M> each = held.arrival();
      number -= each.entry() == 0 ? 1 : 0;
      queue.addFirst(
          each.entry() != 0
              ? held
              : new Held<>(
                  held.position(),
                  new ArrivedMessage<>(
                      each.from(), number, List.of(), each.bytes(), null, each.inFlight())));
    }
  }

  /**
   * Continues with the stored messages, in the first step after a start or a restore.
   *
   * <p>A user's handler may have effects outside the process, so in the library, they wait for the
   * start-up check and for their turn. The bank delivers them at once, because its event {@code
   * Resumed} must report a balance that includes them. Its handler sends nothing, so a stale store
   * can't spend money this way.
   */
  public void resume() {
    while (!context.config().isLibrary() && deliverNext()) {}
    if (isInChunks) {
      isInChunks = false;
      store.deletePrefix(StoreKey.REPLAY.key());
      held().forEach(each -> save(each.position(), each.arrival()));
    }
  }

  /** Deletes messages during the load, before any channel is blocked. */
  void removeIf(Predicate<ArrivedMessage<M>> isObsolete) {
    for (Deque<Held<M>> queue : queues.values()) {
      queue.removeIf(each -> {
        boolean isRemoved = isObsolete.test(each.arrival());
        if (isRemoved) {
          store.delete(key(each.position()));
        }
        return isRemoved;
      });
    }
    queues.values().removeIf(Deque::isEmpty);
  }

  private Stream<Held<M>> held() {
    return queues.values().stream().flatMap(Deque::stream);
  }

  /** Returns all undelivered messages, undecoded. */
  Stream<ArrivedMessage<M>> all() {
    return held().map(Held::arrival);
  }

  private void enqueue(ArrivedMessage<M> arrival) {
    save(++lastPosition, arrival);
    hold(arrival.with(null));
    poison.keep(arrival);
  }

  private void hold(ArrivedMessage<M> raw) {
    queues.computeIfAbsent(raw.from(), _ -> new ArrayDeque<>()).add(new Held<>(lastPosition, raw));
    countIfOwn(raw, 1);
  }

  private void countIfOwn(ArrivedMessage<M> arrival, int change) {
    if (arrival.from().equals(context.name())) {
      own.count(arrival.bytes(), change);
    }
  }

  private @Nullable Exception deliverFirst(ArrivedMessage<M> arrival) {
    Exception failure = invoker.deliver(arrival);
    if (failure == null) {
      removeFirst(arrival.from());
      reportReceipt(arrival);
    }
    return failure;
  }

  /**
   * Reports a delivery, except for a restored message, whose effect the event {@code Resumed}
   * includes.
   */
  private void reportReceipt(ArrivedMessage<M> arrival) {
    if (!arrival.isRestored()) {
      events.received(arrival);
    }
  }

  private void removeFirst(String from) {
    Held<M> first = queue(from).remove();
    store.delete(key(first.position()));
    countIfOwn(first.arrival(), -1);
    blocked.remove(from);
    if (queue(from).isEmpty()) {
      queues.remove(from);
    }
  }

  private Deque<Held<M>> queue(String from) {
    return Objects.requireNonNull(queues.get(from));
  }

  public List<BlockedMessage<M>> list() {
    List<BlockedMessage<M>> all = new ArrayList<>();
    blocked.forEach((from, reason) -> {
      ArrivedMessage<M> first = first(from);
      all.add(new BlockedMessage<>(firstId(from), from, first.message(), first.bytes(), reason));
    });
    return all;
  }

  private ArrivedMessage<M> first(String from) {
    return decoded(queue(from).element().arrival());
  }

  /** Decodes a message, unless that fails, or has crashed or hung an earlier process. */
  public ArrivedMessage<M> decoded(ArrivedMessage<M> raw) {
    if (poison.reason(raw) != null) {
      return raw;
    }
    try {
      return raw.with(
          userCode.call(raw, () -> userCode.codec().decodeMessage(raw.bytes().toByteArray())));
    } catch (Exception e) {
      return raw; // The attempt to deliver the message reports the reason.
    }
  }

  /**
   * Names a message whose decoding has crashed or hung a process; empty if there is none. A
   * snapshot has recorded it, and must not decode it either.
   */
  public String undecodable() {
    if (poison.isEmpty()) {
      return "";
    }
    return all()
        .filter(raw -> poison.reason(raw) != null)
        .map(raw -> "%s is blocked, because %s".formatted(raw.description(), poison.reason(raw)))
        .findFirst()
        .orElse("");
  }

  /** Delivers a message that is blocked. */
  public void retry(String id) {
    String from = senderOf(id);
    Exception failure = deliverFirst(first(from));
    if (failure != null) {
      blocked.put(from, text(failure));
      throw new EngineRefusedException(
          Kind.FAILED, "message %s stays blocked: %s".formatted(id, text(failure)));
    }
  }

  /** Returns a message that is blocked, undecoded. */
  ArrivedMessage<M> blocked(String id) {
    return queue(senderOf(id)).element().arrival();
  }

  /** Deletes a message that is blocked. */
  void drop(String id) {
    poison.drop(blocked(id));
    removeFirst(senderOf(id));
  }

  /**
   * Returns the id by which a user can retry or drop a channel's first message. A later process may
   * assign the same position again, so the id includes the incarnation. Otherwise, an old id could
   * drop the wrong message.
   */
  private String firstId(String from) {
    return events.incarnation() + "." + queue(from).element().position();
  }

  private String senderOf(String id) {
    for (String from : blocked.keySet()) {
      if (firstId(from).equals(id)) {
        return from;
      }
    }
    throw new EngineRefusedException(
        Kind.NOT_FOUND, "no message with the id %s is blocked".formatted(id));
  }

  private static String text(Exception reason) {
    return Untrusted.line(
        reason instanceof MalformedException ? "" + reason.getMessage() : reason.toString());
  }

  private static String key(long position) {
    return StoreKey.REPLAY.key(" " + BufferedStore.padded(position, 19));
  }

  /** Passes on every message, to be recorded as in flight in a snapshot. */
  public void record(SnapshotId id, BiConsumer<SnapshotId, ArrivedMessage<M>> recorder) {
    check(!isInChunks, "restored messages have their own keys before the first cut");
    takeOwn();
    for (Held<M> each : held().toList()) {
      ArrivedMessage<M> arrival = each.arrival();
      arrival.inFlight().add(id);
      if (arrival.inFlight().size() > MAX_IN_FLIGHT) {
        arrival.inFlight().removeFirst();
      }
      save(each.position(), arrival);
      recorder.accept(id, arrival);
    }
  }

  public void checkInvariants() {
    check(queues.keySet().containsAll(blocked.keySet()), "a blocked channel has a message");
    for (Deque<Held<M>> queue : queues.values()) {
      check(!queue.isEmpty(), "only channels with undelivered messages have queues");
      long position = 0;
      for (Held<M> held : queue) {
        check(
            position < held.position() && held.position() <= lastPosition,
            "undelivered messages are stored in order of arrival");
        position = held.position();
      }
    }
  }
}

package cutline.runtime.node;

import com.google.protobuf.ByteString;
import cutline.core.Initiation;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.ChannelLimits;
import cutline.runtime.ClientRequest;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.RestoredException;
import cutline.runtime.Sender;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.application.TransactionSender;
import cutline.runtime.application.Transactions;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.journal.Makings;
import cutline.runtime.journal.Page;
import cutline.runtime.journal.Replies;
import cutline.runtime.listener.BlockedMessage;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.OpenSnapshot;
import cutline.runtime.listener.PeerStatus;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.status.Status;
import cutline.runtime.snapshot.SnapshotProtocols;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.KeyedPiece;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The operations of an {@link Engine} that are available to actions passed to {@link Engine#post}
 * or {@link Engine#call}. All methods throw an {@link IllegalStateException} if they aren't called
 * on the engine's thread.
 */
public final class NodeAccess<S, M> implements Sender<M> {

  private final Engine<S, M> engine;

  NodeAccess(Engine<S, M> engine) {
    this.engine = engine;
  }

  private ApplicationInvoker<S, M> invoker() {
    return transactions().invoker();
  }

  private TransactionSender<S, M> sender() {
    return transactions().sender();
  }

  private Transactions<S, M> transactions() {
    return engine.epoch().transactions();
  }

  private SnapshotProtocols<S, M> snapshots() {
    return engine.epoch().snapshots();
  }

  /**
   * Starts a snapshot. The result is reported to {@link NodeListener#decided}.
   *
   * @param requestId names this attempt. Repeating an id doesn't start another snapshot, but the
   *     result is reported again
   * @param timeout how long to wait for the reports of all processes, from zero to one day; three
   *     times the largest message delay is added
   */
  public Initiation initiate(String requestId, Duration timeout) {
    Objects.requireNonNull(requestId, "a snapshot needs a request id");
    try {
      return snapshots().initiator().initiate(requestId, timeout, begin(timeout));
    } catch (AssertionError e) {
      throw sender().remember(e);
    }
  }

  /**
   * Ends a snapshot that this process has initiated, as if its timeout had expired. Does nothing if
   * the snapshot is already decided.
   */
  public void cancel(String requestId) {
    snapshots().initiator().cancel(requestId);
  }

  /**
   * Restores all processes to a snapshot. The messages that were in flight are delivered again, and
   * all running snapshots are aborted. If the restore fails, no process is restored. The outcome is
   * reported to {@link NodeListener#restoreEnded}.
   *
   * @param requestId names this attempt. Repeating an id starts another restore only if the first
   *     one has failed
   * @param timeout how long to wait for all processes to be ready, from zero to one day; three
   *     times the largest message delay is added
   * @throws EngineRefusedException if the restore can't start
   */
  public void restore(String requestId, SnapshotId snapshot, Duration timeout) {
    restore(requestId, snapshot, OptionalInt.empty(), timeout);
  }

  /**
   * Like {@link #restore(String, SnapshotId, Duration)}, but refuses a snapshot with another {@link
   * TaggedId#tag}. Pass the tag whenever the id may come from another system, such as from a file.
   */
  public void restore(String requestId, SnapshotId snapshot, OptionalInt tag, Duration timeout) {
    if (requestId.isEmpty()) {
      throw new IllegalArgumentException("a restore needs a request id");
    }
    try {
      snapshots().restores().begin(requestId, snapshot, tag, timeout, begin(timeout));
    } catch (AssertionError e) {
      throw sender().remember(e);
    }
  }

  /** Returns how long a snapshot or restore with this timeout may take if messages are delayed. */
  public Duration totalTimeout(Duration timeout) {
    return engine.context().totalTimeout(timeout);
  }

  /** Returns the snapshot that this process has agreed to restore; empty if none is pending. */
  public Optional<SnapshotId> restoring() {
    return Optional.ofNullable(engine.context().status().restoring());
  }

  /** Returns how many times the system has been restored. */
  public long epoch() {
    return engine.epoch().local().epoch();
  }

  /** Returns the snapshot that the current epoch started from; empty in epoch 0. */
  public Optional<SnapshotId> restored() {
    return Optional.ofNullable(engine.epoch().local().restored());
  }

  /** Returns this process's part of a snapshot; empty if it is unfinished or no longer stored. */
  public Optional<LocalSnapshot<S, M>> part(SnapshotId id) {
    return snapshots().participant().part(id);
  }

  /**
   * Fetches the keyed state that all processes had in a complete snapshot.
   *
   * @param timeout how long to wait for all processes, from zero to one day
   * @param result completed on the engine's thread with a piece for each process, or with an {@link
   *     EngineRefusedException} A piece has all entries, and continues at the start of the journal,
   *     if that has any
   * @throws EngineRefusedException if this snapshot or too many others are already being fetched
   */
  public void fetchKeyedState(
      SnapshotId id, Duration timeout, CompletableFuture<SortedMap<String, KeyedPiece>> result) {
    Map<String, String> starts = new TreeMap<>();
    engine.context().topology().names().forEach(process -> starts.put(process, ""));
    fetch(id, starts, timeout, result);
  }

  /**
   * Like {@link #fetchKeyedState}, for the pieces that continue after these keys or cursors, by
   * process. It fetches only a little of a journal at a time.
   */
  public void fetch(
      SnapshotId id,
      Map<String, String> after,
      Duration timeout,
      CompletableFuture<SortedMap<String, KeyedPiece>> result) {
    snapshots().fetcher().begin(id, after, timeout, begin(timeout), result);
  }

  /** Returns the complete snapshots that this process can restore, sorted by id. */
  public List<TaggedId> restorable() {
    return snapshots().participant().restorable();
  }

  /** Returns the message at the head of each blocked channel, sorted by sender. */
  public List<BlockedMessage<M>> blockedMessages() {
    return transactions().deliveries().list();
  }

  /**
   * Delivers a message that was blocked.
   *
   * @throws EngineRefusedException if there is no such message, or the delivery fails again
   */
  public void retry(String id) {
    unblock(() -> transactions().deliveries().retry(id));
  }

  /**
   * Deletes a message that was blocked.
   *
   * @throws EngineRefusedException if there is no such message
   */
  public void drop(String id) {
    unblock(() -> transactions().drop(id));
  }

  /**
   * Deletes a service's answer that was blocked, and asks the service again.
   *
   * @throws EngineRefusedException if there is no such message, or its request is unknown
   */
  public void discardAnswer(String id) {
    unblock(() -> transactions().discardAnswer(id));
  }

  /**
   * Retries or drops a blocked message. That can't be undone, so the call's own changes are kept
   * before and after it.
   */
  private void unblock(Runnable action) {
    try {
      invoker().savepoint();
      action.run();
      invoker().savepoint();
    } catch (AssertionError e) {
      throw sender().remember(e);
    }
  }

  /**
   * Returns the keys of the poison timers, which have crashed or hung a process, each with the
   * reason.
   */
  public SortedMap<String, String> blockedTimers() {
    return transactions().timers().blocked();
  }

  /**
   * Lets a blocked timer fire again.
   *
   * @throws EngineRefusedException if there is no such timer
   */
  public void retryTimer(String key) {
    transactions().timers().retry(key);
  }

  /** Returns the keys of the clients' requests that are poison, each with the reason. */
  public SortedMap<String, String> blockedRequests() {
    return transactions().poison().requests();
  }

  /**
   * Lets a blocked request run at its next repeat.
   *
   * @throws EngineRefusedException if there is no such request
   */
  public void releaseRequest(String key) {
    transactions().poison().release(new ClientRequest(key));
  }

  /** Returns whether an attempt is running, or its answer is about to be delivered. */
  public boolean hasRunningAttempts() {
    return transactions().hasRunningAttempts();
  }

  /**
   * Passes a client's request to the application, unless its key is known.
   *
   * @param caller gets the key's reply once that is durable, or a {@link RestoredException}
   * @throws EngineRefusedException if the key belongs to another message, or there is no room
   */
  public void accept(ClientRequest request, M message, CompletableFuture<M> caller) {
    transactions().request(request, message, caller);
  }

  /**
   * Like {@link #accept}, for a key that must be known, whatever its message was.
   *
   * @throws EngineRefusedException if it isn't
   */
  public void awaitReply(String key, CompletableFuture<M> caller) {
    transactions().clients().awaitReply(key, caller);
  }

  /** Returns a page of the forgotten requests to services. */
  public Page<Makings.Forgotten> forgottenRequests(long from) {
    return transactions().journal().makings().forgotten(from);
  }

  /** Returns a page of the replies to clients that a restore has forgotten. */
  public Page<Replies.Reply> forgottenReplies(long from) {
    return transactions().journal().forgottenReplies(from);
  }

  /**
   * Forgets the recorded answer of one of the {@link #forgottenRequests}.
   *
   * @throws EngineRefusedException if there is no such request
   */
  public void discardAnswer(long number, String id) {
    transactions().journal().makings().discardAnswer(number, id);
  }

  /** Returns how far the start-up check has come. */
  public Status.State startupState() {
    return engine.context().status().state();
  }

  /** Returns the peers that must verify this process's store before it confirms a call. */
  public List<String> awaitedPeers() {
    return engine.awaitedPeers();
  }

  /** Returns the snapshots whose results this process doesn't know yet. */
  public List<OpenSnapshot> openSnapshots() {
    SnapshotMachine<?> machine = engine.epoch().machine();
    return machine.undecided().stream()
        .map(id ->
            new OpenSnapshot(id, machine.closedChannels(id), snapshots().initiator().reported(id)))
        .toList();
  }

  /**
   * Sets an observer of everything that the process does from now on, even after a restore.
   * Replaces the observer set by an earlier call, but not {@link NodeListener#observer}.
   *
   * @param by called for each event after its commit, on the engine's thread; {@code null} removes
   *     the observer
   */
  public void observe(@Nullable Consumer<ProcessEvent<S, M>> by) {
    engine.context().watcher().set(by);
  }

  /**
   * Stores a value in the process's store. While the engine is stopped, {@link
   * StoredProcess#storedValue} can read the value. An exception doesn't undo this, so call it last.
   */
  public void store(String key, byte[] value) {
    engine.context().store().put(StoreKey.KEPT.key(key), value);
  }

  /** Returns the other processes, sorted by name. */
  public List<PeerStatus> peers() {
    Epoch<S, M> epoch = engine.epoch();
    return epoch.peers().list().stream()
        .map(peer ->
            new PeerStatus(
                peer.name(),
                peer.isConnected(),
                peer.incarnation() != null,
                epoch.machine().sentTo(peer.index()),
                epoch.machine().receivedFrom(peer.index()),
                transactions().deliveries().count(peer.name())))
        .toList();
  }

  /**
   * Returns copies of the messages that a peer hasn't acknowledged, oldest first, as far as they
   * are {@linkplain ChannelLimits#inMemory in memory}.
   */
  public List<M> unacknowledgedMessages(String to) {
    List<M> messages = new ArrayList<>();
    try {
      for (byte[] frame : peer(to).backlogInMemory()) {
        ByteString message = WireMessages.parse(frame).getEntry().getMessage();
        messages.add(transactions().userCode().decodeMessage(message));
      }
      return messages;
    } catch (MalformedException e) {
      throw new AssertionError("our own frame is invalid", e);
    }
  }

  /**
   * Prepares an operation that an exception can't undo. Checks its timeout, keeps the current
   * call's changes so far, and returns the current time.
   */
  private long begin(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(NodeContext.MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "the timeout must be between zero and one day, not " + timeout);
    }
    invoker().savepoint();
    return engine.context().step().now();
  }

  Peer peer(String name) {
    return engine.epoch().peers().get(name);
  }

  @Override
  public void send(String to, M message) {
    sender().send(to, message);
  }

  @Override
  public String name() {
    return sender().name();
  }

  @Override
  public void reply(String key, M reply) {
    sender().reply(key, reply);
  }

  @Override
  public void request(String service, String key, M request) {
    sender().request(service, key, request);
  }

  @Override
  public void settle(long number, String id, M answer) {
    sender().settle(number, id, answer);
  }

  @Override
  public boolean isConnected(String to) {
    return sender().isConnected(to);
  }

  @Override
  public int inTransit(String to) {
    return sender().inTransit(to);
  }

  @Override
  public int unacknowledged(String to) {
    return sender().unacknowledged(to);
  }

  @Override
  public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
    return sender().keyedState(name, type);
  }

  @Override
  public void afterCommit(Runnable action) {
    sender().afterCommit(action);
  }
}

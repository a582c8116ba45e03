package cutline.runtime.node;

import com.google.protobuf.ByteString;
import cutline.core.Initiation;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.ChannelLimits;
import cutline.runtime.MalformedException;
import cutline.runtime.NodeListener;
import cutline.runtime.OpenSnapshot;
import cutline.runtime.PeerStatus;
import cutline.runtime.ProcessEvent;
import cutline.runtime.RefusedException;
import cutline.runtime.Sender;
import cutline.runtime.SetAsideMessage;
import cutline.runtime.TaggedId;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.channel.Outbox;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.snapshot.ApplicationInvoker;
import cutline.runtime.snapshot.UndeliveredMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a {@link Node} that are available to actions passed to {@link Node#post} or
 * {@link Node#call}. All methods throw an {@link IllegalStateException} if they aren't called on
 * the node's thread.
 */
public final class NodeAccess<S, M> implements Sender<M> {

  private final Supplier<NodeState<S, M>> epoch;

  /** An error that an operation has thrown at the application, which may have caught it. */
  private @Nullable AssertionError broken;

  NodeAccess(Supplier<NodeState<S, M>> epoch) {
    this.epoch = epoch;
  }

  /**
   * Starts a snapshot. The result is reported to {@link NodeListener#decided}.
   *
   * @param request the request id. Repeating a request doesn't start another snapshot, but the
   *     result is reported again
   * @param timeout how long to wait for the reports of all processes, from zero to one day; three
   *     times the largest message delay is added
   */
  public Initiation initiate(String request, Duration timeout) {
    Objects.requireNonNull(request, "a snapshot needs a request id");
    try {
      return epoch.get().initiator.initiate(request, timeout, settle(timeout));
    } catch (AssertionError e) {
      throw remember(e);
    }
  }

  /**
   * Ends a snapshot that this process has initiated, as if its timeout had expired. Does nothing if
   * the snapshot is already decided.
   *
   * @param request the request id
   */
  public void cancel(String request) {
    epoch.get().initiator.cancel(request);
  }

  /**
   * Restores all processes to a snapshot. The messages that were in flight are delivered again, and
   * all running snapshots are aborted. If the restore fails, no process is restored. The outcome is
   * reported to {@link NodeListener#restoreEnded}.
   *
   * @param request the request id. Repeating a request starts another restore only if the first one
   *     has failed
   * @param timeout how long to wait for all processes to be ready, from zero to one day; three
   *     times the largest message delay is added
   * @throws RefusedException if the restore can't start
   */
  public void restore(String request, SnapshotId snapshot, Duration timeout) {
    restore(request, snapshot, OptionalInt.empty(), timeout);
  }

  /**
   * Like {@link #restore(String, SnapshotId, Duration)}, but refuses a snapshot with another {@link
   * TaggedId#tag}. Pass the tag whenever the id may come from another system, such as from a file.
   */
  public void restore(String request, SnapshotId snapshot, OptionalInt tag, Duration timeout) {
    if (request.isEmpty()) {
      throw new IllegalArgumentException("a restore needs a request id");
    }
    try {
      epoch.get().restores.begin(request, snapshot, tag, timeout, settle(timeout));
    } catch (AssertionError e) {
      throw remember(e);
    }
  }

  private long settle(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(NodeContext.MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "the timeout must be between zero and one day, not " + timeout);
    }
    invoker().settle();
    return invoker().now();
  }

  /** Returns how long a snapshot or restore with this timeout may take if messages are delayed. */
  public Duration totalTimeout(Duration timeout) {
    return epoch.get().context.totalTimeout(timeout);
  }

  /** Returns the snapshot that this process has agreed to restore; empty if none is pending. */
  public Optional<SnapshotId> restoring() {
    return Optional.ofNullable(epoch.get().peers.restoring());
  }

  /** Returns how many times the system has been restored. */
  public long epoch() {
    return epoch.get().local.epoch();
  }

  /** Returns the snapshot that the current epoch started from; empty in epoch 0. */
  public Optional<SnapshotId> restored() {
    return Optional.ofNullable(epoch.get().local.restored());
  }

  /** Returns this process's part of a snapshot; empty if it is unfinished or no longer stored. */
  public Optional<LocalSnapshot<S, M>> part(SnapshotId id) {
    return epoch.get().snapshots.part(id);
  }

  /**
   * Fetches the keyed state that all processes had in a complete snapshot.
   *
   * @param timeout how long to wait for all processes, from zero to one day
   * @param result completed on the node's thread with an encoded {@code KeyedEntries} message for
   *     each process, or with a {@link RefusedException}
   * @throws RefusedException if this snapshot or too many others are already being fetched
   */
  public void fetchKeyedState(
      SnapshotId id, Duration timeout, CompletableFuture<SortedMap<String, ByteString>> result) {
    epoch.get().fetcher.begin(id, timeout, settle(timeout), result);
  }

  /** Returns the complete snapshots that this process can restore, sorted by id. */
  public List<TaggedId> restorable() {
    return epoch.get().snapshots.restorable();
  }

  /** Returns the message that is set aside on each blocked channel, sorted by sender. */
  public List<SetAsideMessage<M>> setAside() {
    return epoch.get().undelivered.list();
  }

  /**
   * Delivers a message that was set aside.
   *
   * @throws RefusedException if there is no such message, or the delivery fails again
   */
  public void retry(String id) {
    release(undelivered -> undelivered.retry(id));
  }

  /**
   * Deletes a message that was set aside.
   *
   * @throws RefusedException if there is no such message
   */
  public void drop(String id) {
    release(undelivered -> undelivered.drop(id));
  }

  private void release(Consumer<UndeliveredMessages<M>> action) {
    invoker().settle();
    try {
      action.accept(epoch.get().undelivered);
    } catch (AssertionError e) {
      throw remember(e);
    }
    invoker().settle();
  }

  /** Throws a {@link RefusedException} if this process knows that its state is outdated. */
  public void requireUpToDate() {
    epoch.get().peers.requireUpToDate();
  }

  /** Returns the snapshots whose results this process doesn't know yet. */
  public List<OpenSnapshot> openSnapshots() {
    NodeState<S, M> now = epoch.get();
    SnapshotMachine<?> machine = now.snapshots.machine();
    return machine.undecided().stream()
        .map(id -> new OpenSnapshot(id, machine.closedChannels(id), now.initiator.reported(id)))
        .toList();
  }

  /**
   * Sets an observer of everything that the process does from now on, even after a restore.
   * Replaces the observer set by an earlier call, but not {@link NodeListener#observer}.
   *
   * @param by called for each event after its commit, on the node's thread; {@code null} removes
   *     the observer
   */
  public void observe(@Nullable Consumer<ProcessEvent<S, M>> by) {
    epoch.get().events.observe(by);
  }

  /**
   * Stores a value in the process's store. While the node is stopped, {@link
   * StoredProcess#storedValue} can read the value.
   */
  public void store(String key, byte[] value) {
    epoch.get().context.store().put(StoredProcess.KEPT + key, value);
  }

  /** Returns the other processes, sorted by name. */
  public List<PeerStatus> peers() {
    NodeState<S, M> now = epoch.get();
    SnapshotMachine<?> counts = now.snapshots.machine();
    return now.peers.list().stream()
        .map(peer ->
            new PeerStatus(
                peer.name,
                peer.link.isConnected(),
                peer.incarnation() != null,
                counts.sentTo(peer.index),
                counts.receivedFrom(peer.index),
                now.undelivered.count(peer.name)))
        .toList();
  }

  /**
   * Returns copies of the messages that a peer hasn't acknowledged, oldest first, as far as they
   * are {@linkplain ChannelLimits#inMemory in memory}.
   */
  public List<M> unacknowledgedMessages(String to) {
    List<M> messages = new ArrayList<>();
    try {
      for (byte[] frame : outbox(to).unacknowledgedMessages()) {
        byte[] message = WireMessages.parse(frame).getEntry().getMessage().toByteArray();
        messages.add(epoch.get().context.codec().decodeMessage(message));
      }
    } catch (MalformedException e) {
      throw new AssertionError("our own frame is invalid", e);
    }
    return messages;
  }

  private AssertionError remember(AssertionError error) {
    broken = error;
    return error;
  }

  /** Prevents the commit after a broken invariant, even if the application has caught the error. */
  void rethrowBrokenInvariant() {
    if (broken != null) {
      throw broken;
    }
  }

  private ApplicationInvoker<S, M> invoker() {
    return epoch.get().invoker;
  }

  Outbox outbox(String peer) {
    return epoch.get().peers.get(peer).outbox;
  }

  @Override
  public void send(String to, M message) {
    try {
      invoker().send(to, message);
    } catch (AssertionError e) {
      throw remember(e);
    }
  }

  @Override
  public boolean isConnected(String to) {
    NodeContext<S, M> context = epoch.get().context;
    int index = context.topology().index(to);
    return index >= 0 && index != context.self() && epoch.get().peers.get(index).link.isConnected();
  }

  @Override
  public int inTransit(String to) {
    return invoker().inTransit(to);
  }

  @Override
  public int unacknowledged(String to) {
    return invoker().unacknowledged(to);
  }

  @Override
  public <V> Map<String, V> keyedState(String name, Class<V> type) {
    return invoker().keyedState(name, type);
  }

  @Override
  public void afterCommit(Runnable action) {
    NodeContext<S, M> context = epoch.get().context;
    context.afterCommit(() -> {
      try {
        action.run();
      } catch (RuntimeException e) {
        context.listener().failed("a post-commit action failed", e);
      }
    });
  }
}

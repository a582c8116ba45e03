package cutline.runtime.application;

import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.Sender;
import cutline.runtime.Trigger;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.CallGuard;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs each delivery, call, tick and timer as a transaction. If the application throws an
 * exception, everything that it changed, sent or scheduled during the call is undone. This object
 * is also the application's {@link Sender}, so it sees all that it may have to undo.
 */
public final class ApplicationInvoker<S, M> implements Sender<M> {

  private final NodeContext<S, M> context;
  private final BufferedStore store;
  private final EngineApplication<S, M> application;
  private final PeerSet peers;
  private final Supplier<SnapshotMachine<?>> machine;
  private final CommittedEventReporter<S, M> events;
  private final KeyedState keyed;
  private final CallGuard guard = new CallGuard();
  private final KeyedMaps maps;
  private final Map<String, Peer> receivers = new HashMap<>();

  /** The encoded state that {@link #save} last wrote; {@code null} before its first call. */
  private byte @Nullable [] saved;

  /** A broken invariant that was thrown into the application's code, which may have caught it. */
  private @Nullable AssertionError broken;

  /**
   * The sender of the message that the application is handling, if any. Messages that it sends
   * meanwhile count as replies, which are never refused.
   */
  private @Nullable String deliveringFrom;

  // The fields below are needed to undo the current call.
  /** The state before the current call. Used only if the codec skips the round-trip check. */
  private @Nullable S state;

  /**
   * The encoded state before the current call. We normally undo from these bytes, because the
   * application may have modified the object that {@code capture} returned.
   */
  private byte[] encoded = {};

  /** How many post-commit actions were waiting before the current call. */
  private int actions;

  /** How many events had been numbered before the current call. */
  private long reported;

  /** The receiver of each message that the current call has sent, newest first. */
  private final Deque<Peer> sentTo = new ArrayDeque<>();

  /** Gives the application its stored state, if there is one. */
  ApplicationInvoker(
      NodeContext<S, M> context,
      PeerSet peers,
      Supplier<SnapshotMachine<?>> machine,
      CommittedEventReporter<S, M> events,
      KeyedState keyed)
      throws Store.StoreException {
    this.context = context;
    this.store = context.store();
    this.application = context.application();
    this.peers = peers;
    this.machine = machine;
    this.events = events;
    this.keyed = keyed;
    this.maps = new KeyedMaps(keyed, context.codec(), guard);
    for (int receiver : context.topology().outgoing(context.self())) {
      receivers.put(context.topology().name(receiver), peers.get(receiver));
    }
    load();
  }

  /**
   * Passes a message to the application. If the application throws an exception, this method undoes
   * the call and returns the exception.
   */
  public @Nullable Exception deliver(ArrivedMessage<M> arrival) {
    deliveringFrom = arrival.from();
    try {
      return attempt(
          arrival,
          () -> {
            String from = arrival.from();
            M message = arrival.message();
            if (message == null) {
              // Throws the exception that says why the message can't be decoded.
              message = context.codec().decodeMessage(arrival.bytes().toByteArray());
            }
            Optional<String> rejectionReason = application.rejectionReason(from, message);
            if (rejectionReason.isPresent()) {
              throw new MalformedException(rejectionReason.get());
            }
            application.deliver(from, message, this);
          });
    } finally {
      deliveringFrom = null;
    }
  }

  /** Like {@link #deliver}, for a timer's handler or, without a trigger, any other action. */
  public @Nullable Exception call(@Nullable Trigger trigger, Runnable action) {
    return attempt(trigger, action::run);
  }

  private interface Action {
    void run() throws Exception;
  }

  /**
   * Runs an action as a transaction, and shows it in {@code Progress}. If it throws an {@link
   * Error}, its activity stays current on purpose: that tells the watchdog which message or timer
   * is poison.
   */
  private @Nullable Exception attempt(@Nullable Trigger trigger, Action action) {
    context.progress().begin(trigger);
    Exception failure = transact(action);
    context.progress().beginOwnWork();
    return failure;
  }

  private @Nullable Exception transact(Action action) {
    mark();
    Thread outer = guard.admit(Thread.currentThread());
    try {
      action.run();
      keep();
      return null;
    } catch (Exception e) {
      guard.admit(null); // The application must not add anything while it is being undone.
      undo();
      return e;
    } finally {
      guard.admit(outer);
    }
  }

  /**
   * Accepts the current call's changes. Throws an exception if the codec can't read them back,
   * because a process that committed such a state could never start again.
   */
  private void keep() {
    // Even if nothing is encoded, capture may fail, and must do so while the call can be undone.
    S captured = application.capture();
    if (captured == null) {
      throw new IllegalArgumentException("a state can't be null");
    }
    context.codec().checkState(captured);
    byte[] current =
        context.codec().skipsRoundTripCheck() ? encoded : context.codec().encodeState(captured);
    maps.apply();
    encoded = current;
  }

  /**
   * Keeps the changes that the current call has made so far, even if the call fails later. Call
   * this before a snapshot records the state. Otherwise, the snapshot could contain changes that
   * are then undone.
   */
  public void savepoint() {
    keep();
    mark();
  }

  /** Remembers a broken invariant that is about to be thrown at the application, and returns it. */
  public AssertionError remember(AssertionError error) {
    broken = error;
    return error;
  }

  /** Prevents the commit after a broken invariant, even if the application has caught the error. */
  public void rethrowBrokenInvariant() {
    if (broken != null) {
      throw broken;
    }
  }

  public Map<String, @Nullable Object> keyedChanges() {
    return maps.changes();
  }

  /** Sets the point that {@link #undo} returns to. */
  private void mark() {
    if (context.codec().skipsRoundTripCheck()) {
      state = application.capture();
    }
    if (!sentTo.isEmpty()) {
      sentTo.clear();
    }
    actions = context.afterCommit().mark();
    reported = events.count();
  }

  private void undo() {
    while (!sentTo.isEmpty()) {
      Peer peer = sentTo.pop();
      peer.withdrawMessage();
      machine.get().messageWithdrawn(peer.index());
    }
    events.undo(reported);
    context.afterCommit().undoTo(actions);
    S earlier = context.codec().skipsRoundTripCheck() ? state : decoded(encoded);
    if (earlier != null) {
      application.restore(earlier);
    }
    maps.discard();
  }

  private S decoded(byte[] bytes) {
    try {
      return context.codec().decodeState(bytes);
    } catch (MalformedException e) {
      throw new AssertionError("the codec can't read the state that it wrote", e);
    }
  }

  /** Adds the application's changes to the next commit, and returns whether there were any. */
  public boolean save() {
    byte[] current = context.codec().encodeState(application.capture());
    boolean isChanged = !Arrays.equals(current, saved);
    if (isChanged) {
      saved = current;
      store.put(StoreKey.STATE.key(), current);
    }
    return keyed.save() || isChanged;
  }

  private void load() throws Store.StoreException {
    List<byte[]> stored = new ArrayList<>();
    store.scan(StoreKey.STATE.key(), (key, value) -> stored.add(value));
    try {
      for (byte[] value : stored) {
        application.restore(context.codec().decodeState(value));
      }
    } catch (MalformedException | IllegalArgumentException e) {
      throw new Store.StoreException(
          "this version of the program can't read the stored state (%s): start the version that wrote it"
              .formatted(e.getMessage()),
          e);
    }
    keep();
  }

  @Override
  public void send(String to, M message) {
    guard.requireCall();
    try {
      send(receiver(to), message, context.step().now());
    } catch (AssertionError e) {
      throw remember(e);
    }
  }

  private void send(Peer peer, M message, long now) {
    // A reply is never refused, because the message that it answers has already been accepted.
    if (deliveringFrom == null) {
      requireCanSend(peer, now);
    } else if (peer.isUnderPressure(now) && !deliveringFrom.equals(context.name())) {
      peers.get(deliveringFrom).causedReplyTo(peer);
    }
    byte[] encoded = WireMessages.requireFit(context.codec().encodeMessage(message));
    List<SnapshotId> carried = machine.get().messageSent(peer.index());
    long due = now + context.config().messageDelay().getAsLong();
    long number = peer.appendMessage(context.topology(), carried, encoded, due);

    sentTo.push(peer);
    if (events.hasListeners()) {
      events.report(new ProcessEvent.Sent<>(peer.name(), events.id(number), message));
    }
  }

  private void requireCanSend(Peer peer, long now) {
    EngineRefusedException refusal = context.admission().onSend();
    if (refusal != null) {
      throw refusal;
    } else if (peer.isUnderPressure(now)) {
      throw new EngineRefusedException(Kind.CHANNEL_FULL, whyFull(peer));
    }
  }

  private String whyFull(Peer peer) {
    if (!peer.isBacklogFull()) {
      return "messages to %s lead to more messages on a channel that is full"
          .formatted(peer.name());
    }
    String stopReason = peer.stopReason();
    return "channel %s is full: %s has not acknowledged %d messages%s"
        .formatted(
            new Channel(context.name(), peer.name()),
            peer.name(),
            peer.backlog(),
            stopReason.isEmpty() ? "" : "; " + stopReason);
  }

  private Peer receiver(String to) {
    context.step().requireItsThread();
    Peer peer = receivers.get(to);
    if (peer == null) {
      throw new IllegalArgumentException("there is no channel " + new Channel(context.name(), to));
    }
    return peer;
  }

  @Override
  public boolean isConnected(String to) {
    context.step().requireItsThread();
    int index = context.topology().index(to);
    return index >= 0 && index != context.self() && peers.get(index).isConnected();
  }

  @Override
  public void afterCommit(Runnable action) {
    guard.requireCall();
    context.afterCommit(() -> {
      try {
        action.run();
      } catch (RuntimeException e) {
        context.listener().failed("a post-commit action failed", e);
      }
    });
  }

  @Override
  public int inTransit(String to) {
    return receiver(to).inTransit();
  }

  @Override
  public int unacknowledged(String to) {
    return Math.clamp(receiver(to).backlog(), 0, Integer.MAX_VALUE);
  }

  @Override
  public <V> SortedMap<String, V> keyedState(String name, Class<V> type) {
    context.step().requireItsThread();
    return maps.map(name, type);
  }
}

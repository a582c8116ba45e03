package cutline.runtime.application;

import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.Blame;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.Progress;
import cutline.runtime.Sender;
import cutline.runtime.Trigger;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.CallGuard;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final UserCode<S, M> userCode;
  private final EngineApplication<S, M> application;
  private final MessageCodec<S, M> codec;
  private final PoisonRecords poison;
  private final PeerSet peers;
  private final Supplier<SnapshotMachine<?>> machine;
  private final CommittedEventReporter<S, M> events;
  private final KeyedState keyed;
  private final CallGuard guard = new CallGuard();
  private final KeyedMaps maps;
  private final Map<String, Peer> receivers = new HashMap<>();

  /** The encoded state that {@link #save} last wrote; {@code null} before its first call. */
  private byte @Nullable [] saved;

  /** The size of the state in the store, which may be from an earlier process. */
  private int savedSize;

  /**
   * Whether a message or timer with a {@linkplain PoisonRecords poison record} has run in this
   * step.
   */
  private boolean hasRunSuspect;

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
      UserCode<S, M> userCode,
      PoisonRecords poison,
      PeerSet peers,
      Supplier<SnapshotMachine<?>> machine,
      CommittedEventReporter<S, M> events,
      KeyedState keyed)
      throws Store.StoreException {
    this.context = context;
    this.store = context.store();
    this.userCode = userCode;
    this.application = userCode.application();
    this.codec = userCode.codec();
    this.poison = poison;
    this.peers = peers;
    this.machine = machine;
    this.events = events;
    this.keyed = keyed;
    this.maps = new KeyedMaps(keyed, codec, guard);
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
      return transact(
          arrival,
          () -> {
            String from = arrival.from();
            M message = arrival.message();
            if (message == null) {
              // Throws the exception that says why the message can't be decoded.
              message = codec.decodeMessage(arrival.bytes().toByteArray());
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
    return transact(trigger, action::run);
  }

  private @Nullable Exception transact(@Nullable Trigger trigger, UserCode.Action action) {
    boolean isSuspect = trigger != null && poison.hasRecord(trigger);
    if (isSuspect) {
      hasRunSuspect = true;
      userCode.encodeState(
          userCode.capture()); // If this fails, the step's earlier work is to blame.
    }
    mark(trigger);
    Thread outer = guard.admit(Thread.currentThread());
    try {
      userCode.run(
          trigger,
          () -> {
            action.run();
            keep();
          });
    } catch (Exception e) {
      guard.admit(null); // The application must not add anything while it is being undone.
      undo(trigger);
      return e;
    } finally {
      guard.admit(outer);
    }
    if (trigger != null) {
      if (isSuspect) {
        poison.succeeded(trigger);
      }
      Progress progress = context.progress();
      Blame.Suspects earlier = progress.stepBlame() instanceof Blame.Suspects all ? all : null;
      progress.blameStepOn(isSuspect ? trigger : new Blame.Suspects(trigger, earlier));
    }
    return null;
  }

  /**
   * Returns whether the step must commit before it runs another message or timer. That is so after
   * a suspect, which would otherwise share the blame again.
   */
  public boolean mustCommit() {
    return hasRunSuspect;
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
    codec.checkState(captured);
    byte[] current =
        codec.skipsRoundTripCheck() && !hasRunSuspect ? encoded : codec.encodeState(captured);
    maps.apply();
    encoded = current;
  }

  /**
   * Keeps the changes that the current call has made so far, even if the call fails later. Call
   * this before a snapshot records the state. Otherwise, the snapshot could contain changes that
   * are then undone.
   */
  public void savepoint() {
    try {
      userCode.run(null, this::keep);
    } catch (Exception e) {
      throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
    }
    mark(null);
  }

  /** Remembers a broken invariant that is about to be thrown at the application, and returns it. */
  public AssertionError remember(AssertionError error) {
    broken = error;
    return error;
  }

  /** Prevents the commit after a broken invariant, even if the application has caught the error. */
  void endStep() {
    hasRunSuspect = false;
    if (broken != null) {
      throw broken;
    }
  }

  public Map<String, @Nullable Object> keyedChanges() {
    return maps.changes();
  }

  /** Sets the point that {@link #undo} returns to. */
  private void mark(@Nullable Trigger trigger) {
    if (codec.skipsRoundTripCheck()) {
      state = userCode.callOrStop(trigger, "capturing the state", application::capture);
    }
    if (!sentTo.isEmpty()) {
      sentTo.clear();
    }
    actions = context.afterCommit().mark();
    reported = events.count();
  }

  private void undo(@Nullable Trigger trigger) {
    while (!sentTo.isEmpty()) {
      Peer peer = sentTo.pop();
      peer.withdrawMessage();
      machine.get().messageWithdrawn(peer.index());
    }
    events.undo(reported);
    context.afterCommit().undoTo(actions);
    userCode.callOrStop(
        trigger,
        "undoing a failed call",
        () -> {
          application.restore(
              codec.skipsRoundTripCheck()
                  ? Objects.requireNonNull(state)
                  : codec.decodeState(encoded));
          return true;
        });
    maps.discard();
  }

  /** Adds the application's changes to the next commit, and returns whether there were any. */
  public boolean save() {
    byte[] current = userCode.encodeState(userCode.capture());
    boolean isChanged = !Arrays.equals(current, saved);
    if (isChanged) {
      store.putChunks(StoreKey.STATE.key(), current, savedSize);
      saved = current;
      savedSize = current.length;
    }
    return keyed.save() || isChanged;
  }

  private void load() throws Store.StoreException {
    byte[] stored = store.getChunks(StoreKey.STATE.key());
    try {
      if (stored != null) {
        savedSize = stored.length;
        userCode.run(null, () -> application.restore(codec.decodeState(stored)));
      }
    } catch (Exception e) {
      throw new Store.StoreException(
          "this version of the program can't read the stored state (%s): start the version that wrote it"
              .formatted(Objects.requireNonNullElse(e.getMessage(), e)),
          e);
    }
    savepoint();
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
    byte[] encoded = WireMessages.requireFit(codec.encodeMessage(message));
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
        userCode.run(null, action::run);
      } catch (Exception e) {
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

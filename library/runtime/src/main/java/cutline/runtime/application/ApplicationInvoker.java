package cutline.runtime.application;

import cutline.runtime.ArrivedMessage;
import cutline.runtime.Blame;
import cutline.runtime.EngineApplication;
import cutline.runtime.Progress;
import cutline.runtime.Trigger;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.CallGuard;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs each delivery, call, request, tick and timer as a transaction. If the application throws an
 * exception, everything that it changed, sent or scheduled during the call is undone.
 */
public final class ApplicationInvoker<S, M> {

  private final NodeContext<S, M> context;
  private final BufferedStore store;
  private final UserCode<S, M> userCode;
  private final EngineApplication<S, M> application;
  private final MessageCodec<S, M> codec;
  private final PoisonRecords poison;
  private final TransactionSender<S, M> sender;
  private final KeyedState keyed;
  private final CallGuard guard;

  /** The encoded state in the store; {@code null} if there is none yet. */
  private byte @Nullable [] saved;

  // The fields below are needed to undo the current call.
  /** The state before the current call. Used only if the codec skips the round-trip check. */
  private @Nullable S state;

  /**
   * The encoded state before the current call. We normally undo from these bytes, because the
   * application may have modified the object that {@code capture} returned.
   */
  private byte[] encoded = {};

  /** Gives the application its stored state, if there is one. */
  ApplicationInvoker(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      PoisonRecords poison,
      TransactionSender<S, M> sender,
      KeyedState keyed)
      throws Store.StoreException {
    this.context = context;
    this.store = context.store();
    this.userCode = userCode;
    this.application = userCode.application();
    this.codec = userCode.codec();
    this.poison = poison;
    this.sender = sender;
    this.guard = sender.guard();
    this.keyed = keyed;
    load();
  }

  /**
   * Passes a message to the application. If the application throws an exception, this method undoes
   * the call and returns the exception.
   */
  public @Nullable Exception deliver(ArrivedMessage<M> arrival) {
    sender.flow().setDeliveringFrom(arrival.from());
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
            application.deliver(from, message, sender);
          });
    } finally {
      sender.flow().setDeliveringFrom(null);
    }
  }

  /** Like {@link #deliver}, for a timer's handler or, without a trigger, any other action. */
  public @Nullable Exception call(@Nullable Trigger trigger, Runnable action) {
    return transact(trigger, action::run);
  }

  private @Nullable Exception transact(@Nullable Trigger trigger, UserCode.Action action) {
    boolean isSuspect = isSuspect(trigger);
    if (isSuspect) {
      // If this fails, the step's earlier work is to blame.
      userCode.encodeState(userCode.capture());
    }
    mark(trigger);
    Thread outer = guard.admit(Thread.currentThread());
    try {
      userCode.run(
          trigger,
          () -> {
            action.run();
            keep(isSuspect);
          });
    } catch (Exception e) {
      guard.admit(null); // The application must not add anything while it is being undone.
      undo(trigger);
      return e;
    } finally {
      guard.admit(outer);
    }
    context.step().ranTransaction();
    if (trigger != null) {
      if (isSuspect) {
        // With a later transaction in its commit, the suspect would share the blame again.
        context.step().requireCommit();
        poison.succeeded(trigger);
      }
      Progress progress = context.progress();
      Blame.Suspects earlier = progress.stepBlame() instanceof Blame.Suspects all ? all : null;
      progress.blameStepOn(isSuspect ? trigger : new Blame.Suspects(trigger, earlier));
    }
    return null;
  }

  /** See {@link PoisonRecords#isSuspect}. */
  public boolean isSuspect(@Nullable Trigger trigger) {
    return trigger != null && poison.isSuspect(trigger);
  }

  /**
   * Accepts the current call's changes. Throws an exception if the codec can't read them back,
   * because a process that committed such a state could never start again.
   */
  private void keep(boolean isSuspect) {
    // Even if nothing is encoded, capture may fail, and must do so while the call can be undone.
    S captured = application.capture();
    if (captured == null) {
      throw new IllegalArgumentException("a state can't be null");
    }
    codec.checkState(captured);
    byte[] current =
        codec.skipsRoundTripCheck() && !isSuspect ? encoded : codec.encodeState(captured);
    sender.keep();
    encoded = current;
  }

  /**
   * Keeps the changes that the current call has made so far, even if the call fails later. Call
   * this before a snapshot records the state. Otherwise, the snapshot could contain changes that
   * are then undone.
   */
  public void savepoint() {
    try {
      userCode.run(null, () -> keep(/* isSuspect= */ false));
    } catch (Exception e) {
      throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
    }
    mark(null);
  }

  /** Returns what the application may use during a transaction. */
  public TransactionSender<S, M> sender() {
    return sender;
  }

  /** Sets the point that {@link #undo} returns to. */
  private void mark(@Nullable Trigger trigger) {
    if (codec.skipsRoundTripCheck()) {
      state = userCode.callOrStop(trigger, "capturing the state", application::capture);
    }
    sender.mark();
  }

  private void undo(@Nullable Trigger trigger) {
    sender.undo();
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
  }

  /** Adds the application's changes to the next commit, and returns whether there were any. */
  public boolean save() {
    byte[] current = userCode.encodeState(userCode.capture());
    boolean isChanged = !Arrays.equals(current, saved);
    if (isChanged) {
      store.putChunks(StoreKey.STATE.key(), current, saved == null ? 0 : saved.length);
      saved = current;
    }
    return keyed.save() || isChanged;
  }

  private void load() throws Store.StoreException {
    byte[] stored = store.getChunks(StoreKey.STATE.key());
    try {
      if (stored != null) {
        saved = stored.clone(); // The codec may keep or change its argument.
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
}

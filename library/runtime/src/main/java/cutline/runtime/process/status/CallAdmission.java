package cutline.runtime.process.status;

import cutline.core.SnapshotId;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.store.Store;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a call is refused. A user's call is checked twice: on the caller's thread when it
 * arrives, so that calls don't pile up while the process is stuck, and on the process's thread when
 * its turn has come. A refused call has changed nothing.
 */
public final class CallAdmission {

  /** What a call needs from the process. */
  public enum Need {
    /** Nothing: the call runs in every state, as a query of the process's status must. */
    NOTHING,
    /** A state that a user may rely on, so the process must have passed its start-up check. */
    CURRENT_STATE,
    /** A verified state that no restore is about to undo. */
    LASTING_STATE
  }

  /** The most calls that may be waiting. That many take about a third of a heap of 256 MB. */
  private static final int MAX_PENDING = 131_072;

  private static final String TOO_MANY =
      "%,d calls are already waiting (the maximum): try again later".formatted(MAX_PENDING);

  private final Status status;
  private final Store store;

  /** Why the process accepts no more calls, in a sentence; {@code null} while it does. */
  private final AtomicReference<@Nullable String> stopReason = new AtomicReference<>();

  /** Decides for the process that has this status and this store. */
  public CallAdmission(Status status, Store store) {
    this.status = status;
    this.store = store;
  }

  /** Refuses all calls that haven't begun. Only the first reason counts. Thread-safe. */
  public void stop(String reason) {
    stopReason.compareAndSet(null, reason);
  }

  /** Returns whether {@link #stop} has been called. Thread-safe. */
  public boolean isStopped() {
    return stopReason.get() != null;
  }

  /** Returns the refusal after {@link #stop}; otherwise, {@code null}. Thread-safe. */
  public @Nullable EngineRefusedException ifStopped() {
    return refusal(Kind.STOPPED, stopReason.get());
  }

  /**
   * Returns the refusal while a commit waits for the store; otherwise, {@code null}. Thread-safe.
   */
  public @Nullable EngineRefusedException ifStoreWaits() {
    return refusal(store.isRemote() ? Kind.STORE_UNAVAILABLE : Kind.STORE_FULL, store.waitReason());
  }

  /** Returns why a call can't join those that are pending; {@code null} if it can. Thread-safe. */
  public @Nullable EngineRefusedException onArrival(Need need, int pending) {
    if (stopReason.get() != null) {
      return ifStopped();
    } else if (pending >= MAX_PENDING) {
      return refusal(Kind.BUSY, TOO_MANY);
    }
    return need == Need.NOTHING ? null : ifStoreWaits();
  }

  /** Returns why a call can't run now; {@code null} if it can. */
  public @Nullable EngineRefusedException onTurn(Need need) {
    if (need == Need.NOTHING) {
      return null;
    } else if (status.isRunning() && stopReason.get() != null) {
      return ifStopped();
    }
    return switch (status.state()) {
      case STALE -> refusal(Kind.OUTDATED_STATE, status.reason());
      case PROBING, CONNECTING -> refusal(Kind.PEER_OFFLINE, status.reason());
      case RUNNING -> need == Need.LASTING_STATE ? ifRestoring() : null;
    };
  }

  /**
   * Returns why a running call can't send a message that isn't a follow-up; {@code null} if it can.
   */
  public @Nullable EngineRefusedException onSend() {
    return status.state() == Status.State.STALE
        ? refusal(Kind.OUTDATED_STATE, status.reason())
        : ifRestoring();
  }

  /** Returns the refusal while the process has agreed to a restore; otherwise, {@code null}. */
  public @Nullable EngineRefusedException ifRestoring() {
    SnapshotId snapshot = status.restoring();
    return snapshot == null ? null : refusal(Kind.BUSY, Status.inProgress(snapshot));
  }

  private static @Nullable EngineRefusedException refusal(Kind kind, @Nullable String reason) {
    return reason == null ? null : new EngineRefusedException(kind, reason);
  }
}

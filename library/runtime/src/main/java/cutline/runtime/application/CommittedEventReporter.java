package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.SnapshotId;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.process.AfterCommit.Notice;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.saved.SavedEventCount;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.time.Deadlines;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports committed events to a permanent {@link ProcessObserver} and to a temporary watcher,
 * either of which may be missing. Only the events for the observer are numbered.
 */
public final class CommittedEventReporter<S, M> {

  /** How long an event may wait for a commit that is needed anyway, in nanoseconds. */
  private static final long MAX_DELAY = 20_000_000;

  private final NodeContext<S, M> context;
  private final BufferedStore store;
  private final LocalProcess local;

  /** The number of the observer's last event. */
  private long count;

  /** Whether {@link #count} must be saved in the next commit. */
  private boolean changed = true;

  /** The epoch in which an observer last ran. A later epoch means that it has missed a restore. */
  private long reportedEpoch;

  private long dueAt = NEVER;

  /** The message that the process is handling, if any. */
  private @Nullable ArrivedMessage<M> arriving;

  /** Events caused by the arriving message, to be reported after its receipt. */
  private final List<ProcessEvent<S, M>> following = new ArrayList<>();

  public CommittedEventReporter(NodeContext<S, M> context, LocalProcess local)
      throws Store.StoreException {
    this.context = context;
    this.store = context.store();
    this.local = local;
    // If the previous incarnation had no observer, skip a number to show that events are missing.
    count = local.isResumed() ? 1 : 0;
    store.read(
        StoreKey.EVENT_COUNT.key(),
        SavedEventCount.parser(),
        (key, saved) -> {
          reportedEpoch = saved.getEpoch();
          boolean isSeen = saved.getIncarnation() == local.incarnation() - 1;
          count = saved.getCount() + (isSeen ? 0 : 1);
        });
  }

  /** Returns whether the events that are waiting for the commit, if any, can wait longer. */
  public boolean mayWait(long now) {
    if (!context.afterCommit().list().isEmpty()) {
      dueAt = Math.min(dueAt, now + MAX_DELAY);
    }
    return now < dueAt;
  }

  /** Returns when the waiting events need a commit; {@link Deadlines#NEVER} if none is waiting. */
  public long dueAt() {
    return dueAt;
  }

  public void save() {
    dueAt = NEVER;
    if (changed && context.observer() != null) {
      changed = false;
      store.put(
          StoreKey.EVENT_COUNT.key(),
          SavedEventCount.newBuilder()
              .setIncarnation(local.incarnation())
              .setEpoch(local.epoch())
              .setCount(count)
              .build());
    }
  }

  public long count() {
    return count;
  }

  void undo(long earlier) {
    count = earlier;
  }

  public boolean hasListeners() {
    return context.watcher().get() != null || context.observer() != null;
  }

  /** Reports that the process has resumed after a restart or a restore. */
  public void reportStart(Supplier<S> state) {
    if (local.isResumed() && hasListeners()) {
      SnapshotId unseen = local.epoch() == reportedEpoch ? null : local.restored();
      report(new ProcessEvent.Resumed<>(state.get(), unseen));
    }
  }

  long incarnation() {
    return local.incarnation();
  }

  /** Returns the id by which events refer to an entry of a channel; see {@link ProcessEvent}. */
  public String id(long entry) {
    return local.epoch() + "." + entry;
  }

  /** Reports an event after the next commit. */
  public void report(ProcessEvent<S, M> event) {
    ProcessObserver<S, M> observer = context.observer();
    if (observer != null) {
      long number = ++count;
      changed = true;
      context.afterCommit((Notice) () -> observer.event(number, event));
    }
    Consumer<ProcessEvent<S, M>> watching = context.watcher().get();
    if (watching != null) {
      context.afterCommit((Notice) () -> watching.accept(event));
    }
  }

  /** Reports an event, but never before the receipt of the message that caused it. */
  public void reportAfterReceipt(ProcessEvent<S, M> event) {
    if (arriving != null) {
      following.add(event);
    } else {
      report(event);
    }
  }

  /**
   * Begins to handle a message. {@link #reportAfterReceipt} holds events until {@link #endReceipt}.
   */
  public void startReceipt(ArrivedMessage<M> arrival) {
    arriving = arrival;
  }

  public void stateRecorded(SnapshotId snapshot, S state) {
    ProcessEvent.Cause cause =
        arriving != null && arriving.carried().contains(snapshot)
            ? new ProcessEvent.Cause(arriving.from(), id(arriving.entry()))
            : null;
    report(new ProcessEvent.StateRecorded<>(snapshot, state, cause));
  }

  public void received(ArrivedMessage<M> arrival) {
    M message = arrival.message();
    if (message != null && hasListeners()) {
      report(
          new ProcessEvent.Received<>(
              arrival.from(), id(arrival.entry()), message, List.copyOf(arrival.inFlight())));
    }
  }

  public void endReceipt() {
    arriving = null;
    following.forEach(this::report);
    following.clear();
  }
}

package cutline.runtime.node;

import cutline.runtime.Progress;
import cutline.runtime.Progress.Activity;
import cutline.runtime.Trigger;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.store.Store;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a process's pulse to its store and its peers, but only while the engine makes progress. So
 * to the others, a hung process looks like a frozen or vanished one: it is silent, and is replaced.
 * Silence decides only when a successor may try. Safety depends on the store's claim alone.
 *
 * <p>The watchdog counts its looks and not seconds, so a pause of the whole JVM is no hang.
 */
public final class Watchdog implements AutoCloseable {

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(500);

  /**
   * A silent process asks its store after this many looks whether it has been replaced. That breaks
   * the silence, so it must take longer than a standby node needs to notice.
   */
  private static final int LOOKS_PER_OWNER_CHECK = 30;

  private final String name;
  private final Store store;
  private final Duration hangTimeout;
  private final System.Logger log;
  private final Progress progress = new Progress();
  private final ScheduledExecutorService thread;

  private volatile @Nullable Engine<?, ?> engine;
  private volatile Consumer<String> stop = reason -> {};
  private volatile @Nullable Activity hung;
  private volatile @Nullable Activity silenced;
  private @Nullable Activity lastSeen;
  private long sameLooks;
  private final Set<Class<?>> reportedFailures = new HashSet<>();

  /** Starts the pulse to the store, which a process needs even while it loads its state. */
  public Watchdog(String name, Store store, Duration hangTimeout, System.Logger log) {
    this(
        name,
        store,
        hangTimeout,
        log,
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("watchdog " + name).daemon().factory()));
  }

  /** Lets a test decide when the watchdog looks. */
  Watchdog(
      String name,
      Store store,
      Duration hangTimeout,
      System.Logger log,
      ScheduledExecutorService thread) {
    this.name = name;
    this.store = store;
    this.hangTimeout = hangTimeout;
    this.log = log;
    this.thread = thread;
    long interval = LOOK_INTERVAL.toMillis();
    var unused = thread.scheduleWithFixedDelay(this::look, 0, interval, TimeUnit.MILLISECONDS);
  }

  /** Returns the object to which the engine must report, through its listener. */
  public Progress progress() {
    return progress;
  }

  /**
   * Starts the heartbeat to the engine's peers.
   *
   * @param onLoss is told why, if a hung process finds that it can no longer use its store
   */
  public void attach(Engine<?, ?> watched, Consumer<String> onLoss) {
    stop = onLoss;
    engine = watched;
  }

  /** Returns whether the engine's thread has been in its current activity for too long. */
  public boolean isHung() {
    return isCurrent(hung);
  }

  /** Returns whether the process is hung, has noted the cause, and has stopped its pulse. */
  public boolean hasStoppedHeartbeat() {
    return isCurrent(silenced);
  }

  /** Returns whether the engine's thread is running, rather than waiting or hanging. */
  public boolean isWorking() {
    return progress.current() != null && !isHung();
  }

  private boolean isCurrent(@Nullable Activity activity) {
    return activity != null && activity == progress.current();
  }

  private void look() {
    Engine<?, ?> watched = engine;
    try {
      watchProgress();
      if (!hasStoppedHeartbeat()) {
        store.heartbeat();
      }
      if (watched != null) {
        watchPeers(watched);
      }
    } catch (Store.StoreException e) {
      stop.accept(name + " stops: " + e.getMessage());
    } catch (RuntimeException | OutOfMemoryError e) {
      reportFailure(e);
    }
  }

  /**
   * A check can fail if the heap is full, or because of a bug. If we let the exception through, the
   * executor would end the heartbeat, and a standby would replace a healthy process. So we log each
   * kind of failure once, and the next check tries again.
   */
  private void reportFailure(Throwable failure) {
    try {
      if (!reportedFailures.contains(failure.getClass())) {
        log.log(Level.ERROR, "the watchdog of " + name + " has failed, and tries again", failure);
        reportedFailures.add(failure.getClass());
      }
    } catch (RuntimeException | OutOfMemoryError logFailure) {
      // The log doesn't work either. If the failure comes again, so does this attempt to log it.
    }
  }

  private void watchProgress() throws Store.StoreException {
    Activity activity = progress.current();
    sameLooks = activity != null && activity == lastSeen ? sameLooks + 1 : 0;
    lastSeen = activity;
    if (hung != null && hung != activity) {
      hung = null;
      silenced = null;
      log.log(Level.INFO, name + " no longer hangs");
    }
    if (activity == null) {
      return;
    }
    if (hung == null && LOOK_INTERVAL.multipliedBy(sameLooks).compareTo(hangTimeout) >= 0) {
      hung = activity;
      reportHang(activity);
    }
    if (hung != null && silenced == null) {
      note(activity, "it has hung an earlier process");
      silenced = activity;
      sameLooks = 0;
    } else if (silenced != null && sameLooks % LOOKS_PER_OWNER_CHECK == 0 && engine != null) {
      store.checkOwner();
    }
  }

  private void reportHang(Activity activity) {
    Trigger trigger = activity.trigger();
    Exception stack =
        new Exception("the stack of the thread '" + activity.thread().getName() + "'");
    stack.setStackTrace(activity.thread().getStackTrace());
    log.log(
        Level.ERROR,
        "%s has hung for %d s in %s. It is down until this code returns, or a standby node takes over"
            .formatted(
                name,
                hangTimeout.toSeconds(),
                trigger == null
                    ? "a call or in its own work"
                    : "its handler for " + trigger.description()),
        stack);
  }

  private void watchPeers(Engine<?, ?> watched) {
    if (!hasStoppedHeartbeat()) {
      watched.mailbox().heartbeats().send();
    }
    for (String address : watched.mailbox().heartbeats().closeSilent()) {
      log.log(
          Level.WARNING,
          "%s closes the connection to %s, which is silent".formatted(name, address));
    }
  }

  /** Notes the message or timer during which the engine's thread has thrown this error, if any. */
  public void recordIfPoison(Throwable error) {
    Activity activity = progress.current();
    Trigger trigger = activity == null ? null : activity.trigger();
    if (activity == null || trigger == null) {
      return;
    }
    String cause = Untrusted.line(error.toString());
    try {
      note(activity, "it has stopped an earlier process with " + cause);
      log.log(
          Level.ERROR,
          "%s has failed on %s with %s. The next process won't try that again by itself"
              .formatted(name, trigger.description(), cause));
    } catch (Store.StoreException e) {
      log.log(
          Level.ERROR,
          "%s can't block %s: %s".formatted(name, trigger.description(), e.getMessage()));
    }
  }

  private void note(Activity activity, String reason) throws Store.StoreException {
    Engine<?, ?> watched = engine;
    if (watched != null) {
      watched.store().commitPoisonRecord(activity, reason);
    }
  }

  /** Stops the pulse. */
  @Override
  public void close() {
    thread.shutdown();
  }
}

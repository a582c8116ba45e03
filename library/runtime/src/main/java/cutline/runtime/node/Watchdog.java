package cutline.runtime.node;

import cutline.runtime.Blame;
import cutline.runtime.ClientRequest;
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
 * Sends a process's heartbeat to its store and its peers, for as long as the engine makes progress.
 *
 * <p>If a handler hangs, the watchdog commits a {@linkplain Trigger poison record} for its cause,
 * and stops the heartbeat. The process then times out like one that has crashed, and a standby can
 * take over. A timeout only decides when the standby tries. Safety doesn't depend on it, because
 * the standby's claim on the store fences this process.
 *
 * <p>The watchdog counts its own checks instead of measuring time. Otherwise, a pause of the whole
 * JVM would look like a hang.
 */
public final class Watchdog implements AutoCloseable {

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /**
   * A hung node stops its heartbeat, and asks the database every 15 seconds whether it has been
   * replaced. To a standby, that query looks like a heartbeat, so this interval must exceed the
   * standby's timeout of five seconds.
   */
  private static final int OWNER_QUERY_CHECKS = 30;

  private final String name;
  private final Store store;
  private final Duration hangTimeout;
  private final System.Logger log;
  private final Progress progress = new Progress();
  private final ScheduledExecutorService thread;

  private volatile @Nullable Engine<?, ?> engine;
  private volatile Consumer<String> stop = reason -> {};

  /** The activity that has exceeded the hang timeout, if any. */
  private volatile @Nullable Activity hung;

  /**
   * The same activity, once its poison record is durable. The heartbeat continues until then.
   * Otherwise, a standby could take over without the record, and hang on the same message.
   */
  private volatile @Nullable Activity recordedHang;

  private @Nullable Activity lastSeen;
  private long lastAdvances;

  /**
   * How many checks in a row have found {@link #lastSeen}. It restarts when the heartbeat stops.
   */
  private long sameChecks;

  private final Set<Class<?>> reportedFailures = new HashSet<>();

  /** Starts the heartbeat to the store, which a process needs even while it loads its state. */
  public Watchdog(String name, Store store, Duration hangTimeout, System.Logger log) {
    this(
        name,
        store,
        hangTimeout,
        log,
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("watchdog " + name).daemon().factory()));
  }

  /** Lets a test decide when the watchdog checks. */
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
    long interval = CHECK_INTERVAL.toMillis();
    var _ = thread.scheduleWithFixedDelay(this::check, 0, interval, TimeUnit.MILLISECONDS);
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

  /**
   * Returns whether the process is hung, has committed any poison record, and has stopped its
   * heartbeat.
   */
  public boolean hasStoppedHeartbeat() {
    return isCurrent(recordedHang);
  }

  /** Returns whether the engine's thread is running, rather than waiting or hanging. */
  public boolean isWorking() {
    return progress.current() != null && !isHung();
  }

  private boolean isCurrent(@Nullable Activity activity) {
    return activity != null && activity == progress.current();
  }

  private void check() {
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
    } catch (RuntimeException | Error e) {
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
    } catch (RuntimeException | Error logFailure) {
      // The log doesn't work either. If the failure comes again, so does this attempt to log it.
    }
  }

  private void watchProgress() throws Store.StoreException {
    Activity activity = progress.current();
    long advances = progress.advances();
    boolean isStuck = activity != null && activity == lastSeen && advances == lastAdvances;
    sameChecks = isStuck ? sameChecks + 1 : 0;
    lastSeen = activity;
    lastAdvances = advances;
    if (hung != null && !isStuck) {
      hung = null;
      recordedHang = null;
      log.log(Level.INFO, name + " no longer hangs");
    }
    if (activity == null) {
      return;
    }
    if (hung == null && CHECK_INTERVAL.multipliedBy(sameChecks).compareTo(hangTimeout) >= 0) {
      hung = activity;
      reportHang(activity);
    }
    if (hung != null && recordedHang == null) {
      commitPoisonRecords(activity, "it has hung an earlier process");
      recordedHang = activity;
      sameChecks = 0;
    } else if (recordedHang != null && sameChecks % OWNER_QUERY_CHECKS == 0 && engine != null) {
      store.checkOwner();
    }
  }

  private void reportHang(Activity activity) {
    Exception stack =
        new Exception("the stack of the thread '" + activity.thread().getName() + "'");
    stack.setStackTrace(activity.thread().getStackTrace());
    log.log(
        Level.ERROR,
        "%s has hung for %d s in %s. It is down until this code returns, or a standby node takes over"
            .formatted(
                name,
                hangTimeout.toSeconds(),
                activity.blame() instanceof Trigger trigger
                    ? "its handler for " + trigger.description()
                    : "a call, the codec or its own work"),
        stack);
  }

  private void watchPeers(Engine<?, ?> watched) {
    if (!hasStoppedHeartbeat()) {
      watched.mailbox().heartbeats().send();
    }
    for (String address : watched.mailbox().heartbeats().closeTimedOut()) {
      log.log(
          Level.WARNING,
          "%s closes the connection to %s, whose heartbeat has timed out".formatted(name, address));
    }
  }

  /** Commits the poison records for whatever is to blame for an error on the engine's thread. */
  public void recordIfPoison(Throwable error) {
    Activity activity = progress.current();
    if (activity == null || activity.blame() == null) {
      return;
    }
    String cause = Untrusted.line(error.toString());
    String culprit =
        activity.blame() instanceof Trigger trigger
            ? trigger.description()
            : "its last transactions";
    try {
      commitPoisonRecords(activity, "it has stopped an earlier process with " + cause);
      log.log(
          Level.ERROR,
          "%s has failed on %s with %s. The next process %s"
              .formatted(
                  name,
                  culprit,
                  cause,
                  switch (activity.blame()) {
                    case ClientRequest _ -> "refuses its key, until you release it";
                    case Trigger _ -> "blocks it, until you retry it or give it up";
                    case Blame.Suspects _ -> "tries them one at a time";
                  }));
    } catch (Store.StoreException e) {
      log.log(Level.ERROR, "%s can't block %s: %s".formatted(name, culprit, e.getMessage()));
    }
  }

  private void commitPoisonRecords(Activity activity, String reason) throws Store.StoreException {
    Engine<?, ?> watched = engine;
    if (watched != null) {
      watched.store().commitPoisonRecords(activity, reason);
    }
  }

  /** Stops the heartbeat. */
  @Override
  public void close() {
    thread.shutdown();
  }
}

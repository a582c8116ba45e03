package cutline.runtime.node;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.time.StepClock;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Runs an {@link Engine} in real time, on one thread. */
public final class NodeDriver implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(NodeDriver.class.getName());

  /**
   * Maximum time between steps while the engine is waiting for something. A longer wait could end
   * much too late, because the machine may sleep, and the clock of the engine's timers may jump.
   */
  private static final long MAX_WAIT = Duration.ofSeconds(1).toNanos();

  private final Engine<?, ?> engine;
  private final ScheduledExecutorService executor;
  private final boolean ownsExecutor;
  private final Ticker ticker;

  /** Whether a turn is already queued on the executor, so that a burst of mail queues only one. */
  private final AtomicBoolean turnDue = new AtomicBoolean();

  private final CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
  private volatile boolean stopped;
  private boolean isFinishing;

  /** The scheduled turn, if any. It runs at {@link #timerAt}. */
  private @Nullable Future<?> timer;

  private long timerAt;

  /**
   * Runs the engine on a thread that it shares with other tasks.
   *
   * @param executor a single-threaded executor that runs tasks in the order in which they become
   *     due
   */
  public NodeDriver(Engine<?, ?> engine, ScheduledExecutorService executor, Ticker ticker) {
    this(engine, executor, false, ticker);
  }

  /** Runs the engine on a new thread, which {@link #close} stops. */
  public NodeDriver(String name, Engine<?, ?> engine, Ticker ticker) {
    this(
        engine,
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("node " + name).daemon().factory()),
        true,
        ticker);
  }

  private NodeDriver(
      Engine<?, ?> engine, ScheduledExecutorService executor, boolean ownsExecutor, Ticker ticker) {
    this.engine = engine;
    this.executor = executor;
    this.ownsExecutor = ownsExecutor;
    this.ticker = ticker;
    wake(); // First, so that a new thread inherits the caller's context class loader.
    engine.onMail(this::wake);
    wake();
  }

  private void wake() {
    if (turnDue.compareAndSet(false, true)) {
      try {
        executor.execute(this::turn);
      } catch (RejectedExecutionException e) {
        // The executor has been shut down, so there is nothing left to drive.
      }
    }
  }

  private void turn() {
    turnDue.set(false);
    if (stopped || engine.isHalted()) {
      return;
    }
    try {
      long start = ticker.nanos();
      engine.step(start, new StepClock(() -> ticker.nanos() - start));
      planNextTurn();
    } catch (Throwable e) {
      if (!engine.isHalted()) {
        crash(e);
      } else {
        // Expected if another thread has abandoned the engine. The cause was reported then.
        LOG.log(System.Logger.Level.DEBUG, "a step has failed after its engine had stopped", e);
      }
    }
  }

  /**
   * Stops first, and logs afterwards. Logging can fail if the heap is full, and if another step ran
   * then, it would commit half of the call that has failed.
   */
  private void crash(Throwable bug) {
    stopped = true;
    try {
      LOG.log(System.Logger.Level.ERROR, "a bug in Cutline or in the application", bug);
    } finally {
      engine.crash(bug);
    }
  }

  /**
   * Schedules the next step. It uses a timer even if the step is due now, so that other tasks on
   * this thread get their turn.
   */
  private void planNextTurn() {
    long at = engine.hasMail() ? 0 : engine.nextStep();
    if (stopped || at == NEVER || (timer != null && timerAt <= at)) {
      return;
    }
    if (timer != null) {
      timer.cancel(false);
    }
    long now = ticker.nanos();
    long wait = at <= now ? 0 : Math.min(at - now, MAX_WAIT);
    timerAt = now + wait;
    timer = executor.schedule(this::timedTurn, wait, TimeUnit.NANOSECONDS);
  }

  private void timedTurn() {
    timer = null;
    turn();
  }

  /** Stops running the engine. Returns a future that completes once the current step has ended. */
  public synchronized CompletableFuture<@Nullable Void> stop() {
    if (!isFinishing) {
      isFinishing = true;
      stopped = true;
      try {
        executor.execute(this::finish);
      } catch (RejectedExecutionException e) {
        finish(); // The executor has been shut down, so no step can be running.
      }
    }
    return finished;
  }

  private void finish() {
    if (ownsExecutor) {
      executor.shutdown();
    }
    finished.complete(null);
  }

  /**
   * Stops running the engine. Waits for the current step to end, unless this method is called from
   * within the step.
   */
  @Override
  public void close() {
    CompletableFuture<@Nullable Void> stepEnded = stop();
    if (!engine.isEngineThread()) {
      // Waits even if this thread is interrupted, because the caller is about to close the store.
      stepEnded.join();
    }
  }
}

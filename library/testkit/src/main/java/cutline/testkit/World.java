package cutline.testkit;

import cutline.api.Codec;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.internal.Adapters;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the events of a {@link TestSystem} in virtual time, until one of them fails. */
final class World<S, M> implements InstantSource {

  /** Timers count nanoseconds since 1970 in a {@code long}, which overflows in 2262. */
  private static final Instant END_OF_TIME = Instant.parse("2262-01-01T00:00:00Z");

  private static final long MIN_BREAK = Duration.ofMillis(1).toNanos();
  private static final int STEPS_SHOWN = 200;

  /** The steps of an endless loop are shown from its beginning, and only this many. */
  private static final int LOOP_STEPS_SHOWN = 12;

  /** After this many calls without a break, their first steps are saved before they are dropped. */
  private static final int LOOP_SUSPICION = 200;

  static final String LOOP = "an endless loop";

  final Codec<S, M> codec;
  final Choices choices;
  final Random random;
  final Scheduler scheduler = new Scheduler();
  final VirtualNetwork network = new VirtualNetwork(this);
  final NavigableMap<String, TestNode<S, M, ?>> nodes = new TreeMap<>();
  final Steps steps = new Steps();
  final Waits waits = new Waits();
  final Tally tally;

  /** {@code null} while the test steers by hand. */
  @Nullable Faults<S, M> faults;

  @Nullable Path origin;
  @Nullable Failure failure;
  boolean toleratesExceptions;
  int maxCalls = 100_000;

  // The shrinker lowers these limits, so that it wastes no time on long runs.
  int loopLimit = Integer.MAX_VALUE;
  long stepLimit = Long.MAX_VALUE;

  /** Whether a node is taking a step, so that the caller must be one of the applications. */
  boolean isInStep;

  /**
   * How many calls of {@link #runUntil} are under way. They nest if an event waits for a paused
   * node.
   */
  int depth;

  private Instant start = Instant.parse("2000-01-01T00:00:00Z");
  private boolean hasStarted;
  private int callsSinceBreak;
  private long lastBreak;
  private long loopStart;
  private List<String> loopSteps = List.of();

  World(Codec<S, M> codec, Choices choices, Tally tally) {
    this.codec = codec;
    this.choices = choices;
    this.tally = tally;
    this.random = new Random(choices.numbers("set-up").nextLong());
  }

  TestNode<S, M, ?> node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /** Returns how many nanoseconds a frame travels on a route, or a node waits before its step. */
  long delay(Object of) {
    return faults == null ? 0 : faults.delay(of);
  }

  void add(TestNode<S, M, ?> node) {
    requireNotStarted("add " + node.name);
    register(node);
  }

  void grow(TestNode<S, M, ?> joiningNode) {
    beginCall();
    register(joiningNode);
    log(
        "growth",
        joiningNode.name + " is added to the peers that each node gets at its next start");
  }

  private void register(TestNode<S, M, ?> node) {
    if (nodes.putIfAbsent(node.name, node) != null) {
      throw new IllegalArgumentException("there is already a node named " + node.name);
    }
  }

  void startAt(Instant time) {
    requireNotStarted("choose the start");
    if (time.isBefore(Instant.EPOCH) || time.isAfter(END_OF_TIME)) {
      throw new IllegalArgumentException("the start must be from 1970 to 2261, not " + time);
    }
    start = time;
  }

  private void requireNotStarted(String what) {
    if (hasStarted) {
      throw new IllegalStateException(
          "the system has already started: %s before you use any node".formatted(what));
    }
  }

  /** Starts and connects the nodes, unless that has been done. */
  void startOnce() {
    if (!hasStarted) {
      if (nodes.isEmpty()) {
        throw new IllegalStateException("the system has no nodes: add them first");
      }
      hasStarted = true;
      nodes.values().forEach(TestNode::start);
      if (origin != null) {
        running().forEach(VirtualDriver::noteTimers);
      }
      awaitConnections();
    }
  }

  /** Called before the test does anything to the system. */
  void beginCall() {
    if (failure != null) {
      throw failure.error();
    }
    if (isInStep) {
      throw new IllegalStateException(
          "an application or its action must not steer the system: answer with runLater instead");
    }
    startOnce();
    if (depth == 0) {
      callsSinceBreak = 0;
    }
  }

  @Override
  public Instant instant() {
    return start.plusNanos(scheduler.now());
  }

  /** Returns a time as the steps show it. */
  String describe(Instant time) {
    return time.isBefore(start) || time.isAfter(END_OF_TIME)
        ? time.toString()
        : Steps.time(Duration.between(start, time).toNanos());
  }

  /** Returns a duration in nanoseconds, if the clock can advance by it. */
  long nanos(Duration duration) {
    if (duration.isNegative()
        || duration.compareTo(Duration.between(this.instant(), END_OF_TIME)) > 0) {
      throw new IllegalArgumentException(
          "time can only pass forward, and until the year 2261, not by " + duration);
    }
    return duration.toNanos();
  }

  void advance(Duration duration) {
    runUntil(() -> false, nanos(duration));
  }

  void deliver() {
    await(this::isAtRest);
    advance(Duration.ZERO);
  }

  void awaitConnections() {
    await(() -> running().stream().allMatch(VirtualDriver::isConnected));
  }

  <T extends @Nullable Object> T await(CompletableFuture<T> future) {
    runUntil(future::isDone, Waits.MAX_SETTLING_TIME.toNanos()); // Its node may be paused.
    await(future::isDone);
    return result(future);
  }

  void await(BooleanSupplier condition) {
    runUntil(condition, Duration.ofDays(1).toNanos());
    if (!condition.getAsBoolean()) {
      throw fail("the system is still busy after a day", null);
    }
  }

  static <T extends @Nullable Object> T result(CompletableFuture<T> done) {
    try {
      return done.join();
    } catch (CompletionException e) {
      throw World.<RuntimeException>undeclared(Adapters.forUser(e));
    }
  }

  /** Passes an exception on as the user's code has thrown it, even if it is a checked one. */
  @SuppressWarnings("unchecked") // The cast must not be checked.
  private static <E extends Throwable> RuntimeException undeclared(Throwable thrown) throws E {
    throw (E) thrown;
  }

  /** Runs events until the condition holds, but for at most this many nanoseconds. */
  void runUntil(BooleanSupplier condition, long timeout) {
    beginCall();
    long end = scheduler.now() + timeout;
    depth++;
    try {
      while (!condition.getAsBoolean() && scheduler.runNext(end)) {
        if (steps.count() > stepLimit) {
          throw fail("the run is too long", null);
        }
        if (callsSinceBreak > 0 && scheduler.now() - lastBreak >= MIN_BREAK && isIdle()) {
          lastBreak = scheduler.now();
          callsSinceBreak = 0;
        }
      }
    } finally {
      depth--;
    }
  }

  /**
   * Runs an action of the test's after a delay, which outages and the settling time must outlast.
   */
  void later(Duration delay, Runnable action) {
    scheduler.after(nanos(delay), action);
    waits.add(delay);
  }

  /** Makes a request. Returns {@code false} if it fails as requests may amid the faults. */
  boolean attempt(String what, Runnable request) {
    try {
      request.run();
      return true;
    } catch (RefusedException | OutcomeUnknownException e) {
      log("failed request", "%s fails: %s".formatted(what, e.getMessage()));
      return false;
    }
  }

  private boolean isIdle() {
    return network.isIdle() && running().stream().allMatch(VirtualDriver::isIdle);
  }

  private boolean isAtRest() {
    return isIdle() && running().stream().allMatch(VirtualDriver::isConnected);
  }

  /** Counts a delivery, a timer call or an answer. */
  void countCall() {
    if (++callsSinceBreak == 1) {
      loopStart = steps.count();
    }
    if (callsSinceBreak == Math.min(LOOP_SUSPICION, maxCalls)) {
      loopSteps = steps.last(STEPS_SHOWN, loopStart + LOOP_STEPS_SHOWN);
    }
    if (callsSinceBreak > Math.min(maxCalls, loopLimit)) {
      String what =
          "there were more than %d deliveries, timers and answers without a break. If that isn't an endless loop, raise maxCalls"
              .formatted(maxCalls);
      throw fail(LOOP, what, null, loopSteps);
    }
  }

  /** Returns how many steps it takes to tell this run's story. */
  long length() {
    return failure != null && failure.kind().equals(LOOP) ? loopStart : steps.length();
  }

  List<? extends VirtualDriver<S, M, ?>> running() {
    return nodes.values().stream()
        .map(node -> node.latest)
        .filter(each -> each != null && each.isRunning())
        .toList();
  }

  void log(String kind, String text) {
    steps.add(kind, scheduler.now(), text);
  }

  /** Handles an exception for which production would only write a line to its log. */
  void unexpected(String what, Throwable exception) {
    if (!toleratesExceptions) {
      throw fail(what + ": " + exception, exception);
    }
  }

  /** Returns the error to throw. It is always the first one, which later calls throw again. */
  AssertionError fail(String what, @Nullable Throwable cause) {
    return fail(cause == null ? what : cause.getClass().getName(), what, cause);
  }

  /** Like {@link #fail}, for a failure whose {@link Failure#kind} isn't its cause's class. */
  AssertionError fail(String kind, String what, @Nullable Throwable cause) {
    return fail(kind, what, cause, steps.last(STEPS_SHOWN, Long.MAX_VALUE));
  }

  private AssertionError fail(
      String kind, String what, @Nullable Throwable cause, List<String> story) {
    if (failure == null) {
      String text = what + "\nThe steps:\n  " + String.join("\n  ", story);
      failure = Failure.of(kind, new AssertionError(text, cause));
    }
    return failure.error();
  }
}

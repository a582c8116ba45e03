package cutline.testkit;

import cutline.api.Codec;
import cutline.api.internal.Adapters;
import cutline.runtime.memory.MemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The clock and the network that the nodes of a {@link TestSystem} share. */
final class World<S, M> implements InstantSource {

  /** Timers count nanoseconds since 1970 in a {@code long}, which overflows in 2262. */
  private static final Instant END_OF_TIME = Instant.parse("2262-01-01T00:00:00Z");

  private static final long MIN_PAUSE = Duration.ofMillis(1).toNanos();
  private static final int STEPS_SHOWN = 60;

  final Codec<S, M> codec;
  final Random random;
  final Scheduler scheduler = new Scheduler();
  final MemoryNetwork network = new MemoryNetwork(this::carry);
  final NavigableMap<String, TestNode<S, M, ?>> nodes = new TreeMap<>();
  final Steps steps = new Steps();
  final Waits waits = new Waits();

  Tally tally = new Tally();
  Chance chance = Chance.NONE;
  @Nullable Path origin;
  boolean toleratesExceptions;
  int maxCalls = 100_000;
  int stepsShown = STEPS_SHOWN;

  /** Adds the seed to a failure's text, and how to repeat it. */
  UnaryOperator<String> explanation = text -> text;

  /** Whether a node is taking a step, so that the caller must be one of the applications. */
  boolean isInStep;

  private Instant start = Instant.parse("2000-01-01T00:00:00Z");
  private boolean hasStarted;
  private int framesInFlight;
  private int callsSincePause;
  private long lastPause;
  private @Nullable AssertionError failure;

  World(Codec<S, M> codec, long seed) {
    this.codec = codec;
    // Random is the same in every JVM, but its first numbers are similar for similar seeds.
    this.random = new Random(new SplittableRandom(seed).nextLong());
  }

  void add(TestNode<S, M, ?> node) {
    requireNotStarted("add " + node.name);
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
        running().forEach(Incarnation::noteTimers);
      }
      awaitConnections();
    }
  }

  /** Called before the test does anything to the system. */
  void beginRequest() {
    if (failure != null) {
      throw failure;
    }
    if (isInStep) {
      throw new IllegalStateException(
          "an application or its action must not steer the system: answer with runLater instead");
    }
    startOnce();
    callsSincePause = 0;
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
    await(() -> running().stream().allMatch(Incarnation::isConnected));
  }

  <T extends @Nullable Object> T await(CompletableFuture<T> future) {
    await(future::isDone);
    return result(future);
  }

  private void await(BooleanSupplier condition) {
    runUntil(condition, Duration.ofDays(1).toNanos());
    if (!condition.getAsBoolean()) {
      throw fail("the system is still busy after a day", null);
    }
  }

  static <T extends @Nullable Object> T result(CompletableFuture<T> done) {
    try {
      return done.join();
    } catch (CompletionException e) {
      throw Adapters.forUser(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Runs events until the condition holds, but for at most this many nanoseconds. */
  void runUntil(BooleanSupplier condition, long timeout) {
    beginRequest();
    long end = scheduler.now() + timeout;
    while (!condition.getAsBoolean() && scheduler.runNext(end)) {
      if (callsSincePause > 0 && scheduler.now() - lastPause >= MIN_PAUSE && isIdle()) {
        lastPause = scheduler.now();
        callsSincePause = 0;
      }
    }
  }

  private boolean isIdle() {
    return framesInFlight == 0 && running().stream().allMatch(Incarnation::isIdle);
  }

  private boolean isAtRest() {
    return isIdle() && running().stream().allMatch(Incarnation::isConnected);
  }

  /** Counts a delivery, a timer call or an answer. */
  void countCall() {
    if (++callsSincePause > maxCalls) {
      throw fail(
          "there were more than %d deliveries, timers and answers without a pause. If that isn't an endless loop, raise maxCalls"
              .formatted(maxCalls),
          null);
    }
  }

  List<? extends Incarnation<S, M, ?>> running() {
    return nodes.values().stream()
        .map(node -> node.latest)
        .filter(each -> each != null && each.isRunning())
        .toList();
  }

  private void carry(Runnable arrival) {
    framesInFlight++;
    scheduler.after(
        chance.delay(),
        () -> {
          framesInFlight--;
          arrival.run();
        });
  }

  void cut(String node, String other) {
    requirePair(node, other);
    tally.cuts++;
    log("cut", "the connection between %s and %s is cut".formatted(node, other));
    network.partition(node, other);
  }

  void heal(String node, String other) {
    requirePair(node, other);
    log("heal", "the connection between %s and %s is healed".formatted(node, other));
    network.heal(node, other);
    resumeDialing();
  }

  private void requirePair(String node, String other) {
    beginRequest();
    if (node.equals(other) || !nodes.containsKey(node) || !nodes.containsKey(other)) {
      throw new IllegalArgumentException(
          "%s and %s must be two of the nodes %s".formatted(node, other, nodes.keySet()));
    }
  }

  void resumeDialing() {
    running().forEach(Incarnation::resumeDialing);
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

  /** Returns the error to throw. It is always the first one, which later requests throw again. */
  AssertionError fail(String what, @Nullable Throwable cause) {
    if (failure == null) {
      String text = what + "\nThe last steps:\n  " + String.join("\n  ", steps.last(stepsShown));
      failure = new AssertionError(explanation.apply(text), cause);
    }
    return failure;
  }
}

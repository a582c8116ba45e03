package cutline.testkit;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.GlobalSnapshot;
import cutline.api.NodeBuilder;
import cutline.api.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A system of nodes for tests. It runs your unchanged {@link Application}s and {@link Codec} on the
 * real runtime, but on the test's own thread, in virtual time, and without sockets or disks.
 *
 * <h2>Steering by hand</h2>
 *
 * <p>Nothing happens unless the test asks for it. Messages stay in flight until you {@link
 * #deliver} them or {@link #advance} the time, and then they take no time.
 *
 * <pre>{@code
 * var system = new TestSystem<>(Shop.CODEC);
 * var orders = system.add("orders", Orders::new);
 * var stock = system.add("stock", Stock::new);
 * stock.crash();
 * String id = orders.call(Orders::place);
 * system.advance(Duration.ofMinutes(15));
 * assertEquals(Status.CANCELED, orders.keyedState("orders", Status.class).get(id));
 * }</pre>
 *
 * <h2>Letting a seed steer</h2>
 *
 * <p>{@link #explore} runs a {@link Scenario} once for each seed. The seed chooses the order of
 * steps, the delays, the crashes and the outages, and your rules are checked on real snapshots.
 *
 * <pre>{@code
 * TestSystem.explore(Shop.CODEC, 1, 200, scenario -> {
 *   var orders = scenario.system().add("orders", Orders::new);
 *   scenario.system().add("stock", Stock::new);
 *   scenario.workload(10, request -> orders.call(Orders::place));
 *   scenario.always("no seat is lost", snapshot -> seats(snapshot) == 100);
 * });
 * }</pre>
 *
 * <p>A seed always gives the same steps, provided that your code is deterministic: it must take the
 * time from {@link Context#now} and random numbers from {@link #random}, start no thread, and keep
 * nothing in static fields.
 *
 * <h2>Failures</h2>
 *
 * <p>A broken rule fails the test with an {@link AssertionError} that lists the steps. So does an
 * exception in a delivery, a timer, an action or an answer (see {@link #tolerateExceptions}), an
 * endless loop (see {@link #maxCalls}), or a state that changes outside a call. No test framework
 * is needed.
 *
 * <p>The nodes start when the test first uses one of them, or lets time pass. Add the nodes, and
 * choose the start, before that. Later, only {@link #grow} can add a node. This class isn't
 * thread-safe.
 *
 * @param <S> the type of the applications' state
 * @param <M> the type of the applications' messages
 */
public final class TestSystem<S, M> {

  final World<S, M> world;

  /** Creates a system without nodes, which you steer by hand. */
  public TestSystem(Codec<S, M> codec) {
    this(new World<>(codec, new Choices(0, choice -> true), new Tally()));
  }

  TestSystem(World<S, M> world) {
    this.world = world;
  }

  /**
   * Runs a scenario once for each seed from {@code firstSeed} to {@code lastSeed}, both included.
   *
   * <p>If a seed fails, this method looks for a shorter run that fails in the same way. It leaves
   * out requests, faults and long delays, and may try further seeds. So <b>any request may be left
   * out</b>, unless the scenario fails in the same way without any.
   *
   * @param setUp adds the nodes, the workload and the rules. It is called anew for each run, so
   *     create your fakes in it
   * @return what happened in all seeds together
   * @throws AssertionError for the first seed that fails, or if nothing was checked because there
   *     was no rule, no successful request or no snapshot
   */
  public static <S, M> Summary explore(
      Codec<S, M> codec, long firstSeed, long lastSeed, Consumer<Scenario<S, M>> setUp) {
    if (firstSeed > lastSeed) {
      throw new IllegalArgumentException(
          "there are no seeds from %d to %d".formatted(firstSeed, lastSeed));
    }
    Tally tally = new Tally();
    for (; tally.seeds <= lastSeed - firstSeed; tally.seeds++) {
      var world = new World<>(codec, new Choices(firstSeed + tally.seeds, choice -> true), tally);
      Run.make(world, setUp);
      if (world.failure != null) {
        throw new Shrinker<>(world, setUp).report();
      }
    }
    return tally.summary();
  }

  /**
   * Repeats one run of {@link #explore}, once and without shrinking it, so that you can follow it
   * in a debugger. The run depends on your code, so to check a fix, explore again.
   *
   * @param run the argument from a failure's text, or a seed
   * @throws AssertionError if the run fails
   * @throws IllegalArgumentException if {@code run} is neither
   */
  public static <S, M> void replay(Codec<S, M> codec, String run, Consumer<Scenario<S, M>> setUp) {
    var world = new World<>(codec, Choices.parse(run), new Tally());
    Run.make(world, setUp);
    if (world.failure != null) {
      throw world.failure.error();
    }
  }

  /**
   * Adds a node, which can exchange messages with all others.
   *
   * @param application creates a new application for each start of the node, so that a crash loses
   *     whatever {@link Application#capture} leaves out
   * @throws IllegalArgumentException if the name is taken
   */
  public <A extends Application<S, M>> TestNode<S, M, A> add(String name, Supplier<A> application) {
    var node = new TestNode<>(world, name, application, false);
    world.add(node);
    return node;
  }

  /**
   * Adds a node to the running system: puts it into the peers that each node gets at its next
   * start. To finish the change, {@link TestNode#restart} all nodes, including the new one, in any
   * order. The new node is down until then.
   *
   * <p>As in production, the new node starts with an empty store, and confirms nothing until it has
   * been connected to all others. Meanwhile, a call to it lets up to 10 seconds pass, in which
   * messages are delivered, and then throws a {@link RefusedException}. Snapshots and restores fail
   * until all nodes have restarted and connected again, so call {@link #deliver} first. Earlier
   * snapshots can no longer be restored.
   *
   * @param application as in {@link #add}
   * @throws IllegalArgumentException if the name is taken
   */
  public <A extends Application<S, M>> TestNode<S, M, A> grow(
      String name, Supplier<A> application) {
    var node = new TestNode<>(world, name, application, true);
    world.grow(node);
    return node;
  }

  /** Sets the time at which the system starts. The default is the first moment of 2000, in UTC. */
  public void startAt(Instant time) {
    world.startAt(time);
  }

  /**
   * Starts the system from a file written by {@link GlobalSnapshot#save}, as {@link
   * NodeBuilder#startFrom} does. If the file can't be used, the start throws an {@link
   * java.io.UncheckedIOException}.
   *
   * @param time when the system starts. The snapshot's timers keep their times, so pass roughly the
   *     time at which it was taken
   */
  public void startFrom(Path savedSnapshot, Instant time) {
    world.startAt(time);
    world.origin = savedSnapshot;
  }

  /**
   * Treats exceptions in {@code deliver}, {@code onTimer}, an {@link Context#afterCommit} action or
   * {@link TestNode#runLater} as production does, instead of failing the test. A message then
   * blocks its channel until the node restarts, and a timer fires again after a second.
   */
  public void tolerateExceptions() {
    world.toleratesExceptions = true;
  }

  /**
   * Sets how many deliveries, timers and answers may follow each other without a break; 100,000 by
   * default. One more fails the test, because the program is probably in an endless loop. A timer
   * that repeats forever is fine, since the system rests until it is due.
   */
  public void maxCalls(int calls) {
    world.maxCalls = calls;
  }

  /**
   * Delivers the messages in flight, and their follow-ups, until none is left. Messages wait if
   * their sender or receiver is down or paused, or their connection is cut. The clock stands still,
   * unless nodes must connect again after a restart or a cut, which takes up to a second.
   */
  public void deliver() {
    world.deliver();
  }

  /**
   * Lets time pass. Meanwhile, messages are delivered, and timers fire.
   *
   * @throws IllegalArgumentException if the duration is negative, or ends after the year 2261
   */
  public void advance(Duration duration) {
    world.advance(duration);
  }

  /** Returns the virtual time, which is what {@link Context#now} returns. */
  public Instant now() {
    return world.instant();
  }

  /**
   * Cuts the connection between two nodes, until you {@link #heal} it. No message is lost: the
   * senders keep them. Snapshots and restores need all connections, so meanwhile they fail with a
   * {@link RefusedException}.
   */
  public void cut(String node, String other) {
    requirePair(node, other);
    world.network.cut(node, List.of(other));
  }

  /** Lets two nodes connect again after a {@link #cut}. */
  public void heal(String node, String other) {
    requirePair(node, other);
    world.network.heal(node, List.of(other));
  }

  private void requirePair(String node, String other) {
    world.beginCall();
    if (node.equals(other) || !world.nodes.containsKey(node) || !world.nodes.containsKey(other)) {
      throw new IllegalArgumentException(
          "%s and %s must be two of the nodes %s".formatted(node, other, world.nodes.keySet()));
    }
  }

  /**
   * Runs an action after a delay, outside any node, so that it outlives crashes. It may make calls,
   * as a webhook would. If one fails because its node is down or busy, the action ends there, and
   * the {@link #steps} say so. Any other exception fails the test.
   *
   * @throws IllegalArgumentException if the delay is negative, or ends after the year 2261
   */
  public void later(Duration delay, Runnable action) {
    world.later(
        delay,
        () -> {
          world.countCall();
          try {
            world.attempt("a later call", action);
          } catch (Exception | AssertionError e) {
            throw world.fail("a later action throws " + e, e);
          }
        });
  }

  /** Returns random numbers for your workload and your fakes. They follow from the seed. */
  public Random random() {
    return world.random;
  }

  /** Adds a line to the {@link #steps}, for example to say what a fake has done. */
  public void log(String line) {
    world.log("log", line);
  }

  /**
   * Returns what has happened so far, one step per line. Beyond 2,000 steps, the oldest of the most
   * frequent kind are left out.
   */
  public List<String> steps() {
    return world.steps.last(Steps.MAX_KEPT, Long.MAX_VALUE);
  }
}

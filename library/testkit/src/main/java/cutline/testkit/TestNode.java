package cutline.testkit;

import cutline.api.Application;
import cutline.api.Context;
import cutline.api.GlobalSnapshot;
import cutline.api.Node;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.runtime.Store;
import cutline.runtime.memory.MemoryStore;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node in a {@link TestSystem}. Its methods are like those of {@link Node}, but return results
 * instead of futures, and throw the exceptions that those futures fail with. While the node is
 * down, requests throw a {@link RefusedException}.
 *
 * <p>Applications and their {@link Context#afterCommit} actions may call only {@link #runLater}.
 *
 * @param <S> the type of the application's state
 * @param <M> the type of the application's messages
 * @param <A> the class of the application
 */
public final class TestNode<S, M, A extends Application<S, M>> {

  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

  final World<S, M> world;
  final String name;
  final Store store = new MemoryStore();

  /** The type of each map that the application has used, so that a failure can show its values. */
  final SortedMap<String, Class<?>> maps = new TreeMap<>();

  private final Supplier<A> factory;

  /** The latest incarnation, which may have crashed; {@code null} before the system starts. */
  @Nullable Incarnation<S, M, A> latest;

  TestNode(World<S, M> world, String name, Supplier<A> factory) {
    this.world = world;
    this.name = name;
    this.factory = factory;
  }

  /**
   * Runs an action on the application, commits its changes, and returns its result. If the action
   * throws an exception, its changes are undone, and this method throws the same exception.
   *
   * @throws OutcomeUnknownException if the node crashes during the call
   */
  public <T extends @Nullable Object> T call(BiFunction<A, Context<M>, T> action) {
    return running().call("is called", action);
  }

  /** Like {@link #call}, for an action without a result. */
  public void run(BiConsumer<A, Context<M>> action) {
    running().run("is called", action);
  }

  /**
   * Like {@link #run}, but after a delay. This is how a fake answers a request that an {@link
   * Context#afterCommit} action has just made. The answer belongs to the process that is running
   * now, so it is lost if the node crashes first, or refuses it during a restore. With a seed, some
   * answers are so late that they outlast your timers.
   */
  public void runLater(Duration delay, BiConsumer<A, Context<M>> action) {
    incarnation().runLater(delay, action);
  }

  /** Returns what the application's {@link Application#capture} returns now. */
  public S state() {
    return running().application.capture();
  }

  /** Returns a copy of one of the node's {@linkplain Context#keyedState maps}. */
  public <V> SortedMap<String, V> keyedState(String map, Class<V> type) {
    return running().request(access -> new TreeMap<>(access.keyedState(map, type)));
  }

  /**
   * Takes a snapshot, and delivers messages until it is complete. This node records its state at
   * once, so the snapshot contains the messages that are in flight to it now.
   *
   * @throws RefusedException if a node is still down or cut off after 30 seconds of virtual time
   */
  public GlobalSnapshot<S, M> snapshot() {
    return world.await(running().snapshot(SNAPSHOT_TIMEOUT));
  }

  /**
   * Restores all nodes to the snapshot with this {@link GlobalSnapshot#id}, and delivers the
   * messages that it has in flight. The clock and your fakes don't go back.
   *
   * @throws RefusedException if a node is down or cut off, or no longer keeps the snapshot
   */
  public void restore(String snapshot) {
    world.awaitConnections();
    world.await(running().restore(snapshot));
  }

  /** Kills the node, which keeps only what it has committed. Does nothing if the node is down. */
  public void crash() {
    world.beginRequest();
    incarnation().crash("");
  }

  /**
   * Makes the node crash as soon as it has committed the next delivery, timer or call. That call's
   * {@link Context#afterCommit} actions never run, and its messages leave only after the restart.
   */
  public void crashAfterNextCommit() {
    running().crashAfterNextCommit();
  }

  /** Starts the node with a new application. If the node is running, it crashes first. */
  public void restart() {
    crash();
    start();
    world.log("restart", "%s restarts with the state %s".formatted(name, state()));
  }

  /** Returns whether the node is running, rather than down after a crash. */
  public boolean isRunning() {
    return incarnation().isRunning();
  }

  @SuppressWarnings("ReferenceEquality") // An equal application is fine, but not the same one.
  void start() {
    A application = factory.get();
    if (latest != null && latest.application == application) {
      throw new IllegalStateException(
          "%s must get a new application at each start: pass a constructor to add".formatted(name));
    }
    latest = new Incarnation<>(this, application);
    world.resumeDialing();
  }

  Incarnation<S, M, A> incarnation() {
    world.startOnce();
    if (latest == null) {
      throw new IllegalStateException(name + " can't be used while the nodes are starting");
    }
    return latest;
  }

  private Incarnation<S, M, A> running() {
    world.beginRequest();
    if (!isRunning()) {
      throw new RefusedException(RefusedException.Reason.STOPPED, name + " is down");
    }
    return incarnation();
  }
}

package cutline.testkit;

import cutline.api.Application;
import cutline.api.Context;
import cutline.api.ForgottenReply;
import cutline.api.ForgottenRequest;
import cutline.api.GlobalSnapshot;
import cutline.api.KeyReusedException;
import cutline.api.Node;
import cutline.api.NodeBuilder;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.Request;
import cutline.api.Service;
import cutline.api.internal.Adapters;
import cutline.api.internal.ForgottenLists;
import cutline.runtime.ClientRequest;
import cutline.runtime.EngineService;
import cutline.runtime.RequestSettings;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node in a {@link TestSystem}. Its methods are like those of {@link Node}, but most return
 * results instead of futures, and throw the exceptions that those futures fail with. While the node
 * is down, calls throw a {@link RefusedException}. While a seed has paused it, they wait.
 *
 * <p>Applications and their {@link Context#afterCommit} actions may call only {@link #runLater} and
 * {@link TestSystem#later}.
 *
 * @param <S> the type of the application's state
 * @param <M> the type of the application's messages
 * @param <A> the class of the application
 */
public final class TestNode<S, M, A extends Application<S, M>> {

  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_RETRY_PAUSE = Duration.ofMinutes(1);

  /** Each waiting call takes room on the stack, so a wait ends early beyond this. */
  static final int MAX_WAITING = 20;

  private enum Status {
    STARTING,
    RUNNING,
    PAUSED_BY_HAND,
    PAUSED_BY_SEED,
    DOWN
  }

  final World<S, M> world;
  final String name;
  final Store store = new MemoryStore();

  /** The type of each map that the application has used, so that a failure can show its values. */
  final SortedMap<String, Class<?>> maps = new TreeMap<>();

  RequestSettings<M> settings = RequestSettings.defaults();

  private final Supplier<A> factory;

  /** The latest driver, which may have crashed; {@code null} before the first start. */
  @Nullable VirtualDriver<S, M, A> latest;

  /** Whether this is a joining node that hasn't been connected to all its peers yet. */
  boolean hasNewStore;

  private Status status;
  private int crashes;
  private int awaitedAnswers;

  /** The answers that have become due while the node is paused. */
  private final List<Runnable> dueAnswers = new ArrayList<>();

  TestNode(World<S, M> world, String name, Supplier<A> factory, boolean isJoining) {
    this.world = world;
    this.name = name;
    this.factory = factory;
    hasNewStore = isJoining;
    status = isJoining ? Status.DOWN : Status.STARTING;
  }

  /**
   * Like {@link NodeBuilder#service}. The function runs on the test's thread, takes no virtual
   * time, and must not steer the system. A seed may lose, delay or double its attempts and answers.
   *
   * @throws IllegalStateException if the node is running
   */
  public TestNode<S, M, A> service(String name, int limit, Duration timeout, Service<M> service) {
    var runner = new VirtualService<>(world, this.name, name, service);
    configure(settings.withService(name, new EngineService<>(limit, timeout, runner)));
    world.waits.add(timeout);
    world.waits.add(MAX_RETRY_PAUSE);
    return this;
  }

  /**
   * Like {@link NodeBuilder#keepReplies}.
   *
   * @throws IllegalStateException if the node is running
   */
  public TestNode<S, M, A> keepReplies(Duration time) {
    return configure(settings.withRetention(time));
  }

  private TestNode<S, M, A> configure(RequestSettings<M> changed) {
    if (latest != null && latest.isRunning()) {
      throw new IllegalStateException(
          name + " is running: change its settings before you use any node, or while it is down");
    }
    settings = changed;
    return this;
  }

  /**
   * Like {@link Node#request}. This method commits the request, or throws why it can't. The reply
   * may need further steps, so the future completes only while you deliver messages or let time
   * pass. Its {@code join} and {@code get} do that for you.
   *
   * @return a future with the reply. If the timeout, a crash or a restore comes first, it fails
   *     with an {@link OutcomeUnknownException}
   * @throws KeyReusedException if the key came with another message first
   * @throws OutcomeUnknownException if the node crashes during the call
   */
  public CompletableFuture<M> request(String key, M message, Duration timeout) {
    ClientRequest request = new ClientRequest(key);
    return await(key, timeout, (access, reply) -> access.accept(request, message, reply));
  }

  /**
   * Like {@link Node#awaitReply}. The future works like that of {@link #request}.
   *
   * @throws RefusedException if the key is unknown
   */
  public CompletableFuture<M> awaitReply(String key, Duration timeout) {
    return await(key, timeout, (access, reply) -> access.awaitReply(key, reply));
  }

  private CompletableFuture<M> await(
      String key, Duration timeout, BiConsumer<NodeAccess<S, M>, CompletableFuture<M>> action) {
    long delay = Adapters.requireTimeout(timeout);
    CompletableFuture<M> reply = confirmed(driver -> driver.ask(action));
    boolean hasReplied = reply.isDone();
    CompletableFuture<M> promise = new VirtualFuture<>(world);
    var expiry =
        world.scheduler.after(
            delay, () -> reply.completeExceptionally(Adapters.noReply(key, timeout)));
    // The test's callbacks may make requests, so they must not run within the node's step.
    var _ =
        reply.whenComplete((value, failure) -> {
          world.scheduler.cancel(expiry);
          Runnable end =
              failure == null
                  ? () -> promise.complete(value)
                  : () -> promise.completeExceptionally(Adapters.forUser(failure));
          if (hasReplied) {
            end.run();
          } else {
            world.scheduler.after(0, end);
          }
        });
    return promise;
  }

  /** Like {@link Node#forgotten}. */
  public List<Request<M>> forgotten() {
    return running().commit(access -> ForgottenLists.all(access, world.codec));
  }

  /** Like {@link Node#forgottenRequests}. */
  public Stream<ForgottenRequest<M>> forgottenRequests() {
    return ForgottenLists.requests(
        from -> running().commit(access -> access.forgottenRequests(from)), world.codec);
  }

  /** Like {@link Node#forgottenReplies}. */
  public Stream<ForgottenReply<M>> forgottenReplies() {
    return ForgottenLists.replies(
        from -> running().commit(access -> access.forgottenReplies(from)), world.codec);
  }

  /**
   * Runs an action on the application, commits its changes, and returns its result. If the action
   * throws an exception, its changes are undone, and this method throws the same exception.
   *
   * @throws OutcomeUnknownException if the node crashes during the call
   */
  public <T extends @Nullable Object> T call(BiFunction<A, Context<M>, T> action) {
    return call("is called", action);
  }

  private <T extends @Nullable Object> T call(String event, BiFunction<A, Context<M>, T> action) {
    return confirmed(driver -> driver.call(event, action));
  }

  private <T extends @Nullable Object> T confirmed(Function<VirtualDriver<S, M, A>, T> call) {
    boolean counts = world.faults != null && !world.faults.isOver();
    world.tally.hasTriedCall |= counts;
    T result = call.apply(status == Status.PAUSED_BY_SEED ? alive() : running());
    world.tally.hasConfirmedCall |= counts;
    return result;
  }

  /** Like {@link #call}, for an action without a result. */
  public void run(BiConsumer<A, Context<M>> action) {
    run("is called", action);
  }

  private void run(String event, BiConsumer<A, Context<M>> action) {
    call(
        event,
        (application, context) -> {
          action.accept(application, context);
          return true;
        });
  }

  /**
   * Like {@link #run}, but after a delay. This is how a fake answers what an {@link
   * Context#afterCommit} action has just made. The answer belongs to the process that is running
   * now, so it is lost if the node crashes first, or refuses it during a restore. With a seed, some
   * answers are so late that they outlast your timers.
   *
   * <p>In the application's constructor, this method refers to the process that is starting. So it
   * can stand for a call that your {@code main} makes after each start.
   */
  public void runLater(Duration delay, BiConsumer<A, Context<M>> action) {
    world.startOnce();
    if (status == Status.DOWN) {
      world.log("lost answer", "an answer is lost, because %s is down".formatted(name));
      return;
    }
    int crashesBefore = crashes;
    Runnable answer = () -> answer(crashesBefore, action);
    world.later(
        delay,
        () -> {
          if (world.faults == null) {
            answer.run();
          } else {
            world.faults.pass(name, answer);
          }
        });
    awaitedAnswers++;
  }

  private void answer(int crashesBefore, BiConsumer<A, Context<M>> action) {
    if (isPaused()) {
      dueAnswers.add(() -> answer(crashesBefore, action));
    } else if (crashes == crashesBefore) {
      awaitedAnswers--;
      world.countCall();
      try {
        run("gets an answer", action);
      } catch (OutcomeUnknownException e) {
        // The steps already show the crash.
      } catch (RefusedException e) {
        world.log("refusal", "%s refuses an answer: %s".formatted(name, e.getMessage()));
      } catch (Exception e) {
        world.unexpected("an answer to " + name + " failed", e);
      }
    }
  }

  /** Returns what the application's {@link Application#capture} returns now. */
  public S state() {
    return alive().application.capture();
  }

  /** Returns a copy of one of the node's {@linkplain Context#keyedState maps}. */
  public <V> SortedMap<String, V> keyedState(String map, Class<V> type) {
    return running().commit(access -> new TreeMap<>(access.keyedState(map, type)));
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
    running();
    world.awaitConnections();
    world.await(running().restore(snapshot));
  }

  /** Kills the node, which keeps only what it has committed. Does nothing if the node is down. */
  public void crash() {
    world.beginCall();
    if (isRunning()) {
      driver().crash("");
    }
  }

  void crashed(String when) {
    String loss = awaitedAnswers == 0 ? "" : ", and loses the answers that it was waiting for";
    world.log("crash" + when, name + " crashes" + when + loss);
    world.tally.crashes++;
    status = Status.DOWN;
    crashes++;
    awaitedAnswers = 0;
    dueAnswers.clear();
  }

  /**
   * Makes the node crash right after its next commit of a delivery, timer or call. All waiting
   * deliveries and due timers share that commit. Their {@link Context#afterCommit} actions never
   * run, and their messages leave only after the restart.
   */
  public void crashAfterNextCommit() {
    alive().tracer.crashAfterNextCommit();
  }

  /**
   * Starts the node with a new application. If the node is running, it crashes first.
   *
   * @throws IllegalStateException if {@link Scenario#grow} hasn't added the node yet
   */
  public void restart() {
    crash();
    if (!equals(world.nodes.get(name))) {
      throw new IllegalStateException(name + " can't start before the seed has added it");
    }
    String event = latest == null ? " starts" : " restarts";
    start();
    world.log("restart", name + event + " with the state " + Descriptions.text(state()));
  }

  /**
   * Freezes the node, as a garbage collector or a hypervisor may, while the clock runs on. Its
   * peers stay connected. Messages, answers and timers wait until you {@link #resume} it, and a
   * call throws an {@link IllegalStateException}, because it would wait forever.
   *
   * @throws RefusedException if the node is down
   */
  public void pause() {
    pause(Status.PAUSED_BY_HAND);
  }

  private void pause(Status how) {
    alive().cancelStep();
    status = how;
    world.tally.pauses++;
    world.log("pause", name + " is paused");
  }

  void pauseBySeed() {
    pause(Status.PAUSED_BY_SEED);
  }

  /**
   * Ends a {@link #pause}, if any. As in production, a call that you make next runs before the
   * node's overdue timers.
   */
  public void resume() {
    world.beginCall();
    if (isPaused()) {
      status = Status.RUNNING;
      world.log("resume", name + " resumes");
      dueAnswers.forEach(answer -> world.scheduler.after(0, answer));
      dueAnswers.clear();
      driver().wake();
      world.network.resumeDialing();
    }
  }

  void resumeIfPausedBySeed() {
    if (status == Status.PAUSED_BY_SEED) {
      resume();
    }
  }

  boolean isPaused() {
    return status == Status.PAUSED_BY_HAND || status == Status.PAUSED_BY_SEED;
  }

  /** Returns whether the node is neither down nor paused. */
  boolean isActive() {
    return status == Status.RUNNING;
  }

  /** Returns whether the node is running or paused, rather than crashed or not started yet. */
  public boolean isRunning() {
    world.startOnce();
    return status != Status.DOWN && driver().isRunning();
  }

  @SuppressWarnings("ReferenceEquality") // An equal application is fine, but not the same one.
  void start() {
    status = Status.STARTING;
    A application = factory.get();
    if (latest != null && latest.application == application) {
      throw new IllegalStateException(
          "%s must get a new application at each start: pass a constructor to add".formatted(name));
    }
    latest = new VirtualDriver<>(this, application);
    status = Status.RUNNING;
    world.network.resumeDialing();
  }

  List<String> others() {
    return world.nodes.keySet().stream().filter(other -> !other.equals(name)).toList();
  }

  VirtualDriver<S, M, A> driver() {
    world.startOnce();
    if (latest == null) {
      throw new IllegalStateException(name + " can't be used while the nodes are starting");
    }
    return latest;
  }

  /** Waits until the node can take a call. */
  VirtualDriver<S, M, A> running() {
    awaitResume();
    return alive();
  }

  void awaitResume() {
    if (status == Status.PAUSED_BY_SEED && world.depth < MAX_WAITING) {
      world.runUntil(() -> status != Status.PAUSED_BY_SEED, Waits.MAX_SETTLING_TIME.toNanos());
    }
    resumeIfPausedBySeed();
    if (isPaused()) {
      throw new IllegalStateException(
          name + " is paused, so a call would wait forever: resume it first");
    }
  }

  private VirtualDriver<S, M, A> alive() {
    world.beginCall();
    if (!isRunning()) {
      throw new RefusedException(RefusedException.Reason.STOPPED, name + " is down");
    }
    return driver();
  }
}

package cutline.testkit;

import cutline.api.Application;
import cutline.api.Context;
import cutline.api.GlobalSnapshot;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import cutline.api.internal.Adapters;
import cutline.api.internal.Origin;
import cutline.api.internal.Snapshots;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.DecidedSnapshot;
import cutline.runtime.DueTime;
import cutline.runtime.HaltCause;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeListener;
import cutline.runtime.Store;
import cutline.runtime.Transport;
import cutline.runtime.Warning;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Node;
import cutline.runtime.node.NodeAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Drives the runtime's {@link Node} in virtual time, from one start until it crashes. */
final class Incarnation<S, M, A extends Application<S, M>> {

  private static final String SYSTEM = "test";

  final A application;
  private final World<S, M> world;
  private final String name;
  private final Set<String> others;
  private final CrashingStore store;
  private final Tracer<S, M> tracer;
  private final Node<S, M> node;
  private final Snapshots<S, M> snapshots;

  private final Set<String> connected = new TreeSet<>();
  private final Set<String> dialed = new TreeSet<>();
  private final Map<String, Runnable> waitingDials = new TreeMap<>();

  /** The snapshots and restores that have been requested, and may not have ended yet. */
  private final List<CompletableFuture<?>> requests = new ArrayList<>();

  private boolean isRunning = true;
  private int awaitedAnswers;

  /** When the node wants its next step. The step itself may be {@linkplain Chance#delay late}. */
  private long due = Long.MAX_VALUE;

  private Scheduler.@Nullable Event nextStep;

  Incarnation(TestNode<S, M, A> owner, A application) {
    this.application = application;
    world = owner.world;
    name = owner.name;
    others = new TreeSet<>(world.nodes.keySet());
    others.remove(name);
    store = new CrashingStore(owner.store);
    tracer = new Tracer<>(owner, application, store);
    try {
      Topology topology = Topology.complete(world.nodes.keySet(), ChannelOrder.FIFO);
      node =
          new Node<>(
              NodeConfig.of(system(), name, topology, world.random::nextLong),
              Adapters.toRuntime(tracer, world),
              Adapters.toRuntime(world.codec),
              store,
              this::dial,
              new Listener(),
              world.scheduler.now());
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (Store.StoreException e) {
      throw world.fail("%s can't start: %s".formatted(name, e.getMessage()), e);
    }
    snapshots =
        new Snapshots<>(this::start, world.codec, others, () -> "" + world.random.nextLong());
    node.onMail(() -> plan(world.scheduler.now()));
    world.network.listen(name, Endpoint.of(node));
    plan(world.scheduler.now());
  }

  private String system() throws IOException, Store.StoreException {
    String resumed = Origin.resume(store, SYSTEM);
    if (world.origin == null || !resumed.equals(SYSTEM)) {
      return resumed;
    }
    return Origin.read(world.origin, world.codec, SYSTEM, name, world.nodes.navigableKeySet())
        .applyOnce(store);
  }

  /**
   * After the first attempt, dialing waits until it can succeed. Otherwise, a day's outage would
   * take 345,600 attempts.
   */
  private void dial(String peer, Transport.Dialer dialer) {
    Runnable attempt = () -> world.network.transport(name).dial(peer, dialer);
    if (dialed.add(peer) || world.network.canConnect(name, peer)) {
      attempt.run();
    } else {
      waitingDials.put(peer, attempt);
    }
  }

  void resumeDialing() {
    for (String peer : others) {
      if (waitingDials.containsKey(peer) && world.network.canConnect(name, peer)) {
        waitingDials.remove(peer).run();
      }
    }
  }

  boolean isRunning() {
    return isRunning;
  }

  boolean isIdle() {
    return due > world.scheduler.now();
  }

  /** Returns whether the node has exactly the connections that are possible now. */
  boolean isConnected() {
    return !node.hasMail()
        && others.stream()
            .allMatch(peer -> connected.contains(peer) == world.network.canConnect(name, peer));
  }

  private void plan(long time) {
    if (isRunning && time < due) {
      cancelStep();
      due = time;
      long wait = Math.max(time, world.scheduler.now()) - world.scheduler.now();
      nextStep = world.scheduler.after(Math.max(wait, wait + world.chance.delay()), this::step);
    }
  }

  private void cancelStep() {
    if (nextStep != null) {
      world.scheduler.cancel(nextStep);
    }
    due = Long.MAX_VALUE;
  }

  private void step() {
    cancelStep();
    store.beginStep();
    world.isInStep = true;
    try {
      node.step(world.scheduler.now());
      plan(node.hasMail() ? world.scheduler.now() : node.nextStep());
    } catch (CrashingStore.Crash crash) {
      crash(" " + crash.getMessage());
    } catch (RuntimeException | Error e) {
      throw world.fail("%s stops because of %s".formatted(name, e), e);
    } finally {
      world.isInStep = false;
    }
  }

  void crash(String when) {
    if (isRunning) {
      isRunning = false;
      cancelStep();
      world.network.leave(name);
      world.tally.crashes++;
      String loss = awaitedAnswers == 0 ? "" : ", and loses the answers that it was waiting for";
      world.log("crash" + when, name + " crashes" + when + loss);
      requests.forEach(request -> request.completeExceptionally(outcomeUnknown()));
    }
  }

  void crashAfterNextCommit() {
    tracer.crashAfterNextCommit();
  }

  private OutcomeUnknownException outcomeUnknown() {
    return new OutcomeUnknownException(name + " has crashed");
  }

  /** Runs an action now, and returns its result once that is committed. */
  <T extends @Nullable Object> T request(Function<NodeAccess<S, M>, T> action) {
    CompletableFuture<T> result = node.call(action);
    while (!result.isDone()) {
      if (!isRunning) {
        throw outcomeUnknown();
      }
      step();
    }
    return World.result(result);
  }

  <T extends @Nullable Object> T call(String event, BiFunction<A, Context<M>, T> action) {
    return request(access -> {
      access.requireNoRestore();
      return tracer.call(
          event, Adapters.toApi(access, world), context -> action.apply(application, context));
    });
  }

  void run(String event, BiConsumer<A, Context<M>> action) {
    call(
        event,
        (application, context) -> {
          action.accept(application, context);
          return true;
        });
  }

  void runLater(Duration delay, BiConsumer<A, Context<M>> action) {
    world.scheduler.after(world.nanos(delay), () -> world.chance.pass(name, () -> answer(action)));
    world.waits.add(delay);
    awaitedAnswers++;
  }

  private void answer(BiConsumer<A, Context<M>> action) {
    awaitedAnswers--;
    try {
      if (isRunning) {
        world.countCall();
        run("gets an answer", action);
      }
    } catch (OutcomeUnknownException e) {
      // The steps already show the crash.
    } catch (RefusedException e) {
      world.log("refusal", "%s refuses an answer: %s".formatted(name, e.getMessage()));
    } catch (RuntimeException e) {
      world.unexpected("an answer to " + name + " failed", e);
    }
  }

  /** Notes the timers that the node got from a saved snapshot, rather than from a call. */
  void noteTimers() {
    request(access -> List.copyOf(access.keyedState(DueTime.MAP, DueTime.class).values()))
        .forEach(due ->
            world.waits.add(
                Duration.between(world.instant(), Instant.EPOCH.plusNanos(due.nanos()))));
  }

  CompletableFuture<GlobalSnapshot<S, M>> snapshot(Duration timeout) {
    CompletableFuture<GlobalSnapshot<S, M>> snapshot = snapshots.snapshot(timeout);
    step();
    return snapshot;
  }

  CompletableFuture<@Nullable Void> restore(String snapshot) {
    return snapshots.restore(snapshot);
  }

  private void start(CompletableFuture<?> result, Consumer<NodeAccess<S, M>> action) {
    requests.removeIf(CompletableFuture::isDone);
    requests.add(result);
    var unused =
        node.call(
                access -> {
                  action.accept(access);
                  return true;
                })
            .exceptionally(result::completeExceptionally);
  }

  private final class Listener implements NodeListener<S, M> {
    @Override
    public void decided(String request, DecidedSnapshot<S, M> decided) {
      snapshots.decided(request, decided);
    }

    @Override
    public void restoreEnded(String request, @Nullable String failure) {
      snapshots.restoreEnded(request, failure);
    }

    @Override
    public void restored(SnapshotId snapshot) {
      world.log("restore", "%s has restored snapshot %s".formatted(name, snapshot));
      world.tally.restores += name.equals(world.nodes.firstKey()) ? 1 : 0;
    }

    @Override
    public void connected(String peer) {
      connected.add(peer);
    }

    @Override
    public void disconnected(String peer) {
      connected.remove(peer);
    }

    @Override
    public void warning(Warning warning) {
      if (warning.kind() == Warning.Kind.BLOCKED) {
        world.unexpected(name + " can't accept a message", new IOException(warning.sentence()));
      }
    }

    @Override
    public void failed(String sentence, Exception failure) {
      Throwable cause = failure instanceof ExecutionException ? failure.getCause() : failure;
      world.unexpected("at %s, %s".formatted(name, sentence), Objects.requireNonNull(cause));
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      throw world.fail(reason, null);
    }
  }
}

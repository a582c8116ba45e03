package cutline.testkit;

import static cutline.runtime.time.Deadlines.NEVER;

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
import cutline.runtime.DueTime;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.Warning;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Drives the runtime's {@link Engine} in virtual time, from one start until it crashes. */
@SuppressWarnings("CollectionUndefinedEquality") // Comparing futures by identity is intended.
final class VirtualDriver<S, M, A extends Application<S, M>> {

  private static final String SYSTEM = "test";

  final A application;
  final Tracer<S, M> tracer;
  private final TestNode<S, M, A> owner;
  private final World<S, M> world;
  private final String name;
  private final CrashingStore store;
  private final Engine<S, M> engine;
  private final Snapshots<S, M> snapshots;
  final Set<String> peers;
  private final Set<String> connected = new TreeSet<>();

  /**
   * The snapshots, restores and replies that somebody waits for, and that may not have ended yet.
   */
  private final Set<CompletableFuture<?>> awaited = new LinkedHashSet<>();

  private boolean isRunning = true;

  /** When the node wants its next step. The step itself may be {@linkplain World#delay late}. */
  private long due = NEVER;

  private Scheduler.@Nullable Event nextStep;

  VirtualDriver(TestNode<S, M, A> owner, A application) {
    this.application = application;
    this.owner = owner;
    world = owner.world;
    name = owner.name;
    store = new CrashingStore(owner);
    peers = new TreeSet<>(owner.others());
    tracer = new Tracer<>(owner, application, store, this::keyedChanges);
    owner.settings.requireOtherNames(world.nodes.keySet());
    SplittableRandom ids = world.choices.numbers("ids of " + name);
    try {
      Topology topology = Topology.complete(world.nodes.keySet(), ChannelOrder.FIFO);
      if (world.origin != null && !owner.hasNewStore && StoredProcess.systemOf(store).isEmpty()) {
        Origin.applyOnce(
            world.origin, world.codec, SYSTEM, name, world.nodes.navigableKeySet(), store);
      }
      // The kit never loses or copies a store, so only a joining node runs the start-up check.
      // Otherwise, a test's call after a restart would have to wait for the network.
      Probes probes = owner.hasNewStore ? Probes.PEERS : Probes.SKIPPED;
      engine =
          new Engine<>(
              NodeConfig.of(SYSTEM, name, topology, ids::nextLong).forLibrary(probes),
              Adapters.toRuntime(tracer, owner.settings, world),
              Adapters.toRuntime(world.codec),
              store,
              world.network.transport(name),
              new Listener(),
              world.scheduler.now());
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (Store.StoreException e) {
      throw world.fail("%s can't start: %s".formatted(name, e.getMessage()), e);
    }
    snapshots = new Snapshots<>(new Actions(), world.codec, peers, () -> "" + ids.nextLong());
    engine.onMail(this::wake);
    world.network.join(name, Endpoint.of(engine));
    wake();
  }

  private Map<String, @Nullable Object> keyedChanges() {
    return engine.keyedChanges();
  }

  boolean isRunning() {
    return isRunning;
  }

  boolean isIdle() {
    return due > world.scheduler.now();
  }

  /** Returns whether the node has exactly the connections that are possible now. */
  boolean isConnected() {
    return (owner.isPaused() || !engine.hasMail())
        && peers.stream()
            .filter(peer -> !world.network.isSilent(name, peer))
            .filter(peer -> !world.network.isWaiting(name) && !world.network.isWaiting(peer))
            .allMatch(peer -> connected.contains(peer) == world.network.canConnect(name, peer));
  }

  /**
   * Returns {@code false} if this is a joining node, and a peer is out of reach or doesn't list it.
   */
  boolean canMeetPeers() {
    return !owner.hasNewStore
        || peers.stream()
            .allMatch(peer ->
                world.network.isOpen(name, peer) && world.node(peer).driver().peers.contains(name));
  }

  void wake() {
    plan(world.scheduler.now());
  }

  private void plan(long time) {
    if (isRunning && !owner.isPaused() && time < due) {
      cancelStep();
      due = time;
      long wait = Math.max(time, world.scheduler.now()) - world.scheduler.now();
      nextStep = world.scheduler.after(Math.max(wait, wait + world.delay(name)), this::step);
    }
  }

  void cancelStep() {
    if (nextStep != null) {
      world.scheduler.cancel(nextStep);
    }
    due = NEVER;
  }

  private void step() {
    cancelStep();
    store.beginStep();
    world.isInStep = true;
    try {
      tracer.requireSameState();
      engine.step(world.scheduler.now());
      tracer.requireSameState();
      plan(engine.hasMail() ? world.scheduler.now() : engine.nextStep());
    } catch (CrashingStore.Crash crash) {
      crash(" " + crash.getMessage());
    } catch (Throwable e) {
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
      owner.crashed(when);
      List.copyOf(awaited).forEach(future -> future.completeExceptionally(outcomeUnknown()));
    }
  }

  private OutcomeUnknownException outcomeUnknown() {
    return new OutcomeUnknownException(name + " has crashed");
  }

  /** Runs an action now, and returns its result once that is committed. */
  <T extends @Nullable Object> T commit(Function<NodeAccess<S, M>, T> action) {
    boolean mustWait = owner.hasNewStore;
    if (mustWait && world.depth >= TestNode.MAX_WAITING) {
      throw new RefusedException(RefusedException.Reason.BUSY, "too many calls wait for " + name);
    }
    CompletableFuture<T> result = enqueue(action);
    while (!result.isDone()) {
      if (!isRunning) {
        throw outcomeUnknown();
      } else if (owner.isPaused()) {
        owner.awaitResume(); // The action is already in the mailbox, so calls keep their order.
      } else if (mustWait) {
        world.runUntil(
            () -> result.isDone() || !owner.isActive(), Waits.MAX_SETTLING_TIME.toNanos());
      } else {
        step();
      }
    }
    return World.result(result);
  }

  /** Only a joining node must wait for its peers, because the kit never loses or copies a store. */
  private <T extends @Nullable Object> CompletableFuture<T> enqueue(
      Function<NodeAccess<S, M>, T> action) {
    return engine.call(owner.hasNewStore ? Need.CURRENT_STATE : Need.NOTHING, action);
  }

  <T extends @Nullable Object> T call(String event, BiFunction<A, Context<M>, T> action) {
    return change(access ->
        tracer.call(
            event, Adapters.toApi(access, world), context -> action.apply(application, context)));
  }

  private <T extends @Nullable Object> T change(Function<NodeAccess<S, M>, T> action) {
    return commit(access -> {
      EngineRefusedException refusal = engine.admission().ifRestoring();
      if (refusal != null) {
        throw refusal;
      }
      return action.apply(access);
    });
  }

  /** Commits an action that arranges for a reply. That comes within a step, or at a crash. */
  CompletableFuture<M> ask(BiConsumer<NodeAccess<S, M>, CompletableFuture<M>> action) {
    CompletableFuture<M> reply = new CompletableFuture<>();
    change(access -> {
      action.accept(access, reply);
      return true;
    });
    track(reply);
    return reply;
  }

  private void track(CompletableFuture<?> future) {
    awaited.add(future);
    var _ = future.whenComplete((_, _) -> awaited.remove(future));
    if (!isRunning) {
      future.completeExceptionally(outcomeUnknown());
    }
  }

  /** Records the timers that the node got from a saved snapshot, rather than from a call. */
  void noteTimers() {
    commit(access -> List.copyOf(access.keyedState(DueTime.MAP, DueTime.class).values()))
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
    track(result);
    var _ =
        enqueue(
                access -> {
                  action.accept(access);
                  return true;
                })
            .exceptionally(result::completeExceptionally);
  }

  /** A snapshot may outlive this process, and then fetches its journal through the next one. */
  private final class Actions implements Snapshots.Actions<S, M> {
    @Override
    public void start(CompletableFuture<?> result, Consumer<NodeAccess<S, M>> action) {
      owner.driver().start(result, action);
    }

    @Override
    public <T> T await(Supplier<CompletableFuture<T>> call) {
      owner.running();
      return world.await(call.get());
    }
  }

  private final class Listener implements NodeListener<S, M> {
    @Override
    public boolean needsContent(String requestId) {
      return snapshots.needsContent(requestId);
    }

    @Override
    public void decided(String requestId, DecidedSnapshot<S, M> decided) {
      snapshots.decided(requestId, decided);
    }

    @Override
    public void restoreEnded(String requestId, @Nullable String failure) {
      snapshots.restoreEnded(requestId, failure);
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
    public void attemptFailed(String service, String id, Throwable cause) {
      if (cause instanceof MalformedException) {
        world.unexpected("%s can't use %s".formatted(name, service), cause);
      } else if (cause instanceof TimeoutException) {
        world.log("timeout", "%s has no answer from %s in time".formatted(name, service));
      }
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      throw world.fail(reason, null);
    }
  }
}

package cutline.simulation;

import static cutline.runtime.time.Deadlines.NEVER;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.ChannelLimits;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.listener.OpenSnapshot;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.simulation.plan.Operation;
import cutline.trace.EventDetails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A process in a simulated world. When the process restarts, this instance stays and gets a new
 * {@link Engine}.
 */
final class SimulatedProcess implements BugInjector.Site {

  private static final String SYSTEM = "bank";
  private static final long DEFAULT_REACTION = 30_000;

  /** Matches the reasons that a process gives when it reaches one of its limits in bytes. */
  private static final Pattern TOO_LARGE =
      Pattern.compile("more than \\d+ MiB|was restarted while");

  private final SimulatedWorld world;
  private final int process;
  private final String name;
  private final SplittableRandom random;
  private final Duration largestDelay;
  final SimulatedStore store;
  final Oracle oracle;
  final boolean isCopy;
  private final LocalClock clock = new LocalClock();
  final SimulatedUser user;
  final List<SimulatedConnection> connections = new ArrayList<>();
  private @Nullable Engine<TracedState, TracedTransfer> engine;
  private @Nullable NodeAccess<TracedState, TracedTransfer> access;
  private @Nullable TracedBranch branch;
  private int incarnation;
  private long stepAt = NEVER;

  /** The maximum time that the process takes to react to an event, in nanoseconds. */
  private long reaction = DEFAULT_REACTION;

  private int sendsUntilDeath = Integer.MAX_VALUE;

  /** How long the process stays down after its next crash, in nanoseconds. */
  private long down;

  SimulatedProcess(SimulatedWorld world, int process) {
    this(world, process, world.oracle, new SimulatedStore(process, world.oracle), false);
  }

  private SimulatedProcess(
      SimulatedWorld world, int process, Oracle oracle, SimulatedStore store, boolean isCopy) {
    this.world = world;
    this.process = process;
    this.name = world.plan.topology().name(process);
    this.random = new SplittableRandom(world.plan.seed() * 1_000 - (isCopy ? 500 : 1) - process);
    this.largestDelay = Duration.ofNanos(world.plan.networkFaults().moneyDelay());
    this.oracle = oracle;
    this.store = store;
    this.isCopy = isCopy;
    this.user = new SimulatedUser(world, this);
  }

  SimulatedProcess copy() {
    Oracle other = new Oracle(oracle, process);
    return new SimulatedProcess(world, process, other, store.copy(other), true);
  }

  /** Returns this process with a store that has never been used. */
  SimulatedProcess withEmptyStore() {
    Oracle other = new Oracle(oracle, process);
    other.forget(process);
    return new SimulatedProcess(world, process, other, new SimulatedStore(process, other), true);
  }

  @Override
  public int process() {
    return process;
  }

  @Override
  public int processes() {
    return world.processes.size();
  }

  @Override
  public String name() {
    return name;
  }

  boolean isUp() {
    return engine != null;
  }

  int incarnation() {
    return incarnation;
  }

  Engine<TracedState, TracedTransfer> engine() {
    return Objects.requireNonNull(engine);
  }

  NodeAccess<TracedState, TracedTransfer> access() {
    return Objects.requireNonNull(access);
  }

  long localTime() {
    return clock.read(world.eventQueue.now());
  }

  void countEvent() {
    world.countEvent();
  }

  void log(EventDetails details) {
    if (world.trace != null && !isCopy) {
      world.trace.take(process, world.eventQueue.now(), details);
    }
  }

  /**
   * Starts this process as a node of the library, with these processes as its system. Unlike a
   * bank's member, a node may get more peers at its next start.
   */
  void startAsNode(List<String> names) {
    start(Topology.complete(names, ChannelOrder.FIFO), true);
  }

  private void start(Topology topology, boolean isLibrary) {
    incarnation++;
    store.open(world.injector.keepsTornWrites());
    TracedBranch started = new TracedBranch(process, world.bank, oracle);
    NodeConfig config =
        new NodeConfig(
            SYSTEM,
            name,
            topology,
            () -> world.injector.nonce(this, random.nextLong()),
            Limits.DEFAULT,
            () -> world.network.moneyDelay(process),
            () -> largestDelay,
            world.plan.limits(name),
            world.plan.snapshotLimits(name),
            isLibrary,
            NodeConfig.Probes.PEERS);
    try {
      engine =
          new Engine<>(
              config,
              started,
              world.codec,
              world.injector.store(this, store),
              (peer, dialer) ->
                  world.network.dial(
                      this, world.processes.get(world.plan.topology().index(peer)), dialer),
              new ProcessListener(world, this),
              localTime());
    } catch (Store.StoreException e) {
      throw Law.DURABLE_BEFORE_SENT.broken("%s cannot read its store: %s", name, e.getMessage());
    }
    if (!started.isRecovered) {
      oracle.started(process, oracle.first(process));
    }
    started.isRunning = true;
    branch = started;
    engine.post(given -> access = given);
    user.repeat();
    wake();
  }

  private void die(Operation.CrashPoint where) {
    log(new EventDetails.Kill());
    if (where == Operation.CrashPoint.WHILE_SENDING) {
      user.noteUnreportedDecisions(undecided());
    }
    user.died();
    engine = null;
    access = null;
    branch = null;
    stepAt = NEVER;
    disarm();
    List<SimulatedConnection> ends = List.copyOf(connections);
    connections.clear();
    ends.forEach(SimulatedConnection::die);
    world.eventQueue.at(world.eventQueue.now() + down, this::startUnlessUp);
  }

  void startUnlessUp() {
    if (!isUp()) {
      start(world.plan.topology(), false);
    }
  }

  void crash(Operation.Crash crash) {
    if (!isUp()) {
      return;
    }
    down = crash.down();
    switch (crash.where()) {
      case BETWEEN_STEPS -> die(crash.where());
      case WHILE_SENDING -> sendsUntilDeath = crash.skipped();
      case BEFORE_SYNC, TORN_WRITE, AFTER_COMMIT, WHILE_ROLLING_BACK, WHILE_MERGING ->
          store.trap(crash.where(), crash.skipped());
    }
  }

  void stop() {
    if (isUp()) {
      down = NEVER / 2;
      die(Operation.CrashPoint.BETWEEN_STEPS);
    }
  }

  void disarm() {
    store.disarm();
    sendsUntilDeath = Integer.MAX_VALUE;
  }

  void mayDieSending() {
    if (sendsUntilDeath-- == 0) {
      throw new SimulatedCrash(Operation.CrashPoint.WHILE_SENDING);
    }
  }

  void reactsWithin(long nanos) {
    reaction = nanos;
  }

  void reactsAsUsual() {
    reaction = DEFAULT_REACTION;
  }

  void wake() {
    stepAt(world.eventQueue.now() + reaction());
  }

  private long reaction() {
    return random.nextBoolean() ? 0 : random.nextLong(reaction);
  }

  void setClockRate(int rate) {
    clock.setRate(rate, world.eventQueue.now());
    planNextStep();
  }

  private void planNextStep() {
    Engine<TracedState, TracedTransfer> current = engine;
    if (current != null && !current.isHalted()) {
      long next = clock.whenShows(current.nextStep());
      if (next < NEVER) {
        stepAt(
            Math.max(next, world.eventQueue.now())
                + (reaction > DEFAULT_REACTION ? reaction() : 0));
      }
    }
  }

  private void stepAt(long time) {
    if (time < stepAt) {
      stepAt = time;
      int current = incarnation;
      world.eventQueue.at(
          time,
          () -> {
            if (stepAt == time && incarnation == current) {
              step();
            }
          });
    }
  }

  private void step() {
    Engine<TracedState, TracedTransfer> current = engine;
    if (current == null || current.isHalted()) {
      return;
    }
    stepAt = NEVER;
    world.countEvent();
    world.network.addToDigest(process);
    if (branch != null && branch.isUnchecked) {
      current.post(branch::checkKeyedState);
    }
    try {
      current.step(localTime());
    } catch (SimulatedCrash death) {
      die(death.where);
      return;
    }
    if (world.checksInvariants) {
      checkInvariants(current);
    }
    planNextStep();
  }

  private void checkInvariants(Engine<?, ?> current) {
    try {
      current.checkInvariants();
    } catch (AssertionError e) {
      throw Law.NO_BUG.broken("%s has a %s", name, e.getMessage());
    }
  }

  /** Returns whether the process has reached a limit at which it may decline snapshots. */
  boolean isOverloaded() {
    ChannelLimits limits = world.plan.limits(name);
    return undecided().size() >= Limits.DEFAULT.maxSnapshots()
        || access().peers().stream()
            .anyMatch(peer -> peer.messagesBlocked() >= limits.undelivered())
        || IntStream.of(world.plan.topology().outgoing(process))
            .anyMatch(to -> access().unacknowledged(oracle.name(to)) > 2L * limits.backlog());
  }

  /** Returns whether a failure is blamed on a channel from or to this process that was blocked. */
  boolean isBehindBlockedChannel(String reason) {
    return world.blockedChannels.stream()
        .filter(channel -> channel.from().equals(name) || channel.to().equals(name))
        .anyMatch(channel -> reason.startsWith("channel " + channel + " is blocked with "));
  }

  /** Returns whether the plan has given the process a tiny heap, which explains this failure. */
  boolean lacksHeap(@Nullable String reason) {
    return !world.plan.snapshotLimits(name).equals(SnapshotLimits.DEFAULT)
        && TOO_LARGE.matcher(String.valueOf(reason)).find();
  }

  @Override
  public void post(Consumer<NodeAccess<TracedState, TracedTransfer>> action) {
    Engine<TracedState, TracedTransfer> current = engine;
    if (current != null) {
      current.post(action);
      wake();
    }
  }

  /** Runs an action as a user's request. The result says whether the process has confirmed it. */
  CompletableFuture<Boolean> request(Consumer<NodeAccess<TracedState, TracedTransfer>> action) {
    CompletableFuture<Boolean> isConfirmed =
        engine()
            .call(
                Need.CURRENT_STATE,
                own -> {
                  action.accept(own);
                  return true;
                });
    wake();
    return isConfirmed.exceptionally(failure -> {
      if (!(failure instanceof EngineRefusedException || failure instanceof TracedBranch.Thrown)) {
        // The future would swallow an exception.
        post(_ -> {
          throw failure instanceof RuntimeException bug ? bug : new IllegalStateException(failure);
        });
      }
      return false;
    });
  }

  void pay(Operation.Pay pay) {
    TracedBranch payer = branch;
    if (payer == null) {
      return;
    }
    switch (pay.manner()) {
      case NOTED, TICK_THROWS -> {
        payer.payAtNextTick(pay);
        wake();
      }
      default -> {
        var _ = request(own -> payer.pay(pay, own));
      }
    }
  }

  /** Makes the process commit, by changing its state without sending or receiving a message. */
  void changeState() {
    pay(new Operation.Pay(world.eventQueue.now(), name, name, 1, Operation.Manner.NOTED));
  }

  /** Has the failed messages delivered again, by a retry or by a restart. */
  void recoverIfItThrew() {
    TracedBranch current = branch;
    if (current == null || !current.hasThrown) {
      return;
    }
    if (random.nextBoolean()) {
      post(own -> own.blockedMessages().forEach(message -> own.retry(message.id())));
    } else {
      down = 1;
      die(Operation.CrashPoint.BETWEEN_STEPS);
    }
  }

  @Override
  public boolean isBlocked(String from) {
    return oracle.isFifo(oracle.topology.index(from), process)
        && access().blockedMessages().stream().anyMatch(message -> message.from().equals(from));
  }

  @Override
  public boolean hasFullChannel() {
    int limit = world.plan.limits(name).backlog();
    return access != null
        && IntStream.of(world.plan.topology().outgoing(process))
            .anyMatch(to -> access().unacknowledged(oracle.name(to)) >= limit);
  }

  @Override
  public void deliver(int from, byte[] encoded) {
    try {
      TracedTransfer message = world.codec.decodeMessage(encoded);
      Objects.requireNonNull(branch).accept(world.oracle.name(from), message, access());
    } catch (MalformedException e) {
      throw new AssertionError("an encoded message cannot be decoded", e);
    }
  }

  @Override
  public List<ArrivedMessage<TracedTransfer>> outboxOf(int sender) {
    NodeAccess<TracedState, TracedTransfer> other = world.processes.get(sender).access;
    if (other == null) {
      return List.of();
    }
    return other.unacknowledgedMessages(name).stream()
        .map(message -> {
          ByteString bytes = ByteString.copyFrom(world.codec.encodeMessage(message));
          return new ArrivedMessage<>(
              world.oracle.name(sender), 0, List.of(), bytes, message, new ArrayList<>());
        })
        .toList();
  }

  @Override
  public List<SnapshotId> undecided() {
    return access().openSnapshots().stream().map(OpenSnapshot::id).toList();
  }
}

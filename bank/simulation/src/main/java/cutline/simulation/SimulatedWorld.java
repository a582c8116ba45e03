package cutline.simulation;

import cutline.bank.domain.Bank;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs a bank's production code on a simulated network, with simulated stores and clocks. The plan
 * alone determines what happens and when.
 */
public final class SimulatedWorld {

  private static final int MAX_EVENTS = 50_000;
  private static final long SETTLE_TIMEOUT = Duration.ofMinutes(1).toNanos();

  /** How long the world continues to run after the last fault. */
  private static final long WATCH_TIME = Duration.ofMinutes(2).toNanos();

  /** The time between snapshots during an {@link Operation.Absence}, in nanoseconds. */
  private static final long SNAPSHOT_INTERVAL = 100_000;

  final Plan plan;
  final EventQueue eventQueue = new EventQueue();
  final Oracle oracle;
  final TracedCodec codec;
  final Bank bank;
  final BugInjector injector;
  final @Nullable EventTrace trace;
  final SimulatedNetwork network;
  final List<SimulatedProcess> processes = new ArrayList<>();
  final Set<SnapshotId> started = new LinkedHashSet<>();
  final RestorePoints restorePoints = new RestorePoints(this);

  /** The snapshots that a process has declined while it was overloaded. */
  final Set<@Nullable SnapshotId> declined = new HashSet<>();

  /**
   * The channels that have been blocked at some time. Their senders may not know yet if that is
   * over.
   */
  final Set<Channel> blockedChannels = new HashSet<>();

  /**
   * Whether processes run their expensive checks after every step. With a planted bug they don't,
   * because its purpose is to show that the laws notice the harm.
   */
  boolean checksInvariants;

  private final List<@Nullable SnapshotId> decided = new ArrayList<>();

  /**
   * Whether a process that was down during hundreds of snapshots is still catching up. Until it has
   * caught up, new snapshots may be incomplete.
   */
  boolean isCatchingUp;

  private @Nullable OldCopyFault copy;
  private Operation.@Nullable WrongStore wrongStore;

  /**
   * Whether a process has been started from an old copy of its data. From then on, warnings are
   * justified and break no law.
   */
  boolean isCopyStarted;

  private int events;
  private long lastEventAt;
  private int inFlight;

  SimulatedWorld(Plan plan, BugInjector injector, @Nullable EventTrace trace) {
    this.plan = plan;
    this.injector = injector;
    this.checksInvariants = injector.equals(BugInjector.NONE);
    this.trace = trace;
    this.oracle = new Oracle(plan.topology(), plan.openingBalances());
    oracle.hasKeyedState = injector.allowsKeyedState();
    this.bank = new Bank(Bank.Mode.CONTROLLER, plan.opening());
    this.codec = new TracedCodec(oracle.total, oracle);
    this.network = new SimulatedNetwork(eventQueue, plan, injector);
    for (int process = 0; process < plan.topology().size(); process++) {
      processes.add(new SimulatedProcess(this, process));
    }
  }

  /** Runs a world until it ends or breaks a law. Each run needs a new {@code injector}. */
  public static WorldOutcome run(Plan plan, BugInjector injector, @Nullable EventTrace trace) {
    SimulatedWorld world = new SimulatedWorld(plan, injector, trace);
    BrokenLaw broken = null;
    try {
      world.run();
    } catch (BrokenLaw.Found e) {
      broken = e.what;
    } catch (RuntimeException | AssertionError e) {
      broken = new BrokenLaw(Law.NO_BUG, "unexpected exception: " + describe(e));
    }
    return new WorldOutcome(
        world.events, world.oracle.complete.size(), world.inFlight, world.network.digest(), broken);
  }

  private static String describe(Throwable e) {
    StackTraceElement[] trace = e.getStackTrace();
    return e + (trace.length == 0 ? "" : " at " + trace[0]);
  }

  void countEvent() {
    events++;
    lastEventAt = eventQueue.now();
  }

  boolean isCalmFor(long nanos) {
    return eventQueue.now() > plan.end() + nanos;
  }

  void decided(@Nullable SnapshotId id) {
    decided.add(id);
  }

  boolean isDecided(@Nullable SnapshotId id) {
    return decided.contains(id);
  }

  void completed(SnapshotResult<TracedState, TracedTransfer> snapshot) {
    oracle.complete.add(snapshot);
    SnapshotCheck.check(oracle, snapshot, Objects.requireNonNull(snapshot.id()));
    inFlight += snapshot.channels().isEmpty() ? 0 : 1;
  }

  void run() {
    Set<String> late = new HashSet<>();
    for (Operation operation : plan.operations()) {
      if (operation instanceof Operation.Join) {
        late.add(operation.process());
      }
      eventQueue.at(operation.at(), () -> act(operation, process(operation.process())));
    }
    for (SimulatedProcess process : processes) {
      if (!late.contains(process.name())) {
        eventQueue.at(0, process::startUnlessUp);
      }
    }
    eventQueue.at(plan.end(), this::calm);
    settle();
    if (isCatchingUp) {
      isCatchingUp = false;
      processes.getFirst().user.initiate(SETTLE_TIMEOUT / 4);
      settle();
    }
    // Processes delete acknowledged messages only when they commit, so make each process commit
    // before checking that the messages are gone.
    for (int commit = 0; commit < 2; commit++) {
      processes.forEach(SimulatedProcess::changeState);
      settle();
    }
    for (SimulatedProcess process : processes) {
      if (!process.isUp()) {
        throw Law.COMES_TO_REST.broken("%s is no longer running", process.name());
      }
      process.user.atRest();
    }
    oracle.atRest();
    processes.forEach(process -> process.store.requireForgotten(process.name(), processes.size()));
    restorePoints.atRest();
    if (lastEventAt > plan.end() + SETTLE_TIMEOUT) {
      throw neverSettles();
    }
    if (copy != null) {
      isCopyStarted = true;
      copy.start(plan.end() + WATCH_TIME);
    } else if (wrongStore != null) {
      new WrongStoreFault(this, process(wrongStore.process()), wrongStore)
          .run(plan.end() + WATCH_TIME);
    }
  }

  void settle() {
    until(plan.end() + WATCH_TIME);
  }

  void until(long time) {
    while (eventQueue.next() < time) {
      if (events > MAX_EVENTS) {
        throw neverSettles();
      }
      eventQueue.runNext();
    }
  }

  private BrokenLaw.Found neverSettles() {
    return Law.COMES_TO_REST.broken(
        "the last fault ended at %d ms, but the world was still busy at %d ms",
        plan.end() / 1_000_000, lastEventAt / 1_000_000);
  }

  private SimulatedProcess process(String name) {
    return processes.get(plan.topology().index(name));
  }

  private void act(Operation operation, SimulatedProcess process) {
    switch (operation) {
      case Operation.Pay pay -> process.pay(pay);
      case Operation.Initiate initiate -> process.user.initiate(initiate.timeout());
      case Operation.Restore restore -> process.user.restore(restore.back(), restore.timeout());
      case Operation.Crash crash -> process.crash(crash);
      case Operation.Partition partition -> {
        network.block(partition, 1);
        eventQueue.at(partition.until(), () -> heal(partition));
      }
      case Operation.Slow slow -> {
        process.reactsWithin(slow.reaction());
        eventQueue.at(slow.until(), process::reactsAsUsual);
      }
      case Operation.Clock clock -> {
        process.setClockRate(clock.rate());
        eventQueue.at(clock.until(), () -> process.setClockRate(1));
      }
      case Operation.Absence absence -> leave(absence, process);
      case Operation.Copy made -> copy = new OldCopyFault(this, process, made.keepsOriginal());
      case Operation.WrongStore wrong -> wrongStore = wrong;
      case Operation.Window _, Operation.Heap _ -> {}
      case Operation.Join _ -> process.startUnlessUp();
    }
  }

  private void leave(Operation.Absence absence, SimulatedProcess process) {
    isCatchingUp = true;
    long at = absence.at();
    long away = absence.snapshots() * SNAPSHOT_INTERVAL;
    process.crash(
        new Operation.Crash(at, process.name(), Operation.CrashPoint.BETWEEN_STEPS, 0, away));
    SimulatedUser user = process(absence.initiator()).user;
    for (long next = at; next < at + away; next += SNAPSHOT_INTERVAL) {
      eventQueue.at(next, () -> user.initiate(0));
    }
  }

  private void heal(Operation.Partition partition) {
    if (eventQueue.now() < plan.end()) {
      network.block(partition, -1);
    }
  }

  private void calm() {
    network.calm();
    oracle.areFailuresOver = true;
    for (SimulatedProcess process : processes) {
      process.disarm();
      process.reactsAsUsual();
      process.setClockRate(1);
      process.recoverIfItThrew();
      process.startUnlessUp();
    }
  }
}

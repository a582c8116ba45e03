package cutline.testkit;

import cutline.api.GlobalSnapshot;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses one seed's delays, crashes, cuts, snapshots and restores.
 *
 * <p>A fault at a random time would nearly always hit an idle system. So faults follow the calls to
 * the applications, and the nth call of a kind is hit with 1/n of the first one's probability. A
 * rare step, such as a refund, is therefore tested about as well as a heartbeat.
 *
 * <p>One fault can hide the bugs that another would reveal, so each seed has its own rates, some of
 * them zero (swarm testing: Groce, Zhang, Eide, Chen and Regehr 2012).
 */
final class Faults<S, M> implements Chance {

  private static final long MILLISECOND = Duration.ofMillis(1).toNanos();
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long USUAL_DELAY = MILLISECOND / 5;
  private static final long MAX_DELAY = 2 * SECOND;
  private static final List<Double> RATES = List.of(0.0, 0.05, 0.2, 0.5);
  private static final int MANY_CALLS = 20_000;
  private static final double SNAPSHOT_RATE = 2;
  private static final double RESTORE_RATE = 0.3;

  /** Long, so that a snapshot can span an outage. */
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofDays(1);

  private final World<S, M> world;
  private final Scenario<S, M> scenario;
  private final ObjLongConsumer<GlobalSnapshot<S, M>> checker;
  private final Random random;
  private final double crashRate;
  private final double cutRate;
  private final Map<String, Integer> calls = new HashMap<>();

  /** For each outage, the action that ends it. */
  private final Map<List<String>, Runnable> repairs = new LinkedHashMap<>();

  private @Nullable String restorable;
  private boolean isOver;

  /** {@code checker} gets each complete snapshot, with the time at which it began. */
  Faults(
      World<S, M> world, Scenario<S, M> scenario, ObjLongConsumer<GlobalSnapshot<S, M>> checker) {
    this.world = world;
    this.scenario = scenario;
    this.checker = checker;
    this.random = world.random;
    this.crashRate = pick(RATES);
    this.cutRate = pick(RATES);
  }

  void begin() {
    world.chance = this;
  }

  /** Ends all outages, including those that the test has caused, and lets the nodes connect. */
  void end() {
    isOver = true;
    List.copyOf(repairs.keySet()).forEach(this::repair);
    for (TestNode<S, M, ?> node : world.nodes.values()) {
      world.nodes.keySet().forEach(other -> world.network.heal(node.name, other));
      restartIfDown(node);
    }
    world.resumeDialing();
    world.advance(Duration.ofNanos(MAX_DELAY));
    world.awaitConnections();
  }

  @Override
  public long delay() {
    double kind = isOver ? 0 : random.nextDouble();
    return upTo(kind < 0.8 ? USUAL_DELAY : kind < 0.98 ? 10 * MILLISECOND : MAX_DELAY);
  }

  /** Returns the time between two requests. Most overlap, but a few are far apart. */
  long pause() {
    double kind = random.nextDouble();
    return kind < Math.min(0.1, 3.0 / scenario.requests)
        ? outage()
        : kind < 0.3 ? upTo(SECOND) : delay();
  }

  private long outage() {
    double kind = random.nextDouble();
    if (kind < 0.3) {
      return upTo(MILLISECOND);
    }
    long wait = world.waits.pick(random, scenario.settlingTime);
    return kind < 0.5 ? upTo(wait) : wait + upTo(wait);
  }

  @Override
  public boolean strikes(TestNode<?, ?, ?> node, String kind) {
    if (isOver) {
      return false;
    }
    int count = calls.merge(kind, 1, Integer::sum);
    boolean isFrequentTimer = count == MANY_CALLS && kind.startsWith(node.name + " timer");
    if (isFrequentTimer && scenario.settlingTime == null && !world.tally.hasWarned) {
      world.tally.hasWarned = true;
      System.getLogger("cutline.testkit")
          .log(
              Level.WARNING,
              "Seeds are slow, because a frequent timer keeps firing during outages that outlast a long one. Shorten them with settleFor.");
    }
    maybe(SNAPSHOT_RATE / count, this::snapshot);
    maybe(cutRate / count, () -> cut(node.name, pick(List.copyOf(world.nodes.keySet()))));
    maybe(crashRate / count / 3, () -> crash(pick(List.copyOf(world.nodes.values()))));
    maybe(scenario.restores ? RESTORE_RATE / count : 0, this::restore);
    boolean crashes = random.nextDouble() < crashRate / count;
    if (crashes) {
      world.scheduler.after(0, () -> crash(node));
    }
    return crashes;
  }

  /** To a node, an answer that is late is like a cut connection to the fake. */
  @Override
  public void pass(String node, Runnable answer) {
    int count = calls.merge(node, 1, Integer::sum);
    if (!isOver && random.nextDouble() < cutRate / count) {
      planRepair(List.of(node, "answer", "" + count), answer);
    } else {
      answer.run();
    }
  }

  /** With this probability, schedules an action for a moment after the current step. */
  private void maybe(double probability, Runnable action) {
    if (random.nextDouble() < probability) {
      world.scheduler.after(
          random.nextBoolean() ? 0 : delay(),
          () -> {
            if (!isOver) {
              action.run();
            }
          });
    }
  }

  private void crash(TestNode<?, ?, ?> node) {
    node.crash();
    planRepair(List.of(node.name), () -> restartIfDown(node));
  }

  private static void restartIfDown(TestNode<?, ?, ?> node) {
    if (!node.isRunning()) {
      node.restart();
    }
  }

  private void cut(String node, String other) {
    if (!node.equals(other) && world.network.canConnect(node, other)) {
      world.cut(node, other);
      planRepair(List.of(node, other), () -> world.heal(node, other));
    }
  }

  private void planRepair(List<String> outage, Runnable repair) {
    if (repairs.putIfAbsent(outage, repair) == null) {
      world.scheduler.after(outage(), () -> repair(outage));
    }
  }

  private void repair(List<String> outage) {
    Runnable repair = repairs.remove(outage);
    if (repair != null) {
      repair.run();
      maybe(1, this::snapshot);
    }
  }

  private void snapshot() {
    TestNode<S, M, ?> initiator = pick(List.copyOf(world.nodes.values()));
    if (initiator.isRunning()) {
      long began = world.scheduler.now();
      // A snapshot may fail amid the faults. Rules run later, because the node is in its step.
      var unused =
          initiator
              .incarnation()
              .snapshot(SNAPSHOT_TIMEOUT)
              .thenAccept(taken -> world.scheduler.after(0, () -> taken(taken, began)));
    }
  }

  private void taken(GlobalSnapshot<S, M> snapshot, long began) {
    checker.accept(snapshot, began);
    if (restorable == null || random.nextInt(4) == 0) {
      restorable = snapshot.id();
    }
  }

  private void restore() {
    TestNode<S, M, ?> coordinator = pick(List.copyOf(world.nodes.values()));
    if (restorable != null && coordinator.isRunning()) {
      var unused = coordinator.incarnation().restore(restorable); // It may fail, too.
    }
  }

  private long upTo(long limit) {
    return (long) (random.nextDouble() * limit);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

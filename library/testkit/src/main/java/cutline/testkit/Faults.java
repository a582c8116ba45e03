package cutline.testkit;

import static cutline.testkit.Choices.Kind.DELAY;
import static cutline.testkit.Choices.Kind.FAULT;
import static cutline.testkit.Choices.Kind.GAP;
import static cutline.testkit.Choices.Kind.SNAPSHOT;

import cutline.api.GlobalSnapshot;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses one seed's delays, outages, snapshots and restores.
 *
 * <p>A fault at a random time would nearly always hit an idle system. So faults follow the calls to
 * the applications, and the nth call of a kind is hit with 1/n of the first one's probability. A
 * rare step, such as a refund, is therefore tested about as well as a heartbeat.
 *
 * <p>One fault can hide the bugs that another would reveal, so each seed has its own rates, some of
 * them zero (swarm testing: Groce, Zhang, Eide, Chen and Regehr 2012).
 */
final class Faults<S, M> {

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
  private final Choices choices;
  private final double crashRate;
  private final double cutRate;
  private final double stallRate;
  private final double serviceRate;
  private final Map<String, Integer> calls = new HashMap<>();

  /** For each outage, the action that ends it. */
  private final Set<Runnable> repairs = new LinkedHashSet<>();

  /** The nodes whose restart is planned. */
  private final Set<String> crashed = new HashSet<>();

  private @Nullable String restorable;
  private boolean isOver;

  /** {@code checker} gets each complete snapshot, with the time at which it began. */
  Faults(
      World<S, M> world, Scenario<S, M> scenario, ObjLongConsumer<GlobalSnapshot<S, M>> checker) {
    this.world = world;
    this.scenario = scenario;
    this.checker = checker;
    this.choices = world.choices;
    Random random = new Random(choices.numbers("rates").nextLong());
    this.crashRate = pick(random, RATES);
    this.cutRate = pick(random, RATES);
    this.stallRate = pick(random, RATES);
    this.serviceRate = pick(random, RATES);
  }

  /** Ends all outages, including those that the test has caused, and lets the nodes connect. */
  void end() {
    isOver = true;
    List.copyOf(repairs).forEach(this::repair);
    world.network.healAll();
    for (TestNode<S, M, ?> node : world.nodes.values()) {
      node.resume();
      restartIfDown(node);
    }
    world.advance(Duration.ofNanos(MAX_DELAY));
    world.awaitConnections();
  }

  boolean isOver() {
    return isOver;
  }

  /** See {@link World#delay}. */
  long delay(Object of) {
    SplittableRandom numbers = choices.numbers(of);
    Random late = choices.maybe(DELAY, numbers, isOver ? 0 : 0.2);
    return late == null ? Math.floorMod(numbers.nextLong(), USUAL_DELAY) : longDelay(late);
  }

  private static long longDelay(Random random) {
    return upTo(random, random.nextDouble() < 0.9 ? 10 * MILLISECOND : MAX_DELAY);
  }

  /** Returns the time between two requests. Most overlap, but a few are far apart. */
  long gap() {
    Random random = choices.maybe(GAP, choices.numbers("a gap"), 0.3);
    if (random == null) {
      return delay("a request");
    }
    boolean isFar = random.nextDouble() * 0.3 < Math.min(0.1, 3.0 / scenario.requests);
    return isFar ? outage(random) : upTo(random, SECOND);
  }

  private long outage(Random random) {
    if (choices.maybe(DELAY, new SplittableRandom(random.nextLong()), 0.7) == null) {
      return upTo(random, MILLISECOND);
    }
    long wait = world.waits.pick(random, scenario.settlingTime);
    return random.nextDouble() < 0.3 ? upTo(random, wait) : wait + upTo(random, wait);
  }

  /**
   * Schedules the faults that follow a delivery, timer or call. Calls have the same {@code kind} if
   * they differ only in their values. The call isn't committed yet, and its store may crash.
   */
  void afterCall(TestNode<?, ?, ?> node, String kind, CrashingStore store) {
    if (isOver) {
      return;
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
    SplittableRandom numbers = choices.numbers(kind);
    soon(choices.maybe(SNAPSHOT, numbers, SNAPSHOT_RATE / count), this::snapshot);
    soon(choices.maybe(FAULT, numbers, cutRate / count), random -> cut(node, random));
    soon(choices.maybe(FAULT, numbers, stallRate / count), random -> pauseOrStall(node, random));
    soon(
        choices.maybe(FAULT, numbers, crashRate / count / 3), random -> crash(any(random), random));
    soon(
        choices.maybe(FAULT, numbers, scenario.restores ? RESTORE_RATE / count : 0), this::restore);
    Random crash = choices.maybe(FAULT, numbers, crashRate / count);
    if (crash != null) {
      store.crashAnywhere(crash);
      after(0, () -> crash(node, crash));
    }
  }

  /** Runs a fake's answer now, or after an outage, as if the connection to the fake were cut. */
  void pass(String node, Runnable answer) {
    int count = calls.merge(node, 1, Integer::sum);
    Random late =
        choices.maybe(FAULT, choices.numbers("answer to " + node), isOver ? 0 : cutRate / count);
    if (late == null) {
      answer.run();
    } else {
      planRepair(late, answer);
    }
  }

  /** Carries an attempt to a service, or its answer, and may lose, delay or double it. */
  void carry(String kind, String what, Runnable arrival) {
    int count = calls.merge(kind, 1, Integer::sum);
    Random fault =
        choices.maybe(FAULT, choices.numbers(kind), isOver ? 0 : 2 * serviceRate / count);
    String fate = fault == null ? null : pick(fault, List.of("lost", "held up", "doubled"));
    if (fate == null || fate.equals("doubled")) {
      world.scheduler.after(delay(kind), arrival);
    }
    if (fault != null) {
      world.log("service fault", what + " is " + fate);
      if (!"lost".equals(fate)) {
        planRepair(fault, arrival);
      }
    }
  }

  /** If the action was chosen, schedules it for a moment after the current step. */
  private void soon(@Nullable Random chosen, Consumer<Random> action) {
    if (chosen != null) {
      long usual = chosen.nextBoolean() ? 0 : upTo(chosen, USUAL_DELAY);
      Random late = choices.maybe(DELAY, new SplittableRandom(chosen.nextLong()), 0.1);
      after(late == null ? usual : longDelay(late), () -> action.accept(chosen));
    }
  }

  private void after(long delay, Runnable fault) {
    world.scheduler.after(
        delay,
        () -> {
          if (!isOver) {
            fault.run();
          }
        });
  }

  private void crash(TestNode<?, ?, ?> node, Random random) {
    node.crash();
    if (crashed.add(node.name)) {
      planRepair(
          random,
          () -> {
            crashed.remove(node.name);
            restartIfDown(node);
          });
    }
  }

  static void restartIfDown(TestNode<?, ?, ?> node) {
    if (!node.isRunning()) {
      node.restart();
    }
  }

  /** Cuts a node off from another, or from all others. */
  private void cut(TestNode<?, ?, ?> node, Random random) {
    String other = any(random).name;
    boolean isolates = other.equals(node.name) || random.nextInt(5) == 0;
    List<String> lost =
        (isolates ? node.others() : List.of(other))
            .stream().filter(each -> world.network.canConnect(node.name, each)).toList();
    if (!lost.isEmpty()) {
      world.network.cut(node.name, lost);
      planRepair(random, () -> world.network.heal(node.name, lost));
    }
  }

  /** Pauses a node, or holds up one direction of a connection. Nobody is told. */
  private void pauseOrStall(TestNode<?, ?, ?> node, Random random) {
    if (node.others().isEmpty() || random.nextBoolean()) {
      if (node.isActive()) {
        node.pauseBySeed();
        planRepair(random, node::resumeIfPausedBySeed);
      }
      return;
    }
    List<String> pair = List.of(node.name, pick(random, node.others()));
    List<String> route = random.nextBoolean() ? pair : pair.reversed();
    String messages = "the messages from %s to %s".formatted(route.getFirst(), route.getLast());
    if (world.network.stall(route)) {
      world.tally.stalls++;
      world.log("stall", messages + " are held up");
      planRepair(
          random,
          () -> {
            world.log("release", messages + " flow again");
            world.network.release(route);
          });
    }
  }

  private void planRepair(Random random, Runnable repair) {
    repairs.add(repair);
    Random snapshot = choices.maybe(SNAPSHOT, new SplittableRandom(random.nextLong()), 1);
    world.scheduler.after(
        outage(random),
        () -> {
          repair(repair);
          soon(snapshot, this::snapshot);
        });
  }

  private void repair(Runnable repair) {
    if (repairs.remove(repair)) {
      repair.run();
    }
  }

  private void snapshot(Random random) {
    TestNode<S, M, ?> initiator = any(random);
    if (initiator.isActive()) {
      long began = world.scheduler.now();
      // A snapshot may fail amid the faults. Rules run later, because the node is in its step.
      var _ =
          initiator
              .driver()
              .snapshot(SNAPSHOT_TIMEOUT)
              .thenAccept(taken -> world.scheduler.after(0, () -> taken(taken, began, random)));
    }
  }

  private void taken(GlobalSnapshot<S, M> snapshot, long began, Random random) {
    checker.accept(snapshot, began);
    if (restorable == null || random.nextInt(4) == 0) {
      restorable = snapshot.id();
    }
  }

  private void restore(Random random) {
    TestNode<S, M, ?> coordinator = any(random);
    if (restorable != null && coordinator.isActive()) {
      var _ = coordinator.driver().restore(restorable); // It may fail, too.
    }
  }

  private static long upTo(Random random, long limit) {
    return (long) (random.nextDouble() * limit);
  }

  private TestNode<S, M, ?> any(Random random) {
    return pick(random, List.copyOf(world.nodes.values()));
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

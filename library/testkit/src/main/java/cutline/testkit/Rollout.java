package cutline.testkit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * One seed's rolling restart, which adds the scenario's joining nodes. Its progress is counted in
 * requests rather than in time, so that the workload continues during it, and usually after it.
 */
final class Rollout<S, M> {

  private static final int MAX_REQUESTS_BETWEEN_RESTARTS = 2;

  private final World<S, M> world;
  private final Faults<S, M> faults;
  private final List<TestNode<S, M, ?>> joiningNodes;
  private final Deque<TestNode<S, M, ?>> remaining = new ArrayDeque<>();
  private final Random random;

  /** The number of the request before which the next node restarts. */
  private int next;

  Rollout(World<S, M> world, Scenario<S, M> scenario, Faults<S, M> faults) {
    this.world = world;
    this.faults = faults;
    joiningNodes = new ArrayList<>(scenario.joiningNodes);
    random = new Random(world.choices.numbers("the rollout").nextLong());
    next = random.nextInt(Math.max(1, scenario.requests));
  }

  /** Makes the restarts that are due before this request. */
  void continueTo(int request) {
    if (next <= request && !joiningNodes.isEmpty()) {
      joiningNodes.forEach(world::grow);
      joiningNodes.clear();
      List<TestNode<S, M, ?>> order = new ArrayList<>(world.nodes.values());
      Collections.shuffle(order, random);
      remaining.addAll(order);
    }
    while (next <= request && !remaining.isEmpty()) {
      TestNode<S, M, ?> node = remaining.remove();
      node.crash();
      world.advance(Duration.ofNanos(faults.gap()));
      Faults.restartIfDown(node);
      next += random.nextInt(MAX_REQUESTS_BETWEEN_RESTARTS + 1);
    }
  }
}

package cutline.simulation;

import cutline.runtime.listener.PeerStatus;
import cutline.simulation.plan.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Starts a process on a store that lacks its last start. No message tells a copy from the original,
 * but the wrong store must confirm nothing, and must not keep the right one out afterwards.
 */
final class WrongStoreFault {

  /** A service manager would restart the process, which raises its incarnation each time. */
  private static final int STARTS = 3;

  private static final long UPTIME = Duration.ofSeconds(2).toNanos();

  private final SimulatedWorld world;
  private final SimulatedProcess original;
  private final Operation.WrongStore plan;
  private long now;

  WrongStoreFault(SimulatedWorld world, SimulatedProcess original, Operation.WrongStore plan) {
    this.world = world;
    this.original = original;
    this.plan = plan;
  }

  void run(long from) {
    now = from;
    List<SimulatedProcess> right = List.copyOf(world.processes);
    SimulatedProcess wrong = plan.isEmpty() ? original.withEmptyStore() : original.copy();
    act(original::stop);
    act(original::startUnlessUp);

    world.isCopyStarted = true;
    if (plan.stopsPeers()) {
      act(() ->
          right.stream().filter(each -> !each.equals(original)).forEach(SimulatedProcess::stop));
    }
    if (!plan.keepsOriginal()) {
      act(original::stop);
    }
    requireRefused(wrong, wrong::startUnlessUp, plan.isEmpty() ? "an empty store" : "an old copy");
    if (plan.isEmpty()) { // A copy knows its peers, so it doesn't start without them.
      SimulatedProcess alone = original.withEmptyStore();
      act(() -> alone.startAsNode(List.of(alone.name())));
      act(alone::stop);
      requireRefused(
          alone,
          () -> alone.startAsNode(world.plan.topology().names()),
          "an empty store that has run alone");
    }

    world.processes.set(original.process(), original);
    act(() -> right.forEach(SimulatedProcess::startUnlessUp));
    for (SimulatedProcess process : right) {
      if (!confirms(process)
          || !process.access().peers().stream().allMatch(PeerStatus::isConnected)) {
        throw Law.COMES_TO_REST.broken(
            "%s is back on its own store, but %s is still cut off",
            original.name(), process.name());
      }
    }
    world.oracle.atRest();
  }

  private void requireRefused(SimulatedProcess wrong, Runnable startIt, String store) {
    if (!plan.keepsOriginal()) {
      world.processes.set(wrong.process(), wrong);
    }
    for (int start = 1; start <= STARTS; start++) {
      act(startIt);
      if (confirms(wrong)) {
        throw Law.STORE_CURRENT.broken(
            "%s has confirmed a request on %s, at start number %d", wrong.name(), store, start);
      }
      act(wrong::stop);
    }
  }

  private boolean confirms(SimulatedProcess process) {
    CompletableFuture<Boolean> isConfirmed = process.request(_ -> {});
    act(() -> {});
    return isConfirmed.getNow(false);
  }

  private void act(Runnable action) {
    world.eventQueue.at(now, action);
    now += UPTIME;
    world.until(now);
  }
}

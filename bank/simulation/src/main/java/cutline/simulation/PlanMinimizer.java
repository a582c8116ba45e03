package cutline.simulation;

import cutline.simulation.plan.NetworkFaults;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Simplifies a plan that breaks a law, by removing everything that isn't needed to break this law.
 */
public final class PlanMinimizer {

  private static final int MAX_RUNS = 3_000;

  private final Supplier<BugInjector> injector;
  private final Law law;
  private Plan smallest;
  private int runs;

  private PlanMinimizer(Plan plan, Supplier<BugInjector> injector, Law law) {
    this.smallest = plan;
    this.injector = injector;
    this.law = law;
  }

  public static Plan minimize(Plan plan, Supplier<BugInjector> injector, Law law) {
    PlanMinimizer minimizer = new PlanMinimizer(plan, injector, law);
    int before;
    do {
      before = minimizer.smallest.operations().size();
      minimizer.simplifyNetworkFaults();
      minimizer.removeOperations();
    } while (minimizer.smallest.operations().size() < before);
    return minimizer.smallest;
  }

  private boolean accepts(Plan smaller) {
    if (runs++ >= MAX_RUNS) {
      return false;
    }
    @Nullable BrokenLaw violation = SimulatedWorld.run(smaller, injector.get(), null).broken();
    if (violation != null && violation.law() == law) {
      smallest = smaller;
      return true;
    }
    return false;
  }

  private void simplifyNetworkFaults() {
    List<UnaryOperator<NetworkFaults>> calmer =
        List.of(
            all -> NetworkFaults.NONE,
            all -> new NetworkFaults(0, all.late(), all.reordered(), all.duplicated(), all.lost()),
            all ->
                new NetworkFaults(
                    all.moneyDelay(), 0, all.reordered(), all.duplicated(), all.lost()),
            all -> new NetworkFaults(all.moneyDelay(), all.late(), 0, all.duplicated(), all.lost()),
            all -> new NetworkFaults(all.moneyDelay(), all.late(), all.reordered(), 0, all.lost()),
            all ->
                new NetworkFaults(
                    all.moneyDelay(), all.late(), all.reordered(), all.duplicated(), 0));
    for (UnaryOperator<NetworkFaults> change : calmer) {
      NetworkFaults networkFaults = change.apply(smallest.networkFaults());
      if (!networkFaults.equals(smallest.networkFaults())) {
        accepts(smallest.with(networkFaults));
      }
    }
  }

  private void removeOperations() {
    for (int piece = Math.max(1, smallest.operations().size() / 2); ; piece /= 2) {
      int at = 0;
      while (at < smallest.operations().size()) {
        List<Operation> rest = new ArrayList<>(smallest.operations());
        rest.subList(at, Math.min(rest.size(), at + piece)).clear();
        if (!accepts(smallest.with(rest))) {
          at += piece;
        }
      }
      if (piece == 1) {
        return;
      }
    }
  }
}

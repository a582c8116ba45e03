package cutline.simulation.scenario;

import cutline.simulation.PlanMinimizer;
import cutline.simulation.SeedSearch;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Plan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns the seeds of a search into world files. {@code bug} is the planted bug, if any. */
public record SearchWorlds(SeedSearch search, @Nullable Bug bug) {

  public WorldFile of(long seed) {
    return WorldFile.of(List.of(command(seed)), search.plan(seed), bug, null);
  }

  public WorldFile smallest(SeedSearch.Finding found) {
    Plan whole = search.plan(found.seed());
    Plan small = PlanMinimizer.minimize(whole, search.injector(), found.broken().law());
    return WorldFile.of(
        List.of(
            "Minimized to %d of %d planned operations:"
                .formatted(small.operations().size(), whole.operations().size()),
            command(found.seed())),
        small,
        bug,
        SimulatedWorld.run(small, search.injector().get(), null).broken());
  }

  private String command(long seed) {
    return "cutline simulate --seeds %d..%d --faults %s --channels %s%s"
        .formatted(
            seed,
            seed,
            Fault.text(search.faults()),
            search.channels(seed),
            bug == null ? "" : " --bug " + bug);
  }
}

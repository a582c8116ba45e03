package cutline.simulation.scenario;

import cutline.simulation.SeedSearch;
import cutline.simulation.bug.Bug;
import cutline.simulation.plan.Fault;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * What {@code cutline simulate --json} prints. The names of the fields belong to the format {@code
 * cutline.simulation/1} (docs/formats.md).
 */
public record SimulationResult(
    String schema,
    long schedules,
    long snapshotsCompleted,
    long withMoneyInFlight,
    long violations,
    @Nullable Violation firstViolation,
    long events,
    String digest,
    @Nullable String faults,
    @Nullable String channels,
    @Nullable String bug) {

  record Violation(long seed, String invariant, String sentence) {}

  public static String json(
      @Nullable SeedSearch search, @Nullable Bug bug, SeedSearch.Result result) {
    SeedSearch.Finding first = result.first();
    return JsonMapper.shared()
        .writeValueAsString(
            new SimulationResult(
                "cutline.simulation/1",
                result.schedules(),
                result.snapshots(),
                result.inFlight(),
                result.violations(),
                first == null
                    ? null
                    : new Violation(
                        first.seed(), first.broken().law().toString(), first.broken().sentence()),
                result.events(),
                "%016x".formatted(result.digest()),
                search == null ? null : Fault.text(search.faults()),
                search == null ? null : Objects.toString(search.channels(), "by seed"),
                bug == null ? null : bug.toString()));
  }
}

package cutline.simulation;

import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one world per seed, in parallel.
 *
 * @param channels the kind of channels, or {@code null} to let each seed decide
 */
public record SeedSearch(
    Set<Fault> faults, @Nullable ChannelMode channels, Supplier<BugInjector> injector) {

  /**
   * The combined result of all worlds.
   *
   * @param inFlight the number of completed snapshots that had money in flight
   * @param violations the number of worlds that broke a law
   * @param first the violation with the lowest seed, or {@code null} if no law was broken
   */
  public record Result(
      long schedules,
      long events,
      long snapshots,
      long inFlight,
      long violations,
      long digest,
      @Nullable Finding first) {

    private static final Result NOTHING = new Result(0, 0, 0, 0, 0, 0, null);

    public static Result of(long seed, WorldOutcome outcome) {
      BrokenLaw broken = outcome.broken();
      return new Result(
          1,
          outcome.events(),
          outcome.snapshots(),
          outcome.inFlight(),
          broken == null ? 0 : 1,
          outcome.digest(),
          broken == null ? null : new Finding(seed, broken));
    }

    private Result and(Result next) {
      return new Result(
          schedules + next.schedules,
          events + next.events,
          snapshots + next.snapshots,
          inFlight + next.inFlight,
          violations + next.violations,
          digest + next.digest,
          first == null ? next.first : first);
    }
  }

  public record Finding(long seed, BrokenLaw broken) {}

  public Plan plan(long seed) {
    return Planner.plan(seed, faults, channels(seed));
  }

  public ChannelMode channels(long seed) {
    return channels == null ? ChannelMode.of(seed) : channels;
  }

  /**
   * Simulates the worlds with the seeds {@code from} to {@code to}, inclusive. Calls {@code ended}
   * after each world, on any thread.
   */
  public Result run(long from, long to, Runnable ended) {
    return LongStream.rangeClosed(from, to)
        .parallel()
        .mapToObj(seed -> {
          WorldOutcome outcome = SimulatedWorld.run(plan(seed), injector.get(), null);
          ended.run();
          return Result.of(seed, outcome);
        })
        .reduce(Result.NOTHING, Result::and);
  }
}

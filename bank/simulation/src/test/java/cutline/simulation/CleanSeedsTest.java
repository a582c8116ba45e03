package cutline.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.simulation.SeedSearch.Result;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import cutline.trace.EventDetails;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that correct processes obey all laws, whatever faults happen. If a test fails, its message
 * names the seed. To see what happened, run {@code cutline simulate --seeds SEED..SEED}.
 */
class CleanSeedsTest {

  private static final long SEEDS = 500L * Integer.getInteger("cutline.repeat", 1);

  private static Result run(String faults) {
    Result result =
        new SeedSearch(Fault.parse(faults), null, () -> BugInjector.NONE).run(1, SEEDS, () -> {});
    assertThat(result.first()).isNull();
    assertThat(result.schedules()).isEqualTo(SEEDS);
    assertThat(result.snapshots()).isGreaterThan(SEEDS);
    return result;
  }

  /** Even a wrong algorithm would obey the laws if no money were in flight during snapshots. */
  private static void assertNotTrivial(Result result) {
    assertThat(result.inFlight()).isGreaterThan(result.snapshots() * 3 / 10);
  }

  @Test
  @Tag("repeated")
  void noLawIsBrokenWithAllFaults() {
    assertNotTrivial(run("all"));
  }

  @Test
  @Tag("repeated")
  void noLawIsBrokenWithoutFaults() {
    assertNotTrivial(run("none"));
  }

  @Test
  void aRestartMayAbortMoreSnapshotsThanItsProcessRemembers() {
    var search = new SeedSearch(Fault.parse("all"), null, () -> BugInjector.NONE);
    assertThat(search.run(7960, 7960, () -> {}).first()).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void everyKindOfChannelsIsUsed(ChannelMode channels) {
    assertThat(LongStream.range(0, 100).filter(seed -> ChannelMode.of(seed) == channels).count())
        .isGreaterThan(20);
  }

  @Test
  @Tag("long")
  void everyKindOfFaultHappens() {
    Set<Class<?>> operations = new HashSet<>();
    Set<Operation.Manner> manners = EnumSet.noneOf(Operation.Manner.class);
    Set<Operation.CrashPoint> crashes = EnumSet.noneOf(Operation.CrashPoint.class);
    Map<Class<?>, Integer> happened = new HashMap<>();
    for (long seed = 1; seed <= 300; seed++) {
      Plan plan = Planner.plan(seed, Fault.parse("all"), ChannelMode.of(seed));
      for (Operation operation : plan.operations()) {
        operations.add(operation.getClass());
        if (operation instanceof Operation.Pay pay) {
          manners.add(pay.manner());
        }
        if (operation instanceof Operation.Crash crash) {
          crashes.add(crash.where());
        }
      }
      EventTrace trace = new EventTrace(null, plan);
      SimulatedWorld.run(plan, BugInjector.NONE, trace);
      trace
          .log()
          .events()
          .forEach(event -> happened.merge(event.details().getClass(), 1, Integer::sum));
    }
    assertThat(operations).containsExactlyInAnyOrder(Operation.class.getPermittedSubclasses());
    assertThat(manners).containsExactlyInAnyOrder(Operation.Manner.values());
    assertThat(crashes).containsExactlyInAnyOrder(Operation.CrashPoint.values());
    assertThat(happened.get(EventDetails.Kill.class)).isGreaterThan(300);
    assertThat(happened.get(EventDetails.Restore.class)).isGreaterThan(50);
    assertThat(happened.get(EventDetails.Disconnect.class)).isGreaterThan(300);
    assertThat(happened.get(EventDetails.Abort.class)).isGreaterThan(30);
  }

  @ParameterizedTest
  @EnumSource
  void everyCrashPointIsReached(Operation.CrashPoint where) {
    boolean died = false;
    boolean needsAbsence = where == Operation.CrashPoint.WHILE_MERGING;
    for (long seed = 1; seed <= 5_000 && !died; seed++) {
      Plan all = Planner.plan(seed, Fault.parse("all"), ChannelMode.FIFO);
      Plan plan =
          all.with(
              all.operations().stream()
                  .filter(each -> needsAbsence || !(each instanceof Operation.Absence))
                  .filter(each -> !(each instanceof Operation.Copy))
                  .filter(each -> !(each instanceof Operation.WrongStore))
                  .filter(
                      each -> !(each instanceof Operation.Crash crash) || crash.where() == where)
                  .toList());
      if (plan.operations().stream().noneMatch(Operation.Crash.class::isInstance)) {
        continue;
      }
      EventTrace trace = new EventTrace(null, plan);
      SimulatedWorld.run(plan, BugInjector.NONE, trace);
      long kills =
          trace.log().events().stream()
              .filter(event -> event.details() instanceof EventDetails.Kill)
              .filter(event -> event.at() * 1_000 < plan.end())
              .count();
      died = kills > plan.operations().stream().filter(Operation.Absence.class::isInstance).count();
    }
    assertThat(died).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "none", "crash", "delay,torn-write"})
  void faultsCanBeParsedFromTheirText(String text) {
    assertThat(Fault.text(Fault.parse(text))).isEqualTo(text);
  }
}

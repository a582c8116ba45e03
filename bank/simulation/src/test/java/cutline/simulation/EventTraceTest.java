package cutline.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.simulation.bug.Bug;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import cutline.trace.EventLog;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EventTraceTest {

  private static final int SEEDS = 200;

  private static EventLog log(long seed, ChannelMode channels, BugInjector injector) {
    // Applications must not fail in this test, because the log doesn't show messages whose receiver
    // threw an exception.
    Set<Fault> loggable = EnumSet.complementOf(EnumSet.of(Fault.APPLICATION, Fault.BACKLOG));
    Plan plan = Planner.plan(seed, loggable, channels);
    EventTrace trace = new EventTrace(null, plan);
    SimulatedWorld.run(plan, injector, trace);
    return trace.log();
  }

  @Test
  @Tag("long")
  void logProvesSnapshotsConsistentDespiteFaults() {
    int consistent = 0;
    int inFlight = 0;
    int unproven = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      LogVerifier verification = LogVerifier.of(log(seed, ChannelMode.FIFO, BugInjector.NONE));
      assertThat(verification.violations()).as("seed %d", seed).isEmpty();
      for (Verdict verdict : verification.verdicts()) {
        consistent += verdict.status() == Verdict.Status.CONSISTENT ? 1 : 0;
        unproven += verdict.status() == Verdict.Status.UNPROVEN ? 1 : 0;
        inFlight +=
            verdict.status() == Verdict.Status.CONSISTENT && !verdict.crossing().isEmpty() ? 1 : 0;
      }
    }
    assertThat(inFlight).isGreaterThan(SEEDS / 4);
    assertThat(consistent).isGreaterThan(unproven);
  }

  @Test
  void logRevealsAPlantedBug() {
    boolean found = false;
    for (long seed = 1; seed <= SEEDS && !found; seed++) {
      EventLog log = log(seed, ChannelMode.FIFO, Bug.STATE_RECORDED_LATE.plant());
      found = !LogVerifier.of(log).violations().isEmpty();
    }
    assertThat(found).isTrue();
  }
}

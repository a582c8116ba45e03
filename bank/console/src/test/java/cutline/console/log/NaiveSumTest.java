package cutline.console.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.simulation.BugInjector;
import cutline.simulation.EventTrace;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.plan.ChannelMode;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Plan;
import cutline.simulation.plan.Planner;
import cutline.trace.EventLog;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class NaiveSumTest {

  @Test
  void whatWasMissedOrCountedTwiceExplainsEveryDifference() {
    List<NaiveSum.Errors> all = new ArrayList<>();
    for (long seed = 1; all.size() < 200; seed++) {
      Plan plan = Planner.plan(seed, EnumSet.noneOf(Fault.class), ChannelMode.FIFO);
      long total = plan.opening().values().stream().mapToLong(Long::longValue).sum();
      for (SnapshotTrack snapshot : completeSnapshots(plan)) {
        NaiveSum naive = requireNonNull(snapshot.naive());
        NaiveSum.Errors errors =
            requireNonNull(naive.errors(), "it doesn't add up with seed " + seed);
        long answers = naive.asked().stream().mapToLong(NaiveSum.Answer::balance).sum();
        assertThat(naive.sum()).isEqualTo(answers);
        assertThat(naive.sum().add(errors.missed()).subtract(errors.twice())).isEqualTo(total);
        all.add(errors);
      }
    }
    assertThat(all).anyMatch(errors -> errors.missed().signum() > 0 && errors.twice().signum() > 0);
  }

  private static List<SnapshotTrack> completeSnapshots(Plan plan) {
    EventTrace trace = new EventTrace(null, plan);
    SimulatedWorld.run(plan, BugInjector.NONE, trace);
    EventLog log = trace.log();
    LogInfo info = new LogInfo(LogInfo.MAIN, LogInfo.Mode.SIMULATION, "", null, null);
    return WatchedLog.ended(info, new LogShape(log.header(), null, plan.opening()), log)
        .snapshots(200, all -> all.stream().filter(SnapshotTrack::isComplete).toList());
  }
}

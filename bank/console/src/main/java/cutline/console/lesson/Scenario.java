package cutline.console.lesson;

import cutline.bank.config.ConfigurationException;
import cutline.console.log.LogShape;
import cutline.core.Channel;
import cutline.simulation.EventTrace;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.plan.Plan;
import cutline.simulation.scenario.Delays;
import cutline.simulation.scenario.MessageChanges;
import cutline.simulation.scenario.ScenarioRun;
import cutline.simulation.scenario.ScenarioRun.LogCaption;
import cutline.simulation.scenario.ScenarioTopology;
import cutline.simulation.scenario.Script;
import cutline.simulation.scenario.WorldFile;
import cutline.trace.Event;
import cutline.trace.EventLog;
import cutline.trace.LogVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A simulation that can be run again with a different seed or with changed messages. */
public sealed interface Scenario {

  /** Returns the id of the bug that the scenario demonstrates, or {@code null} if there is none. */
  @Nullable String bug();

  /** Whether individual messages can be dropped or delayed. */
  boolean takesChanges();

  /**
   * Runs the scenario. {@code changes} must be empty unless {@link #takesChanges} returns true. If
   * {@code seed} is {@code null}, the scenario's own seed is used.
   */
  Run run(@Nullable Long seed, MessageChanges changes) throws ConfigurationException;

  record Run(LogShape shape, EventLog log, List<LogCaption> captions) {

    public LogVerifier verification() {
      return LogVerifier.of(log);
    }
  }

  /**
   * A scenario in which time passes in ticks. {@code delays} is the text of a delays file, or
   * {@code null} for random delays.
   */
  record Ticks(String name, ScenarioTopology topology, Script script, @Nullable String delays)
      implements Scenario {

    private static final long SEED = 1;

    @Override
    public @Nullable String bug() {
      return script.bug() == null ? null : script.bug().toString();
    }

    @Override
    public boolean takesChanges() {
      return true;
    }

    @Override
    public Run run(@Nullable Long seed, MessageChanges changes) throws ConfigurationException {
      String fixed = seed == null ? delays : null;
      Delays drawn =
          fixed == null
              ? Delays.random(seed == null ? SEED : seed)
              : changes.byMessage().isEmpty()
                  ? Delays.parse(name, fixed)
                  : Delays.parse(name, fixed).orElse(Delays.random(SEED));
      ScenarioRun run = ScenarioRun.changed(name, topology, script, drawn, seed, changes);
      SortedSet<Channel> channels = new TreeSet<>(topology.topology().channels().keySet());
      return new Run(
          new LogShape(run.log().header(), channels, topology.tokens()), run.log(), run.captions());
    }
  }

  record Processes(String name, WorldFile file) implements Scenario {

    @Override
    public @Nullable String bug() {
      return file.bug() == null ? null : file.bug().toString();
    }

    @Override
    public boolean takesChanges() {
      return false;
    }

    @Override
    public Run run(@Nullable Long seed, MessageChanges changes) {
      Plan plan = seed == null ? file.plan() : file.plan().with(seed);
      EventTrace trace = new EventTrace(name, plan);
      SimulatedWorld.run(plan, file.plant(), trace);
      EventLog log = trace.log();
      return new Run(
          new LogShape(
              log.header(), new TreeSet<>(plan.topology().channels().keySet()), plan.opening()),
          log,
          captions(log, file.captions()));
    }

    private static List<LogCaption> captions(EventLog log, List<WorldFile.TimedCaption> timed) {
      List<LogCaption> captions = new ArrayList<>();
      for (WorldFile.TimedCaption next : timed) {
        long after = 0;
        for (Event event : log.events()) {
          if (event.at() * 1_000 < next.at()) {
            after = event.seq();
          }
        }
        captions.add(new LogCaption(after, next.caption()));
      }
      return captions;
    }
  }
}

package cutline.simulation.scenario;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotResult;
import cutline.trace.Collector;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import cutline.trace.LogHeader;
import cutline.trace.LogVerifier;
import cutline.trace.ProcessNames;
import cutline.trace.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of running a script.
 *
 * @param log the event log, in which one tick is one millisecond and one token is one dollar
 * @param outcome why the run did not end normally, or {@code null} if it did
 */
public record ScenarioRun(
    List<SnapshotResult<BranchState, Transfer>> snapshots,
    EventLog log,
    LogVerifier verification,
    List<LogCaption> captions,
    @Nullable String outcome) {

  /**
   * A caption to show after the first {@code after} events in the log. {@code balance} is the
   * answer to a {@link Caption.Read}, and otherwise {@code null}.
   */
  public record LogCaption(
      long after,
      @JsonUnwrapped @JsonTypeInfo(use = JsonTypeInfo.Id.NONE) Caption caption,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long balance) {

    public LogCaption(long after, Caption caption) {
      this(after, caption, null);
    }
  }

  private static final int MAX_HELD = 1_000_000;

  private static final String GIVEN_UP =
      "A marker also says how many messages were sent before it, and here, some are missing."
          + " So the snapshot is abandoned, because its total would be wrong.";

  /**
   * Runs a script.
   *
   * @param seed the seed from which {@code delays} was created, or {@code null}; it is only written
   *     to the log
   */
  public static ScenarioRun of(
      String name, ScenarioTopology topology, Script script, Delays delays, @Nullable Long seed)
      throws ConfigurationException {
    ScenarioRun run = changed(name, topology, script, delays, seed, MessageChanges.NONE);
    if (run.outcome != null) {
      throw new ConfigurationException(run.outcome);
    }
    return run;
  }

  public static ScenarioRun changed(
      String name,
      ScenarioTopology topology,
      Script script,
      Delays delays,
      @Nullable Long seed,
      MessageChanges changes) {
    ProcessNames processes = new ProcessNames(topology.topology().names());
    List<Event> events = new ArrayList<>();
    ChannelOrder order = topology.topology().order();
    Collector collector = new Collector(processes, order, MAX_HELD, events::add);
    TickWorld world = new TickWorld(topology, delays, script.bug(), changes, collector::take);
    List<LogCaption> captions = new ArrayList<>();
    String outcome = null;
    try {
      for (Script.Step step : script.steps()) {
        switch (step) {
          case Script.Step.Send send -> world.send(send);
          case Script.Step.Initiate(String process) -> world.initiate(process);
          case Script.Step.Tick(long ticks) -> world.tick(ticks);
          case Script.Step.ShowCaption(Caption caption) ->
              captions.add(
                  new LogCaption(
                      events.size(),
                      caption,
                      caption instanceof Caption.Read(String process)
                          ? world.tokens(process)
                          : null));
        }
      }
      world.finish();
    } catch (ConfigurationException e) {
      outcome = e.getMessage();
    }
    collector.finish();
    LogHeader header = new LogHeader(name, processes, seed, topology.total(), order);
    EventLog log = new EventLog(header, events);
    return new ScenarioRun(
        world.snapshots(),
        log,
        LogVerifier.of(log),
        captions,
        world.hasGivenUp() ? GIVEN_UP : outcome);
  }

  public boolean isConsistent() {
    return verification.ofLog().isEmpty()
        && verification.verdicts().stream()
            .allMatch(verdict -> verdict.status() == Verdict.Status.CONSISTENT);
  }

  /**
   * Returns a scenario's snapshot as a snapshot of a bank. A token counts as a dollar, and a tick
   * counts as a millisecond.
   */
  public BankSnapshot bankSnapshot(int number) {
    List<Long> times =
        log().events().stream()
            .filter(event ->
                event.details() instanceof EventDetails.OfSnapshot details
                    && details.snapshot().equals("" + number))
            .map(Event::at)
            .toList();
    return new BankSnapshot(
        snapshots().get(number),
        Objects.requireNonNull(log().header().total()),
        Instant.EPOCH.plus(times.getFirst(), ChronoUnit.MICROS),
        Duration.of(times.getLast() - times.getFirst(), ChronoUnit.MICROS),
        0);
  }
}

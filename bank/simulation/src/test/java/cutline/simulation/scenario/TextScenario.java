package cutline.simulation.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import java.util.List;

final class TextScenario {

  static final String TWO = "2\nA 10\nB 10\nA B\nB A\n";
  static final String THREE = "3\nA 10\nB 10\nC 10\nA B\nA C\nB A\nB C\nC A\nC B\n";

  private TextScenario() {}

  static ScenarioRun run(String topology, String events, String delays)
      throws ConfigurationException {
    ScenarioTopology parsed = ScenarioTopology.parse("t.top", topology);
    return ScenarioRun.of(
        "test",
        parsed,
        Script.parse("t.events", events, parsed),
        Delays.parse("t.delays", delays),
        null);
  }

  /** Lists the tick, channel and message of each arrival, as in {@code 2 A→B m1}. */
  static List<String> arrivals(ScenarioRun run) {
    return run.log().events().stream()
        .filter(event -> event.details() instanceof EventDetails.Incoming)
        .map(event -> {
          EventDetails.Incoming incoming = (EventDetails.Incoming) event.details();
          return "%d %s→%s %s"
              .formatted(tick(event), incoming.from(), event.process(), incoming.message());
        })
        .toList();
  }

  /** Lists the tick, channel and message of each departure, as in {@code 2 A→B m1}. */
  static List<String> departures(ScenarioRun run) {
    return run.log().events().stream()
        .filter(event -> event.details() instanceof EventDetails.Outgoing)
        .map(event -> {
          EventDetails.Outgoing outgoing = (EventDetails.Outgoing) event.details();
          return "%d %s→%s %s"
              .formatted(tick(event), event.process(), outgoing.to(), outgoing.message());
        })
        .toList();
  }

  static long tick(Event event) {
    return event.at() / TickWorld.MICROS;
  }
}

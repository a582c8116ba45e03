package cutline.console.web;

import cutline.console.log.LogState;
import cutline.console.log.SnapshotTrack;
import cutline.console.log.WatchedLog;
import cutline.core.Channel;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Turns the events of the console's main log into metrics in Prometheus's text format. */
final class Metrics implements WatchedLog.Listener {

  static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /**
   * If a log has more processes than this, the metrics for channels have no labels, because there
   * would be too many combinations of sender and receiver.
   */
  private static final int MAX_LABELLED = 16;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Counter sent = registry.counter("cutline.transfers", "end", "sent");
  private final Counter received = registry.counter("cutline.transfers", "end", "received");
  private final Counter aborts = registry.counter("cutline.aborts");
  private final Counter gaps = registry.counter("cutline.log.gaps");
  private final Timer durations =
      Timer.builder("cutline.snapshot.duration")
          .serviceLevelObjectives(
              Stream.of(1, 5, 20, 100, 500, 2_000, 10_000)
                  .map(Duration::ofMillis)
                  .toArray(Duration[]::new))
          .register(registry);

  private final Set<Channel> connectedBefore = new HashSet<>();

  Metrics(WatchedLog log, Streams streams) {
    registry.gauge(
        "cutline.in.flight.dollars", log, all -> all.now().inFlightTotal().doubleValue());
    registry.gauge("cutline.in.flight.messages", log, all -> messages(all.now()));
    for (String process : log.shape().processes().names()) {
      registry.gauge(
          "cutline.balance.dollars",
          Tags.of("process", process),
          log,
          all -> balance(all.now(), process));
    }
    registry.gauge("cutline.console.streams", streams, Streams::open);
    registry
        .more()
        .counter("cutline.console.streams.dropped", Tags.empty(), streams, Streams::dropped);
  }

  private static int messages(LogState state) {
    return state.inFlight().stream().mapToInt(money -> money.amounts().size()).sum();
  }

  private static double balance(LogState state, String process) {
    Long balance = state.balances().get(process);
    return balance == null ? Double.NaN : balance;
  }

  @Override
  public void event(Event event) {
    switch (event.details()) {
      case EventDetails.Send _ -> sent.increment();
      case EventDetails.Receive _ -> received.increment();
      case EventDetails.Abort _ -> aborts.increment();
      case EventDetails.Gap _ -> gaps.increment();
      case EventDetails.Connect(String peer) -> {
        of("cutline.connects", event).increment();
        if (!connectedBefore.add(new Channel(event.process(), peer))) {
          of("cutline.reconnects", event).increment();
        }
      }
      case EventDetails.Disconnect(String peer) -> {
        of("cutline.disconnects", event).increment();
        connectedBefore.add(new Channel(event.process(), peer));
      }
      case EventDetails.Restart _ -> of("cutline.restarts", event).increment();
      default -> {}
    }
  }

  private Counter of(String name, Event event) {
    return registry.counter(name, "process", event.process());
  }

  @Override
  public void decided(SnapshotTrack snapshot) {
    registry.counter("cutline.snapshots", "status", snapshot.status()).increment();
    if (!snapshot.isComplete()) {
      return;
    }
    durations.record(snapshot.durationMicros(), TimeUnit.MICROSECONDS);
    boolean labelled = snapshot.members().size() <= MAX_LABELLED;
    for (SnapshotTrack.Part part : snapshot.members()) {
      for (SnapshotTrack.ClosedChannel closed : part.closed()) {
        Tags channel =
            labelled ? Tags.of("from", closed.from(), "to", part.process()) : Tags.empty();
        registry.summary("cutline.recording.messages", channel).record((double) closed.count());
        registry.summary("cutline.recording.dollars", channel).record((double) closed.sum());
      }
    }
  }

  String text() {
    return registry.scrape(TYPE);
  }
}

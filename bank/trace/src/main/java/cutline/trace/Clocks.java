package cutline.trace;

import cutline.core.Channel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Recomputes vector clocks from the events of a log, ignoring the clocks in the log. */
final class Clocks {

  private record Key(Channel channel, String message) {}

  private final ProcessNames processes;
  private final boolean withMarkers;
  private final List<VectorClock> latest = new ArrayList<>();
  private final Map<Key, VectorClock> sent = new HashMap<>();

  /**
   * If {@code withMarkers} is true, a marker advances the receiver's clock like any message.
   * Snapshots are judged without markers, because markers are not part of the recorded computation
   * (Chandy and Lamport 1985, section 3.2).
   */
  Clocks(ProcessNames processes, boolean withMarkers) {
    this.processes = processes;
    this.withMarkers = withMarkers;
    for (int process = 0; process < processes.size(); process++) {
      latest.add(VectorClock.zero(processes));
    }
  }

  /** Returns the vector clock of the next event. Call this for every event of the log, in order. */
  VectorClock next(Event event) {
    int process = processes.number(event.process());
    VectorClock clock = latest.get(process);
    EventDetails.Cause cause = event.details().cause();
    if (cause != null && counts(event.details())) {
      Key key = new Key(new Channel(cause.from(), event.process()), cause.message());
      VectorClock known =
          event.details() instanceof EventDetails.Incoming ? sent.remove(key) : sent.get(key);
      clock = known == null ? clock : clock.merge(known);
    }
    clock = clock.next(process);
    latest.set(process, clock);
    if (event.details() instanceof EventDetails.Outgoing outgoing && counts(event.details())) {
      sent.put(new Key(new Channel(event.process(), outgoing.to()), outgoing.message()), clock);
    }
    return clock;
  }

  private boolean counts(EventDetails details) {
    return withMarkers || !(details instanceof EventDetails.OfSnapshot);
  }
}

package cutline.grader.judge;

import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Event;
import cutline.grader.traffic.Traffic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sorts the traffic of a round into snapshots. */
final class Snapshots {

  /** A part that looks wrong isn't judged for this long, because the controller may ask again. */
  static final long SETTLING_TIME = 2_000;

  final Traffic traffic;

  /** The parts of every snapshot that the controller has started. */
  final Map<Long, List<Part>> started = new LinkedHashMap<>();

  /** The snapshots that can be judged, because every branch has returned its part. */
  final List<List<Part>> complete = new ArrayList<>();

  /** Whether a snapshot has all its parts, but can't be judged yet. */
  boolean isSettling;

  private final Map<String, List<Event>> histories;

  Snapshots(Traffic traffic) {
    this.traffic = traffic;
    this.histories = traffic.events().stream().collect(Collectors.groupingBy(Event::program));
    traffic
        .sent(Kind.INIT_SNAPSHOT)
        .forEach(each -> started.computeIfAbsent(each.message().value(), this::parts));
    for (List<Part> parts : started.values()) {
      if (parts.stream().allMatch(part -> part.has(part.start) && part.has(part.end))) {
        if (parts.stream().allMatch(this::isSettled)) {
          complete.add(parts);
        } else {
          isSettling = true;
        }
      }
    }
  }

  private boolean isSettled(Part part) {
    if (part.missingMarker().isPresent()) {
      return false; // Only time can tell a slow branch from one that sends no marker: see
      // Standstill.
    }
    return (part.openChannels().isEmpty() && part.difference() == 0)
        || traffic.now() - part.time(part.end) >= SETTLING_TIME;
  }

  /** Returns the branches' parts of a snapshot, which may not be complete. */
  List<Part> parts(long snapshot) {
    List<String> all = traffic.branches();
    return all.stream()
        .map(branch -> new Part(branch, snapshot, all, histories.getOrDefault(branch, List.of())))
        .toList();
  }

  /** Returns the parts of all complete snapshots. */
  Stream<Part> parts() {
    return complete.stream().flatMap(List::stream);
  }

  /** Returns the complete snapshots during which money was certainly in flight. */
  List<Long> withMoneyInFlight() {
    return parts()
        .filter(part -> part.inFlight().findAny().isPresent())
        .map(part -> part.snapshot)
        .distinct()
        .toList();
  }

  /** Returns the sum of the opening balances, if every branch has one. */
  Optional<Long> opening() {
    Map<String, Long> balances = new HashMap<>();
    traffic
        .sent(Kind.INIT_BRANCH)
        .forEach(each -> balances.putIfAbsent(each.peer(), each.message().value()));
    return balances.values().stream()
        .reduce(Long::sum)
        .filter(_ -> balances.size() == traffic.branches().size());
  }
}

package cutline.grader.traffic;

import cutline.grader.traffic.BankMessage.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the proxy has seen of a round until {@code now}.
 *
 * @param unknownBytes how many bytes on each route weren't part of a message
 * @param unreachable since when the proxy has been trying to connect to each of these branches
 * @param hangUps the connections that a branch closed while the controller still had them open
 * @param usesPorts whether a branch introduced itself to another one with its port
 * @param isFull whether the programs sent more than the proxy records
 */
public record Traffic(
    List<String> branches,
    List<Event> events,
    List<Occurrence> occurrences,
    long now,
    Map<Route, Long> unknownBytes,
    Map<String, Long> unreachable,
    Set<Integer> hangUps,
    boolean usesPorts,
    boolean isFull) {

  /** Returns the events in which a message of this kind was sent, in order. */
  public List<Event> sent(Kind kind) {
    return events.stream()
        .filter(each -> !each.isArrival() && each.message().kind() == kind)
        .toList();
  }
}

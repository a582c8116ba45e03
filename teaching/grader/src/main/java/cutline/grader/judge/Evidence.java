package cutline.grader.judge;

import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Traffic;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * What a round has put to the test, counted in its recording up to the last complete snapshot.
 *
 * @param isEnough whether the round may pass
 * @param isPlenty whether rare mistakes have had enough chances, too, so that the round can end
 */
record Evidence(boolean isEnough, boolean isPlenty, String text) {

  /**
   * The round {@code load} waits for this many transfers. A bank may ignore the interval, so it can
   * pass with fewer, but then needs a review.
   */
  static final int LOAD = 300;

  /** In this many snapshots, a race that strikes in one of eight is missed in 1 run of 50. */
  private static final int RACE_SNAPSHOTS = 30;

  private static final int SNAPSHOTS = 4;

  static Evidence of(Round round, Snapshots snapshots) {
    Traffic traffic = snapshots.traffic;
    long end = snapshots.parts().mapToLong(part -> part.time(part.end)).max().orElse(0);
    ToLongFunction<Occurrence.Type> count =
        type ->
            traffic.occurrences().stream()
                .filter(each -> each.type() == type && each.at() < end)
                .count();
    int complete = snapshots.complete.size();
    long transfers = transfers(snapshots);
    long inFlight = snapshots.parts().flatMap(Part::inFlight).count();
    // A sender that waits for acknowledgments never has two messages in a channel.
    boolean waits = count.applyAsLong(Occurrence.Type.ACKNOWLEDGED) > 0 && inFlight > 0;
    return switch (round) {
      case PAIR, UNDISTURBED ->
          new Evidence(
              transfers > 0,
              complete >= (round == Round.PAIR ? SNAPSHOTS : RACE_SNAPSHOTS),
              "transfers: " + transfers);
      case LATE ->
          new Evidence(
              inFlight > 0,
              snapshots.withMoneyInFlight().size() >= SNAPSHOTS,
              "transfers in flight: " + inFlight);
      case OVERTAKING -> {
        long chances = count.applyAsLong(Occurrence.Type.MARKER_CAUGHT_UP);
        yield new Evidence(
            chances > 0 || waits,
            complete >= SNAPSHOTS,
            chances == 0 && waits
                ? "senders wait for acknowledgments"
                : "chances to overtake: " + chances);
      }
      case SEGMENTS -> {
        long joined = count.applyAsLong(Occurrence.Type.JOINED);
        long split = count.applyAsLong(Occurrence.Type.SPLIT);
        boolean isAlone = count.applyAsLong(Occurrence.Type.GREETING_ALONE) > 0;
        boolean isJoined = !isAlone && (joined > 0 || !reusesConnections(traffic));
        String greeting =
            isAlone
                ? ", greeting not joined"
                : count.applyAsLong(Occurrence.Type.GREETING_JOINED) > 0 ? ", greeting joined" : "";
        yield new Evidence(
            split > 0 && (isJoined || waits),
            complete >= SNAPSHOTS,
            "split: %d, joined: %d%s".formatted(split, joined, greeting));
      }
      case LOAD ->
          new Evidence(
              transfers > 0,
              complete >= RACE_SNAPSHOTS && transfers >= LOAD,
              "transfers: " + transfers);
    };
  }

  static long transfers(Snapshots snapshots) {
    return snapshots.complete.isEmpty()
        ? 0
        : snapshots.complete.getLast().stream().flatMap(Part::incoming).count();
  }

  static boolean reusesConnections(Traffic traffic) {
    List<Integer> used =
        traffic.events().stream()
            .filter(each -> each.isArrival() && each.message().route().isChannel())
            .map(each -> each.message().connection())
            .toList();
    return Set.copyOf(used).size() < used.size();
  }
}

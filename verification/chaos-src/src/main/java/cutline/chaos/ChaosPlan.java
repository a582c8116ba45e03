package cutline.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The faults for one run, in the order in which they start. Several faults may overlap. The same
 * seed always creates the same plan.
 */
record ChaosPlan(List<Fault> faults) {

  private static final int MIN_PAUSE_MILLIS = 100;
  private static final int MAX_PAUSE_MILLIS = 900;

  enum Kind {
    KILL(1, 500),
    /** Kill the branch a second time soon after its restart, when it may still be recovering. */
    KILL_TWICE(2, 600),
    /** Suspend the branch's process for a while. */
    STOP(0, 500);

    private final int kills;
    private final int maxMillis;

    Kind(int kills, int maxMillis) {
      this.kills = kills;
      this.maxMillis = maxMillis;
    }

    int kills() {
      return kills;
    }
  }

  /**
   * The kinds of faults to choose from at random. Kinds that are listed more often are more likely.
   */
  private static final List<Kind> KINDS =
      List.of(Kind.KILL, Kind.KILL, Kind.KILL, Kind.KILL, Kind.KILL_TWICE, Kind.STOP, Kind.STOP);

  /** {@code after} is how long to wait after starting the previous fault. */
  record Fault(Kind kind, String branch, Duration after, Duration lasting) {}

  static ChaosPlan of(long seed, List<String> branches, int kills) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Fault> faults = new ArrayList<>();
    for (int left = kills; left > 0; left -= faults.getLast().kind().kills) {
      Kind drawn = KINDS.get(random.nextInt(KINDS.size()));
      Kind kind = drawn.kills > left ? Kind.KILL : drawn;
      faults.add(
          new Fault(
              kind,
              branches.get(random.nextInt(branches.size())),
              Duration.ofMillis(random.nextInt(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS + 1)),
              Duration.ofMillis(random.nextInt(kind.maxMillis + 1))));
    }
    return new ChaosPlan(List.copyOf(faults));
  }

  long count(Kind kind) {
    return faults.stream().filter(fault -> fault.kind() == kind).count();
  }

  int kills() {
    return faults.stream().mapToInt(fault -> fault.kind().kills).sum();
  }
}

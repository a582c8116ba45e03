package cutline.simulation.plan;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The kinds of trouble that a {@link Planner} may put into a plan. A correct system survives all of
 * them.
 */
public enum Fault {
  DELAY,
  REORDER,
  DUPLICATE,
  /** A connection loses frames, and then breaks. */
  LOSS,
  PARTITION,
  /** A process dies between two steps and is restarted. */
  CRASH,
  /** A process dies before its writes are synced, after a commit, or while sending. */
  COMMIT_CRASH,
  TORN_WRITE,
  SLOW,
  /** A process's clock runs too fast or stands still. */
  CLOCK,
  /** An initiator dies soon after starting a snapshot. */
  INITIATOR_CRASH,
  /** Many processes start snapshots at the same time, or in quick succession. */
  CONCURRENT,
  /**
   * Deadlines are so short that some reports may arrive too late, or heaps too small for a
   * snapshot.
   */
  ABORT,
  /** A process is asked to restore an earlier snapshot, which may be incomplete. */
  RESTORE,
  /**
   * Applications throw exceptions, send invalid messages, or change state without receiving a
   * message.
   */
  APPLICATION,
  LATE_JOIN,
  /** A process is down while another process takes dozens or hundreds of snapshots. */
  ABSENCE,
  /** A process starts on an old copy or an empty store, perhaps while the original is running. */
  COPY,
  /** Transfers multiply as they go around a cycle of tiny channels, and some deliveries fail. */
  BACKLOG;

  public static Set<Fault> parse(String text) {
    Set<Fault> chosen = EnumSet.noneOf(Fault.class);
    switch (text) {
      case "all" -> chosen.addAll(EnumSet.allOf(Fault.class));
      case "none" -> {}
      default -> {
        for (String name : text.split(",", -1)) {
          chosen.add(EnumNames.find(Fault.class, "a fault", name));
        }
      }
    }
    return chosen;
  }

  public static String text(Set<Fault> faults) {
    return faults.isEmpty()
        ? "none"
        : faults.size() == values().length
            ? "all"
            : faults.stream().map(EnumNames::of).collect(Collectors.joining(","));
  }
}

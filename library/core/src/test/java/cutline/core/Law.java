package cutline.core;

import java.util.EnumSet;
import java.util.Set;

/** Properties that every run of a {@link Network} must have. */
enum Law {
  /** The balances and the money in flight in a complete snapshot add up to the system's total. */
  MONEY_IS_CONSERVED,
  /** No state in a snapshot depends on anything that happened after another process's cut. */
  CUT_IS_CONSISTENT,
  /** The recorded state of a channel consists of exactly the messages in flight at the cut. */
  CHANNEL_STATE_IS_WHAT_WAS_IN_FLIGHT,
  /** No process wrongly reports that a channel has reordered messages or lost snapshot ids. */
  CHANNELS_ARE_NOT_BLAMED,
  /** A process refuses a snapshot only if it has reached a limit. */
  ONLY_LIMITS_REFUSE,
  /** For each snapshot, a process records its state, then closes its channels, then reports. */
  EFFECTS_ARE_IN_ORDER,
  NUMBERS_ARE_NEVER_REUSED,
  EVERY_SNAPSHOT_IS_DECIDED,
  /** Once all snapshots are decided, processes store nothing about individual snapshots. */
  NOTHING_REMAINS,
  MESSAGES_ARRIVE_ONCE;

  static final class Broken extends AssertionError {

    private static final long serialVersionUID = 1;

    private final EnumSet<Law> laws;

    Broken(Set<Law> laws, String message) {
      super(message);
      this.laws = EnumSet.copyOf(laws);
    }

    Set<Law> laws() {
      return laws;
    }
  }
}

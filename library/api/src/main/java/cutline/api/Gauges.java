package cutline.api;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.listener.JournalSize;
import cutline.runtime.time.Deadlines;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What a node has last measured, for other threads to read. */
final class Gauges {

  /** How many requests wait, and when the oldest was made, like {@link #earliestTimer}. */
  record Unanswered(int count, long oldest) {
    static final Unanswered NONE = new Unanswered(0, NEVER);
  }

  /** By service. The clients' requests have the empty name. */
  final Map<String, Unanswered> unanswered = new ConcurrentHashMap<>();

  volatile JournalSize journal = new JournalSize(0, 0, 0);

  final Map<String, Long> backlogs = new ConcurrentHashMap<>();
  final Map<String, Boolean> blocked = new ConcurrentHashMap<>();

  /** The {@link System#nanoTime} of the node's last complete snapshot, or else of its start. */
  volatile long lastSnapshot = System.nanoTime();

  /**
   * When the earliest timer is due, in nanoseconds since 1970; {@link Deadlines#NEVER} if none is
   * set.
   */
  volatile long earliestTimer = NEVER;
}

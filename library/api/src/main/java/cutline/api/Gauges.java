package cutline.api;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.time.Deadlines;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What a node has last measured, for other threads to read. */
final class Gauges {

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

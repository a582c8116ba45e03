package cutline.runtime.application;

import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.keyed.RequestEntries;
import cutline.runtime.wire.SavedRequest;
import java.util.SequencedMap;

/**
 * Deletes the replies, or the forgotten requests, whose retention has ended. A timer or an index by
 * time would double the heap that a key takes. So this walks through the whole map instead, ten
 * times per retention, and a little in each step.
 */
final class Expiry {

  private static final int ROUNDS_PER_RETENTION = 10;
  private static final int MAX_PER_STEP = 1_000;

  private final UserCode<?, ?> userCode;
  private final RequestEntries stored;
  private final KeyedMaps maps;
  private final Pause pause;
  private final String map;
  private final long retention;

  /** The last key that the current round has visited; empty between two rounds. */
  private String last = "";

  private long nextRound = AT_ONCE;

  Expiry(UserCode<?, ?> userCode, RequestEntries stored, KeyedMaps maps, Pause pause, String map) {
    this.userCode = userCode;
    this.stored = stored;
    this.maps = maps;
    this.pause = pause;
    this.map = map;
    this.retention = userCode.requestSettings().retention().toNanos();
  }

  long dueAt() {
    return maps.count(map) == 0 ? NEVER : Math.max(nextRound, pause.earliestTimer());
  }

  void runDue(long now) {
    if (dueAt() > now) {
      return;
    }
    long limit = userCode.time(now) - retention;
    SequencedMap<String, SavedRequest> visited = stored.range(map, last, MAX_PER_STEP);
    visited.forEach((key, entry) -> {
      if (entry.getEndedAt() <= limit) {
        maps.removeAtOnce(map, key);
      }
    });
    if (visited.size() == MAX_PER_STEP) {
      last = visited.lastEntry().getKey();
    } else {
      last = "";
      nextRound = now + retention / ROUNDS_PER_RETENTION;
    }
  }
}

package cutline.api;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Logs a node's problems, but only a few of each kind per minute. Not thread-safe. */
final class LimitedLog {

  private static final long PERIOD = Duration.ofMinutes(1).toNanos();
  private static final int MAX_PER_KIND = 5;

  private final Map<Object, Integer> counts = new HashMap<>();
  private long periodStart = System.nanoTime();

  void log(Object kind, Level level, String sentence, @Nullable Throwable cause) {
    if (System.nanoTime() - periodStart > PERIOD) {
      periodStart = System.nanoTime();
      counts.clear();
    }
    int count = counts.merge(kind, 1, Integer::sum);
    if (count <= MAX_PER_KIND) {
      String rest =
          count < MAX_PER_KIND ? "" : " (similar problems aren't logged for up to a minute)";
      Node.LOG.log(level, sentence + rest, cause);
    }
  }
}

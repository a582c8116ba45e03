package cutline.runtime.channel;

import cutline.runtime.network.Connection;
import java.util.concurrent.atomic.AtomicInteger;

/** Stops reading from a connection while too many of its bytes are still waiting to be handled. */
public final class ReadThrottle {

  /**
   * Every frame counts as at least this many bytes, because even the smallest frame takes about
   * this much memory.
   */
  private static final int MIN_WEIGHT = 512;

  private final Connection connection;
  private final int limit;
  private final AtomicInteger size = new AtomicInteger();
  private volatile boolean paused;

  public ReadThrottle(Connection connection, int limit) {
    this.connection = connection;
    this.limit = limit;
  }

  public static int weight(int bytes) {
    return Math.max(MIN_WEIGHT, bytes);
  }

  public boolean isFull() {
    return size.get() > limit;
  }

  /**
   * Adds the size of newly received frames. Must be called before the frames are passed to another
   * thread. Otherwise, that thread could call {@link #remove} too early.
   */
  public void add(int count) {
    if (size.addAndGet(count) > limit) {
      connection.pauseReading();
      // Must be set after pauseReading(). Otherwise, another thread could call resumeReading() too
      // early, and the connection would stay paused forever.
      paused = true;
    }
  }

  /** Subtracts the size of frames that have been handled, and resumes reading if there is room. */
  public void remove(int count) {
    if (size.addAndGet(-count) <= limit && paused) {
      paused = false;
      connection.resumeReading();
    }
  }
}

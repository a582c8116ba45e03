package cutline.runtime.network;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A thread-safe connection between two processes, or from a controller to a process. */
public interface Connection {

  /** Maximum size of a frame, in bytes. */
  int MAX_FRAME = 64 * 1024;

  /**
   * Queues frames and returns at once. Does nothing if the connection has ended. Ends the
   * connection if the peer has left too many bytes unread; see {@link #limitUnread}.
   *
   * @throws IllegalArgumentException if a frame is empty or larger than {@link #MAX_FRAME}
   */
  void send(List<byte[]> frames);

  /**
   * Sets how many bytes the peer may leave unread. If more bytes are unread at the next {@link
   * #send}, the connection ends.
   */
  void limitUnread(int bytes);

  /**
   * Stops reading until {@link #resumeReading} is called. Frames that were read earlier may still
   * be delivered.
   */
  void pauseReading();

  /** Undoes {@link #pauseReading}. */
  void resumeReading();

  /** Sends all queued frames, then ends the connection. No more frames are received. */
  void close();

  /** Returns a number that grows whenever bytes arrive. Only heartbeats need it. */
  default long reads() {
    return 0;
  }

  /** Returns the other end's address or name, for log messages. */
  String remote();

  /** Returns the identity that the other end has proved; {@code null} if no proof is required. */
  default @Nullable Identity identity() {
    return null;
  }
}

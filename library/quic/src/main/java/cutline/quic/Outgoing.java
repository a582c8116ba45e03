package cutline.quic;

import cutline.netty.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frames waiting to be sent on a connection. They are combined into chunks, and each chunk is
 * sent in its own stream. With larger chunks, a lost packet delays more frames.
 */
final class Outgoing {

  static final int CHUNK = 16 * 1024;

  static final int MAX_CHUNK = CHUNK + Frames.MAX_SIZE;
  private static final int ROOM = 256;

  /** This many bytes fill a packet. */
  private static final int PACKET = 1_200;

  private final ByteBufAllocator allocator;

  // The following fields are guarded by this object's lock.
  private final Deque<ByteBuf> chunks = new ArrayDeque<>();
  private byte @Nullable [] first;
  private boolean begun;
  private boolean over;
  private long bytes;

  Outgoing(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  /**
   * Queues frames. If more than {@code max} bytes would be waiting as a result, drops these frames
   * and all later frames instead. Frames of any size are accepted while the waiting frames would
   * not fill a packet, because large frames could never be sent otherwise.
   *
   * @return the number of waiting bytes if this call has reached the limit, otherwise 0
   */
  synchronized long send(List<byte[]> frames, int size, int max) {
    if (over) {
      return 0;
    }
    if (bytes >= PACKET && bytes + size > max) {
      over = true;
      return bytes;
    }
    bytes += size;
    for (byte[] frame : frames) {
      if (begun) {
        add(frame);
      } else {
        begun = true;
        first = frame;
      }
    }
    return 0;
  }

  private void add(byte[] frame) {
    ByteBuf chunk = chunks.peekLast();
    if (chunk == null || chunk.readableBytes() >= CHUNK) {
      chunk = allocator.directBuffer(ROOM);
      chunks.add(chunk);
    }
    Frames.write(frame, chunk);
  }

  /**
   * Removes and returns the connection's first frame, or returns {@code null} if that frame isn't
   * waiting to be sent.
   */
  synchronized byte @Nullable [] first() {
    byte[] frame = first;
    first = null;
    return frame;
  }

  /** Returns whether frames are waiting, but too few to fill a packet. */
  synchronized boolean isLittle() {
    ByteBuf next = chunks.peek();
    return next != null && chunks.size() == 1 && next.readableBytes() < PACKET;
  }

  synchronized @Nullable ByteBuf chunk() {
    return chunks.poll();
  }

  synchronized boolean isEmpty() {
    return first == null && chunks.isEmpty();
  }

  /** Records that {@code count} bytes are no longer waiting. */
  synchronized void left(long count) {
    bytes -= count;
  }

  synchronized void discard() {
    over = true;
    first = null;
    chunks.forEach(ByteBuf::release);
    chunks.clear();
  }
}

package cutline.netty;

import cutline.runtime.network.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/**
 * Converts frames to and from bytes. Each frame is preceded by its length, a varint of minimal
 * size.
 */
public final class Frames {

  private static final int MAX_VARINT = 3;

  /** Maximum size of a frame together with its length, in bytes. */
  public static final int MAX_SIZE = MAX_VARINT + Connection.MAX_FRAME;

  private Frames() {}

  /**
   * Returns how many bytes {@link #write} needs for all frames.
   *
   * @throws IllegalArgumentException if a frame is empty or too large
   */
  public static int size(List<byte[]> frames) {
    int size = 0;
    for (byte[] frame : frames) {
      int length = frame.length;
      if (length == 0 || length > Connection.MAX_FRAME) {
        throw new IllegalArgumentException("invalid frame length: " + length);
      }
      size = Math.addExact(size, size(frame));
    }
    return size;
  }

  /** Returns how many bytes {@link #write} needs for a frame. */
  public static int size(byte[] frame) {
    int length = frame.length;
    return (length < 1 << 7 ? 1 : length < 1 << 14 ? 2 : 3) + length;
  }

  /** Appends a frame's length and content to a buffer. */
  public static void write(byte[] frame, ByteBuf out) {
    int rest = frame.length;
    while (rest > 0x7F) {
      out.writeByte(rest | 0x80);
      rest >>>= 7;
    }
    out.writeByte(rest);
    out.writeBytes(frame);
  }

  /**
   * Returns the next frame, or an empty array if the frame is still incomplete. Throws a {@link
   * CorruptedFrameException} if the bytes cannot be a frame.
   */
  public static byte[] read(ByteBuf in) {
    int length = 0;
    for (int i = 0; i < in.readableBytes(); i++) {
      byte next = in.getByte(in.readerIndex() + i);
      length |= (next & 0x7F) << (7 * i);
      if (next >= 0) {
        return read(in, i + 1, length, i > 0 && next == 0);
      }
      if (i == MAX_VARINT - 1) {
        throw new CorruptedFrameException(
            "the frame length takes more than " + MAX_VARINT + " bytes");
      }
    }
    return new byte[0];
  }

  private static byte[] read(ByteBuf in, int head, int length, boolean padded) {
    if (padded) {
      throw new CorruptedFrameException("the frame length takes more bytes than necessary");
    }
    if (length == 0 || length > Connection.MAX_FRAME) {
      throw new CorruptedFrameException(
          "the frame length is " + length + ", not 1 to " + Connection.MAX_FRAME);
    }
    if (in.readableBytes() < head + length) {
      return new byte[0];
    }
    byte[] frame = new byte[length];
    in.skipBytes(head).readBytes(frame);
    return frame;
  }
}

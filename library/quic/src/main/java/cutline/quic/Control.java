package cutline.quic;

import cutline.runtime.network.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.CorruptedFrameException;
import org.jspecify.annotations.Nullable;

/** A message on the control stream. It is sent as a 1-byte kind, a 3-byte length and a body. */
sealed interface Control {

  record Open() implements Control {}

  record Opened() implements Control {}

  /**
   * Carries the first frame that a side sends. The receiver reads all other frames after this one.
   */
  @SuppressWarnings("ArrayRecordComponent")
  record First(byte[] frame) implements Control {}

  /**
   * Sent regularly by the dialing side and by a paused reader, so that the connection doesn't time
   * out.
   */
  record Alive() implements Control {}

  /**
   * A side's last message, apart from {@link Alive}. The side sends no more frames and ignores any
   * that it receives.
   *
   * @param streams how many streams with frames the side has opened
   */
  record End(long streams) implements Control {}

  int HEAD = 4;

  // The kinds of messages.
  int OPEN = 1;
  int OPENED = 2;
  int FIRST = 3;
  int ALIVE = 4;
  int END = 5;

  default ByteBuf bytes(ByteBufAllocator allocator) {
    return switch (this) {
      case Open() -> bytes(allocator, OPEN);
      case Opened() -> bytes(allocator, OPENED);
      case First(byte[] frame) -> bytes(allocator, FIRST, frame);
      case Alive() -> bytes(allocator, ALIVE);
      case End(long streams) -> head(allocator, END, Long.BYTES).writeLong(streams);
    };
  }

  private static ByteBuf bytes(ByteBufAllocator allocator, int kind, byte... body) {
    return head(allocator, kind, body.length).writeBytes(body);
  }

  private static ByteBuf head(ByteBufAllocator allocator, int kind, int length) {
    return allocator.directBuffer(HEAD + length).writeByte(kind).writeMedium(length);
  }

  static @Nullable Control read(ByteBuf in) {
    if (in.readableBytes() < HEAD) {
      return null;
    }
    int kind = in.getByte(in.readerIndex());
    int length = in.getUnsignedMedium(in.readerIndex() + 1);
    int min = kind == FIRST ? 1 : kind == END ? Long.BYTES : 0;
    int max =
        switch (kind) {
          case OPEN, OPENED, ALIVE -> 0;
          case FIRST -> Connection.MAX_FRAME;
          case END -> Long.BYTES;
          default -> throw new CorruptedFrameException("unknown control message kind " + kind);
        };
    if (length < min || length > max) {
      throw new CorruptedFrameException(
          "a control message of kind %d has %d bytes, not %d to %d"
              .formatted(kind, length, min, max));
    }
    return in.readableBytes() < HEAD + length ? null : read(kind, in.skipBytes(HEAD), length);
  }

  private static Control read(int kind, ByteBuf in, int length) {
    return switch (kind) {
      case OPEN -> new Open();
      case OPENED -> new Opened();
      case FIRST -> {
        byte[] frame = new byte[length];
        in.readBytes(frame);
        yield new First(frame);
      }
      case ALIVE -> new Alive();
      default -> new End(in.readLong());
    };
  }
}

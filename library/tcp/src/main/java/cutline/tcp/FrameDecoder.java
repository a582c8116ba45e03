package cutline.tcp;

import cutline.netty.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import java.util.function.Consumer;

/** Splits the bytes from a TCP connection into frames. */
final class FrameDecoder extends ByteToMessageDecoder {

  private final Consumer<byte[]> frames;

  FrameDecoder(Consumer<byte[]> frames) {
    this.frames = frames;
    // Discard consumed bytes after each read. Otherwise, the buffer could hold many frames that
    // have already been decoded.
    setDiscardAfterReads(1);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    try {
      for (byte[] frame = Frames.read(in); frame.length > 0; frame = Frames.read(in)) {
        frames.accept(frame);
      }
    } catch (CorruptedFrameException e) {
      // The start of the next frame is unknown, so the remaining bytes are useless.
      in.skipBytes(in.readableBytes());
      throw e;
    }
  }

  /** The inherited method would keep reading from the network even while reading is paused. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    discardSomeReadBytes();
    context.fireChannelReadComplete();
  }
}

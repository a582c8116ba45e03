package cutline.quic;

import cutline.netty.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.quic.QuicStreamFrame;
import org.jspecify.annotations.Nullable;

/** Splits the bytes from one QUIC stream into frames, and passes them to the connection. */
final class FrameStream extends ChannelInboundHandlerAdapter {

  private final QuicConnection connection;
  private @Nullable ByteBuf unread;
  private long size;
  private int held;

  FrameStream(QuicConnection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    QuicStreamFrame part = (QuicStreamFrame) message;
    if (connection.isClosing()) { // Drop the frames, but wait for all streams to end.
      part.release();
      if (part.hasFin()) {
        connection.delivered(context.channel());
      }
      return;
    }
    ByteBuf bytes = part.content();
    size += bytes.readableBytes();
    ByteBuf all =
        unread == null
            ? bytes
            : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), unread, bytes);
    unread = all;
    if (size > Outgoing.MAX_CHUNK) {
      throw new CorruptedFrameException("a stream of more than " + Outgoing.MAX_CHUNK + " bytes");
    }
    for (byte[] frame = Frames.read(all); frame.length > 0; frame = Frames.read(all)) {
      connection.arrived(frame);
    }
    boolean complete = !all.isReadable();
    connection.holds(all.readableBytes() - held);
    held = all.readableBytes();
    if (complete) {
      release();
    }
    if (part.hasFin()) {
      if (!complete) {
        throw new CorruptedFrameException("a stream ended in the middle of a frame");
      }
      connection.delivered(context.channel());
    }
  }

  void release() {
    if (unread != null) {
      connection.holds(-held);
      held = 0;
      unread.release();
      unread = null;
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    release();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    release();
    connection.closed(context.channel());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    connection.failed(cause);
  }
}

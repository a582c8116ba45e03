package cutline.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/** Decodes the {@link Control} messages from a connection's only bidirectional stream. */
@SuppressWarnings("FutureReturnValueIgnored")
final class ControlStream extends ByteToMessageDecoder {

  private final QuicConnection connection;

  ControlStream(QuicConnection connection) {
    this.connection = connection;
    setDiscardAfterReads(1);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    try {
      Control said = Control.read(in);
      if (said != null) {
        connection.handle(said);
      }
    } catch (CorruptedFrameException e) {
      in.skipBytes(in.readableBytes());
      throw e;
    }
  }

  /** Closes the connection, which cannot continue without its control stream. */
  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    super.channelInactive(context);
    context.channel().parent().close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    connection.failed(cause);
  }
}

package cutline.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;

/**
 * Rejects connections without TLS. Netty would mistake the start of Cutline's own greeting for an
 * old version of TLS, and wait for more data.
 */
final class TlsOnly extends ChannelInboundHandlerAdapter {

  private static final byte HANDSHAKE = 22;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    if (in.getByte(in.readerIndex()) == HANDSHAKE) {
      context.fireChannelRead(in);
      context.pipeline().remove(this);
    } else {
      in.release();
      context.fireExceptionCaught(new NotSslRecordException("not a TLS connection"));
    }
  }
}

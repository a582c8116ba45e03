package cutline.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import javax.net.ssl.SSLException;

/**
 * Rejects input that can't be a TLS handshake, but that Netty would buffer. Netty mistakes
 * Cutline's own greeting for an old version of TLS, and keeps everything that arrives while a TLS
 * task waits.
 */
final class TlsOnly extends ChannelInboundHandlerAdapter {

  private static final byte HANDSHAKE = 22;
  private static final int MAX_BYTES = 64 * 1024;

  private long received;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    boolean isFirst = received == 0;
    received += in.readableBytes();
    if (isFirst && in.getByte(in.readerIndex()) != HANDSHAKE) {
      in.release();
      context.fireExceptionCaught(new NotSslRecordException("not a TLS connection"));
    } else if (received > MAX_BYTES) {
      in.release();
      context.fireExceptionCaught(new SSLException("its TLS handshake is longer than 64 KiB"));
    } else {
      context.fireChannelRead(in);
    }
  }
}

package cutline.tcp;

import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.netty.Rejection;
import cutline.netty.Rejections;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Function;

/** Reads the peer's greeting, and then replaces itself with the frame decoder. */
@SuppressWarnings("FutureReturnValueIgnored")
abstract class Handshake extends ByteToMessageDecoder {

  static final byte VERSION = NettyNetwork.VERSION;

  private static final byte[] PREFACE = {'C', 'U', 'T', 'L', VERSION};
  private static final int MAGIC_LENGTH = 4;
  private static final int MAX_SHOWN_BYTES = 8;

  final String remote;
  final ConnectionLimits limits;
  final Rejections rejections;

  Handshake(String remote, ConnectionLimits limits, Rejections rejections) {
    this.remote = remote;
    this.limits = limits;
    this.rejections = rejections;
  }

  static void greet(ChannelHandlerContext context) {
    context.writeAndFlush(Unpooled.wrappedBuffer(PREFACE));
  }

  @Override
  protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (!context.channel().isActive()) {
      in.skipBytes(in.readableBytes());
    } else if (!isCutline(in)) {
      String shown =
          ByteBufUtil.hexDump(in, in.readerIndex(), Math.min(in.readableBytes(), MAX_SHOWN_BYTES));
      in.skipBytes(in.readableBytes());
      reject(
          context,
          Rejection.NOT_CUTLINE,
          "its first bytes are " + shown + ", so it is not Cutline");
    } else if (in.readableBytes() >= PREFACE.length) {
      int version = in.skipBytes(MAGIC_LENGTH).readUnsignedByte();
      if (version == VERSION) {
        agreed(context);
      } else {
        in.skipBytes(in.readableBytes());
        reject(
            context,
            Rejection.VERSION,
            "it speaks version " + version + ", but this process speaks version " + VERSION);
      }
    }
  }

  private static boolean isCutline(ByteBuf in) {
    for (int i = 0; i < Math.min(in.readableBytes(), MAGIC_LENGTH); i++) {
      if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
        return false;
      }
    }
    return true;
  }

  abstract void agreed(ChannelHandlerContext context);

  final void reject(ChannelHandlerContext context, Rejection reason, String why) {
    rejections.count(remote, reason, why);
    rejected(context, reason, why);
    context.close();
  }

  abstract void rejected(ChannelHandlerContext context, Rejection reason, String why);

  final void receive(
      ChannelHandlerContext context,
      Runnable proven,
      Function<Connection, Transport.Receiver> receivers) {
    TcpConnection connection =
        new TcpConnection(context.channel(), remote, limits, rejections, proven);
    SslHandler tls = context.pipeline().get(SslHandler.class);
    connection.open(tls == null ? null : Credentials.identity(tls.engine()), receivers);
    context
        .pipeline()
        .addAfter(context.name(), null, new FrameDecoder(connection::deliver))
        .addLast(connection)
        .remove(this);
  }
}
